package io.quorate.client.shell;

import io.grpc.Status;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces the technical error messages of gRPC and Netty by readable ones.
final class Failures {
  /// Matches the technical prefix of a Netty message such as `recvAddress(..) failed with
  /// error(-104): Connection reset by peer`.
  private static final Pattern OF_NETTY =
      Pattern.compile("^\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

  /// Matches gRPC's message for a call above the last stream id of a GOAWAY. gRPC reports that case
  /// in no other way.
  private static final Pattern AFTER_GOAWAY =
      Pattern.compile(
          "(Abrupt GOAWAY closed (sent|unsent)|GOAWAY closed buffered) stream\\."
              + " HTTP/2 error code: NO_ERROR");

  /// Netty's message for a request that was not sent completely. A call fails with this message
  /// instead of gRPC's own if a GOAWAY arrives before the call's headers are flushed.
  private static final String UNWRITTEN = "Stream closed before write could take place";

  private Failures() {}

  /// Returns the status of a failed call with a readable description.
  ///
  /// @param address the endpoint that was called
  static Status describe(Status status, String address) {
    var root = status.getCause() == null ? null : rootOf(status.getCause());
    return status.withDescription(sentence(status, root, address));
  }

  /// Appends the node's explanation, if there is one, to the description of a failure.
  ///
  /// @param reason the explanation that the node sent separately, because the error's own text has
  ///   to be etcd's
  static Status withReason(Status failure, @Nullable String reason) {
    return reason == null || reason.isEmpty()
        ? failure
        : failure.withDescription(failure.getDescription() + ": " + reason);
  }

  /// Whether the attempt failed before a TCP connection was established, in which case TLS cannot
  /// be the cause.
  static boolean isUnreachable(Status failure) {
    var root = failure.getCause() == null ? null : rootOf(failure.getCause());
    return root instanceof ConnectException
        || root instanceof NoRouteToHostException
        || root instanceof UnknownHostException;
  }

  /// Whether a call failed only because it came too late for a connection that was being shut down
  /// gracefully. The server has not processed such a call, so it is safe to repeat (RFC 9113,
  /// section 8.7).
  ///
  /// @param hasOneRequest whether the call consists of a single request, so that no earlier request
  ///   of it can have reached the server
  static boolean isUnprocessed(Status failure, boolean hasOneRequest) {
    var cause = failure.getCause();
    if (hasOneRequest && cause != null && UNWRITTEN.equals(cause.getMessage())) {
      return true;
    }
    return failure.getCode() == Status.Code.UNAVAILABLE
        && AFTER_GOAWAY.matcher(String.valueOf(failure.getDescription())).lookingAt();
  }

  private static Throwable rootOf(Throwable failure) {
    var cause = failure.getCause();
    return cause == null ? failure : rootOf(cause);
  }

  private static String sentence(Status status, @Nullable Throwable root, String address) {
    var text = status.getDescription() == null ? "" : status.getDescription();
    if (root instanceof UnknownHostException) {
      return "cannot connect to %s: unknown host".formatted(address);
    }
    if (root instanceof ConnectException || root instanceof NoRouteToHostException) {
      return "cannot connect to %s: %s".formatted(address, reason(root));
    }
    if (root instanceof IOException) {
      return "lost the connection to %s: %s".formatted(address, reason(root));
    }
    if (text.startsWith("HTTP status code")
        || (root != null && root.getClass().getSimpleName().equals("Http2Exception"))) {
      return "%s does not answer like a node. Is it the client port of a node?".formatted(address);
    }
    if (text.startsWith("Network closed") || text.startsWith("End of stream")) {
      return "%s closed the connection. Is it the client port of a node?".formatted(address);
    }
    if (text.startsWith("Channel shutdown")) {
      return "the client is closed";
    }
    boolean isOurDeadline =
        status.getCode() == Status.Code.DEADLINE_EXCEEDED
            && (text.isEmpty() || text.contains("deadline exceeded after"));
    if (isOurDeadline) {
      return "%s did not answer in time".formatted(address);
    }
    return text.isEmpty() ? "%s: %s".formatted(address, status.getCode()) : text;
  }

  private static String reason(Throwable root) {
    var text = OF_NETTY.matcher(String.valueOf(root.getMessage())).replaceFirst("");
    int address = text.indexOf(": /");
    return (address < 0 ? text : text.substring(0, address)).toLowerCase(Locale.ROOT);
  }
}
