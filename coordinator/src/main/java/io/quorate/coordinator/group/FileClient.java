package io.quorate.coordinator.group;

import io.quorate.common.pki.Credentials;
import io.quorate.common.tls.TlsOptions;
import io.quorate.common.wire.Protocol;
import io.quorate.coordinator.catalogue.BlobStore;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.store.StoreKey;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Calls the {@link FileServer} of one other coordinator. All methods block. */
final class FileClient implements AutoCloseable {
  /** The receiver is silent while it checks a file of several gigabytes. */
  private static final int SILENT_SECONDS = 180;

  private static final int LONGEST_LIST = 64 << 20;

  private final Vertx vertx;
  private final Context context;
  private final String address;
  private final BooleanSupplier isRunning;
  private final String proof;
  private final HttpClient client;

  /**
   * @param isRunning a call is given up when this becomes false
   */
  FileClient(
      Vertx vertx,
      Authorities authorities,
      StoreKey key,
      String address,
      BooleanSupplier isRunning) {
    Credentials own = authorities.forOtherCoordinators();
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.address = address;
    this.isRunning = isRunning;
    this.proof = FileServer.proof(key, own.certificate());
    this.client =
        vertx.createHttpClient(
            TlsOptions.releasedOnClose(
                TlsOptions.client(
                        Optional.of(own),
                        TlsOptions.authorities(authorities.coordinatorAuthorities()))
                    .setProtocolVersion(HttpVersion.HTTP_1_1)
                    .setSslHandshakeTimeout(5)
                    .setConnectTimeout(3000)
                    .setIdleTimeout(SILENT_SECONDS)));
  }

  Set<String> list(FileKind kind) throws IOException {
    return call(
            HttpMethod.GET,
            kind.path(),
            HttpClientRequest::send,
            response ->
                Long.parseLong(response.getHeader(HttpHeaders.CONTENT_LENGTH)) <= LONGEST_LIST
                    ? response.body()
                    : Future.<Buffer>failedFuture("the list of files is too long"))
        .toString()
        .lines()
        .filter(Pattern.compile("[0-9a-f]{64}").asMatchPredicate())
        .collect(Collectors.toCollection(HashSet::new));
  }

  void fetch(FileKind kind, String sha256, BlobStore into) throws IOException {
    call(
        HttpMethod.GET,
        kind.path() + sha256,
        HttpClientRequest::send,
        response ->
            FileReceiver.receive(
                vertx, response, response.getHeader(HttpHeaders.CONTENT_LENGTH), into, sha256));
  }

  void send(FileKind kind, String sha256, BlobStore from) throws IOException {
    Path file = from.path(sha256).orElseThrow(() -> new NoSuchFileException(sha256));
    String length = Long.toString(Files.size(file));
    call(
        HttpMethod.PUT,
        kind.path() + sha256,
        request ->
            vertx
                .fileSystem()
                .open(file.toString(), new OpenOptions().setWrite(false).setCreate(false))
                .compose(
                    content ->
                        request
                            .putHeader(HttpHeaders.CONTENT_LENGTH, length)
                            .send(content.setReadBufferSize(Protocol.CHUNK))
                            .eventually(content::close)),
        Future::succeededFuture);
  }

  void delete(FileKind kind, String sha256) throws IOException {
    call(HttpMethod.DELETE, kind.path() + sha256, HttpClientRequest::send, Future::succeededFuture);
  }

  private <T> T call(
      HttpMethod method,
      String path,
      Function<HttpClientRequest, Future<HttpClientResponse>> send,
      Function<HttpClientResponse, Future<T>> read)
      throws IOException {
    RequestOptions options =
        new RequestOptions()
            .setMethod(method)
            .setAbsoluteURI("https://" + address + path)
            .putHeader(FileServer.PROOF, proof);
    CompletableFuture<T> answer = new CompletableFuture<>();
    // On another thread, the body could arrive before its reader is attached.
    context.runOnContext(
        start ->
            Future.succeededFuture(options)
                .compose(client::request)
                .compose(send)
                .compose(
                    response ->
                        response.statusCode() == 200
                            ? read.apply(response)
                            : Future.<T>failedFuture("status " + response.statusCode()))
                .onSuccess(answer::complete)
                .onFailure(answer::completeExceptionally));
    while (isRunning.getAsBoolean()) {
      try {
        return answer.get(1, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        // The call continues as long as both coordinators run.
      } catch (ExecutionException e) {
        throw new IOException(String.valueOf(e.getCause()), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    throw new IOException("one of the two coordinators has stopped");
  }

  @Override
  public void close() {
    client.close();
  }
}
