# Alerts on Quorate's own numbers; etcd's are etcd's public rules, which work unchanged with what /sd/prometheus serves.
# Load with rule_files. A test keeps every metric and runbook that is named here real.
groups:
  - name: quorate
    rules:
      - alert: QuorateCoordinatorGone
        expr: absent(quorate_build_info)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No coordinator answers; clusters run on, but nobody takes care of them.
          runbook: docs/runbooks/coordinator-lost.md
      - alert: QuorateCoordinatorsIncomplete
        expr: quorate_coordinator_findings > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A coordinator is absent, or files have too few copies. Run quorate coordinator list.
          runbook: docs/runbooks/coordinator-lost.md
      - alert: QuorateHostGone
        expr: quorate_agent_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.host }} has not been heard for 5 minutes."
          runbook: docs/runbooks/host-gone.md
      - alert: QuorateClusterNotObserved
        expr: quorate_cluster_health{state="unknown"} == 1 or time() - quorate_cluster_observed_timestamp_seconds > 1800
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.etcd_cluster }} is unknown or old. Run quorate status {{ $labels.etcd_cluster }}."
          runbook: docs/runbooks/member-down.md
      - alert: QuorateMemberDown
        expr: quorate_member_ok == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.etcd_member }} of {{ $labels.etcd_cluster }} is not well."
          runbook: docs/runbooks/member-down.md
      - alert: QuorateQuorumLost
        expr: quorate_cluster_voters_healthy <= quorate_cluster_voters / 2 unless on (etcd_cluster) quorate_cluster_health{state=~"warning|degraded"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.etcd_cluster }} has no quorum."
          runbook: docs/runbooks/quorum-lost.md
      - alert: QuorateNoFailureTolerated
        expr: quorate_cluster_failure_tolerance == 0 and quorate_cluster_voters > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.etcd_cluster }} does not survive the loss of another member."
          runbook: docs/runbooks/member-down.md
      - alert: QuorateRolloutStopped
        expr: quorate_rollout_state{state="failed"} == 1
        labels: {severity: warning}
        annotations:
          summary: "The rollout of {{ $labels.etcd_cluster }} has failed and waits for an answer."
          runbook: docs/runbooks/rollout-stopped.md
      - alert: QuorateRevisionNotApplied
        expr: quorate_cluster_desired_revision > quorate_cluster_applied_revision
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.etcd_cluster }} is not what its file says, for an hour."
          runbook: docs/runbooks/rollout-stopped.md
      - alert: QuorateCertificateEnding
        # Quorate renews its own certificates when a third of their validity is left. By default, these are 30 days. If
        # you have set `certificates: {validity: …}` to less than 90d, use less here, and in the next rule.
        expr: quorate_member_certificate_not_after_timestamp_seconds - time() < 30 * 86400
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.etcd_member }} of {{ $labels.etcd_cluster }} ends within 30 days, and was not renewed."
          runbook: docs/runbooks/certificate-ending.md
      - alert: QuorateCertificateEndsInDays
        expr: quorate_member_certificate_not_after_timestamp_seconds - time() < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.etcd_member }} of {{ $labels.etcd_cluster }} ends within seven days."
          runbook: docs/runbooks/certificate-ending.md
      - alert: QuorateAgentCertificateEnding
        expr: quorate_agent_certificate_not_after_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.host }}'s agent ends within two weeks."
          runbook: docs/runbooks/certificate-ending.md
      - alert: QuorateCoordinatorAuthorityEnding
        expr: quorate_coordinator_authority_not_after_timestamp_seconds - time() < 90 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The coordinator's own certificate authorities expire within 90 days."
          runbook: docs/runbooks/certificate-ending.md
      - alert: QuorateDiskFull
        expr: quorate_disk_free_bytes < 0.1 * quorate_disk_total_bytes
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Less than a tenth is free under the {{ $labels.purpose }} directory of {{ $labels.etcd_cluster }} on {{ $labels.host }}."
          runbook: docs/runbooks/disk-full.md
      - alert: QuorateDiskSlow
        expr: histogram_quantile(0.99, rate(quorate_disk_fsync_seconds_bucket[10m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One sync in a hundred takes half a second or more on {{ $labels.host }}."
          runbook: docs/runbooks/disk-slow.md
      - alert: QuorateSnapshotOverdue
        expr: time() - quorate_snapshot_timestamp_seconds > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The newest snapshot of {{ $labels.etcd_cluster }} is older than two days."
          runbook: docs/runbooks/snapshot-overdue.md
      - alert: QuorateNoSnapshot
        expr: quorate_snapshots == 0
        for: 2d
        labels: {severity: warning}
        annotations:
          summary: "There is no snapshot of {{ $labels.etcd_cluster }}, and has not been for two days."
          runbook: docs/runbooks/snapshot-overdue.md
      - alert: QuorateClockApart
        expr: abs(quorate_host_clock_offset_seconds) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.host }} is apart from the coordinator's."
          runbook: docs/runbooks/clock-wrong.md
      - alert: QuoratePreflightFails
        expr: increase(quorate_preflight_failures_total[1h]) > 5
        labels: {severity: info}
        annotations:
          summary: "The check {{ $labels.check }} keeps failing; quorate explain tells more."
          runbook: docs/runbooks/preflight-fails.md
