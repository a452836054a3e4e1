package io.quorate.services.forwarding;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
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

  /// Cancels the call at the serving node. The client sees the resulting error only if the cause is
  /// that this node stops.
  private void cancel() {
    if (attempts.close()) {
      onFailure(RpcError.of(Failure.STOPPED));
    }
  }

  @Override
  public void onMessage(Message message) {
    if (message instanceof Message.Waiting(long bytes)) {
      reserve((int) Math.min(bytes, Integer.MAX_VALUE));
    } else if (message instanceof Message.End(var status, var metadata, var response)) {
      metadata.forEach(reply::metadata);
      if (status.code() == Code.OK) {
        var hinted = attempts.withHint(response);
        reply.complete(hinted.head(), hinted.body());
      } else {
        reply.fail(status);
      }
    }
  }

  private void reserve(int bytes) {
    if (reply.makeRoom(bytes)) {
      attempts.send(new Message.Taken(bytes));
    } else {
      attempts.close();
    }
  }

  @Override
  public void onFailure(RpcError error) {

    reply.fail(error);
  }
}
