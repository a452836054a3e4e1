package io.quorate.services.rpc;

import io.quorate.node.CallFailure;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;

/// Why a call failed.
///
/// @param code the gRPC status code
/// @param text the status message; clients match on its exact text
public record RpcError(int code, String text) {
  public static final RpcError NO_LEADER = unavailable("no leader");
  public static final RpcError STOPPED = unavailable("server stopped");

  private static RpcError unavailable(String text) {
    return new RpcError(Code.UNAVAILABLE.number(), "etcdserver: " + text);
  }

  /// A refusal without effect, after which clients try another node.
  public static RpcError outOfService(String why) {
    return unavailable("this node is out of service: " + why);
  }

  public static RpcError of(Failure why) {
    return new RpcError(why.code().number(), why.text());
  }

  /// The error of a call without a result (etcd-14, 16, 17).
  public static RpcError of(CallFailure why) {
    return switch (why) {
      case TOO_MANY_REQUESTS -> of(Failure.TOO_MANY_REQUESTS);
      case NO_LEADER_IN_TIME ->
          new RpcError(Code.DEADLINE_EXCEEDED.number(), "context deadline exceeded");
      case NO_REPLICA ->
          outOfService("it has no replica of the group at present: use another node");
      case NO_QUORUM -> NO_LEADER;
      case BEHIND -> outOfService("its replica of the group is catching up: use another node");
      case DISK_HANGS -> outOfService("its disk does not answer: use another node");
      case UNKNOWN -> unavailable("request timed out");
      case UNKNOWN_LEADER_CHANGED ->
          unavailable("request timed out, possibly due to previous leader failure");
      case UNKNOWN_DISCONNECTED ->
          unavailable("request timed out, possibly due to connection lost");
      case STOPPED -> STOPPED;
    };
  }

  public boolean is(Failure why) {
    return text.equals(why.text());
  }

  public void sendTo(Rpc.Reply reply) {
    reply.fail(code, text);
  }
}
