package io.quorate.lab.sim;

import io.quorate.agent.etcd.MemberSigner.Requests;
import io.quorate.agent.etcd.MemberSigner.Signed;
import io.quorate.agent.etcd.TestSigner;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.MemberConfig.Trust;
import io.quorate.common.model.MemberConfig.TrustedAuthorities;
import io.quorate.common.model.MemberName;
import io.quorate.common.pki.CertificateRequest;
import java.io.IOException;
import java.security.KeyPair;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The certificate authorities of the simulated cluster, by their numbers. */
final class SimAuthorities {
  private final InstantSource clock;
  private final Map<Integer, TestSigner> signers = new TreeMap<>();
  private final Map<String, String> authorityByCertificate = new HashMap<>();

  SimAuthorities(InstantSource clock) {
    this.clock = clock;
  }

  /** Signs as the coordinator does. */
  Signed sign(MemberConfig member, Requests requests) throws IOException {
    TrustedAuthorities trusted = member.authoritiesInOwnUnit();
    Signed peer = sign(trusted.peers().signer(), member, requests);
    Signed client = sign(trusted.clients().signer(), member, requests);
    authorityByCertificate.put(peer.peer(), peer.peerAuthorities());
    return new Signed(
        peer.peer(),
        client.server(),
        client.agent(),
        authorities(trusted.peers(), member, requests),
        client.clientAuthorities(),
        client.serverAuthorities());
  }

  private String authorities(Trust trust, MemberConfig member, Requests requests)
      throws IOException {
    StringBuilder all = new StringBuilder();
    for (int number = trust.oldest(); number <= trust.newest(); number++) {
      all.append(sign(number, member, requests).peerAuthorities());
    }
    return all.toString();
  }

  private Signed sign(int number, MemberConfig member, Requests requests) throws IOException {
    return signer(number).sign(member.id(), requests);
  }

  private TestSigner signer(int number) {
    return signers.computeIfAbsent(number, it -> new TestSigner(clock));
  }

  /** The authority from before Quorate has the number 0. */
  Signed signBeforeQuorate(MemberName member, KeyPair keys) throws IOException {
    String request = CertificateRequest.makePem(keys);
    Signed signed =
        signer(0)
            .sign(
                new MemberConfig.Id(Scenario.CLUSTER, member),
                new Requests(request, request, request));
    authorityByCertificate.put(signed.peer(), signed.peerAuthorities());
    return signed;
  }

  /** True if an authority was replaced, so that members could reject each other. */
  boolean areSeveral() {
    return signers.size() > 1;
  }

  /**
   * @param trusted the authorities that a member has read at its start
   * @param certificate the present certificate of another member
   */
  boolean accepts(String trusted, String certificate) {
    String authority = authorityByCertificate.get(certificate);
    return authority == null || trusted.contains(authority);
  }
}
