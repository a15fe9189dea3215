package io.quorate.coordinator.pki;

import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostName;
import io.quorate.common.pki.Authority;
import io.quorate.common.pki.CertificateTemplate;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pin;
import io.quorate.common.pki.SecretFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues and checks certificates with the coordinator's own authorities ({@link AuthoritySets}).
 * Each cluster has two more authorities ({@link ClusterAuthorities}). All are in {@link KeyFiles}.
 *
 * <ol>
 *   <li>The subject, names and usages of a certificate come from the arguments, which the callers
 *       take from the coordinator's own records. Only the public key comes from a request.
 *   <li>The serial number of an agent's certificate contains a digest of its host and public key.
 *       If a reply is lost, the agent sends the same request again, and gets a certificate with the
 *       same serial number. So it does not matter which of the two certificates arrives.
 * </ol>
 */
public final class Authorities {
  public static final String SERVER_FILE = "coordinator.pem";

  private static final Logger LOG = LoggerFactory.getLogger(Authorities.class);

  /** This file is beside the authorities of a cluster if their keys have left the coordinator. */
  private static final String COPIED = "keys-were-copied";

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration SERVER_VALIDITY = Duration.ofDays(90);
  private static final Duration SERVER_RENEWAL = Duration.ofDays(30);
  private static final Duration AGENT_VALIDITY = Duration.ofDays(90);
  private static final String AGENT_URI = "quorate://agent/";
  private static final String OPERATOR_URI = "quorate://operator/";
  private static final String CONFIGURATION = "quorate host configuration 1\n";

  private final KeyFiles files;
  private final Path serverFile;
  private final InstantSource clock;
  private final AuthoritySets sets;
  private final Map<ClusterName, ClusterAuthorities> clusters = new HashMap<>();

  /**
   * Creates the authorities that are missing. Blocks.
   *
   * @param serverFile for the server certificate, which differs for each coordinator
   */
  public Authorities(KeyFiles files, Path serverFile, InstantSource clock) {
    this.files = files;
    this.serverFile = serverFile;
    this.clock = clock;
    this.sets = new AuthoritySets(files, clock);
  }

  /** Opens the directory, and creates the authorities that are missing. Blocks. */
  public static Authorities open(Path directory, InstantSource clock) {
    try {
      SecretFiles.makeDirectory(directory);
    } catch (IOException e) {
      throw AuthorityFile.failed(directory.toString(), e);
    }
    return new Authorities(new KeyDirectory(directory), directory.resolve(SERVER_FILE), clock);
  }

  public AuthoritySets sets() {
    return sets;
  }

  /** The pin that an operator copies to a new host or workstation. */
  public Pin pin() {
    return sets.pin();
  }

  /** The authorities that agents and operators trust when they connect to the coordinator. */
  public List<X509Certificate> coordinatorAuthorities() {
    return sets.inUse().all().map(set -> set.coordinator().certificate()).toList();
  }

  /**
   * The authorities that the coordinator trusts for its clients. {@link #holder} then identifies
   * the client.
   */
  public List<X509Certificate> clientAuthorities() {
    return sets.inUse()
        .all()
        .flatMap(set -> Stream.of(set.agents().certificate(), set.operators().certificate()))
        .toList();
  }

  /**
   * Returns the coordinator's server certificate for exactly these names and addresses. Its chain
   * contains the authority, so that a joining agent can compare it with the pin. The stored
   * certificate is used again if it is for these names and valid for 30 more days.
   */
  public synchronized Credentials coordinator(List<String> names) {
    Optional<Credentials> stored = stored(serverFile).filter(it -> fits(it.certificate(), names));
    if (stored.isPresent()) {
      return stored.get();
    }
    Authority authority = coordinatorAuthority();
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    X509Certificate certificate =
        authority.issue(
            CertificateTemplate.of(
                    "Quorate coordinator", SERVER_VALIDITY, CertificateTemplate.Usage.SERVER)
                .withNames(names),
            keys.getPublic(),
            clock.instant());
    Credentials fresh =
        new Credentials(keys.getPrivate(), List.of(certificate, authority.certificate()));
    try {
      SecretFiles.write(serverFile, fresh.toPem());
    } catch (IOException e) {
      // Use it anyway: clients may no longer trust the authority of the previous certificate.
      LOG.warn("the new server certificate cannot be stored in {}: {}", serverFile, e.getMessage());
    }
    return fresh;
  }

  private static Optional<Credentials> stored(Path file) {
    try {
      return SecretFiles.read(file).map(Credentials::fromPem);
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn(
          "the server certificate {} cannot be read, and is replaced: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns a new client certificate that only passes the TLS handshake. It identifies no operator.
   */
  public Credentials forOtherCoordinators() {
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    X509Certificate certificate =
        sets.inUse()
            .signer()
            .operators()
            .issue(
                CertificateTemplate.of(
                    "Quorate coordinator", SERVER_VALIDITY, CertificateTemplate.Usage.CLIENT),
                keys.getPublic(),
                clock.instant());
    return new Credentials(keys.getPrivate(), List.of(certificate));
  }

  /** Signs the certificate of an agent. It is valid only for this host, and only for a client. */
  public X509Certificate agent(HostName host, PublicKey key) {
    AuthoritySets.InUse inUse = sets.inUse();
    return inUse
        .signer()
        .agents()
        .issue(
            CertificateTemplate.of(host.value(), AGENT_VALIDITY, CertificateTemplate.Usage.CLIENT)
                .withUri(AGENT_URI + host)
                .withSerial(inUse.numbers().serial(agentSerial(host, key))),
            key,
            clock.instant());
  }

  /**
   * True if {@link #agent} gives this serial number to this key on this host, in any phase of a
   * replacement.
   */
  public static boolean isSerialOf(String serial, HostName host, PublicKey key) {
    return TrustedSets.inSerial(serial).serial(agentSerial(host, key)).toString(16).equals(serial);
  }

  public X509Certificate operator(String name, Role role, PublicKey key, Duration validity) {
    return operator(name, role, key, clock.instant().plus(validity));
  }

  public X509Certificate operator(String name, Role role, PublicKey key, Instant end) {
    Instant now = clock.instant();
    AuthoritySets.InUse inUse = sets.inUse();
    return inUse
        .signer()
        .operators()
        .issue(
            CertificateTemplate.of(
                    name, Duration.between(now, end), CertificateTemplate.Usage.CLIENT)
                .withOrganization(role.text())
                .withSerial(inUse.numbers().serial(new BigInteger(127, RANDOM).setBit(126)))
                .withUri(OPERATOR_URI + java.net.URLEncoder.encode(name, StandardCharsets.UTF_8)),
            key,
            now);
  }

  /**
   * Identifies a client by its certificate. Returns empty if no client authority has signed the
   * certificate, if it is not valid now, or if it does not have the usual content. This does not
   * check whether the certificate was revoked.
   */
  public Optional<ClientIdentity> holder(X509Certificate certificate) {
    try {
      certificate.checkValidity(java.util.Date.from(clock.instant()));
    } catch (CertificateException e) {
      return Optional.empty();
    }
    String serial = Certificates.serial(certificate);
    List<String> uris = Certificates.uris(certificate);
    int signer = TrustedSets.inSerial(serial).signer();
    Optional<AuthoritySet> set = sets.inUse().all().filter(it -> it.number() == signer).findFirst();
    if (uris.size() != 1 || set.isEmpty()) {
      return Optional.empty();
    }
    String uri = uris.get(0);
    if (uri.startsWith(AGENT_URI) && set.get().agents().signed(certificate)) {
      HostName host = HostName.of(uri.substring(AGENT_URI.length()));
      // Otherwise somebody with the authority's key could use the recorded serial number of a host.
      return isSerialOf(serial, host, certificate.getPublicKey())
          ? Optional.of(new ClientIdentity.Agent(host, serial))
          : Optional.empty();
    }
    if (uri.startsWith(OPERATOR_URI) && set.get().operators().signed(certificate)) {
      List<String> names = Certificates.subject(certificate, "CN");
      List<String> roles = Certificates.subject(certificate, "O");
      return names.size() == 1 && roles.size() == 1
          ? Role.parse(roles.get(0))
              .map(role -> new ClientIdentity.Operator(names.get(0), role, serial))
          : Optional.empty();
    }
    return Optional.empty();
  }

  /**
   * Signs a host configuration with the key of the coordinator's authority, which every backup
   * contains. The host returns the configuration together with the signature. So a coordinator that
   * was restored from a backup can tell that this host has the configuration from an earlier run of
   * the same coordinator.
   */
  public byte[] signConfiguration(HostName host, byte[] configuration) {
    return coordinatorAuthority().sign(signedText(host, configuration));
  }

  /** True if {@link #signConfiguration} made the signature for this host and these bytes. */
  public boolean signedConfiguration(HostName host, byte[] configuration, byte[] signature) {
    byte[] text = signedText(host, configuration);
    return sets.inUse().all().anyMatch(set -> set.coordinator().signed(text, signature));
  }

  /**
   * The name of a host contains no line break, so it is always clear where the configuration
   * begins.
   */
  private static byte[] signedText(HostName host, byte[] configuration) {
    byte[] context = (CONFIGURATION + host + "\n").getBytes(StandardCharsets.UTF_8);
    byte[] text = Arrays.copyOf(context, context.length + configuration.length);
    System.arraycopy(configuration, 0, text, context.length, configuration.length);
    return text;
  }

  /** Returns the two authorities of a cluster, and creates them the first time. */
  public synchronized ClusterAuthorities cluster(ClusterName cluster) {
    return clusters.computeIfAbsent(cluster, name -> ClusterAuthorities.open(files, name, clock));
  }

  /** Must be called before the keys of a cluster's authorities leave the coordinator. */
  public void noteCopy(ClusterName cluster) {
    var unused = cluster(cluster); // creates the directory if nothing has used it yet
    String note = KeyFiles.CLUSTERS + cluster + "/" + COPIED;
    try {
      files.write(note, clock.instant() + "\n");
    } catch (IOException e) {
      throw AuthorityFile.failed(files.describe(note), e);
    }
  }

  /**
   * Sets authorities aside if somebody else has their keys and their cluster does not exist any
   * more. Otherwise a new cluster with the same name would trust them. Their files stay, so that
   * they are in later backups.
   */
  public synchronized void setCopiedAside(Predicate<ClusterName> exists) {
    try {
      for (String note :
          files.ofClusters().stream().filter(it -> it.endsWith("/" + COPIED)).toList()) {
        String directory = note.substring(0, note.lastIndexOf('/'));
        Optional<ClusterName> cluster =
            ClusterName.ifLegal(directory.substring(KeyFiles.CLUSTERS.length()));
        if (cluster.filter(exists.negate()).isPresent()) {
          clusters.remove(cluster.get());
          files.renameDirectory(directory, directory + "." + clock.millis());
        }
      }
    } catch (IOException | QuorateException e) {
      LOG.warn("authorities with copied keys cannot be set aside; the next start tries again", e);
    }
  }

  private Authority coordinatorAuthority() {
    return sets.inUse().older().coordinator();
  }

  private boolean fits(X509Certificate certificate, List<String> names) {
    Instant now = clock.instant();
    return coordinatorAuthority().signed(certificate)
        && new HashSet<>(Certificates.names(certificate))
            .equals(new HashSet<>(Certificates.canonicalNames(names)))
        && !now.isBefore(certificate.getNotBefore().toInstant())
        && now.plus(SERVER_RENEWAL).isBefore(certificate.getNotAfter().toInstant());
  }

  private static BigInteger agentSerial(HostName host, PublicKey key) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(("quorate-agent-serial-1\n" + host + "\n").getBytes(StandardCharsets.UTF_8));
      digest.update(key.getEncoded());
      return new BigInteger(1, digest.digest()).shiftRight(256 - 127).setBit(126);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
