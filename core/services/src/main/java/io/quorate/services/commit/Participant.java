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

/// A group in a transaction, with or without a replica on this node.
sealed interface Participant permits LocalParticipant, RemoteParticipant {
  int number();

  String name();

  void take(Step step, Callback<Outcome> call);

  /// Continues when the present claims on some keys have ended, or the group has not answered.
  default void awaitClaims(Footprint keys, Runnable then) {
    take(new Step.AwaitClaims(keys), Callback.of(_ -> then.run(), _ -> then.run()));
  }

  /// Continues if the group has room for a part. Otherwise the call fails.
  void inspect(TransactionId id, TransactionPart part, Rpc.Reply reply, Consumer<Step.Holds> then);

  /// See [io.quorate.services.groups.ServedGroup#authorize].
  void authorize(Caller caller, Command command, Callback<Outcome> call, Consumer<Bytes> then);
}
