package io.quorate.coordinator.service;

import io.quorate.coordinator.service.adopt.AdoptionService;
import io.quorate.coordinator.service.adopt.ExpiredCertificates;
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
    ActivityService activity,
    OperatorService operators,
    CoordinatorService coordinator,
    GroupService group,
    Audit audit) {}
