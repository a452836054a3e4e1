package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Consequence;
import io.quorate.api.errors.Failure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Why a call failed, whether it took effect, and whether it may be retried.
///
/// @param reason the named error; null if the error is not one that a program has to recognize
/// @param isTransient whether another node or a later attempt may succeed
/// @param diagnosis what the attempts at all endpoints say about the cause; may be empty
public record CallError(
    Status status, @Nullable Failure reason, Effect effect, boolean isTransient, String diagnosis) {
  /// Whether a failed write has taken effect.
  public enum Effect {
    NONE,
    UNKNOWN,
    /// The write took effect, but its result is lost.
    APPLIED
  }

  public static final CallError CLOSED = refused(Status.UNAVAILABLE, "the client is closed");
  public static final CallError INTERRUPTED = refused(Status.CANCELLED, "interrupted");

  static final CallError CUT =
      of(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the write took effect, but its answer is too long: a session returns 16 MiB, and"
                  + " only 4 KiB if the first answer was lost"),
          null,
          Consequence.APPLIED);

  /// The prefixes of the error messages from etcd's packages for passwords and tokens. These errors
  /// are refusals, although they have the code `UNKNOWN`.
  private static final List<String> REFUSALS_OF_ETCD = List.of("auth: ", "bcrypt: ");

  /// Classifies a failure that has no error name, such as one that has arisen in the client itself.
  public static CallError of(Status status) {
    return of(status, null);
  }

  /// Classifies the failure of one attempt of a write that was sent.
  ///
  /// @param name as in [Failure#of]
  public static CallError of(Status status, @Nullable String name) {
    var text = String.valueOf(status.getDescription());
    var code = Code.of(status.getCode().value());
    var reason = Failure.of(name, text);
    if (reason != null) {
      return of(status, reason, reason.consequence(code));
    }
    boolean isRefused = REFUSALS_OF_ETCD.stream().anyMatch(text::startsWith);
    return of(status, null, isRefused ? Consequence.REFUSED : Consequence.of(code));
  }

  private static CallError of(Status status, @Nullable Failure reason, Consequence consequence) {
    return switch (consequence) {
      case REFUSED -> new CallError(status, reason, Effect.NONE, false, "");
      case REFUSED_FOR_NOW -> new CallError(status, reason, Effect.NONE, true, "");
      case UNANSWERED -> new CallError(status, reason, Effect.UNKNOWN, true, "");
      case FORGOTTEN -> new CallError(status, reason, Effect.UNKNOWN, false, "");
      case APPLIED -> new CallError(status, reason, Effect.APPLIED, false, "");
    };
  }

  /// Returns an error for a request that had no effect. The error is final, so the client does not
  /// retry the call.
  public static CallError refused(Status code, String text) {
    return of(code.withDescription(text), null, Consequence.REFUSED);
  }

  /// Classifies the error with which a node has cancelled a watch. In etcd's API, that response has
  /// only a text, and no error name.
  static CallError ofCancelledWatch(Status code, String text) {
    var reason = Failure.of(null, text);
    boolean isBusy = reason == Failure.TOO_MANY_WATCHES || reason == Failure.TOO_MANY_REQUESTS;
    return of(
        code.withDescription(text),
        reason,
        isBusy ? Consequence.REFUSED_FOR_NOW : Consequence.REFUSED);
  }

  /// Returns an error for a request that had no effect and may succeed if it is retried.
  public static CallError unavailable(Status status) {
    return unavailable(status, null);
  }

  public static CallError unavailable(Status status, @Nullable Failure reason) {
    return of(status, reason, Consequence.REFUSED_FOR_NOW);
  }

  public static CallError late(String who) {
    return unavailable(
        Status.DEADLINE_EXCEEDED.withDescription(who + " did not answer in time"),
        Failure.NO_ANSWER);
  }

  public static CallError leaseGone(long id) {
    return refused(
        Status.NOT_FOUND,
        "lease %s does not exist: it has expired, was revoked or was never granted"
            .formatted(Long.toHexString(id)));
  }

  public CallError with(Effect known) {
    return new CallError(status, reason, known, isTransient, diagnosis);
  }

  CallError explainedBy(Diagnosis found) {
    return new CallError(status, reason, effect, isTransient, found.text());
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

  /// Whether the node was out of service. Its error then says nothing about the request or the
  /// cluster.
  boolean isOutOfService() {
    return reason == Failure.OUT_OF_SERVICE || reason == Failure.NO_REPLICA;
  }

  boolean isOverload() {
    return reason == Failure.TOO_MANY_REQUESTS;
  }
}
