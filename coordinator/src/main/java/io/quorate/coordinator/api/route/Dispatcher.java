package io.quorate.coordinator.api.route;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.apiv1.codec.ApiJson;
import io.quorate.coordinator.edge.PeerCertificates;
import io.quorate.coordinator.pki.Caller;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests. A request arrives on an event loop, is processed on a virtual thread, and is
 * answered on the event loop again.
 *
 * <p>The body is read only after the caller was identified and has the necessary role.
 */
public final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
  private static final long LARGEST_BODY = 2 * 1024 * 1024;

  private static final int PIECE = 256 * 1024;

  private static final Duration BODY_DEADLINE = Duration.ofSeconds(30);
  private static final Duration UPLOAD_DEADLINE = Duration.ofMinutes(30);

  private final Vertx vertx;
  private final Gatekeeper gatekeeper;
  private final OperatorLimits limits = new OperatorLimits();

  public Dispatcher(Vertx vertx, Gatekeeper gatekeeper) {
    this.vertx = vertx;
    this.gatekeeper = gatekeeper;
  }

  /** Answers a request for this route. Must be called on the event loop. */
  public void dispatch(Route route, RoutingContext routing) {
    // Get the event loop of the request here. The virtual thread cannot find it any more.
    Context context = vertx.getOrCreateContext();
    boolean takesLong =
        route.work() instanceof Route.Upload
            || String.valueOf(routing.request().query()).contains("wait=");
    carry(routing, takesLong, () -> answer(route, routing, context));
  }

  /**
   * Answers requests that no route matches. A caller without a valid certificate is refused before
   * that, and does not even learn whether a route exists.
   */
  public void unmatched(RoutingContext routing) {
    carry(
        routing,
        false,
        () -> {
          gatekeeper.identify(PeerCertificates.of(routing.request().connection()));
          throw new Refusal(
              HttpStatus.NOT_FOUND,
              Problem.of(
                      Code.Q1306,
                      "there is no %s %s"
                          .formatted(routing.request().method(), routing.normalizedPath()))
                  .withRemedy("see /v1/openapi.json"));
        });
  }

  private void carry(RoutingContext routing, boolean takesLong, Supplier<Answer> work) {
    HttpServerRequest request = routing.request();
    request.pause();
    Context context = vertx.getOrCreateContext();
    Optional<X500Principal> caller = caller(request);
    Runnable end;
    try {
      end = limits.request(caller, takesLong);
    } catch (Refusal e) {
      reply(request, Answer.error(e.status(), e.problem()), () -> {});
      return;
    }
    Thread.ofVirtual()
        .name("api " + request.method() + " " + routing.normalizedPath())
        .start(
            () -> {
              AtomicReference<Runnable> read = new AtomicReference<>(() -> {});
              Answer answer =
                  safely(
                      () -> {
                        CrossSiteCheck.refuse(request);
                        Answer full = work.get();
                        if (request.method().equals(HttpMethod.GET)) { // a change needs its answer
                          read.set(limits.memory(caller, full.body().length()));
                        }
                        return full;
                      });
              context.runOnContext(
                  back ->
                      reply(
                          request,
                          answer,
                          () -> {
                            read.get().run();
                            end.run();
                          }));
            });
  }

  private static Optional<X500Principal> caller(HttpServerRequest request) {
    return PeerCertificates.of(request.connection()).stream()
        .findFirst()
        .map(X509Certificate::getSubjectX500Principal);
  }

  private Answer answer(Route route, RoutingContext routing, Context context) {
    HttpServerRequest request = routing.request();
    String subject = String.join("/", routing.pathParams().values());
    List<X509Certificate> chain = PeerCertificates.of(request.connection());
    Caller caller = gatekeeper.admit(route.access(), chain, subject);
    Map<String, String> query = query(route, routing);
    Optional<Class<? extends Record>> type = route.description().request();
    if (type.isEmpty()) {
      ApiRequest ask = new ApiRequest(caller, chain, routing.pathParams(), query, Optional.empty());
      return gatekeeper.perform(route.access(), ask, () -> work(route, ask, request, context));
    }
    Runnable end = limits.memory(caller(request), announced(request));
    try {
      Optional<Record> body = Optional.of(body(type.get(), request, context));
      ApiRequest ask = new ApiRequest(caller, chain, routing.pathParams(), query, body);
      return gatekeeper.perform(route.access(), ask, () -> work(route, ask, request, context));
    } finally {
      end.run();
    }
  }

  /** The size of the body, or the largest that is allowed if the client does not say. */
  private static long announced(HttpServerRequest request) {
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    return length != null && length.matches("\\d{1,7}")
        ? Math.min(LARGEST_BODY, Long.parseLong(length))
        : LARGEST_BODY;
  }

  private Answer work(Route route, ApiRequest ask, HttpServerRequest request, Context context) {
    return switch (route.work()) {
      case Route.Call call -> call.answer().apply(ask);
      case Route.Upload upload -> upload(upload, ask, request, context);
    };
  }

  private Answer upload(
      Route.Upload upload, ApiRequest ask, HttpServerRequest request, Context context) {
    Path file = upload.folder().resolve("upload-" + UUID.randomUUID());
    try {
      Files.createDirectories(upload.folder());
      BodyReceiver intake = new BodyReceiver(request, upload.limit());
      Path received = await(intake.intoFile(context, vertx, file), UPLOAD_DEADLINE);
      return upload.receiver().receive(ask, received);
    } catch (IOException e) {
      throw new QuorateException(
          Problem.of(Code.Q1308, "the upload cannot be stored")
              .withCause(String.valueOf(e.getMessage())),
          e);
    } finally {
      deleteIfLeft(file);
    }
  }

  private static void deleteIfLeft(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("cannot delete the upload {}", file, e);
    }
  }

  private static Record body(
      Class<? extends Record> type, HttpServerRequest request, Context context) {
    String given =
        String.valueOf(request.getHeader(HttpHeaders.CONTENT_TYPE)).toLowerCase(Locale.ROOT);
    if (!given.equals(Answer.JSON) && !given.startsWith(Answer.JSON + ";")) {
      throw new Refusal(415, Problem.of(Code.Q1306, "the content type must be " + Answer.JSON));
    }
    Buffer bytes =
        await(new BodyReceiver(request, LARGEST_BODY).intoMemory(context), BODY_DEADLINE);
    return ApiJson.readRequest(bytes.toString(), type);
  }

  private static Map<String, String> query(Route route, RoutingContext routing) {
    Map<String, String> query = new TreeMap<>();
    for (Map.Entry<String, String> given : routing.queryParams()) {
      String name = given.getKey();
      if (route.description().query().stream().noneMatch(known -> known.name().equals(name))) {
        throw Problem.of(Code.Q1306, "unknown parameter '%s'".formatted(printable(name)))
            .asException();
      }
      if (query.put(name, given.getValue()) != null) {
        throw Problem.of(Code.Q1306, "the parameter '%s' is given twice".formatted(name))
            .asException();
      }
    }
    return query;
  }

  private static String printable(String name) {
    return name.replaceAll("[^A-Za-z0-9._-]", "?");
  }

  private static <T> T await(CompletableFuture<T> future, Duration deadline) {
    try {
      return future.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      future.completeExceptionally(e);
      throw new Refusal(408, Problem.of(Code.Q1306, "the body did not arrive in time"));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Refusal refusal) {
        throw refusal;
      }
      throw new Refusal(
          400,
          Problem.of(Code.Q1306, "the body did not arrive whole")
              .withCause(String.valueOf(e.getCause())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Refusal(HttpStatus.BUSY, Problem.of(Code.Q1308, "the coordinator is stopping"));
    }
  }

  private static Answer safely(Supplier<Answer> work) {
    try {
      return work.get();
    } catch (QuorateException e) {
      return Answer.error(HttpStatus.of(e.problem().code()), e.problem());
    } catch (Refusal e) {
      return Answer.error(e.status(), e.problem());
    } catch (RuntimeException | Error e) {
      String incident = UUID.randomUUID().toString().substring(0, 8);
      LOG.error("incident {}: a request failed", incident, e);
      return Answer.error(
          500,
          Problem.of(Code.Q1308, "internal error, incident " + incident)
              .withRemedy("look for the incident in the coordinator's log"));
    }
  }

  /**
   * Sends a large text in pieces. Otherwise it would be in memory three times: as text, as bytes,
   * and encrypted.
   */
  private static Future<Void> send(HttpServerResponse response, String text, int start) {
    if (response.closed()) {
      return Future.failedFuture("the client has disconnected");
    }
    if (text.length() - start <= PIECE) {
      return response.end(text.substring(start));
    }
    if (start == 0) {
      response.setChunked(true);
    }
    int end = start + PIECE - (Character.isLowSurrogate(text.charAt(start + PIECE)) ? 1 : 0);
    return response.write(text.substring(start, end)).compose(written -> send(response, text, end));
  }

  /**
   * Sends the answer. Runs {@code end} when the client has received the answer or has disconnected.
   */
  private static void reply(HttpServerRequest request, Answer answer, Runnable end) {
    HttpServerResponse response = request.response();
    if (response.closed()) {
      end.run();
      return;
    }
    response
        .setStatusCode(answer.status())
        .putHeader(HttpHeaders.CONTENT_TYPE, answer.contentType())
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
        .putHeader("X-Content-Type-Options", "nosniff");
    boolean hangUp = answer.status() == HttpStatus.UNAUTHENTICATED && !request.isEnded();
    if (!hangUp && !request.isEnded()) {
      request.resume();
    }
    send(response, answer.body(), 0)
        .onComplete(
            written -> {
              end.run();
              if (hangUp) {
                request.connection().close(); // discard the unread body
              } else if (request.version() == HttpVersion.HTTP_2) {
                response.reset(0); // ends only this request
              }
            });
  }
}
