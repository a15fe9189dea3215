package io.quorate.coordinator.observe;

import io.quorate.common.model.ClusterName;
import io.quorate.common.model.HostFacts;
import io.quorate.common.model.HostName;
import io.quorate.common.model.HostReport;
import io.quorate.common.model.Operation;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Connects the rest of the coordinator with the agents. No method waits for a host. Nothing is lost
 * while a host is not connected: when it connects, it gets its newest configuration and every
 * operation in the store that is still open.
 */
public interface Agents {
  /** Empty if the host has not connected since this coordinator started. */
  Optional<LastContact> seen(HostName host);

  /** Must be called when the store has a new configuration for the host, so that it is sent. */
  void push(HostName host);

  /**
   * Sends an operation that is already in the store. It is sent again whenever the host connects,
   * until its outcome is in the store or it has expired.
   */
  void send(HostName host, Operation operation);

  /**
   * Says that a host has sent a report, has connected or has disconnected.
   *
   * @param hasChanged false if only measurements are new
   * @param troubled the clusters whose member on this host has just become a reason to worry
   */
  record HostNews(HostName host, boolean hasChanged, Set<ClusterName> troubled) {}

  /**
   * What a host said last. It remains known when the host disconnects.
   *
   * @param lastSeen by the coordinator's clock
   * @param since when the host connected, or when it disconnected
   * @param address where the connection came from
   * @param clockOffsetMillis the host's clock when it sent its last message, minus the
   *     coordinator's clock when the message arrived. So the value is too low by the time that the
   *     message took
   */
  record LastContact(
      boolean connected,
      Instant lastSeen,
      Instant since,
      String address,
      String agentVersion,
      HostFacts facts,
      long clockOffsetMillis,
      Instant certificateNotAfter,
      Optional<HostReport> report) {
    /** Adds a report that has just arrived. */
    public LastContact reported(HostReport newer, Instant at) {
      return new LastContact(
          connected,
          at,
          since,
          address,
          agentVersion,
          facts,
          newer.clock().toEpochMilli() - at.toEpochMilli(),
          certificateNotAfter,
          Optional.of(newer));
    }

    /** Adds the report from an earlier connection. */
    public LastContact withFormerReport(Optional<HostReport> former) {
      return new LastContact(
          connected,
          lastSeen,
          since,
          address,
          agentVersion,
          facts,
          clockOffsetMillis,
          certificateNotAfter,
          former);
    }

    public LastContact disconnected(Instant at) {
      return new LastContact(
          false,
          at,
          at,
          address,
          agentVersion,
          facts,
          clockOffsetMillis,
          certificateNotAfter,
          report);
    }
  }
}
