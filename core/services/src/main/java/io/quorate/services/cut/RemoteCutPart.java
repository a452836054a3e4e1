package io.quorate.services.cut;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.peers.Cut;
import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.Step;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The part of a [ConsistentCut] for a group whose replica is on another node. All steps use one
/// stream to a [CutServer], so they reach the replica that holds the snapshot.
final class RemoteCutPart implements CutPart {
  private final int number;
  private final String name;
  private final StreamRpc.Requests requests;

  /// The request that is held back until the other node is ready for the next request of the
  /// stream.
  private @Nullable Bytes unsent;

  private boolean mayRequest;
  private @Nullable Consumer<Report> waiter;
  private StreamRpc.@Nullable Responses receiver;
  private boolean isOver;

  RemoteCutPart(Forwarder forwarder, int number, String name) {
    this.number = number;
    this.name = name;
    this.requests =
        forwarder.stream(NodeApi.CUT.name(), number).open(Rpc.Metadata.NONE, new Answers());
  }

  @Override
  public void run(Step step, Consumer<Report> then) {
    waiter = then;
    request(step);
  }

  @Override
  public void send(StreamRpc.Responses to) {
    receiver = to;
    request(Step.SEND);
  }

  private void request(Step step) {
    if (isOver) {
      onLost();
    } else {
      unsent = NodeApi.CUT.request().encode(new Cut.Request(number, step));
      requestIfAllowed();
    }
  }

  private void requestIfAllowed() {
    var request = unsent;
    if (request != null && mayRequest) {
      unsent = null;
      mayRequest = false;
      requests.onRequest(request);
    }
  }

  private void report(Report report) {
    var then = waiter;
    waiter = null;
    if (then != null) {
      then.accept(report);
    }
  }

  private void onLost() {
    isOver = true;
    if (receiver == null) {
      report(Report.LOST);
    } else {
      receiver.fail(
          Failure.UNFINISHED,
          "quorate: the node with the snapshot of group %s does not answer: save again"
              .formatted(name));
    }
  }

  @Override
  public void onReady() {
    if (!isOver) {
      requests.onReady();
    }
  }

  @Override
  public void close() {
    if (!isOver) {
      isOver = true;
      requests.onCancel();
    }
  }

  private final class Answers implements StreamRpc.Responses {
    @Override
    public void requestNext() {
      mayRequest = true;
      requestIfAllowed();
    }

    @Override
    public boolean isReady() {
      return receiver == null || receiver.isReady();
    }

    @Override
    public void send(Bytes response) {
      if (receiver != null) {
        receiver.send(response);
        return;
      }
      try {
        report(NodeApi.CUT.answer().decode(response));
      } catch (MalformedException e) {
        close();
        onLost();
      }
    }

    @Override
    public void complete() {
      if (receiver == null) {
        onLost();
      } else {
        isOver = true;
        receiver.complete();
      }
    }

    @Override
    public void fail(RpcError why) {
      onLost();
    }
  }
}
