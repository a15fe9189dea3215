package io.quorate.coordinator.session;

/**
 * What each ping tells an agent. The times grow with the number of hosts.
 *
 * @param coordinators the addresses of all coordinators, separated by commas
 * @param reportIntervalMillis only measurements wait for this time. Agents report a change at once
 * @param reconnectSpreadMillis how long the coordinator needs if all agents connect again
 * @param tickMillis how often a stream is checked, and gets a ping if one is due. Less than half of
 *     the silence that ends a stream
 */
record Announcement(
    String coordinators, int reportIntervalMillis, int reconnectSpreadMillis, int tickMillis) {
  private static final int SHORTEST_REPORT_INTERVAL = 2_000;
  private static final int REPORTS_PER_SECOND = 150;
  private static final int CONNECTIONS_PER_SECOND = 330;

  /** A coordinator that has just started is slow, until Java has compiled its code. */
  private static final int FIRST_CONNECTIONS_PER_SECOND = 50;

  private static final int WARM_UP_MILLIS = 10_000;

  static Announcement of(String coordinators, int hosts) {
    return new Announcement(
        coordinators,
        Math.clamp(hosts * 1000L / REPORTS_PER_SECOND, SHORTEST_REPORT_INTERVAL, 60_000),
        Math.toIntExact(
            Math.min(
                hosts * 1000L / FIRST_CONNECTIONS_PER_SECOND,
                WARM_UP_MILLIS + hosts * 1000L / CONNECTIONS_PER_SECOND)),
        Math.clamp(hosts, 1_000, 5_000));
  }

  Announcement withFrequentReports() {
    return new Announcement(
        coordinators, SHORTEST_REPORT_INTERVAL, reconnectSpreadMillis, tickMillis);
  }
}
