package io.quorate.agent.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.agent.etcd.MemberHttpsClient.Reply;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.MemberConfig;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/**
 * The lock that makes agents stop the voters of a cluster one after the other. {@link QuorumRule}
 * alone cannot do that: two agents that ask at the same time both see that the other's member
 * serves.
 *
 * <ol>
 *   <li>The lock is one key in the managed cluster. Its value names the member and its address.
 *   <li>Before an agent stops a member that serves, it reads the key. If the value names another
 *       member, the agent does not stop its own member, and tries again later. Otherwise it writes
 *       the key with a new lease of {@link #LEASE}, in a transaction that fails if anybody has
 *       written the key since. So an agent that was killed while it held the lock takes it again.
 *   <li>Then, with the lock, the agent asks whether the other voters have quorum, and gives the
 *       order to stop within {@link #LONGEST_WAIT}, or not at all. Otherwise an agent that was
 *       frozen in between could stop its member after it has lost the lock. The time is measured
 *       with the monotonic clock and with the time of day: the first never jumps back, and the
 *       second continues while a machine is suspended.
 *   <li>When the process has ended, the agent revokes the lease through another member. If that
 *       fails, the lease ends by itself. By then the member does not serve, and the quorum check of
 *       every other agent sees that.
 *   <li>If etcd refuses the write because it has an alarm, or because its own authentication does
 *       not admit the agent, no agent can take the lock. Then the quorum check decides alone.
 *       Otherwise the restart that repairs the cluster would never happen. A lock that was taken
 *       before still counts.
 *   <li>After any other failure, such as a timeout, it is unknown who has the lock: the write may
 *       still be carried out. The agent does not stop its member, and tries again later.
 * </ol>
 *
 * <p>{@link EtcdGatewayClient#lockStop} does not take the lock for a learner, or for a member that
 * does not serve.
 */
public final class StopLock {
  /** docs/etcdctl.md documents this key and its prefix for users. */
  static final String KEY = "/quorate/stop-lock";

  /** The longest time from the request for the lock to the order to stop. */
  public static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  /**
   * Must be longer than {@link #LONGEST_WAIT} and the time that a process has to end, together.
   * That time is 60 s, both in {@code systemd/etcd@.service} and in {@code SupervisedManager}.
   * {@code StopTimeoutTest} compares them.
   */
  public static final Duration LEASE = Duration.ofSeconds(90);

  private static final int LONGEST_NAME = 100;

  private final MemberHttpsClient http;

  StopLock(MemberHttpsClient http) {
    this.http = http;
  }

  /** The key as it is now: revision 0 and no value if it does not exist. */
  private record Entry(String value, long revision, String lease) {
    boolean isOfAnother(MemberConfig member) {
      return !value.isEmpty() && !value.equals(holder(member));
    }
  }

  /**
   * Takes the lock, through the member that is about to be stopped and still serves. Throws Q2028
   * if the member must not be stopped now.
   *
   * @param url at which the member answers on this host
   */
  boolean take(MemberConfig member, String url) {
    try {
      Reply read = read(member, url);
      if (rejectsAgent(read)) {
        return false;
      }
      Entry entry = entry(read);
      if (entry.isOfAnother(member)) {
        throw held(member, entry);
      }
      Reply written = write(member, url, entry.revision);
      if (rejectsAgent(written)) {
        return false;
      }
      if (!refusesWrites(written) && succeeded(written)) {
        return true;
      }
      // If the quota is reached, etcd raises its alarm before it answers. So nobody can take the
      // lock after this read.
      Entry now = entry(read(member, url));
      if (refusesWrites(written) && !now.isOfAnother(member)) {
        return false;
      }
      throw held(member, now);
    } catch (IOException e) {
      throw refusal(member, "etcd did not confirm its lock: " + e.getMessage());
    } catch (DecodeException | ClassCastException | IllegalArgumentException e) {
      throw refusal(member, "etcd's answer about its lock cannot be read");
    }
  }

  /** Releases the lock, if this member has it, through the first of these URLs that serves. */
  void release(MemberConfig member, List<String> urls) {
    for (String url : urls) {
      try {
        Entry entry = entry(read(member, url));
        if (entry.value.equals(holder(member))) {
          var unused =
              post(member, url, "/v3/lease/revoke", new JsonObject().put("ID", entry.lease));
        }
        return;
      } catch (IOException | DecodeException | ClassCastException | IllegalArgumentException e) {
        // The next URL may answer. If none does, the lease ends by itself.
      }
    }
  }

  private Reply read(MemberConfig member, String url) throws IOException {
    return post(member, url, "/v3/kv/range", new JsonObject().put("key", base64(KEY)));
  }

  private Reply write(MemberConfig member, String url, long revision) throws IOException {
    Reply granted =
        post(member, url, "/v3/lease/grant", new JsonObject().put("TTL", LEASE.toSeconds()));
    if (granted.status() != 200) {
      return granted;
    }
    JsonObject unchanged =
        new JsonObject()
            .put("key", base64(KEY))
            .put("target", "MOD")
            .put("result", "EQUAL")
            .put("mod_revision", revision);
    JsonObject put =
        new JsonObject()
            .put("key", base64(KEY))
            .put("value", base64(holder(member)))
            .put("lease", new JsonObject(granted.body()).getString("ID"));
    return post(
        member,
        url,
        "/v3/kv/txn",
        new JsonObject()
            .put("compare", new JsonArray().add(unchanged))
            .put("success", new JsonArray().add(new JsonObject().put("request_put", put))));
  }

  private Reply post(MemberConfig member, String url, String path, JsonObject body)
      throws IOException {
    return http.post(member, url + path, body.encode());
  }

  private static boolean succeeded(Reply reply) throws IOException {
    return EtcdGatewayClient.answer("/v3/kv/txn", reply).getBoolean("succeeded", false);
  }

  private static Entry entry(Reply reply) throws IOException {
    JsonArray found =
        EtcdGatewayClient.answer("/v3/kv/range", reply).getJsonArray("kvs", new JsonArray());
    if (found.isEmpty()) {
      return new Entry("", 0, "");
    }
    JsonObject entry = found.getJsonObject(0);
    return new Entry(
        new String(Base64.getDecoder().decode(entry.getString("value", "")), UTF_8),
        Long.parseLong(entry.getString("mod_revision")),
        entry.getString("lease", "0"));
  }

  private static boolean rejectsAgent(Reply reply) {
    return EtcdGatewayClient.closed(reply)
        || EtcdGatewayClient.refusedForMissingPermission(reply.body());
  }

  private static boolean refusesWrites(Reply reply) {
    return reply.status() != 200
        && (reply.body().contains("database space exceeded")
            || reply.body().contains("corrupt cluster"));
  }

  private static String holder(MemberConfig member) {
    return member.id().member() + " on " + member.endpoints().address();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /**
   * Cleans the value before it is shown, because every client of the cluster may have written it.
   */
  private static QuorateException held(MemberConfig member, Entry entry) {
    String name = entry.value.replaceAll("[^A-Za-z0-9 .:_-]", "?");
    return refusal(
        member,
        !entry.isOfAnother(member)
            ? "another member was about to be stopped at the same moment"
            : name.substring(0, Math.min(name.length(), LONGEST_NAME)) + " is being stopped");
  }

  /**
   * The reason for an agent that has the lock, but did not stop its member within {@link
   * #LONGEST_WAIT}.
   */
  public static QuorateException tooLate(MemberConfig member) {
    return refusal(
        member, "the check before it took longer than " + LONGEST_WAIT.toSeconds() + " s");
  }

  private static QuorateException refusal(MemberConfig member, String why) {
    return Problem.of(Code.Q2028, "%s is not stopped now: %s".formatted(member.id(), why))
        .withState("the member continues to run, and the agent tries again")
        .withRemedy("quorate status " + member.id().cluster())
        .asException();
  }
}
