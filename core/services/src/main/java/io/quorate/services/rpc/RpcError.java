package io.quorate.services.rpc;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.node.requests.CallFailure;
import org.jspecify.annotations.Nullable;

/// Why a call failed.
///
/// @param text the status message; etcd's clients match on its exact text
/// @param reason null if no program has to recognize the error
public record RpcError(Code code, String text, @Nullable Failure reason) {
  /// The error that the logs show for a call whose client has given up.
  public static final RpcError CANCELLED = new RpcError(Code.CANCELLED, "");

  public RpcError(Code code, String text) {
    this(code, text, null);
  }

  /// Returns the error of a node that is out of service. The refused call has had no effect, and
  /// clients then try another node.
  public static RpcError outOfService(String why) {
    return of(Failure.OUT_OF_SERVICE, Failure.OUT_OF_SERVICE.text() + ": " + why);
  }

  public static RpcError of(Failure why) {
    return of(why, why.text());
  }

  /// Returns the error for a failure, with a more detailed text in place of the failure's standard
  /// text.
  public static RpcError of(Failure why, String text) {
    return new RpcError(why.code(), text, why);
  }

  public static RpcError unknownGroup(String name) {
    return of(
        Failure.GROUP_NOT_FOUND,
        "quorate: there is no group \"%s\": see quorate group list".formatted(name));
  }

  /// Returns the error for the calls of a group whose name has passed to a new group.
  public static RpcError replacedGroup(String name) {
    return of(
        Failure.GROUP_NOT_FOUND,
        "quorate: the group \"%s\" was replaced, and has other revisions now: read it again"
            .formatted(name));
  }

  /// Returns the error for a call that has failed without a result from the store, for example
  /// because the group has no leader.
  public static RpcError of(CallFailure why) {
    return switch (why) {
      case TOO_MANY_REQUESTS -> of(Failure.TOO_MANY_REQUESTS);
      case NO_LEADER_IN_TIME -> of(Failure.NO_LEADER_IN_TIME);
      case NO_REPLICA -> of(Failure.NO_REPLICA);
      case NO_QUORUM -> of(Failure.NO_LEADER);
      case AWAITS_DEFAULT ->
          outOfService(
              "it has not reached the quorum of the group default since its start, so this group"
                  + " may have been recovered without it: use another node, or restart this one"
                  + " with --serve-without-default");
      case BEHIND -> outOfService("its replica of the group is catching up: use another node");
      case DISK_HANGS -> outOfService("its disk does not answer: use another node");
      case DISK_FULL -> outOfService("its disk is full: use another node");
      case CORRUPT -> outOfService("its replica has the alarm CORRUPT: use another node");
      case UNKNOWN -> of(Failure.TIMED_OUT);
      case UNKNOWN_LEADER_CHANGED -> of(Failure.TIMED_OUT_AT_LEADER_CHANGE);
      case UNKNOWN_DISCONNECTED -> of(Failure.TIMED_OUT_DISCONNECTED);
      case STOPPED -> of(Failure.STOPPED);
    };
  }

  public boolean is(Failure why) {
    return reason == why;
  }

  /// Returns this error in the form in which etcd's locks and elections send it: with the status
  /// code `UNKNOWN`, because their errors have no codes (etcd-L3).
  public RpcError withoutCode() {
    return new RpcError(Code.UNKNOWN, text, reason);
  }
}
