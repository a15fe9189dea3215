package io.quorate.agent.etcd;

import io.quorate.agent.host.Host;
import io.quorate.agent.host.HostProcesses.Command;
import io.quorate.agent.host.HostProcesses.CommandResult;
import io.quorate.agent.host.Stat;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.pki.Certificates;
import io.quorate.common.pki.Credentials;
import io.quorate.common.pki.Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the certificates and keys of a member that was set up without Quorate. Other members and
 * clients trust only these, so the member keeps them.
 *
 * <p>The agent copies them, because Quorate's own unit may not read files in any directory. If
 * their owner replaces them, the agent copies them again.
 */
final class KeptCertificates {
  private static final Duration TO_READ = Duration.ofSeconds(5);
  private static final int LARGEST = 128 << 10;
  private static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";

  private final Host host;
  private final FormerUnit former;
  private final Set<String> uses;

  /**
   * @param uses the certificates that the member still keeps: peer, server, agent
   */
  KeptCertificates(Host host, FormerUnit former, Set<String> uses) {
    this.host = host;
    this.former = former;
    this.uses = uses;
  }

  /** Returns empty if the member has only certificates from Quorate. */
  static Optional<KeptCertificates> of(Host host, MemberConfig member) {
    Set<String> uses = new TreeSet<>();
    if (member.authorities().peers().signer() == 0) {
      uses.add("peer");
    }
    if (member.authorities().clients().oldest() == 0) {
      uses.add("server");
    }
    if (member.authorities().clients().signer() == 0) {
      uses.add("agent");
    }
    return member
        .conduct()
        .formerUnit()
        .filter(former -> !uses.isEmpty())
        .map(former -> new KeptCertificates(host, former, uses));
  }

  boolean includes(String use) {
    return uses.contains(use);
  }

  /** Returns the certificates and keys by their use. */
  Map<String, Credentials> read() throws IOException {
    Map<String, Credentials> all = new TreeMap<>();
    if (uses.contains("peer")) {
      Credentials peer = pair("peer-cert-file", "peer-key-file");
      requireAccepted("peer-cert-file", peer, former.authorities().forPeers());
      all.put("peer", peer);
    }
    if (uses.contains("server")) {
      Credentials server = pair("cert-file", "key-file");
      if (!former.acceptsAnyClient()) {
        // etcd's HTTP gateway connects to etcd itself with this certificate.
        requireAccepted("cert-file", server, former.authorities().forClients());
      }
      all.put("server", server);
      if (uses.contains("agent")) {
        all.put("agent", server);
      }
    }
    return all;
  }

  /** Otherwise the other members would reject this one as soon as etcd reads the new files. */
  private void requireAccepted(String setting, Credentials pair, String authorities)
      throws IOException {
    boolean isTrusted = Certificates.isSignedBy(pair.chain(), Certificates.fromPem(authorities));
    if (!isTrusted || !isForClients(pair.certificate())) {
      throw Problem.of(
              Code.Q2017,
              "%s (%s) %s"
                  .formatted(
                      path(setting),
                      setting,
                      isTrusted
                          ? "is not valid for clients, and members connect with it as clients"
                          : "is not signed by an authority that the members trust"))
          .withState("the member continues with the certificates that it has")
          .asException();
    }
  }

  private static boolean isForClients(X509Certificate certificate) throws IOException {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.contains(FOR_CLIENTS);
    } catch (CertificateParsingException e) {
      throw new IOException("a certificate cannot be read", e);
    }
  }

  private Credentials pair(String certificate, String key) throws IOException {
    try {
      Credentials pair =
          new Credentials(Keys.foreignFromPem(text(key)), Certificates.fromPem(text(certificate)));
      if (Keys.belongTogether(pair.key(), pair.certificate().getPublicKey())) {
        return pair;
      }
    } catch (IllegalArgumentException e) {
      // The message would quote the files.
    }
    throw Problem.of(
            Code.Q2017,
            "%s and %s are not a certificate and its key".formatted(path(certificate), path(key)))
        .withState("the member continues with the certificates that it has")
        .asException();
  }

  /** Reads a file with the rights of the user who ran etcd. */
  private String text(String setting) throws IOException {
    CommandResult read =
        host.run(
            new Command(
                    List.of("head", "--bytes=" + LARGEST, "--", path(setting)), Map.of(), TO_READ)
                .as(former.user()));
    if (!read.succeeded()) {
      throw Problem.of(
              Code.Q2017, "the user %s cannot read %s".formatted(former.user(), path(setting)))
          .withRemedy("let this user read the file, and keep it outside of /home, /root and /tmp")
          .asException();
    }
    return read.output();
  }

  private String path(String setting) {
    return former.files().getOrDefault(setting, "");
  }

  /**
   * Returns a text that changes when somebody replaces one of the files. Empty if one is missing:
   * the member then keeps the copy.
   */
  String version() throws IOException {
    StringBuilder version = new StringBuilder();
    for (String setting : former.files().keySet()) {
      if (!uses.contains(setting.startsWith("peer-") ? "peer" : "server")) {
        continue;
      }
      String file = path(setting);
      Stat found = host.stat(Path.of(file));
      if (!found.exists()) {
        return "";
      }
      version.append(found.modified()).append(' ').append(found.size()).append('\n');
    }
    return version.toString();
  }
}
