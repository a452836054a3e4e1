package io.quorate.move.ports;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.quorate.api.errors.Consequence;
import io.quorate.api.errors.Failure;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Thrown if a step of a move has failed. The message is meant for the operator.
public final class MoveException extends RuntimeException {
  /// Classifies a failure by its remedy: other options, the action of a person, or a retry.
  public enum Kind {
    /// The options of the command are wrong.
    USAGE,
    /// The failure does not go away by itself: a person must act.
    FINAL,
    /// The step may succeed later, or at another member.
    TRANSIENT
  }

  /// What a failure shows about the server that was called.
  public enum Sign {
    NONE,
    /// No process listens at the server's address.
    REFUSED,
    /// The server is running, and has sent a known error.
    ANSWER,
    /// The server has sent the name of its error, which only Quorate does.
    QUORATE
  }

  /// The errors that count as transient, although their status codes would otherwise classify them
  /// as permanent.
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

  /// Creates the exception for a failed step of a move.
  ///
  /// @param failure the server's error, or null if the cause is not a known failure of a server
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

  /// Creates the exception for a failed call. It classifies the error by its text, because the
  /// versions of etcd differ in their status codes. An unknown error counts as transient, so that
  /// it cannot end a command that should run for weeks.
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

  /// Advice for the operator on which system serves and what to do. The advice is present only if
  /// the phase of the move does not make that clear.
  public Optional<String> advice() {
    return Optional.ofNullable(advice);
  }

  public MoveException withAdvice(String text) {
    advice = text;
    return this;
  }

  /// Returns the same failure, with the name of the side that caused it at the start of its
  /// message.
  public MoveException at(String side) {
    return getMessage().startsWith("http")
        ? new MoveException(side + " at " + getMessage(), kind, sign, failure)
        : this;
  }
}
