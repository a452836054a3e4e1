package io.quorate.services.backup;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BackupsGrpc;
import io.quorate.base.Bytes;
import io.quorate.services.cut.CutPart;
import io.quorate.services.cut.SnapshotCut;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Streams the snapshots of a [SnapshotCut]. It serves the whole cluster.
public final class BackupService {
  public static final MethodTable<BackupService> METHODS =
      MethodTable.of(
          ApiMethod.of(
              BackupsGrpc.getSaveMethod(), Scope.CLUSTER, Effect.CONTROLS_DATA, Right.ROOT_READS)
              .stream(Right.ToOpen.ROOT, (service, _, responses) -> service.open(responses)));

  /// The maximum number of backups that run at a time. Each running backup keeps the files of all
  /// groups from being deleted.
  private static final int MAX_STREAMS = 4;

  private final ServedGroup ofDefault;
  private final GroupRegistry groups;
  private final Forwarder forwarder;
  private final Set<Stream> streams = new LinkedHashSet<>();

  public BackupService(ServedGroup ofDefault, GroupRegistry groups, Forwarder forwarder) {
    this.forwarder = forwarder;
    this.ofDefault = ofDefault;
    this.groups = groups;
    ofDefault.notices().onPause(pause -> groups.all().forEach(group -> group.notices().add(pause)));
  }

  private StreamRpc.Requests open(StreamRpc.Responses responses) {
    if (streams.size() >= MAX_STREAMS) {
      responses.fail(
          Failure.TOO_MANY_BACKUPS,
          "quorate: this node is already sending %s backups: try again later"
              .formatted(MAX_STREAMS));
      return IgnoredRequests.INSTANCE;
    }
    var stream = new Stream(responses);
    streams.add(stream);
    responses.requestNext();
    return stream;
  }

  private final class Stream implements StreamRpc.Requests {
    private final StreamRpc.Responses responses;

    /// The snapshots that are not completely sent yet. The first one is being sent.
    private final ArrayDeque<CutPart> unsent = new ArrayDeque<>();

    private @Nullable SnapshotCut cut;

    Stream(StreamRpc.Responses responses) {
      this.responses = responses;
    }

    @Override
    public void onRequest(Bytes request) {
      if (cut == null) {
        cut = new SnapshotCut(ofDefault, groups, forwarder, this::onCut, this::fail);
        cut.begin();
      }
    }

    private void onCut(List<CutPart> parts) {
      unsent.addAll(parts);
      sendNextGroup();
    }

    private void fail(String why) {
      streams.remove(this);
      responses.fail(Failure.WRONG_STATE, "quorate: " + why);
    }

    private void sendNextGroup() {
      if (unsent.isEmpty()) {
        streams.remove(this);
        responses.complete();
      } else {
        unsent.getFirst().send(new OfGroup());
      }
    }

    @Override
    public void onReady() {
      if (!unsent.isEmpty()) {
        unsent.getFirst().onReady();
      }
    }

    /// Does nothing, because the client ends its side of the stream after its only request.
    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {
      streams.remove(this);
      if (cut != null) {
        cut.close();
      }
      unsent.forEach(CutPart::close);
      unsent.clear();
    }

    /// Receives the snapshot of one group, and passes it on to the client.
    private final class OfGroup implements StreamRpc.Responses {
      @Override
      public void requestNext() {}

      @Override
      public boolean isReady() {
        return responses.isReady();
      }

      @Override
      public void send(Bytes response) {
        responses.send(response);
      }

      @Override
      public void complete() {
        if (unsent.poll() != null) {
          sendNextGroup();
        }
      }

      @Override
      public void fail(RpcError why) {
        onCancel();
        responses.fail(why);
      }
    }
  }
}
