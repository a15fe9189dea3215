package io.quorate.coordinator.service.view;

import io.quorate.common.model.Http;
import io.quorate.common.model.Setting;
import io.quorate.coordinator.apiv1.PlanView;
import io.quorate.coordinator.apiv1.PlanView.Change;
import io.quorate.coordinator.apiv1.PlanView.Kind;
import io.quorate.coordinator.plan.Quotas;
import io.quorate.coordinator.spec.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lists the differences between two cluster files for the plan. */
final class SpecChanges {
  private final List<Change> changes = new ArrayList<>();

  private SpecChanges() {}

  static List<Change> between(Optional<ClusterSpec> before, ClusterSpec now) {
    SpecChanges found = new SpecChanges();
    if (before.isEmpty()) {
      found.add(Kind.ADD, now.cluster().value(), "cluster", "", now.version().toString(), "new");
      now.members().forEach(m -> found.memberAdded(m, "founding member"));
      return found.changes;
    }
    found.compare(before.get(), now);
    return now.isWatched() && before.get().isWatched()
        ? found.changes.stream().map(SpecChanges::onlyRecorded).toList()
        : found.changes;
  }

  private static Change onlyRecorded(Change change) {
    return new Change(
        change.kind(),
        change.subject(),
        change.what(),
        change.from(),
        change.to(),
        "only in Quorate; nothing changes on the hosts");
  }

  private void compare(ClusterSpec before, ClusterSpec now) {
    String cluster = now.cluster().value();
    if (before.isWatched() == now.isWatched()) {
      change(cluster, "version", before.version(), now.version(), "online, rolling");
      settings(cluster, before.settings(), now.settings());
      members(before, now);
      change(
          cluster,
          "http",
          before.http().orElse(Http.NONE),
          now.http().orElse(Http.NONE),
          "restart");
      section(cluster, "paths", before.layout(), now.layout(), "restart");
      section(cluster, "certificates", before.certificates(), now.certificates(), "online");
    } else if (now.isWatched()) {
      change(cluster, "management", "manage", "watch", "members return to their former units");
    } else {
      change(cluster, "management", "watch", "manage", "at once, nothing restarts");
    }
    section(cluster, "rollout", before.rollout(), now.rollout(), "at once, nothing restarts");
    section(cluster, "backup", before.backup(), now.backup(), "at once, nothing restarts");
    section(
        cluster,
        "maintenance",
        before.maintenance().orElse(ClusterSpec.Maintenance.ON_COMMAND),
        now.maintenance().orElse(ClusterSpec.Maintenance.ON_COMMAND),
        "at once, nothing restarts");
    section(cluster, "policy", before.policies(), now.policies(), "at once, nothing restarts");
  }

  private void settings(
      String cluster, SortedMap<String, Setting> before, SortedMap<String, Setting> now) {
    TreeSet<String> names = new TreeSet<>(before.keySet());
    names.addAll(now.keySet());
    for (String name : names) {
      change(
          cluster,
          name,
          Optional.ofNullable(before.get(name)).map(s -> worded(name, s)).orElse("default"),
          Optional.ofNullable(now.get(name)).map(s -> worded(name, s)).orElse("default"),
          "restart");
    }
  }

  private void members(ClusterSpec before, ClusterSpec now) {
    SortedMap<String, ClusterSpec.Member> old = new TreeMap<>();
    before.members().forEach(m -> old.put(m.name().value(), m));
    for (ClusterSpec.Member member : now.members()) {
      ClusterSpec.Member was = old.remove(member.name().value());
      if (was == null) {
        memberAdded(member, "add as learner, promote");
        continue;
      }
      String name = member.name().value();
      change(name, "host", was.host(), member.host(), "move, keeps id and data");
      change(name, "address", was.address(), member.address(), "restart");
      change(name, "client port", was.clientPort(), member.clientPort(), "restart");
      change(name, "peer port", was.peerPort(), member.peerPort(), "restart");
    }
    old.values()
        .forEach(
            m ->
                add(
                    Kind.REMOVE,
                    m.name().value(),
                    "member",
                    m.host().value(),
                    "",
                    "its data directory is kept aside"));
  }

  private void memberAdded(ClusterSpec.Member member, String effect) {
    add(Kind.ADD, member.name().value(), "member", "", member.host().value(), effect);
  }

  private void change(String subject, String what, Object from, Object to, String effect) {
    if (!Objects.equals(from, to)) {
      add(Kind.CHANGE, subject, what, SpecValues.value(from), SpecValues.value(to), effect);
    }
  }

  /** Adds each value of a section that differs. */
  private void section(String subject, String what, Record from, Record to, String effect) {
    SpecValues.differences(from, to)
        .forEach(d -> add(Kind.CHANGE, subject, what + " " + d.name(), d.from(), d.to(), effect));
  }

  private static String worded(String name, Setting setting) {
    return name.equals(Quotas.SETTING) && setting instanceof Setting.Whole(long bytes)
        ? SpecValues.bytes(bytes)
        : setting.toString();
  }

  private void add(Kind kind, String subject, String what, String from, String to, String effect) {
    changes.add(new PlanView.Change(kind, subject, what, from, to, effect));
  }
}
