package io.quorate.coordinator.cli.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.coordinator.cli.core.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Downloads a release to the machine of the command line, so that the coordinator needs no access
 * to the internet. The coordinator then checks the archive against its digest, as for any other
 * file.
 */
final class ReleaseDownload {
  static final String UPSTREAM = "https://github.com/etcd-io/etcd/releases/download";

  private static final int SILENCE_MILLIS = 30_000;
  private static final int MOST_REDIRECTS = 5;
  private static final long LARGEST_LIST = 64 << 10;
  private static final long LARGEST_ARCHIVE = 512L << 20;

  private final Terminal terminal;
  private final String directory;
  private final String name;

  /**
   * @param mirror has a directory vX.Y.Z for each release, as upstream does
   */
  ReleaseDownload(Terminal terminal, String mirror, EtcdVersion version, String architecture) {
    this.terminal = terminal;
    this.directory = "%s/v%s/".formatted(mirror.replaceAll("/+$", ""), version);
    this.name = "etcd-v%s-linux-%s.tar.gz".formatted(version, architecture);
  }

  String url() {
    return directory + name;
  }

  /** Returns the digest of the archive from the release's list. */
  String sha256() {
    ByteArrayOutputStream list = new ByteArrayOutputStream();
    fetch(directory + "SHA256SUMS", LARGEST_LIST, list);
    Matcher line =
        Pattern.compile("(?m)^([0-9a-f]{64}) [ *](?:\\./)?" + Pattern.quote(name) + "$")
            .matcher(list.toString(UTF_8));
    if (!line.find()) {
      throw failed(directory + "SHA256SUMS", "it does not list " + name);
    }
    return line.group(1);
  }

  void archive(OutputStream out) {
    fetch(url(), LARGEST_ARCHIVE, out);
  }

  private void fetch(String url, long most, OutputStream out) {
    try (InputStream in = open(URI.create(url), MOST_REDIRECTS)) {
      byte[] buffer = new byte[64 << 10];
      long size = 0;
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        size += read;
        if (size > most) {
          throw new IOException("it has more than %d bytes".formatted(most));
        }
        out.write(buffer, 0, read);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw failed(url, e.toString());
    }
  }

  /** Follows redirects itself, because another host may need another proxy. */
  private InputStream open(URI url, int redirects) throws IOException {
    if (url.getHost() == null
        || !(url.toURL().openConnection(proxy(url)) instanceof HttpURLConnection connection)) {
      throw new IOException("this is not an http or https URL");
    }
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(SILENCE_MILLIS);
    connection.setReadTimeout(SILENCE_MILLIS);
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_OK) {
      return connection.getInputStream();
    }
    String location = connection.getHeaderField("Location");
    connection.disconnect();
    if (status / 100 != 3 || location == null || redirects == 0) {
      throw new IOException("the server answers with status " + status);
    }
    URI next = url.resolve(location);
    if (!List.of("https", url.getScheme()).contains(String.valueOf(next.getScheme()))) {
      throw new IOException("the server redirects to an insecure address");
    }
    return open(next, redirects - 1);
  }

  /** Uses the same variables as curl. */
  private Proxy proxy(URI url) throws IOException {
    boolean isDirect =
        Stream.of(variable("no_proxy").orElse("").split(",", -1))
            .map(entry -> entry.strip().replaceAll("^\\.", ""))
            .anyMatch(domain -> domain.equals("*") || ("." + url.getHost()).endsWith("." + domain));
    Optional<String> named = variable(url.getScheme() + "_proxy");
    if (isDirect || named.isEmpty()) {
      return Proxy.NO_PROXY;
    }
    // An exception of URI would repeat the text, which can contain a password.
    Matcher form =
        Pattern.compile("(?:http://)?([\\w.-]+|\\[[0-9a-fA-F:]+]):(\\d{1,5})/?")
            .matcher(named.get());
    if (!form.matches()) {
      throw new IOException("the proxy must be http://HOST:PORT, without a password");
    }
    return new Proxy(
        Proxy.Type.HTTP, new InetSocketAddress(form.group(1), Integer.parseInt(form.group(2))));
  }

  private Optional<String> variable(String lowerCase) {
    return terminal
        .variable(lowerCase)
        .or(() -> terminal.variable(lowerCase.toUpperCase(Locale.ROOT)));
  }

  private static QuorateException failed(String url, String why) {
    return Problem.of(Code.Q1106, url + " cannot be downloaded")
        .withCause(why)
        .withRemedy("check the version; set https_proxy, or name a mirror with --mirror URL")
        .withRemedy("or download the archive elsewhere: quorate release add FILE --sha256 HEX")
        .asException();
  }
}
