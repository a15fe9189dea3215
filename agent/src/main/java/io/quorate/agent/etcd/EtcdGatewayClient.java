package io.quorate.agent.etcd;

import io.quorate.agent.etcd.QuorumRule.Own;
import io.quorate.agent.etcd.QuorumRule.Probe;
import io.quorate.agent.host.Host;
import io.quorate.agent.host.Layout;
import io.quorate.common.error.Problem;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Setting;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Asks etcd through the JSON gateway at its client port. So the agent needs no gRPC client. The
 * questions are small and have short deadlines.
 *
 * <p>A list of members is certainly current only if it is read after a linearizable read through
 * the same member. So this class always asks in this order.
 *
 * <p>If etcd's own authentication is enabled, the gateway refuses certificates like the agent's. In
 * this case the agent uses etcd's health check and etcdctl instead.
 */
public final class EtcdGatewayClient implements LocalEtcd {
  /** Reads the key {@code health}, as etcd's own tools do. The key need not exist. */
  private static final String READ = "{\"key\":\"aGVhbHRo\",\"limit\":\"1\"}";

  private static final long PAUSE_NANOS = 100_000_000;

  /** The time for the questions to all members, because one may answer as slowly as it likes. */
  private static final Duration ROUND = Duration.ofSeconds(15);

  private final MemberHttpsClient http;
  private final EtcdctlMemberList tool;
  private final StopLock lock;
  private final Duration round;

  /** The client URLs of the other members, from the last check before a stop. */
  private final Map<ClusterName, List<String>> others = new ConcurrentHashMap<>();

  /** Finds an etcdctl that can ask this member. */
  @FunctionalInterface
  public interface Finder {
    Optional<Path> etcdctl(MemberConfig member) throws IOException;
  }

  public EtcdGatewayClient(Host host, Layout layout, Finder finder) {
    this(host, layout, finder, ROUND);
  }

  EtcdGatewayClient(Host host, Layout layout, Finder finder, Duration round) {
    this.round = round;
    this.http = new MemberHttpsClient(host, layout);
    this.tool = new EtcdctlMemberList(host, layout, finder);
    this.lock = new StopLock(http);
  }

  @Override
  public Optional<View> view(MemberConfig member) {
    String url = http.localUrl(member);
    return view(member, url, probe(member, url));
  }

  private Optional<View> view(MemberConfig member, String url, Answer answer) {
    boolean serving = answer.probe == Probe.SERVING;
    Optional<Identity> self = identity(member, url);
    try {
      return self.isPresent()
          ? Optional.of(new View(self.get(), serving, members(member, url)))
          : Optional.empty();
    } catch (IOException | DecodeException | ClassCastException | NullPointerException e) {
      return Optional.empty(); // an ordinary state, as in identity()
    }
  }

  @Override
  public Optional<Identity> identity(MemberConfig member) {
    return identity(member, http.localUrl(member));
  }

  private Optional<Identity> identity(MemberConfig member, String url) {
    try {
      MemberHttpsClient.Reply reply = http.post(member, url + "/v3/maintenance/status", "{}");
      if (closed(reply)) {
        return Optional.of(identityByTool(member));
      }
      JsonObject status = answer("/v3/maintenance/status", reply);
      JsonObject header = status.getJsonObject("header");
      return Optional.of(
          new Identity(
              hex(header.getValue("cluster_id")),
              hex(header.getValue("member_id")),
              Boolean.TRUE.equals(status.getBoolean("isLearner"))));
    } catch (IOException | DecodeException | ClassCastException | NullPointerException e) {
      return Optional.empty(); // an ordinary state; the state of the service says more
    }
  }

  private Identity identityByTool(MemberConfig member) throws IOException {
    JsonObject list = tool.ask(member);
    JsonObject header = list.getJsonObject("header");
    String id = hex(header.getValue("member_id"));
    return new Identity(
        hex(header.getValue("cluster_id")),
        id,
        peers(list).stream().anyMatch(peer -> peer.id().equals(id) && peer.learner()));
  }

  @Override
  public Optional<Problem> stopWouldCostQuorum(MemberConfig member, long uptimeSeconds) {
    String url = http.localUrl(member);
    return problem(member, uptimeSeconds, url, probePatiently(member, url));
  }

  /**
   * Uses the result of one probe for both questions: whether the member needs the lock, and whether
   * it may stop.
   */
  @Override
  public boolean lockStop(MemberConfig member, long uptimeSeconds) {
    String url = http.localUrl(member);
    Answer answer = probePatiently(member, url);
    boolean locked = answer.probe == Probe.SERVING && lock.take(member, url);
    Optional<Problem> problem = problem(member, uptimeSeconds, url, answer);
    if (problem.isPresent()) {
      if (locked) {
        unlockStop(member);
      }
      throw problem.get().asException();
    }
    return locked;
  }

  @Override
  public void unlockStop(MemberConfig member) {
    List<String> urls = new ArrayList<>(others.getOrDefault(member.id().cluster(), List.of()));
    urls.add(http.localUrl(member));
    lock.release(member, urls);
  }

  private Optional<Problem> problem(
      MemberConfig member, long uptimeSeconds, String url, Answer answer) {
    Optional<View> view = view(member, url, answer);
    boolean recovering = member.conduct().acceptsOnlyLostQuorum();
    if (view.isEmpty()) {
      // If etcd serves but does not return its members, nothing is known about the others.
      boolean serves = answer.probe == Probe.SERVING;
      Probe probe = serves ? Probe.UNCLEAR : answer.probe;
      Own own = new Own(probe, answer.why, "", false, uptimeSeconds, recovering && !serves);
      return QuorumRule.problem(member.id(), own, List.of(), Set.of());
    }
    others.put(
        member.id().cluster(),
        view.get().members().stream()
            .filter(peer -> !peer.id().equals(view.get().self().memberId()))
            .flatMap(peer -> peer.clientUrls().stream())
            .toList());
    Own own =
        new Own(
            answer.probe,
            answer.why,
            view.get().self().memberId(),
            view.get().self().learner(),
            uptimeSeconds,
            recovering);
    return QuorumRule.problem(member.id(), own, view.get().members(), serving(member, view.get()));
  }

  /** Returns the ids of the other members that serve. All of them are asked at the same time. */
  private Set<String> serving(MemberConfig member, View view) {
    Set<String> serving = ConcurrentHashMap.newKeySet();
    List<Thread> questions = new ArrayList<>();
    for (Peer peer : view.members()) {
      if (!peer.id().equals(view.self().memberId())) {
        questions.add(
            Thread.ofVirtual()
                .start(
                    () -> {
                      for (String url : peer.clientUrls()) {
                        if (probe(member, url).probe == Probe.SERVING) {
                          serving.add(peer.id());
                          return;
                        }
                      }
                    }));
      }
    }
    Questions.await(questions, round);
    return Set.copyOf(serving);
  }

  /** True if the member on this host has a leader and no alarm, and serves reads. */
  public boolean isHealthy(MemberConfig member) {
    try {
      return http.get(member, http.localUrl(member) + "/health").status() == 200;
    } catch (IOException e) {
      return false; // the coordinator finds out why
    }
  }

  /** True if a linearizable read through this client URL succeeds now. */
  public boolean serves(MemberConfig member, String url) {
    return probe(member, url).probe == Probe.SERVING;
  }

  /**
   * @param passing true if the member does not serve now, but may serve in a moment
   */
  private record Answer(Probe probe, String why, boolean passing) {}

  /**
   * Asks again for some time if the member does not serve. While a cluster elects a leader, no read
   * succeeds, but every member is needed. An election takes up to two election timeouts. So a
   * member counts as not serving only after its reads have failed for longer than that.
   */
  private Answer probePatiently(MemberConfig member, String url) {
    Setting election = member.settings().get("election-timeout");
    long timeout = election instanceof Setting.Whole(long value) ? Math.min(value, 50_000) : 1000;
    long patience = Math.max(5000, 3 * timeout) * 1_000_000;
    long begun = System.nanoTime();
    long asked = begun;
    Answer answer = probe(member, url);
    // The last read must begin after this time. If the machine stands still during the first one,
    // that one says nothing.
    while (answer.passing && asked - begun < patience) {
      LockSupport.parkNanos(PAUSE_NANOS);
      asked = System.nanoTime();
      answer = probe(member, url);
    }
    return answer;
  }

  private Answer probe(MemberConfig member, String url) {
    try {
      MemberHttpsClient.Reply reply = http.post(member, url + "/v3/kv/range", READ);
      if (reply.status() == 200 || refusedForMissingPermission(reply.body())) {
        return new Answer(Probe.SERVING, "", false);
      }
      if (closed(reply)) {
        // etcd's health check is a linearizable read, too, and everybody may use it.
        reply = http.get(member, url + "/health?exclude=NOSPACE");
        if (reply.status() == 200) {
          return new Answer(Probe.SERVING, "", false);
        }
      }
      boolean learner = reply.body().contains("not supported for learner");
      return new Answer(Probe.NOT_SERVING, error(reply), !learner);
    } catch (ConnectException e) {
      return new Answer(Probe.NOT_SERVING, String.valueOf(e.getMessage()), false);
    } catch (SocketTimeoutException e) {
      return new Answer(Probe.NOT_SERVING, String.valueOf(e.getMessage()), true);
    } catch (IOException e) {
      return new Answer(Probe.UNCLEAR, String.valueOf(e.getMessage()), false);
    }
  }

  /**
   * True if etcd refused the read because the agent has no permission. This shows that the member
   * serves, because etcd checks permissions only after the linearizable read has succeeded.
   */
  static boolean refusedForMissingPermission(String body) {
    return body.contains("user name is empty")
        || body.contains("permission denied")
        || body.contains("invalid auth token");
  }

  /**
   * True if the gateway refuses the agent's certificate. While etcd's own authentication is
   * enabled, the gateway accepts no certificate that has a common name.
   */
  static boolean closed(MemberHttpsClient.Reply reply) {
    return reply.status() == 400 && reply.body().contains("CommonName of client");
  }

  static JsonObject answer(String path, MemberHttpsClient.Reply reply) throws IOException {
    if (reply.status() != 200) {
      throw new IOException(path + ": " + error(reply));
    }
    return new JsonObject(reply.body());
  }

  private List<Peer> members(MemberConfig member, String url) throws IOException {
    String path = "/v3/cluster/member/list";
    MemberHttpsClient.Reply reply = http.post(member, url + path, "{}");
    return peers(closed(reply) ? tool.ask(member) : answer(path, reply));
  }

  private static List<Peer> peers(JsonObject list) {
    List<Peer> members = new ArrayList<>();
    JsonArray entries = list.getJsonArray("members", new JsonArray());
    for (int i = 0; i < entries.size(); i++) {
      JsonObject entry = entries.getJsonObject(i);
      List<String> urls =
          entry.getJsonArray("clientURLs", new JsonArray()).stream().map(Object::toString).toList();
      members.add(
          new Peer(
              hex(entry.getValue("ID")),
              entry.getString("name", ""),
              Boolean.TRUE.equals(entry.getBoolean("isLearner")),
              urls));
    }
    return members;
  }

  private static String error(MemberHttpsClient.Reply reply) {
    String text = reply.body().strip();
    return "HTTP " + reply.status() + " " + (text.length() > 200 ? text.substring(0, 200) : text);
  }

  /** The gateway writes ids as strings, and etcdctl writes them as numbers. */
  private static String hex(Object decimal) {
    return Long.toHexString(Long.parseUnsignedLong(decimal.toString()));
  }
}
