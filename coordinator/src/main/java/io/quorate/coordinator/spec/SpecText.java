package io.quorate.coordinator.spec;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.HostName;
import io.quorate.common.model.MemberName;
import io.quorate.coordinator.spec.ClusterSpec.Certificates;
import io.quorate.coordinator.spec.ClusterSpec.Member;
import io.quorate.coordinator.spec.ClusterSpec.Policies;
import io.quorate.coordinator.spec.ClusterSpec.Rollout;
import io.quorate.coordinator.spec.yaml.YamlEditor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The text of a cluster file, which commands such as {@code quorate member replace} can change. The
 * owner's comments, order and layout stay.
 *
 * <p>Each change works like this:
 *
 * <ol>
 *   <li>Change the text at the positions that the parser gives ({@link YamlEditor}).
 *   <li>Parse the new text. Refuse the change if it has errors.
 *   <li>Compare the new specification with the expected one. Refuse the change if they differ,
 *       because then it has changed something else too.
 * </ol>
 *
 * Refusals are thrown as {@link QuorateException}. The owner must then change the file by hand.
 */
public final class SpecText {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final String text;
  private final ClusterSpec spec;

  private SpecText(String text, ClusterSpec spec) {
    this.text = text;
    this.spec = spec;
  }

  public static SpecText of(String text) {
    String plain = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    return new SpecText(plain, SpecFile.require(plain, "the file"));
  }

  public String text() {
    return text;
  }

  public ClusterSpec spec() {
    return spec;
  }

  public SpecText withVersion(EtcdVersion version) {
    return changed(
        editor -> editor.set(List.of("version"), version.toString()),
        after -> spec.withVersion(version));
  }

  /** Adds a member, which uses the ports of the cluster. */
  public SpecText withMember(MemberName name, HostName host, String address) {
    if (spec.member(name).isPresent()) {
      throw Problem.of(Code.Q1008, "there is a member '%s' already".formatted(name))
          .withRemedy("choose another name")
          .asException();
    }
    String entry =
        "{name: %s, host: %s, address: %s}"
            .formatted(quoted(name.value()), quoted(host.value()), quoted(address));
    SpecText prepared = withoutSpare(host);
    return prepared.changed(
        editor -> editor.append("members", entry),
        after -> {
          Member added = after.members().getLast();
          List<Member> members = new ArrayList<>(prepared.spec.members());
          members.add(new Member(name, host, address, added.clientPort(), added.peerPort()));
          return prepared.spec.withMembers(members);
        });
  }

  /**
   * Replaces a member. If it only moves to another host, it keeps its name. The new member has the
   * ports of the old one, and is the canary if the old one was. Its host is no longer a spare host.
   */
  public SpecText withMemberReplaced(
      MemberName old, MemberName name, HostName host, String address) {
    int index = indexOf(old);
    Member replaced = spec.members().get(index);
    SpecText prepared = replaced.host().equals(host) ? this : withoutSpare(host);
    Optional<MemberName> canary = spec.rollout().canary().map(c -> c.equals(old) ? name : c);
    List<Member> members = new ArrayList<>(spec.members());
    members.set(index, new Member(name, host, address, replaced.clientPort(), replaced.peerPort()));
    return prepared.changed(
        editor -> {
          YamlEditor entry =
              editor
                  .set(List.of("members", index, "name"), quoted(name.value()))
                  .set(List.of("members", index, "host"), quoted(host.value()))
                  .set(List.of("members", index, "address"), quoted(address));
          return canary.equals(spec.rollout().canary())
              ? entry
              : entry.set(List.of("rollout", "canary"), quoted(name.value()));
        },
        after -> withCanary(prepared.spec.withMembers(members), canary));
  }

  public SpecText withoutMember(MemberName name) {
    int index = indexOf(name);
    List<Member> members = new ArrayList<>(spec.members());
    members.remove(index);
    return changed(editor -> editor.remove("members", index), after -> spec.withMembers(members));
  }

  /** The members then get new certificates without a restart. */
  public SpecText withCertificateValidity(Duration validity) {
    Certificates now = spec.certificates();
    return changed(
        editor -> editor.put("certificates", "validity", validity.toDays() + "d"),
        after ->
            new ClusterSpec(
                spec.cluster(),
                spec.version(),
                spec.members(),
                spec.layout(),
                spec.settings(),
                new Certificates(now.keyAlgorithm(), validity, now.names()),
                spec.rollout(),
                spec.backup(),
                spec.policies(),
                spec.management(),
                spec.http(),
                spec.maintenance()));
  }

  /** Adds hazards to those that the file already accepts. */
  public SpecText withAccepted(List<String> hazards) {
    SpecText result = this;
    for (String hazard : hazards) {
      result = result.withAccepted(hazard);
    }
    return result;
  }

  private SpecText withAccepted(String hazard) {
    Set<String> all = new HashSet<>(spec.policies().accepted());
    if (!all.add(hazard)) {
      return this;
    }
    UnaryOperator<ClusterSpec> expected = after -> withPolicies(accepting(all));
    if (!spec.policies().accepted().isEmpty()) {
      return changed(editor -> editor.append("accept", quoted(hazard)), expected);
    }
    String lineBreak = text.endsWith("\n") ? "" : "\n";
    return checked(text + lineBreak + "accept: [" + quoted(hazard) + "]\n", expected);
  }

  private SpecText withoutSpare(HostName host) {
    int index = spec.policies().spares().indexOf(host);
    if (index < 0) {
      return this;
    }
    List<HostName> spares = new ArrayList<>(spec.policies().spares());
    spares.remove(index);
    return changed(editor -> editor.remove("spares", index), after -> withSpares(spares));
  }

  /**
   * @param expected makes the expected specification from the new one, so that it can copy values
   *     that only the parser knows
   */
  private SpecText changed(UnaryOperator<YamlEditor> edit, UnaryOperator<ClusterSpec> expected) {
    return checked(edit.apply(new YamlEditor(text)).text(), expected);
  }

  private SpecText checked(String result, UnaryOperator<ClusterSpec> expected) {
    ClusterSpec after = SpecFile.require(result, "the changed file");
    if (!after.equals(expected.apply(after))) {
      throw Problem.of(Code.Q1001, "the change would also change something else in the file")
          .withRemedy("change the file by hand, then: quorate apply -f FILE")
          .asException();
    }
    return new SpecText(result, after);
  }

  private int indexOf(MemberName name) {
    List<MemberName> names = spec.members().stream().map(Member::name).toList();
    int index = names.indexOf(name);
    if (index < 0) {
      throw Problem.of(Code.Q1004, "cluster %s has no member '%s'".formatted(spec.cluster(), name))
          .withRemedy("quorate member list " + spec.cluster())
          .asException();
    }
    return index;
  }

  private ClusterSpec withSpares(List<HostName> spares) {
    Policies now = spec.policies();
    return withPolicies(
        new Policies(
            now.allowDowntime(),
            now.allowEvenMembers(),
            now.repairFailedMembersFirst(),
            now.drift(),
            now.afterPowerLoss(),
            spares,
            now.replaceAfter(),
            now.accepted()));
  }

  private Policies accepting(Set<String> hazards) {
    Policies now = spec.policies();
    return new Policies(
        now.allowDowntime(),
        now.allowEvenMembers(),
        now.repairFailedMembersFirst(),
        now.drift(),
        now.afterPowerLoss(),
        now.spares(),
        now.replaceAfter(),
        hazards);
  }

  private ClusterSpec withPolicies(Policies policies) {
    return with(spec, spec.rollout(), policies);
  }

  private static ClusterSpec withCanary(ClusterSpec spec, Optional<MemberName> canary) {
    Rollout now = spec.rollout();
    return with(
        spec,
        new Rollout(
            now.soak(),
            canary,
            now.canarySoak(),
            now.onFailure(),
            now.memberDeadline(),
            now.progressDeadline(),
            now.membership(),
            now.gates()),
        spec.policies());
  }

  private static ClusterSpec with(ClusterSpec spec, Rollout rollout, Policies policies) {
    return new ClusterSpec(
        spec.cluster(),
        spec.version(),
        spec.members(),
        spec.layout(),
        spec.settings(),
        spec.certificates(),
        rollout,
        spec.backup(),
        policies,
        spec.management(),
        spec.http(),
        spec.maintenance());
  }

  /**
   * Without quotes, YAML would misread the colons of an IPv6 address, and the name {@code null}.
   */
  private static String quoted(String value) {
    return value.contains(":") || value.equals("null") ? '"' + value + '"' : value;
  }
}
