package io.quorate.cli.admin.move;

import io.quorate.api.errors.Failure;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A step of a move has failed. The message is for the operator.
final class MoveException extends RuntimeException {
  private final boolean isTransient;
  private final @Nullable Failure failure;

  MoveException(String message) {
    this(message, false, null);
  }

  /// @param failure null if no server has named a known one
  MoveException(String message, boolean isTransient, @Nullable Failure failure) {
    super(message);
    this.isTransient = isTransient;
    this.failure = failure;
  }

  /// Whether the step may succeed later, or at another member.
  boolean isTransient() {
    return isTransient;
  }

  boolean is(Failure... kinds) {
    return failure != null && List.of(kinds).contains(failure);
  }

  /// Whether a server has sent the failure.
  boolean isAnswer() {
    return failure != null && failure != Failure.UNREACHABLE;
  }

  /// The same failure, whose message begins with the side that has caused it.
  MoveException at(String side) {
    var message = String.valueOf(getMessage());
    return message.startsWith("http")
        ? new MoveException(side + " at " + message, isTransient, failure)
        : this;
  }

  static MoveException interrupted() {
    Thread.currentThread().interrupt();
    return new MoveException("the command was interrupted");
  }

  static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }
}
