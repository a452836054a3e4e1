package io.quorate.services.commit;

import io.quorate.base.Bytes;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.function.Consumer;

/// Sends the steps of transactions to a node with a replica of their group. A step that gets no
/// answer has an unknown outcome; silence never counts as an answer.
record RemoteParticipant(int number, String name, Forwarder forwarder) implements Participant {
  @Override
  public void authorize(
      Caller caller, Command command, Callback<Outcome> call, Consumer<Bytes> then) {
    var authority = caller.authority(number, command);
    if (ServedGroup.isUsable(caller, authority, call)) {
      then.accept(command.by(authority).encode());
    }
  }

  @Override
  public void take(Step step, Callback<Outcome> call) {
    NodeApi.STEP.call(
        forwarder,
        number,
        new NodeApi.StepRequest(number, step),
        _ -> call.onFailure(CallFailure.UNKNOWN),
        call::onResult);
  }

  @Override
  public void inspect(
      TransactionId id, TransactionPart part, Rpc.Reply reply, Consumer<Step.Inspected> then) {
    NodeApi.INSPECT.call(
        forwarder, number, new NodeApi.Inspection(number, id, part), reply::fail, then);
  }
}
