package io.quorate.coordinator.cli.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.coordinator.cli.core.Terminal;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Reader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReleaseDownloadTest {
  private static final String DIGEST = "ab".repeat(32);
  private static final String NAME = "etcd-v3.5.36-linux-arm64.tar.gz";

  private final Map<String, String> pages = new ConcurrentHashMap<>();
  private final Map<String, String> environment = new HashMap<>();
  private HttpServer server;
  private String mirror;

  /** Also serves as a proxy. A page that begins with an arrow is a redirect. */
  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String page = pages.getOrDefault(exchange.getRequestURI().toString(), "");
          boolean redirects = page.startsWith("->");
          if (redirects) {
            exchange.getResponseHeaders().add("Location", page.substring(2));
          }
          exchange.sendResponseHeaders(redirects ? 302 : page.isEmpty() ? 404 : 200, 0);
          exchange.getResponseBody().write(page.getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    mirror = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private ReleaseDownload download(String from) {
    Terminal terminal =
        new Terminal(
            System.out,
            System.err,
            new BufferedReader(Reader.nullReader()),
            new Terminal.Connected(false, false, false),
            environment);
    return new ReleaseDownload(terminal, from, EtcdVersion.parse("3.5.36"), "arm64");
  }

  private void isRefused(String cause) {
    Problem problem = assertThrows(QuorateException.class, download(mirror)::sha256).problem();
    assertTrue(
        problem.code() == Code.Q1106 && problem.causes().toString().contains(cause),
        problem::toString);
    assertFalse(problem.toString().contains("secret"));
  }

  @Test
  void theArchiveAndItsDigestAreFound() {
    pages.put(
        "/v3.5.36/SHA256SUMS",
        "%s  %s.sig\n%s  %s\n".formatted("0".repeat(64), NAME, DIGEST, NAME));
    pages.put("/v3.5.36/" + NAME, "->/elsewhere");
    pages.put("/elsewhere", "archive");
    ByteArrayOutputStream archive = new ByteArrayOutputStream();

    download(mirror + "/").archive(archive);

    assertEquals("archive", archive.toString(UTF_8));
    assertEquals(DIGEST, download(mirror).sha256());
  }

  @Test
  void aProxyIsUsedUnlessTheHostIsExcepted() {
    environment.put("HTTP_PROXY", mirror);
    pages.put("http://mirror.invalid/v3.5.36/SHA256SUMS", DIGEST + "  " + NAME);
    assertEquals(DIGEST, download("http://mirror.invalid").sha256());

    environment.put("http_proxy", "http://user:secret@proxy:3128");
    isRefused("without a password");
    environment.put("no_proxy", "example.org, 127.0.0.1");
    isRefused("status 404");
  }

  @Test
  void aHostileMirrorIsRefused() {
    Map.of(
            "x".repeat(100_000),
            "more than",
            "<html>",
            "does not list",
            "->SHA256SUMS",
            "status 302",
            "->file:///etc/passwd",
            "insecure")
        .forEach(
            (page, cause) -> {
              pages.put("/v3.5.36/SHA256SUMS", page);
              isRefused(cause);
            });
  }
}
