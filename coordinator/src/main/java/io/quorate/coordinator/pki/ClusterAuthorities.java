package io.quorate.coordinator.pki;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps the authorities of one cluster. There are two kinds: members trust one for each other, and
 * the other one for their clients. So a client cannot pretend to be a member, and a certificate of
 * another cluster is worth nothing here.
 *
 * <p>The authorities of each kind have numbers ({@link Trust}). The first ones are created when
 * they are first needed. A later one is created only to replace another one ({@link #create}). If
 * its file is missing, the coordinator was restored from a backup that is older. A new authority
 * with the same number would not help then, because the members trust the old one.
 */
public final class ClusterAuthorities {
  private static final Duration AGENT_VALIDITY = Duration.ofDays(90);
  private static final Duration OWN_VALIDITY = Duration.ofDays(30);
  private static final List<String> LOOPBACK = List.of("127.0.0.1", "::1", "localhost");

  private final KeyFiles files;
  private final ClusterName cluster;
  private final InstantSource clock;
  private final Map<String, Authority> authorities = new HashMap<>();
  private Optional<Own> own = Optional.empty();

  /** Whom the members trust an authority for. */
  public enum Kind {
    PEERS("peer-ca", "peers"),
    CLIENTS("client-ca", "clients");

    private final String file;
    private final String word;

    Kind(String file, String word) {
      this.file = file;
      this.word = word;
    }
  }

  private record Own(int signer, Credentials credentials) {}

  private ClusterAuthorities(KeyFiles files, ClusterName cluster, InstantSource clock) {
    this.files = files;
    this.cluster = cluster;
    this.clock = clock;
  }

  static ClusterAuthorities open(KeyFiles files, ClusterName cluster, InstantSource clock) {
    ClusterAuthorities authorities = new ClusterAuthorities(files, cluster, clock);
    authorities.create(Kind.PEERS, 1);
    authorities.create(Kind.CLIENTS, 1);
    return authorities;
  }

  /** Creates an authority, unless it exists already. */
  public synchronized void create(Kind kind, int number) {
    String file = file(kind, number);
    String name = "etcd %s %s%s".formatted(cluster, kind.word, number == 1 ? "" : " " + number);
    authorities.computeIfAbsent(
        file, path -> AuthorityFile.openOrCreate(files, path, name, clock.instant()));
  }

  /**
   * Creates an authority, unless there is one that has not expired.
   *
   * @param least the lowest number that it can have
   * @return the number that it has
   */
  public synchronized int createAfterExpired(Kind kind, int least) {
    int number = least;
    create(kind, number);
    while (authority(kind, number)
        .certificate()
        .getNotAfter()
        .toInstant()
        .isBefore(clock.instant())) {
      create(kind, ++number);
    }
    return number;
  }

  private String file(Kind kind, int number) {
    return KeyFiles.CLUSTERS + cluster + "/" + name(kind, number) + ".pem";
  }

  private static String name(Kind kind, int number) {
    return kind.file + (number == 1 ? "" : "-" + number);
  }

  private synchronized Authority authority(Kind kind, int number) {
    return authorities.computeIfAbsent(
        file(kind, number),
        path ->
            AuthorityFile.open(files, path)
                .orElseThrow(
                    () ->
                        Problem.of(
                                Code.Q1301,
                                "authority %d for the %s of %s is missing: %s"
                                    .formatted(number, kind.word, cluster, files.describe(path)))
                            .withRemedy(
                                "restore a backup of the coordinator that was made after this authority")
                            .asException()));
  }

  /** An authority with its key, and the name of its file. */
  public record Named(String name, Authority authority) {}

  /** Returns the trusted authorities of Quorate with their keys, without those from before. */
  public List<Named> withKeys(TrustedAuthorities trusted) {
    return Stream.concat(
            withKeys(Kind.PEERS, trusted.peers()), withKeys(Kind.CLIENTS, trusted.clients()))
        .toList();
  }

  private Stream<Named> withKeys(Kind kind, Trust trust) {
    return IntStream.rangeClosed(Math.max(1, trust.oldest()), trust.newest())
        .mapToObj(number -> new Named(name(kind, number), authority(kind, number)));
  }

  /** Returns the trusted authorities of Quorate, without those from before. */
  public List<X509Certificate> certificates(Kind kind, Trust trust) {
    return IntStream.rangeClosed(Math.max(1, trust.oldest()), trust.newest())
        .mapToObj(number -> authority(kind, number).certificate())
        .toList();
  }

  /** When the first authority that signs certificates ends. Those from before do not count. */
  public Optional<Instant> firstEnd(TrustedAuthorities used) {
    return Stream.of(
            signer(Kind.PEERS, used.peers()).stream(),
            signer(Kind.CLIENTS, used.clients()).stream())
        .flatMap(authority -> authority)
        .map(authority -> authority.certificate().getNotAfter().toInstant())
        .min(Instant::compareTo);
  }

  private Optional<Authority> signer(Kind kind, Trust trust) {
    return trust.signer() == 0 ? Optional.empty() : Optional.of(authority(kind, trust.signer()));
  }

  /**
   * Signs the certificate that a member uses with other members, as a server and as a client. etcd
   * compares the address from which another member connects with that member's certificate. A
   * member with a loopback address always connects from 127.0.0.1, so its certificate contains this
   * address, too.
   */
  public X509Certificate peer(MemberConfig member, PublicKey key) {
    boolean loopback = member.endpoints().address().startsWith("127.");
    return authority(Kind.PEERS, own(member.authorities().peers().signer()))
        .issue(
            leaf(member, CertificateTemplate.Usage.SERVER, CertificateTemplate.Usage.CLIENT)
                .withNames(names(member, loopback ? LOOPBACK : List.of())),
            key,
            clock.instant());
  }

  /**
   * Signs the certificate that a member uses with its clients, including those on the same host. It
   * is a client certificate, too, because etcd's own HTTP gateway connects to the member as a
   * client.
   */
  public X509Certificate server(MemberConfig member, PublicKey key) {
    return authority(Kind.CLIENTS, own(member.authorities().clients().oldest()))
        .issue(
            leaf(member, CertificateTemplate.Usage.SERVER, CertificateTemplate.Usage.CLIENT)
                .withNames(names(member, LOOPBACK)),
            key,
            clock.instant());
  }

  /** Signs the client certificate of the agent on a member's host. */
  public X509Certificate agent(MemberConfig member, PublicKey key) {
    return client("quorate-agent", key, AGENT_VALIDITY, member.authorities().clients().signer());
  }

  /**
   * Signs the certificate of a client of the cluster. etcd's own users and roles know the client by
   * this name.
   */
  public X509Certificate client(String commonName, PublicKey key, Duration validity, int signer) {
    return authority(Kind.CLIENTS, own(signer))
        .issue(
            CertificateTemplate.of(commonName, validity, CertificateTemplate.Usage.CLIENT),
            key,
            clock.instant());
  }

  public boolean signedClient(X509Certificate certificate, int signer) {
    return authority(Kind.CLIENTS, own(signer)).signed(certificate);
  }

  /** Quorate's first authority takes the place of those from before, which it cannot use. */
  private static int own(int number) {
    return Math.max(1, number);
  }

  /**
   * Returns the certificate and key with which the coordinator connects to the cluster. The key
   * stays in this process and is never written to a file. After half of the validity, new ones
   * replace them.
   */
  public synchronized Credentials own(Trust clients) {
    Instant now = clock.instant();
    int signer = clients.signer();
    if (own.filter(it -> it.signer() == signer && !halfGone(it.credentials(), now)).isEmpty()) {
      KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
      X509Certificate certificate =
          client("quorate-coordinator", keys.getPublic(), OWN_VALIDITY, signer);
      own = Optional.of(new Own(signer, new Credentials(keys.getPrivate(), List.of(certificate))));
    }
    return own.get().credentials();
  }

  private static boolean halfGone(Credentials credentials, Instant now) {
    X509Certificate certificate = credentials.certificate();
    Instant end = certificate.getNotAfter().toInstant();
    return now.isBefore(certificate.getNotBefore().toInstant())
        || now.plus(OWN_VALIDITY.dividedBy(2)).isAfter(end);
  }

  private static CertificateTemplate leaf(
      MemberConfig member, CertificateTemplate.Usage... usages) {
    return CertificateTemplate.of(
        member.id().member().value(), member.certificates().validity(), usages);
  }

  private static List<String> names(MemberConfig member, List<String> more) {
    List<String> names = new ArrayList<>();
    names.add(member.endpoints().address());
    names.addAll(member.certificates().names());
    names.addAll(more);
    return names;
  }
}
