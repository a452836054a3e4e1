package io.quorate.services.queue;

import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.node.Callback;
import io.quorate.services.etcd.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.command.Command;
import io.quorate.store.request.Outcome;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Removes what a failed call has left in a queue, and repeats that until it is certain. The node
/// does this in its own name, because the client may have lost its rights.
final class Cleanup {
  private static final long RETRY_NANOS = 500_000_000;

  private final ServedGroup served;
  private final LocalCalls calls;
  private final OtherReplicas others;

  Cleanup(ServedGroup served, LocalCalls calls, OtherReplicas others) {
    this.served = served;
    this.calls = calls;
    this.others = others;
  }

  /// Whether only the replicas of other nodes can still take the writes.
  boolean needsOthers() {
    return served.group().isStopped() || served.node().outOfService() != null;
  }

  /// @param tried runs after each attempt
  void revoke(LeaseRevokeRequest request, Runnable tried) {
    BiConsumer<Consumer<RpcError>, Runnable> here =
        (failed, done) -> calls.revoke(request, failed, _ -> done.run());
    write(Command.Type.LEASE_REVOKE, request, here, tried);
  }

  /// @param tried runs after each attempt
  void txn(TxnRequest request, Runnable tried) {
    BiConsumer<Consumer<RpcError>, Runnable> here =
        (failed, done) -> calls.txn(request, failed, _ -> done.run());
    write(Command.Type.TXN, request, here, tried);
  }

  /// @param here makes the call at this node
  private void write(
      Command.Type type,
      MessageLite request,
      BiConsumer<Consumer<RpcError>, Runnable> here,
      Runnable tried) {
    Consumer<Boolean> then =
        isCertain -> {
          tried.run();
          if (!isCertain) {
            served.node().after(RETRY_NANOS, () -> write(type, request, here, tried));
          }
        };
    if (!needsOthers()) {
      here.accept(why -> then.accept(!LocalCalls.isTransient(why)), () -> then.accept(true));
      return;
    }
    int group = served.group().number();
    var command = Command.of(type, Bytes.of(request.toByteArray()));
    var encoded = command.by(Caller.NODE.authority(group, command)).encode();
    Callback<Outcome> call =
        Callback.of(
            outcome -> then.accept(!(outcome instanceof Outcome.Locked)), _ -> then.accept(false));
    if (!others.propose(group, encoded, call)) {
      tried.run();
    }
  }
}
