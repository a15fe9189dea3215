package io.quorate.coordinator.api.route;

import io.quorate.common.error.Problem;
import io.quorate.coordinator.apiv1.ErrorView;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import io.quorate.coordinator.apiv1.codec.Records;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The answer to a request.
 *
 * @param summary what the audit trail records about the answer
 */
public record Answer(int status, String contentType, String body, String summary) {
  public static final String JSON = "application/json";
  public static final String TEXT = "text/plain; charset=utf-8";

  private static final Lock ONE_LARGE_ANSWER = new ReentrantLock(true);

  public static Answer of(Record view) {
    return of(view, "");
  }

  public static Answer of(Record view, String summary) {
    return new Answer(200, JSON, ApiJson.indented(Records.document(view)) + "\n", summary);
  }

  /**
   * Creates one answer about all hosts or clusters at a time. With 10,000 hosts, each needs up to
   * 100 MB while it is created.
   */
  public static Answer large(Supplier<Answer> creation) {
    ONE_LARGE_ANSWER.lock();
    try {
      return creation.get();
    } finally {
      ONE_LARGE_ANSWER.unlock();
    }
  }

  public static Answer text(String contentType, String body) {
    return new Answer(200, contentType, body, "");
  }

  public static Answer error(int status, Problem problem) {
    return new Answer(
        status,
        JSON,
        ApiJson.indented(Records.document(ErrorView.of(problem))) + "\n",
        problem.code() + ": " + problem.sentence());
  }
}
