package io.quorate.services.queue;

import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.node.Fitness;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.function.Consumer;

/// Removes what a failed call has left in a queue, and retries until the removal is certain. The
/// node does this in its own name, because the client may have lost its rights.
final class Cleanup {
  private static final long RETRY_NANOS = 500_000_000;

  private final ServedGroup served;
  private final OtherReplicas others;

  Cleanup(ServedGroup served, OtherReplicas others) {
    this.served = served;
    this.others = others;
  }

  /// Whether this node's replica can no longer take the writes of a cleanup, so that they must go
  /// to the replicas of other nodes.
  boolean needsOthers() {
    return served.group().isStopped()
        || served.group().fitness() != Fitness.FIT
        || served.node().outOfService() != null;
  }

  /// Revokes the lease of a failed call, and retries until the outcome is certain.
  ///
  /// @param tried runs after each attempt
  void revoke(LeaseRevokeRequest request, Runnable tried) {
    write(Command.of(LeaseCommands.REVOKE, Bytes.of(request.toByteArray())), tried);
  }

  /// Runs the transaction that deletes the key of a failed call, and retries until the outcome is
  /// certain.
  ///
  /// @param tried runs after each attempt
  void txn(TxnRequest request, Runnable tried) {
    write(Command.of(KeyCommands.TXN, Bytes.of(request.toByteArray())), tried);
  }

  private void write(Command command, Runnable tried) {
    Consumer<Boolean> then =
        isCertain -> {
          tried.run();
          if (!isCertain) {
            served.node().after(RETRY_NANOS, () -> write(command, tried));
          }
        };
    Callback<Outcome> call =
        Callback.of(outcome -> then.accept(isFinal(outcome)), _ -> then.accept(false));

    int group = served.group().number();
    var encoded = command.by(Caller.NODE.authority(group, command)).encode();
    if (!needsOthers()) {
      served.propose(Caller.NODE, command, call);
    } else if (!others.propose(group, encoded, call)) {
      tried.run();
    }
  }

  private static boolean isFinal(Outcome outcome) {
    return outcome instanceof Outcome.Failed(var why)
        ? !LocalCalls.isTransient(RpcError.of(why))
        : !(outcome instanceof Outcome.Locked);
  }
}
