package io.quorate.services.zookeeper;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.RpcError;

/// The reasons why a node closes the connection of a ZooKeeper client. The client sees only that
/// the connection ends, so the reason goes to the log of the node that the client has connected to.
/// The status code `CANCELLED` marks the reasons that are not worth a log line.
final class Closing {
  static final RpcError MALFORMED =
      of(Code.INVALID_ARGUMENT, "the client has sent a malformed frame");
  static final RpcError SUPERSEDED = of(Code.CANCELLED, "the session has a newer connection");
  static final RpcError SESSION_ENDED = of(Code.CANCELLED, "the session has ended");
  static final RpcError CLIENT_LEFT = of(Code.CANCELLED, "the client has left");
  static final RpcError IMAGE = of(Code.UNAVAILABLE, "the replica has installed a snapshot");
  static final RpcError READ_REFUSED = RpcError.of(Failure.TOO_MANY_REQUESTS);
  static final RpcError SLOW_READ =
      of(Code.RESOURCE_EXHAUSTED, "too many znodes have changed during a read");
  static final RpcError TOO_MANY_SESSIONS =
      of(
          Code.RESOURCE_EXHAUSTED,
          "the tree has %s sessions, or as many as the heap holds: let clients close theirs"
              .formatted(SessionHandshake.MAX_SESSIONS));
  static final RpcError TOO_MANY_WATCHES =
      of(
          Code.RESOURCE_EXHAUSTED,
          "the client's watches take up too much memory: use fewer, or give the node a larger"
              + " heap");
  static final RpcError UNREAD_EVENTS =
      of(Code.RESOURCE_EXHAUSTED, "the client does not read its events or replies");
  static final RpcError NOT_AUTHENTICATED =
      of(
          Code.UNAUTHENTICATED,
          "the client's addauth has failed: it takes the schemes digest and ip, and x509 with a"
              + " certificate");
  static final RpcError NO_SASL =
      of(
          Code.UNAUTHENTICATED,
          "the client has begun SASL, which this node offers only with --zookeeper-jaas-file");
  static final RpcError TOO_MANY_IDENTITIES =
      of(Code.UNAUTHENTICATED, "the client's identities are too long");

  /// The reason for closing the connection of a client that has not authenticated. It is not
  /// logged, because the listener has already logged the cause.
  static final RpcError REFUSED = of(Code.CANCELLED, "the client has not authenticated");

  static final RpcError UNSUPPORTED =
      of(Code.UNIMPLEMENTED, "the client has sent a request with an unknown opcode");

  private Closing() {}

  private static RpcError of(Code code, String text) {
    return new RpcError(code, "quorate: " + text);
  }
}
