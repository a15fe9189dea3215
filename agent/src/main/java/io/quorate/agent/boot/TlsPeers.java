package io.quorate.agent.boot;

import io.quorate.agent.boot.Membership.ListedMember;
import io.quorate.agent.etcd.EtcdGatewayClient;
import io.quorate.agent.etcd.MemberHttpsClient;
import io.quorate.agent.etcd.Questions;
import io.quorate.agent.host.HostFiles;
import io.quorate.agent.host.Layout;
import io.quorate.common.model.MemberConfig;
import io.vertx.core.json.DecodeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks members at their peer ports, with the peer certificate of the member on this host. If etcd
 * runs there, it returns its list of members, even without a quorum. If an agent answers in place
 * of etcd, it returns its list under another path, so that no etcd takes the agent for a member.
 */
public final class TlsPeers implements Peers {
  private static final Logger LOG = LoggerFactory.getLogger(TlsPeers.class);
  private static final String OF_ETCD = "/members";
  static final String OF_AGENT = "/quorate/members";

  /**
   * The time for all questions of one round together, because a peer may answer as slowly as it
   * likes.
   */
  private static final Duration ROUND = Duration.ofSeconds(5);

  private final MemberHttpsClient http;
  private final EtcdGatewayClient etcd;

  public TlsPeers(HostFiles files, Layout layout, EtcdGatewayClient etcd) {
    this.http = new MemberHttpsClient(files, layout);
    this.etcd = etcd;
  }

  @Override
  public Map<String, Answer> ask(MemberConfig member, Membership known) {
    Map<String, Answer> answers = new ConcurrentHashMap<>();
    List<Thread> questions = new ArrayList<>();
    for (ListedMember other : known.members()) {
      if (!other.isAt(member.endpoints().peerUrl())) {
        questions.add(Thread.ofVirtual().start(() -> ask(member, other, answers)));
      }
    }
    Questions.await(questions, ROUND);
    return new HashMap<>(answers);
  }

  private void ask(MemberConfig member, ListedMember other, Map<String, Answer> answers) {
    for (String url : withBothProtocols(member, other.peerUrls())) {
      try {
        if (ask(member, url, answers)) {
          return;
        }
      } catch (IOException | DecodeException | IllegalArgumentException e) {
        LOG.debug("no answer from {}", url, e); // BootRule decides what this means
      }
    }
  }

  /**
   * While members change between http and https, a member may not use what its URL says: the
   * cluster learns the new URL before the member restarts.
   */
  private static List<String> withBothProtocols(MemberConfig member, List<String> urls) {
    return member.endpoints().http().isEmpty()
        ? urls
        : urls.stream()
            .map(Membership::secured)
            .flatMap(url -> Stream.of(url, url.replaceFirst("^https:", "http:")))
            .toList();
  }

  private boolean ask(MemberConfig member, String url, Map<String, Answer> answers)
      throws IOException {
    String key = Membership.secured(url);
    MemberHttpsClient.Reply reply = http.getAsPeer(member, url + OF_ETCD);
    if (reply.status() != 200) {
      Optional<Membership> waiting = list(member, url + OF_AGENT);
      waiting.ifPresent(list -> answers.put(key, new Answer(list, State.WAITING)));
      return waiting.isPresent();
    }
    Membership running = Membership.fromJson(reply.clusterId(), reply.body());
    answers.put(key, new Answer(running, State.RUNNING));
    boolean serving =
        running.at(url).stream()
            .flatMap(listed -> listed.clientUrls().stream())
            .anyMatch(clientUrl -> etcd.serves(member, clientUrl));
    if (serving) {
      // A list that is read after a linearizable read is current.
      list(member, url + OF_ETCD)
          .ifPresent(list -> answers.put(key, new Answer(list, State.SERVING)));
    }
    return true;
  }

  @Override
  public Optional<Membership> own(MemberConfig member) {
    return withBothProtocols(member, List.of(member.endpoints().peerUrl())).stream()
        .flatMap(url -> list(member, url + OF_ETCD).stream())
        .findFirst();
  }

  private Optional<Membership> list(MemberConfig member, String url) {
    try {
      MemberHttpsClient.Reply reply = http.getAsPeer(member, url);
      return reply.status() == 200
          ? Optional.of(Membership.fromJson(reply.clusterId(), reply.body()))
          : Optional.empty();
    } catch (IOException | DecodeException e) {
      return Optional.empty();
    }
  }

  @Override
  public PeerPortResponder open(MemberConfig member, Supplier<Membership> known)
      throws IOException {
    return TlsPeerPortResponder.open(
        http.context(member.id().cluster(), MemberHttpsClient.Use.PEER), member, known);
  }
}
