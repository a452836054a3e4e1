package io.quorate.services.cut;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.peers.Cut;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import org.jspecify.annotations.Nullable;

/// Serves a [RemoteCutPart] of another node. The snapshot lasts as long as the stream.
public final class CutServer implements StreamRpc.Requests {

  private final GroupRegistry groups;
  private final StreamRpc.Responses responses;
  private @Nullable LocalCutPart part;

  private CutServer(GroupRegistry groups, StreamRpc.Responses responses) {
    this.groups = groups;
    this.responses = responses;
  }

  public static void addTo(RpcMethods forNodes, GroupRegistry groups) {
    forNodes
        .streams()
        .put(
            NodeApi.CUT.name(),
            (_, responses) -> {
              responses.requestNext();
              return new CutServer(groups, responses);
            });
  }

  @Override
  public void onRequest(Bytes request) {
    try {
      onRequest(NodeApi.CUT.request().decode(request));
    } catch (MalformedException e) {
      fail();
    }
  }

  private void onRequest(Cut.Request request) {
    if (part == null) {
      var group = groups.numbered(request.group());
      part = group == null ? null : new LocalCutPart(group);
    }
    boolean isLast = request.step() == Cut.Step.SEND;
    if (part != null && isLast && part.hasSnapshot()) {
      part.send(responses);
    } else if (part != null && !isLast) {
      part.run(
          request.step(),
          report -> {
            responses.requestNext();
            responses.send(NodeApi.CUT.answer().encode(report));
          });
    } else {
      fail();
    }
  }

  private void fail() {
    onCancel();
    responses.fail(Failure.NO_REPLICA);
  }

  @Override
  public void onReady() {
    if (part != null) {
      part.onReady();
    }
  }

  /// Does nothing, because the other node ends the stream only by cancelling it.
  @Override
  public void onEnd() {}

  @Override
  public void onCancel() {
    if (part != null) {
      part.close();
    }
  }
}
