package io.quorate.cli.output;

import io.quorate.api.errors.Failure;
import io.quorate.client.QuorateException;

/// Describes a failed call, and what the user can do next.
public final class Failures {
  public static final int EXIT_CODE = 1;

  private Failures() {}

  /// Returns advice to append to the error message of a failure. The advice need not name a group,
  /// because `quorate status` covers all groups.
  private static String remedy(QuorateException failure) {
    return switch (Failure.of(failure.reason(), "")) {
      case UNREACHABLE -> ". Is a node running there? See --endpoints.";
      case NO_ANSWER -> ". Does the cluster have a leader? See quorate status.";
      case UNKNOWN_AUTHORITY -> ". See --cacert.";
      case CERTIFICATE_REFUSED -> ". See --cert and --key.";
      case USER_EMPTY -> ". Authentication is on: log in with --user.";
      case INVALID_TOKEN ->
          ". The token has expired or was logged out, its user does not exist or is newer than it,"
              + " or it does not match the node's --auth-token.";
      case USER_WITHOUT_PASSWORD ->
          ". This user logs in with a client certificate: see --cert and --key.";
      case PERMISSION_DENIED ->
          ". See the user's roles with quorate user get NAME --detail. Commands that administer the"
              + " cluster or its groups need the role root, and a tenant may use only its own"
              + " group.";
      case NO_ROOT_USER -> ". Add it with quorate user add root.";
      case USER_NOT_FOUND -> ". See quorate user list.";
      case UNKNOWN_METHOD -> ". Is the server a node of Quorate? See --endpoints.";
      case REQUEST_TOO_LARGE, MESSAGE_TOO_LARGE ->
          ". The limit is the flag --max-request-bytes of quorate server.";
      case NO_SPACE, CORRUPT -> ". What to do: see quorate status.";
      case null, default -> "";
    };
  }

  public static boolean is(QuorateException failure, Failure reason) {
    return failure.reason().equals(reason.name());
  }

  /// Whether a call has failed in a way that is typical of a group without a quorum. That includes
  /// an unreachable node, because the client may report one of the nodes that are down.
  public static boolean mayLackQuorum(QuorateException failure) {
    return switch (Failure.of(failure.reason(), "")) {
      case NO_LEADER,
          NO_LEADER_IN_TIME,
          TIMED_OUT,
          TIMED_OUT_AT_LEADER_CHANGE,
          TIMED_OUT_DISCONNECTED,
          UNREACHABLE,
          NO_ANSWER,
          LOGIN_TIMED_OUT ->
          true;
      case null, default -> false;
    };
  }

  public static String describe(QuorateException failure) {
    return "quorate: " + withoutProgram(String.valueOf(failure.getMessage())) + remedy(failure);
  }

  /// Removes the prefix `quorate: ` from a message, so that a line names the program only once.
  /// Errors that etcd does not have begin with this prefix.
  public static String withoutProgram(String message) {
    return message.replaceFirst("^quorate: ", "");
  }

  /// Prints why a command has stopped waiting for a change of members or protocols.
  ///
  /// @return the exit code
  public static int unfinished(QuorateException.Unknown failure, Output output) {
    output.note(describe(failure));
    output.note(
        "If the change has begun, it finishes by itself. See quorate status, or repeat the"
            + " command.");
    return EXIT_CODE;
  }
}
