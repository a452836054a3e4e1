package io.quorate.services.commit;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.services.etcd.ServedGroup;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.command.Command;
import io.quorate.store.commit.TransactionPart;
import io.quorate.store.request.Outcome;
import io.quorate.store.request.TransactionId;
import java.util.function.Consumer;

/// Sends the steps of transactions to a node with a replica of their group. Silence never counts as
/// an answer: a step without one has an unknown outcome.
record RemoteParty(int number, String name, Forwarder forwarder) implements Party {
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
    Consumer<Bytes> answered =
        answer -> {
          Outcome outcome;
          try {
            outcome = OutcomeCodec.CODEC.decode(answer);
          } catch (MalformedException e) {
            call.onFailure(CallFailure.UNKNOWN);
            return;
          }
          call.onResult(outcome);
        };
    var request = begin();
    Step.CODEC.write(step, request);
    send(Parties.STEP, request, Rpc.Reply.of(answered, _ -> call.onFailure(CallFailure.UNKNOWN)));
  }

  @Override
  public void inspect(
      TransactionId id, TransactionPart part, Rpc.Reply reply, Consumer<Step.Holds> then) {
    var request = begin();
    TransactionId.CODEC.write(id, request);
    TransactionPart.CODEC.write(part, request);
    Consumer<Bytes> answered = answer -> then.accept(Step.Holds.valueOf(answer.toUtf8()));
    send(Parties.INSPECT, request, Rpc.Reply.of(answered, reply::fail));
  }

  private WireWriter begin() {
    var request = new WireWriter();
    request.u32(number);
    return request;
  }

  private void send(String method, WireWriter request, Rpc.Reply reply) {
    forwarder.unary(method, number).call(Rpc.Metadata.NONE, request.toBytes(), reply);
  }
}
