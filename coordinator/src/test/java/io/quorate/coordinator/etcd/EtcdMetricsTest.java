package io.quorate.coordinator.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EtcdMetricsTest {
  @Test
  void bucketsOfAllPeersAreAddedAndNonsenseIsIgnored() {
    EtcdMetrics metrics =
        EtcdMetrics.parse(
            """
        etcd_network_peer_round_trip_time_seconds_bucket{To="a",le="0.001"} 1e+06
        etcd_network_peer_round_trip_time_seconds_bucket{To="a",le="0.2"} 1e+06
        etcd_network_peer_round_trip_time_seconds_bucket{To="a",le="+Inf"} 1e+06
        etcd_network_peer_round_trip_time_seconds_bucket{To="b",le="0.001"} 0
        etcd_network_peer_round_trip_time_seconds_bucket{To="b",le="0.2"} 50000
        etcd_network_peer_round_trip_time_seconds_bucket{To="b",le="+Inf"} 50001
        etcd_disk_wal_fsync_duration_seconds_bucket{le="1.2.3"} NaN
        """);

    assertEquals(1_050_001, metrics.roundTrips().count());
    assertEquals(0.001, metrics.roundTrips().percentile(90));
    assertEquals(0.2, metrics.roundTrips().percentile(99));
    assertEquals(0.2, metrics.roundTrips().percentile(100));
    assertEquals(0, metrics.walSyncs().count());
  }
}
