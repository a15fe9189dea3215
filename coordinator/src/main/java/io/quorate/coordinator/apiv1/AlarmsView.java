package io.quorate.coordinator.apiv1;

import java.util.List;

/** The alarms that etcd has raised. */
public record AlarmsView(String cluster, List<Alarm> alarms) {
  public AlarmsView {
    alarms = List.copyOf(alarms);
  }

  /**
   * @param member empty if the cluster no longer has this member
   */
  public record Alarm(String kind, String member, String memberId) {}
}
