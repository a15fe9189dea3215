package io.quorate.coordinator.api.route;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.pki.Caller;
import io.quorate.coordinator.pki.Role;
import io.quorate.coordinator.store.Audit;
import io.quorate.coordinator.store.RecordLimit;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks who may do what, and records changes in the audit trail.
 *
 * <ol>
 *   <li>A caller without an operator's certificate can only use routes that are open to everybody.
 *   <li>The operator must have at least the role that the route needs. If a change is refused for
 *       this reason, that is recorded as "denied". {@link RecordLimit} limits the number of these
 *       records.
 *   <li>Before a change, "asked" is recorded. If this fails, the change does not happen.
 *   <li>After a change, its outcome is recorded: "done", "refused" with the code of the problem, or
 *       "failed" with the name of the exception.
 * </ol>
 */
public final class Gatekeeper {
  private static final Logger LOG = LoggerFactory.getLogger(Gatekeeper.class);
  private static final int LONGEST_DETAIL = 500;

  /** The caller of a route that is open to everybody. */
  private static final Caller ANYBODY = new Caller("anybody", Role.VIEWER);

  private final Function<List<X509Certificate>, Optional<Caller>> identities;
  private final Audit audit;
  private final InstantSource clock;
  private final RecordLimit denials;

  /**
   * @param identities finds the operator of a client's certificate chain
   */
  public Gatekeeper(
      Function<List<X509Certificate>, Optional<Caller>> identities,
      Audit audit,
      InstantSource clock) {
    this.identities = identities;
    this.audit = audit;
    this.clock = clock;
    this.denials = new RecordLimit(clock);
  }

  /**
   * Returns the caller if it may use the route. Otherwise refuses the request.
   *
   * @param subject what the request is about, for the record of a refused change
   */
  public Caller admit(Route.Access access, List<X509Certificate> chain, String subject) {
    if (access.role().isEmpty()) {
      return ANYBODY;
    }
    Caller caller = identify(chain);
    Role needed = access.role().get();
    if (!caller.may(needed)) {
      Problem problem =
          Problem.of(
                  Code.Q1302,
                  "%s has the role %s, but this needs the role %s"
                      .formatted(caller.name(), caller.role().text(), needed.text()))
              .withState("nothing was changed")
              .withRemedy("ask someone with the role " + needed.text());
      if (access.audited()) {
        denials
            .next(caller.name() + " " + access.auditedAs(), problem.sentence())
            .ifPresent(text -> write(caller, access.auditedAs(), subject, "denied", text));
      }
      throw problem.asException();
    }
    return caller;
  }

  public Caller identify(List<X509Certificate> chain) {
    if (chain.isEmpty()) {
      throw new Refusal(
          HttpStatus.UNAUTHENTICATED,
          Problem.of(Code.Q1302, "the request has no client certificate")
              .withState("nothing was changed")
              .withRemedy("use a context that an admin has created for you: quorate context list"));
    }
    return identities
        .apply(chain)
        .orElseThrow(
            () ->
                new Refusal(
                    HttpStatus.FORBIDDEN,
                    Problem.of(
                            Code.Q1302,
                            "the client certificate does not belong to an operator, or is not valid any more")
                        .withState("nothing was changed")
                        .withRemedy("ask an admin for a new operator certificate")));
  }

  /**
   * Does the work of an admitted request. If the request changes something, records it before and
   * afterwards.
   */
  public Answer perform(Route.Access access, ApiRequest ask, Supplier<Answer> work) {
    if (!access.audited()) {
      return work.get();
    }
    String subject = subject(ask);
    write(ask.caller(), access.auditedAs(), subject, "asked", detail(ask));
    try {
      Answer answer = work.get();
      close(access, ask, subject, "done", answer.summary());
      return answer;
    } catch (QuorateException e) {
      Problem problem = e.problem();
      close(access, ask, subject, "refused", problem.code() + ": " + problem.sentence());
      throw e;
    } catch (RuntimeException e) {
      close(access, ask, subject, "failed", e.getClass().getSimpleName());
      throw e;
    }
  }

  /** Returns the names in the path of the request, or "-" if there are none. */
  static String subject(ApiRequest ask) {
    return ask.path().isEmpty() ? "-" : String.join("/", ask.path().values());
  }

  private static String detail(ApiRequest ask) {
    return ask.body().map(AuditDetails::of).orElse("");
  }

  private void close(
      Route.Access access, ApiRequest ask, String subject, String outcome, String detail) {
    try {
      write(ask.caller(), access.auditedAs(), subject, outcome, detail);
    } catch (QuorateException e) {
      // The change has already happened, and "asked" is in the audit trail. So the caller must
      // still get the answer.
      LOG.error("{}: the outcome of {} could not be audited", e.problem().code(), subject, e);
    }
  }

  private void write(Caller caller, String what, String subject, String outcome, String detail) {
    try {
      audit.append(clock.instant(), caller.name(), what, cut(subject), outcome, cut(detail));
    } catch (QuorateException explained) {
      throw explained;
    } catch (RuntimeException e) {
      throw new QuorateException(
          Problem.of(Code.Q1310, "the audit trail cannot be written")
              .withCause(String.valueOf(e.getMessage()))
              .withState("nothing was changed"),
          e);
    }
  }

  private static String cut(String text) {
    return text.length() > LONGEST_DETAIL ? text.substring(0, LONGEST_DETAIL) + "…" : text;
  }
}
