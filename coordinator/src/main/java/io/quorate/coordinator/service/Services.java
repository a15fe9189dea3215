package io.quorate.coordinator.service;

import io.quorate.coordinator.service.adopt.AdoptionService;
import io.quorate.coordinator.service.adopt.ExpiredCertificates;
import io.quorate.coordinator.service.inspect.DiagnosisService;
import io.quorate.coordinator.service.inspect.DiskService;
import io.quorate.coordinator.service.maintain.MaintenanceService;
import io.quorate.coordinator.store.Audit;

/** The services that the API calls. */
public record Services(
    ClusterService clusters,
    RolloutService rollouts,
    MemberService members,
    HostService hosts,
    AgentUpgradeService upgrades,
    AdoptionService adoption,
    ExpiredCertificates certificates,
    ReleaseService releases,
    SnapshotService snapshots,
    MaintenanceService maintenance,
    DiskService disks,
    DiagnosisService diagnosis,
    ActivityService activity,
    OperatorService operators,
    CoordinatorService coordinator,
    GroupService group,
    Audit audit) {}
