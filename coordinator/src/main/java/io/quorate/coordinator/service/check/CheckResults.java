package io.quorate.coordinator.service.check;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.OperationOutcome;
import io.quorate.common.model.OperationOutcome.HostCheck;
import io.quorate.coordinator.apiv1.CheckReport.Check;
import io.quorate.coordinator.apiv1.CheckReport.Result;
import java.util.Map;

/** Creates the results of preflight checks. */
final class CheckResults {
  /** By the name of the check, for those checks that share a code. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "clock.sync", "install chrony, or run timedatectl set-ntp true",
          "disk.fsync",
              "give the WAL a faster disk (paths); quorate disk probe measures more exactly",
          "firewall",
              "allow the peer port for the other members, and the client port for them, the clients and the coordinator",
          "etcd.services",
              "if nobody needs it, stop it with systemctl disable --now; otherwise make sure that it uses other ports",
          "selinux", "if etcd does not start, look for denials with ausearch -m avc -c etcd",
          "apparmor", "allow etcd's program and directories in this profile",
          "limit.files",
              "raise fs.nr_open or the agent's own limit, or set a lower unit: {LimitNOFILE: …}",
          "memory", "add memory or move other programs away; etcd's documentation recommends 8 GiB",
          "memory.swap",
              "run swapoff -a, because a member that waits for swapped memory misses its heartbeats");

  private CheckResults() {}

  /** An old agent does not know the newer checks. That must not prevent a change. */
  static Check notChecked(String host, String name, OperationOutcome.Failed failed) {
    return warned(
        host,
        name,
        Problem.of(failed.code(), "not checked: " + failed.sentence(), failed.remedy()));
  }

  static Check fromHost(String host, HostCheck check) {
    String code = check.code().map(Code::name).orElse("");
    Result result = Result.valueOf(check.verdict().name());
    return new Check(
        host,
        check.name(),
        result,
        code,
        check.detail(),
        result == Result.PASS ? "" : remedy(host, check.name(), code));
  }

  /** An agent only says what it found. What the operator can do about it is added here. */
  private static String remedy(String host, String name, String code) {
    String onHost = REMEDIES.get(name);
    if (onHost != null) {
      return "on %s: %s".formatted(host, onHost);
    }
    return switch (code) {
      case "Q2010" ->
          "on %s: ss -ltnp tells who has it; free it or choose other ports".formatted(host);
      case "Q2027" -> "choose another directory (paths)";
      case "Q2011", "Q2012" ->
          "on %s: move it aside, or choose another directory (paths)".formatted(host);
      case "Q2014" -> "on %s: make room, or choose another disk (paths)".formatted(host);
      case "Q2022" -> "on %s: systemd-sysusers makes the user".formatted(host);
      default -> code.isEmpty() ? "" : "quorate explain " + code;
    };
  }

  static Check passed(String host, String name, String detail) {
    return new Check(host, name, Result.PASS, "", detail, "");
  }

  static Check warned(String host, String name, Problem problem) {
    return new Check(
        host, name, Result.WARN, problem.code().name(), problem.sentence(), problem.remedy());
  }

  static Check failed(String host, String name, Problem problem) {
    return new Check(
        host, name, Result.FAIL, problem.code().name(), problem.sentence(), problem.remedy());
  }

  static Check ignored(Check check) {
    return check.result() == Result.PASS
        ? check
        : new Check(
            check.host(),
            check.name(),
            Result.IGNORED,
            check.code(),
            check.detail(),
            check.remedy());
  }
}
