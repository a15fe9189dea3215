package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.pki.CertificateRequest;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.KeyAlgorithm;
import io.quorate.common.pki.Keys;
import io.quorate.common.pki.Pem;
import io.quorate.coordinator.apiv1.AccessView;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.ClusterAuthorities;
import io.quorate.coordinator.pki.ClusterAuthorities.Kind;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Clusters.Cluster;
import io.quorate.coordinator.store.Store;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Certifies the clients of a cluster, and the coordinator itself, which is one of them. */
public final class ClientCertificates {
  private static final Duration DEFAULT_TTL = Duration.ofDays(90);
  private static final Duration LONGEST_TTL = Duration.ofDays(398);
  private static final Pattern COMMON_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:-]{0,62}");

  private final Store store;
  private final Authorities authorities;

  public ClientCertificates(Store store, Authorities authorities) {
    this.store = store;
    this.authorities = authorities;
  }

  /** Returns the certificate and key with which the coordinator connects to the members. */
  public EtcdAccess.Tls ofCoordinator(ClusterName cluster) {
    Credentials own = authorities.cluster(cluster).own(store.authoritiesForClients(cluster));
    return new EtcdAccess.Tls(
        authoritiesOfMembers(cluster), Pem.encode(own.chain()), Keys.toPem(own.key()));
  }

  /**
   * Returns how the coordinators reach a cluster that is their store. The certificate lasts as long
   * as its authority: a coordinator cannot renew it without the store, however long it was switched
   * off.
   *
   * @param previous is kept while its authority signs
   */
  public StoreAccess forStore(ClusterName name, Optional<EtcdAccess.Tls> previous) {
    List<String> endpoints =
        Stream.concat(
                store.clusters().find(name).orElseThrow().spec().members().stream()
                    .map(ClientCertificates::url),
                store.hostConfigs().of(name).values().stream()
                    .map(it -> it.document().endpoints().clientUrl()))
            .distinct()
            .sorted()
            .toList();
    int signer = store.authoritiesForClients(name).signer();
    ClusterAuthorities own = authorities.cluster(name);
    String trusted = authoritiesOfMembers(name);
    Optional<EtcdAccess.Tls> kept =
        previous.filter(
            it -> own.signedClient(Certificates.fromPem(it.certificate()).getFirst(), signer));
    if (kept.isPresent()) {
      return new StoreAccess(
          endpoints, kept.map(it -> new EtcdAccess.Tls(trusted, it.certificate(), it.key())));
    }
    KeyPair keys = Keys.generate(KeyAlgorithm.ECDSA_P256);
    X509Certificate certificate =
        own.client(
            "quorate-coordinator", keys.getPublic(), ClusterSpec.Certificates.LONGEST, signer);
    return new StoreAccess(
        endpoints,
        Optional.of(
            new EtcdAccess.Tls(trusted, Pem.encode(certificate), Keys.toPem(keys.getPrivate()))));
  }

  private String authoritiesOfMembers(ClusterName cluster) {
    Trust trust = store.authoritiesForClients(cluster);
    String former = trust.includes(0) ? store.formerAuthorities(cluster).forClients() : "";
    return Pem.encode(authorities.cluster(cluster).certificates(Kind.CLIENTS, trust)) + former;
  }

  /**
   * When the first authority that signs certificates of this cluster ends. Empty if that is not
   * known, or if only authorities from before Quorate sign them.
   */
  Optional<Instant> firstAuthorityEnd(ClusterName cluster, TrustedAuthorities used) {
    try {
      return authorities.cluster(cluster).firstEnd(used);
    } catch (QuorateException e) {
      return Optional.empty(); // whatever needs the authority says what is wrong with it
    }
  }

  AccessView of(Cluster cluster) {
    return new AccessView(
        cluster.name().value(),
        cluster.spec().members().stream().map(ClientCertificates::url).toList(),
        authoritiesOfMembers(cluster.name()));
  }

  private static String url(ClusterSpec.Member member) {
    return new MemberConfig.Endpoints(member.address(), member.clientPort(), member.peerPort())
        .clientUrl();
  }

  AccessView.Credential issue(
      Cluster cluster, String commonName, String csrPem, Optional<Duration> ttl) {
    if (!COMMON_NAME.matcher(commonName).matches()) {
      throw Problem.of(
              Code.Q1306,
              "the common name must be 1 to 63 letters, digits and . _ : - and begin with a letter"
                  + " or digit")
          .asException();
    }
    Duration lifetime = ttl.orElse(DEFAULT_TTL);
    if (lifetime.isNegative() || lifetime.isZero() || lifetime.compareTo(LONGEST_TTL) > 0) {
      throw Problem.of(Code.Q1306, "a client certificate is valid for 1 second to 398 days")
          .asException();
    }
    PublicKey key = CertificateRequest.verifiedKeyFromPem(csrPem);
    X509Certificate certificate =
        authorities
            .cluster(cluster.name())
            .client(
                commonName, key, lifetime, store.authoritiesForClients(cluster.name()).signer());
    return new AccessView.Credential(
        of(cluster),
        Pem.encode(certificate),
        Certificates.serial(certificate),
        certificate.getNotAfter().toInstant());
  }
}
