package io.quorate.services.commit;

import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.function.Consumer;

/// A group that takes part in a transaction across groups. This node may or may not have a replica
/// of it.
sealed interface Participant permits LocalParticipant, RemoteParticipant {
  int number();

  String name();

  void take(Step step, Callback<Outcome> call);

  default void propose(Command command, Callback<Outcome> call) {
    take(new Step.Propose(command.encode()), call);
  }

  /// Runs `then` when the current pauses and claims on the given keys have ended, or when the group
  /// has failed to answer. A *claim* is a notice with which a request that waits for locks keeps
  /// new transactions from locking its keys.
  default void awaitClaims(Footprint keys, Runnable then) {
    take(new Step.AwaitClaims(keys), Callback.of(_ -> then.run(), _ -> then.run()));
  }

  /// Checks that the group has room for its part of a transaction, and tells `then` which locks the
  /// transaction already holds in the group. Fails the call if there is no room.
  void inspect(
      TransactionId id, TransactionPart part, Rpc.Reply reply, Consumer<Step.Inspected> then);

  /// Encodes a command with the caller's authority, and passes it to `then`. See
  /// [io.quorate.services.groups.ServedGroup#authorize].
  void authorize(Caller caller, Command command, Callback<Outcome> call, Consumer<Bytes> then);
}
