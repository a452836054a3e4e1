package io.quorate.move.ports;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.quorate.api.errors.Consequence;
import io.quorate.api.errors.Failure;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A step of a move has failed. The message is for the operator.
public final class MoveException extends RuntimeException {
  /// What can be done about a failure.
  public enum Kind {
    /// The options of the command are wrong.
    USAGE,
    /// A person must act.
    FINAL,
    /// The step may succeed later, or at another member.
    TRANSIENT
  }

  /// What a failure shows about the server that was called.
  public enum Sign {
    NONE,
    /// No process listens at its address.
    REFUSED,
    /// It runs, and has sent a known error.
    ANSWER,
    /// It has named its error, which only Quorate does.
    QUORATE
  }

  /// The failures that are transient, although each has a status code that would otherwise make it
  /// final.
  private static final List<Failure> PASSING =
      List.of(
          Failure.INVALID_TOKEN,
          Failure.OLD_TOKEN,
          Failure.POLICY_CHANGED,
          Failure.NOT_LEADER,
          Failure.UNKNOWN_METHOD);

  private final Kind kind;
  private final Sign sign;
  private final @Nullable Failure failure;
  private @Nullable String advice;

  public MoveException(String message) {
    this(message, Kind.FINAL, Sign.NONE, null);
  }

  /// @param failure null if the cause is no known failure of a server
  public MoveException(String message, Kind kind, Sign sign, @Nullable Failure failure) {
    super(message);
    this.kind = kind;
    this.sign = sign;
    this.failure = failure;
  }

  public static MoveException usage(String message) {
    return new MoveException(message, Kind.USAGE, Sign.NONE, null);
  }

  public static MoveException passing(String message) {
    return new MoveException(message, Kind.TRANSIENT, Sign.NONE, null);
  }

  public static MoveException of(Failure failure, String message) {
    return new MoveException(message, Kind.FINAL, Sign.NONE, failure);
  }

  public static MoveException refused(Url url, String text) {
    return new MoveException(url + ": " + text, Kind.TRANSIENT, Sign.REFUSED, null);
  }

  /// Judges a failed call by its text, because the versions of etcd differ in their codes. An
  /// unknown error is transient, so that it cannot end a command that should run for weeks.
  ///
  /// @param name the name that Quorate gives an error
  public static MoveException ofCall(
      Url url, Status.Code code, @Nullable String name, String text) {
    var failure = Failure.of(name, text);
    if (code == Status.Code.UNIMPLEMENTED) {
      failure = Failure.UNKNOWN_METHOD;
    } else if (text.startsWith("grpc: received message larger than max")) {
      failure = Failure.REQUEST_TOO_LARGE;
    }
    boolean isFinal =
        failure != null
            && !PASSING.contains(failure)
            && !List.of(Consequence.REFUSED_FOR_NOW, Consequence.UNANSWERED)
                .contains(failure.consequence(failure.code()));
    var sign = failure == null ? Sign.NONE : Sign.ANSWER;
    return new MoveException(
        url + ": " + text.replaceFirst("^quorate: ", ""),
        isFinal ? Kind.FINAL : Kind.TRANSIENT,
        name == null ? sign : Sign.QUORATE,
        failure);
  }

  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }

  public Kind kind() {
    return kind;
  }

  public Sign sign() {
    return sign;
  }

  public boolean isTransient() {
    return kind == Kind.TRANSIENT;
  }

  public boolean is(Failure... kinds) {
    return failure != null && List.of(kinds).contains(failure);
  }

  /// Whether a server has sent the failure.
  public boolean isAnswer() {
    return sign == Sign.ANSWER || sign == Sign.QUORATE;
  }

  /// Advice for the operator on which system serves and what to do. It is present if the phase of
  /// the move does not tell that.
  public Optional<String> advice() {
    return Optional.ofNullable(advice);
  }

  public MoveException withAdvice(String text) {
    advice = text;
    return this;
  }

  /// The same failure, whose message begins with the side that has caused it.
  public MoveException at(String side) {
    return getMessage().startsWith("http")
        ? new MoveException(side + " at " + getMessage(), kind, sign, failure)
        : this;
  }
}
