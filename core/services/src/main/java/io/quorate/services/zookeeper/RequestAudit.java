package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.CallAudit;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import io.quorate.store.zookeeper.wire.Replies;
import java.util.List;
import java.util.function.Consumer;

/// Reports the requests of a [Connection] to the audit log. The result of a command is reported
/// even if the connection has closed meanwhile, so that a client cannot hide a write by leaving.
record RequestAudit(CallAudit log, Identities identities) {
  /// Wraps the callback of a command that opens, continues or closes the session.
  Callback<Outcome> ofSession(String operation, Callback<Outcome> call) {
    return reporting(
        done -> report(operation, false, ErrorCode.OK.name(), done.changedAt()),
        error -> report(operation, false, error.code().name(), 0),
        call);
  }

  /// Wraps the callback of a command with writes. A write has changed the tree if its reply has a
  /// newer zxid than the one before it.
  Callback<Outcome> ofWrites(List<Packet> packets, Callback<Outcome> call) {
    return reporting(
        done -> {
          long before = done.revision() - done.newRevisions();
          var replies = Replies.headers(packets.subList(0, Frames.count(done.body())), done.body());
          for (int i = 0; i < replies.size(); i++) {
            var reply = replies.get(i);
            report(packets.get(i), reply.error().name(), reply.zxid() > before ? reply.zxid() : 0);
            before = reply.zxid();
          }
        },
        error -> packets.forEach(packet -> report(packet, error.code().name(), 0)),
        call);
  }

  private Callback<Outcome> reporting(
      Consumer<Outcome.Done> applied, Consumer<RpcError> failed, Callback<Outcome> call) {
    return !log.isOn()
        ? call
        : Callback.of(
            outcome -> {
              if (outcome instanceof Outcome.Done done) {
                applied.accept(done);
              } else {
                failed.accept(Commands.errorOf(outcome));
              }
              call.onResult(outcome);
            },
            why -> {
              failed.accept(RpcError.of(why));
              call.onFailure(why);
            });
  }

  void onReads(List<Packet> packets, Bytes frames) {
    if (log.isOn()) {
      var replies = Replies.headers(packets, frames);

      for (int i = 0; i < packets.size(); i++) {
        report(packets.get(i), replies.get(i).error().name(), 0);
      }
    }
  }

  /// Reports a request that the connection answers itself to the audit log. Pings are left out.
  void onOther(Operation.Other request, ErrorCode result) {
    if (log.isOn() && !(request instanceof Operation.Ping)) {
      boolean isRead = !(request instanceof Operation.Authenticate);
      report(request.getClass().getSimpleName(), isRead, result.name(), 0);
    }
  }

  private void report(Packet packet, String outcome, long revision) {
    var operation = packet.operation();
    report(
        operation.getClass().getSimpleName(),
        operation instanceof Operation.Read,
        outcome,
        revision);
  }

  private void report(String operation, boolean isRead, String outcome, long revision) {
    log.onTreeRequest(operation, isRead, identities.names(), outcome, revision);
  }
}
