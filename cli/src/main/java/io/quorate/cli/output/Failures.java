package io.quorate.cli.output;

import io.quorate.client.QuorateException;

/// Describes a failed call, and what the user can do next.
public final class Failures {
  public static final int EXIT_CODE = 1;

  private Failures() {}

  /// Where to look further. `quorate status` covers all groups.
  private static String remedy(String message) {
    if (message.startsWith("cannot connect to ")) {
      return ". Is a node running there? See --endpoints.";
    } else if (message.contains(" did not answer in time")) {
      return ". Does the cluster have a leader? See quorate status.";
    } else if (message.startsWith("no secure connection to ")) {
      return message.contains("unknown CA")
          ? ". See --cacert."
          : message.contains("client certificate") ? ". See --cert and --key." : "";
    } else if (message.equals("etcdserver: user name is empty")) {
      return ". Authentication is on: log in with --user.";
    } else if (message.equals("etcdserver: permission denied")) {
      return ". See the user's roles with quorate user get NAME --detail. An owner may use only its"
          + " group, and only root may change, restore or defragment a group.";
    } else if (message.startsWith("Method not found")) {
      return ". The node may run an older version: see quorate status.";
    } else if (message.endsWith("request is too large")
        || message.contains("exceeds maximum size")) {
      return ". The limit is the flag --max-request-bytes of quorate server.";
    }
    boolean isAlarm =
        message.endsWith("database space exceeded") || message.endsWith("corrupt cluster");
    return isAlarm ? ". What to do: see quorate status." : "";
  }

  public static String describe(QuorateException failure) {
    // Errors that etcd does not have begin with the name of the program already.
    var message = String.valueOf(failure.getMessage()).replaceFirst("^quorate: ", "");
    return "quorate: " + message + remedy(message);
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
