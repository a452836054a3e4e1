package io.quorate.services.forwarding;

import io.quorate.node.CallFailure;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;

/// A unary call that another node serves. If the client cancels it or its deadline passes, the
/// other node cancels it too.
final class ForwardedCall implements Attempts.Listener {
  private final Attempts attempts;
  private final Rpc.Reply reply;

  ForwardedCall(Attempts attempts, Rpc.Reply reply) {
    this.attempts = attempts;
    this.reply = reply;
  }

  void begin() {
    attempts.begin(this);
    reply.whenCancelled(this::cancel);
  }

  /// The client reads this answer only if this node stops.
  private void cancel() {
    if (attempts.close()) {
      reply.fail(CallFailure.STOPPED);
    }
  }

  @Override
  public void onMessage(Message message) {
    if (message instanceof Message.End(var status, var metadata, var response)) {
      metadata.forEach(reply::metadata);
      if (status.code() == 0) {
        var hinted = attempts.withHint(response);
        reply.complete(hinted.head(), hinted.body());
      } else {
        status.sendTo(reply);
      }
    }
  }

  @Override
  public void onFailure(RpcError error) {

    error.sendTo(reply);
  }
}
