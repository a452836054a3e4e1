package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.StreamRpc;
import org.jspecify.annotations.Nullable;

/// Serves a [RemoteCutPart] of another node. The snapshot lasts as long as the stream.
///
/// A request names the group and a step, and gets one report. The last request gets the snapshot.
final class CutServer implements StreamRpc.Requests {
  /// Only nodes can call it.
  static final String METHOD = "node/Cut";

  /// In place of a step, asks for the snapshot.
  static final String SEND = "SEND";

  private final GroupKeeper groups;
  private final StreamRpc.Responses responses;
  private @Nullable LocalCutPart part;

  private CutServer(GroupKeeper groups, StreamRpc.Responses responses) {
    this.groups = groups;
    this.responses = responses;
  }

  static StreamRpc of(GroupKeeper groups) {
    return (_, responses) -> {
      responses.requestNext();
      return new CutServer(groups, responses);
    };
  }

  /// @param step the name of a step, or [#SEND]
  static Bytes request(int group, String step) {
    var out = new WireWriter();
    out.u32(group);
    out.string(step);
    return out.toBytes();
  }

  @Override
  public void onRequest(Bytes request) {
    try {
      var in = new WireReader(request);
      onRequest(in.u32(), in.string());
    } catch (MalformedException e) {
      fail();
    }
  }

  private void onRequest(int number, String step) throws MalformedException {
    if (part == null) {
      var group = groups.numbered(number);
      part = group == null ? null : new LocalCutPart(group);
    }
    if (part != null && step.equals(SEND) && part.hasSnapshot()) {
      part.send(responses);
    } else if (part != null) {
      part.run(
          CutPart.named(CutPart.Step.values(), step),
          report -> {
            responses.requestNext();
            responses.send(CutPart.Report.CODEC.encode(report));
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

  /// The other node ends the stream only by cancelling it.
  @Override
  public void onEnd() {}

  @Override
  public void onCancel() {
    if (part != null) {
      part.close();
    }
  }
}
