package io.quorate.agent.service;

import io.quorate.agent.service.ServiceManager.ServiceState;
import io.quorate.common.model.ClusterName;
import io.quorate.common.model.FormerUnit;
import java.io.IOException;
import java.util.Collection;

/**
 * The systemd units that ran members before Quorate managed them. They stay on the host, so that a
 * member can return to its unit.
 *
 * <p>All methods that change something refuse units that do not run etcd. Otherwise the coordinator
 * could stop any service of the host.
 */
public interface FormerUnits {
  /** The state is that of a service that does not exist if systemd does not know the unit. */
  ServiceState state(String unit) throws IOException;

  /**
   * Throws Q2018 if Quorate cannot take the place of this unit: it does not run etcd, does not
   * start at boot in the usual way, or other units need it.
   */
  void requireReplaceable(String unit) throws IOException;

  /**
   * Throws Q2017 if the unit does not use these certificates and keys. Otherwise the coordinator
   * could let the agent copy any key that the user of the unit can read.
   */
  void requireUseOfFiles(FormerUnit former) throws IOException;

  /** Throws Q2017 if the unit does not name these files in its settings. */
  void requireNamed(String unit, Collection<String> files) throws IOException;

  /** Begins to start the unit. */
  void start(String unit) throws IOException;

  /** Begins to stop the unit. */
  void stop(String unit) throws IOException;

  /** Begins to restart the unit. Also starts a unit that does not run. */
  void restart(String unit) throws IOException;

  /** Makes sure that the unit does not start after a boot. */
  void disable(String unit) throws IOException;

  /**
   * Makes sure that Quorate's own unit for the cluster starts after a boot, and no longer this one.
   * At every moment, exactly one of them would start.
   */
  void replaceAtBoot(String unit, ClusterName cluster) throws IOException;

  /** The reverse of {@link #replaceAtBoot}. */
  void returnAtBoot(ClusterName cluster, String unit) throws IOException;
}
