package io.quorate.coordinator.cli.core;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.apiv1.ErrorView;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import io.quorate.coordinator.apiv1.codec.Records;
import io.quorate.coordinator.cli.http.ActiveCoordinator;
import io.quorate.coordinator.cli.http.HttpsClient;
import io.quorate.coordinator.cli.http.Reply;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Sends requests to the coordinator's API. The bodies of requests and answers are records. */
public final class Api implements AutoCloseable {
  /** Such a path would ask for something else: the list of all clusters, for example. */
  private static final Pattern EMPTY_NAME = Pattern.compile("//|/\\?|/$");

  private final ActiveCoordinator client;
  private final Duration deadline;

  Api(ActiveCoordinator client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /**
   * Returns this API with a longer deadline, for requests that take long. A shorter deadline has no
   * effect.
   */
  public Api withDeadline(Duration other) {
    return other.compareTo(deadline) <= 0 ? this : new Api(client, other);
  }

  public <T extends Record> T get(String path, Class<T> type) {
    return view(send("GET", path, Optional.empty()), type);
  }

  public String text(String path) {
    return send("GET", path, Optional.empty()).body();
  }

  public <T extends Record> T post(String path, Record body, Class<T> type) {
    String json = ApiJson.compact(Records.tree(body));
    return view(send("POST", path, Optional.of(HttpsClient.Body.json(json))), type);
  }

  /** Sends a POST request that changes nothing, for a question that needs a body. */
  public <T extends Record> T ask(String path, Record body, Class<T> type) {
    String json = ApiJson.compact(Records.tree(body));
    return view(
        accepted(
            client.send(one -> one.ask(path, HttpsClient.Body.json(json), deadline), deadline)),
        type);
  }

  public <T extends Record> T post(String path, Class<T> type) {
    return view(send("POST", path, Optional.empty()), type);
  }

  public <T extends Record> T upload(String path, HttpsClient.Body body, Class<T> type) {
    return view(send("POST", path, Optional.of(body)), type);
  }

  public <T extends Record> T delete(String path, Class<T> type) {
    return view(send("DELETE", path, Optional.empty()), type);
  }

  /**
   * Encodes a path segment or a query value, so that a text from the command line cannot change
   * other parts of the URL.
   */
  public static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private Reply send(String method, String path, Optional<HttpsClient.Body> body) {
    if (EMPTY_NAME.matcher(path).find()) {
      throw Problem.of(Code.Q1006, "a name is empty")
          .withState("nothing was changed")
          .withRemedy("in a script, check the variable that contains the name")
          .asException();
    }
    return accepted(client.send(one -> one.send(method, path, body, deadline), deadline));
  }

  private static Reply accepted(Reply reply) {
    if (reply.status() >= 200 && reply.status() < 300) {
      return reply;
    }
    throw new ReportedError(error(reply));
  }

  private static ErrorView error(Reply reply) {
    try {
      return ApiJson.readAnswer(reply.body(), ErrorView.class);
    } catch (QuorateException e) {
      return ErrorView.of(
          Problem.of(Code.Q1308, "the coordinator answered with status " + reply.status())
              .withCause("the answer does not come from a coordinator; check the address"));
    }
  }

  private static <T extends Record> T view(Reply reply, Class<T> type) {
    try {
      return ApiJson.readAnswer(reply.body(), type);
    } catch (QuorateException e) {
      throw new QuorateException(
          Problem.of(Code.Q1308, "the coordinator's answer cannot be read")
              .withCause(e.problem().sentence())
              .withRemedy("use a command line of the coordinator's version: quorate --version"),
          e);
    }
  }

  /** True if the client has sent a request that may have changed something. */
  boolean mayHaveChanged() {
    return client.mayHaveChanged();
  }

  @Override
  public void close() {
    client.close();
  }
}
