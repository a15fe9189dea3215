package io.quorate.coordinator.service;

import io.quorate.common.model.HostName;
import io.quorate.coordinator.apiv1.HostView;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.session.Enrolment;
import io.quorate.coordinator.session.TokenTerms;
import java.util.function.Supplier;

/**
 * Creates tokens with which new hosts join, and the command that uses them.
 *
 * @param address of all coordinators, separated by commas; known only after this one has started to
 *     listen
 */
public record JoinTokens(Enrolment enrolment, Authorities authorities, Supplier<String> address) {
  HostView.Token create(TokenTerms terms, String by) {
    Enrolment.Invitation invitation = enrolment.invite(terms, by);
    String pin = authorities.pin().toString();
    return new HostView.Token(
        invitation.token(),
        terms.onlyHost().map(HostName::value),
        terms.count(),
        invitation.expires(),
        address.get(),
        pin,
        line(address.get(), pin, invitation.token())
            + (terms.onlyHost().isEmpty() ? " --host \"$(hostname -s)\"" : ""));
  }

  /**
   * The one line to paste on the host, in bash, dash or zsh. Every user of the host can read the
   * arguments of all processes, so the token must not be among them:
   *
   * <ol>
   *   <li>{@code echo} is a part of the shell and starts no process with arguments.
   *   <li>The line calls sudo by itself when it is not run by root.
   *   <li>People also type {@code sudo} before what they paste. It then applies to {@code true},
   *       and not to {@code echo}, which would make the token an argument of sudo.
   * </ol>
   */
  static String line(String address, String pin, String token) {
    return "true; echo %s | $(test \"$(id -u)\" = 0 || echo sudo) quorate-agent join --coordinator '%s' --pin %s"
        .formatted(token, address.replace("'", ""), pin);
  }
}
