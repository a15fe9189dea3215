package io.quorate.coordinator.session;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.pki.Certificates;
import io.quorate.common.wire.IdentityWire;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.ClusterAuthorities;
import io.quorate.coordinator.pki.ClusterAuthorities.Kind;
import io.quorate.coordinator.plan.ClusterView.Issued;
import io.quorate.coordinator.spec.ClusterSpec;
import io.quorate.coordinator.store.Store;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Signs the certificates of a member. Only the host that runs the member can get them.
 *
 * <ol>
 *   <li>Only the public keys are taken from the host's request.
 *   <li>The names in the certificates come from the member configuration that the store has for
 *       this host.
 *   <li>After a restore, this configuration can be outdated, whether it comes from the backup or
 *       was learned from the host. Then it is used only if it agrees with the cluster
 *       specification: the same member on the same host and address, and no additional names.
 *   <li>A certificate is never valid for longer than the cluster specification allows, whatever the
 *       member configuration says.
 * </ol>
 */
final class MemberCertificateIssuer {
  private final Store store;
  private final Authorities authorities;

  MemberCertificateIssuer(Store store, Authorities authorities) {
    this.store = store;
    this.authorities = authorities;
  }

  IdentityWire.MemberCertified sign(HostName host, IdentityWire.MemberRequests requests) {
    MemberConfig.Id id = requests.member();
    Issued issued =
        store
            .hostConfigs()
            .find(host, id)
            .orElseThrow(
                () ->
                    Problem.of(
                            Code.Q1207, "the member %s is not on the host %s".formatted(id, host))
                        .asException());
    // After a restore, the store does not know a cluster that was created after the backup. New
    // certificate authorities for this cluster would differ from its present ones, and its members
    // would not trust each other any more.
    ClusterSpec spec =
        store
            .clusters()
            .find(id.cluster())
            .orElseThrow(
                () ->
                    Problem.of(
                            Code.Q1303,
                            "this coordinator does not know the cluster " + id.cluster())
                        .asException())
            .spec();
    boolean certain = !issued.learned() && store.hostConfigs().known(host);
    if (!certain && !agrees(spec, host, issued.document())) {
      throw Problem.of(
              Code.Q1215,
              "the file of %s does not have %s on %s at this address and with these names"
                  .formatted(id.cluster(), id.member(), host))
          .withRemedy("quorate apply -f FILE, with the present file of " + id.cluster())
          .asException();
    }
    MemberConfig member = limited(issued.document(), spec.certificates().validity());
    ClusterAuthorities cluster = authorities.cluster(id.cluster());
    FormerUnit.Authorities former = store.formerAuthorities(id.cluster());
    TrustedAuthorities trusted = member.authoritiesInOwnUnit();
    Trust servers = store.authoritiesForClients(id.cluster()).and(trusted.clients());
    return new IdentityWire.MemberCertified(
        cluster.peer(member, requests.peer().verifiedKey()),
        cluster.server(member, requests.server().verifiedKey()),
        cluster.agent(member, requests.agent().verifiedKey()),
        with(cluster.certificates(Kind.PEERS, trusted.peers()), trusted.peers(), former.forPeers()),
        with(
            cluster.certificates(Kind.CLIENTS, trusted.clients()),
            trusted.clients(),
            former.forClients()),
        with(cluster.certificates(Kind.CLIENTS, servers), servers, former.forClients()));
  }

  private static List<X509Certificate> with(List<X509Certificate> own, Trust trust, String former) {
    return trust.includes(0)
        ? Stream.concat(own.stream(), Certificates.fromPem(former).stream()).toList()
        : own;
  }

  private static boolean agrees(ClusterSpec spec, HostName host, MemberConfig learned) {
    return spec.member(learned.id().member())
            .filter(member -> member.host().equals(host))
            .filter(member -> member.address().equals(learned.endpoints().address()))
            .isPresent()
        && spec.certificates().names().containsAll(learned.certificates().names());
  }

  private static MemberConfig limited(MemberConfig member, Duration longest) {
    MemberConfig.Certificates wanted = member.certificates();
    return wanted.validity().compareTo(longest) <= 0
        ? member
        : member.withCertificates(
            new MemberConfig.Certificates(
                wanted.names(),
                wanted.keyAlgorithm(),
                longest,
                wanted.serial(),
                wanted.authorities()));
  }
}
