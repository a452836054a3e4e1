package io.quorate.client.core;

import io.grpc.Status;
import java.util.List;

/// Why a call failed, and what follows from that. [#of] is the one table of all failures.
///
/// @param isTransient whether another node or a later attempt may succeed
/// @param diagnosis what the attempts at all endpoints say about the cause; may be empty
public record CallError(Status status, Effect effect, boolean isTransient, String diagnosis) {

  public CallError(Status status, Effect effect, boolean isTransient) {
    this(status, effect, isTransient, "");
  }

  /// What a failed write has done.
  public enum Effect {
    NONE,
    UNKNOWN,
    /// It took effect, but its result is lost.
    APPLIED
  }

  public static final CallError CLOSED = refused(Status.UNAVAILABLE, "the client is closed");
  public static final CallError INTERRUPTED = refused(Status.CANCELLED, "interrupted");

  static final CallError CUT =
      new CallError(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the write took effect, but its first answer was lost and is too long to be"
                  + " repeated"),
          Effect.APPLIED,
          false);

  private static final String OVERLOADED = "etcdserver: too many requests";
  private static final String OUT_OF_SERVICE = "etcdserver: this node is out of service";

  /// A failure whose status code has other meanings, too. The text decides, as in etcd's clients.
  private record Rule(String prefix, Effect effect, boolean isTransient) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(OVERLOADED, Effect.NONE, true),
          new Rule("etcdserver: malformed request", Effect.NONE, false),
          new Rule(OUT_OF_SERVICE, Effect.NONE, true),
          new Rule("etcdserver: rpc not supported for learner", Effect.NONE, true),
          new Rule("etcdserver: unhealthy cluster", Effect.NONE, false),
          new Rule("etcdserver: re-configuration failed", Effect.NONE, false),
          new Rule("auth: ", Effect.NONE, false),
          new Rule("bcrypt: ", Effect.NONE, false),
          new Rule("quorate: users or roles have changed", Effect.NONE, true),
          new Rule("quorate: this user has got another home", Effect.NONE, true),
          new Rule("quorate: the cluster supports", Effect.NONE, true),
          new Rule("quorate: a transaction across groups has locked", Effect.NONE, true),
          new Rule("quorate: the prepared transactions of the group", Effect.NONE, true),
          new Rule("quorate: the answers to unacknowledged requests", Effect.NONE, true),
          new Rule("quorate: the session has ended", Effect.UNKNOWN, false),
          new Rule("quorate: the client has acknowledged", Effect.UNKNOWN, false),
          new Rule("quorate: too many large responses", Effect.APPLIED, false),
          new Rule("quorate: the write took effect", Effect.APPLIED, false));

  /// Classifies the failure of one attempt of a write that was sent.
  public static CallError of(Status status) {
    var text = String.valueOf(status.getDescription());
    for (var rule : RULES) {
      if (text.startsWith(rule.prefix)) {
        return new CallError(status, rule.effect, rule.isTransient);
      }
    }
    boolean isUnanswered =
        switch (status.getCode()) {
          case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> true;
          default -> false;
        };
    return new CallError(status, isUnanswered ? Effect.UNKNOWN : Effect.NONE, isUnanswered);
  }

  /// A final failure without effect.
  public static CallError refused(Status code, String text) {
    return new CallError(code.withDescription(text), Effect.NONE, false);
  }

  /// A transient failure without effect.
  static CallError unavailable(Status status) {
    return new CallError(status, Effect.NONE, true);
  }

  static CallError late(String who) {
    return unavailable(Status.DEADLINE_EXCEEDED.withDescription(who + " did not answer in time"));
  }

  public static CallError leaseGone(long id) {
    return refused(
        Status.NOT_FOUND,
        "lease %s does not exist: it has expired, was revoked or was never granted"
            .formatted(Long.toHexString(id)));
  }

  public CallError with(Effect known) {
    return new CallError(status, known, isTransient, diagnosis);
  }

  CallError explainedBy(Diagnosis found) {
    return new CallError(status, effect, isTransient, found.text());
  }

  /// The status for the program. Its text ends with the diagnosis.
  public Status explained() {
    var text = status.getDescription() == null ? status.getCode().name() : status.getDescription();
    if (diagnosis.isEmpty()) {
      return status;
    }
    return status.withDescription(text + (text.endsWith("?") ? " Also, " : "; ") + diagnosis);
  }

  public boolean is(Status.Code code) {
    return status.getCode() == code;
  }

  boolean beginsWith(String text) {
    return String.valueOf(status.getDescription()).startsWith(text);
  }

  /// Such a node knows nothing about the request or the cluster.
  boolean isOutOfService() {
    return beginsWith(OUT_OF_SERVICE);
  }

  boolean isOverload() {
    return OVERLOADED.equals(status.getDescription());
  }
}
