package io.quorate.common.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who uses http. Clusters that Quorate has set up use only https.
 *
 * @param peers the members among each other
 * @param clients clients in the network. They can also use https, at the same port
 * @param local clients at other addresses, usually programs on a member's own host
 */
public record Http(boolean peers, boolean clients, boolean local) {
  public static final Http NONE = new Http(false, false, false);

  private static final Pattern HOST = Pattern.compile("https?://(.*):[0-9]+");
  private static final Set<String> EVERYWHERE = Set.of("0.0.0.0", "[::]");

  /**
   * True if clients in the network use this URL. Other listeners are {@link #local}, for example on
   * the loopback address.
   *
   * @param url at which etcd listens
   * @param advertised the URL that etcd tells clients
   */
  public static boolean isForClients(String url, String advertised) {
    String host = host(url);
    boolean isLoopback = host.matches("localhost|127\\..*|\\[::1]");
    return EVERYWHERE.contains(host)
        || host.equals(host(advertised))
        || (advertised.startsWith("http:") && !isLoopback);
  }

  private static String host(String url) {
    Matcher matcher = HOST.matcher(url);
    return matcher.matches() ? matcher.group(1) : url;
  }

  /** As in a cluster file. */
  @Override
  public String toString() {
    List<String> uses = new ArrayList<>();
    if (peers) {
      uses.add("peers");
    }
    if (clients) {
      uses.add("clients");
    }
    if (local) {
      uses.add("local");
    }
    return "[" + String.join(", ", uses) + "]";
  }
}
