package io.quorate.client.core.machine;

import io.grpc.Status;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.MachineType;
import io.quorate.client.core.CallError;

/// Creates the errors that explain why a copy of a state machine stops, or fails to start.
final class Stops {
  private static final String RESTORE = "Restore a backup, or delete the group to begin again";

  static final CallError CLOSED = CallError.refused(Status.UNAVAILABLE, "the copy is closed");

  private Stops() {}

  static CallError deleted() {
    return lost("a client has deleted the keys of the machine");
  }

  static CallError unreadable(KeyValue stored) {
    return CallError.refused(
        Status.DATA_LOSS,
        ("this client cannot read %s at revision %s. Upgrade it if a newer client has written"
                + " that value. Otherwise restore a backup")
            .formatted(stored.getKey().toStringUtf8(), stored.getModRevision()));
  }

  static CallError lost(String what) {
    return CallError.refused(Status.DATA_LOSS, what + ". " + RESTORE);
  }

  static CallError otherType(String stored, MachineType<?, ?, ?> type) {
    return unfit(
        "the group holds a machine of type \"%s\", not \"%s\": name another group"
            .formatted(stored, type.name()));
  }

  static CallError oldCode(int version, MachineType<?, ?, ?> type) {
    return unfit(
        "the machine has version %s, but this program supports only up to %s: run its newer code"
            .formatted(version, type.version()));
  }

  static CallError unfit(String why) {
    return CallError.refused(Status.FAILED_PRECONDITION, why);
  }

  /// Returns the error for an exception on the copy's thread, which comes from the machine's code
  /// or from the copy's temporary files.
  ///
  /// @param step what the user's code was to do, such as "apply command 7"
  static CallError threw(String step, Throwable cause) {
    return CallError.refused(
        Status.INTERNAL.withCause(cause),
        "the machine has failed to %s: %s".formatted(step, cause));
  }
}
