package io.quorate.services.groups;

import io.quorate.api.SnapshotResponse;
import io.quorate.api.quorate.BackupsGrpc;
import io.quorate.api.quorate.SaveBackupResponse;
import io.quorate.base.Bytes;
import io.quorate.services.etcd.GroupServices;
import io.quorate.services.etcd.SnapshotSender;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.request.Code;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Streams the snapshots of a [ConsistentCut]. It serves the whole cluster.
final class BackupService {
  static final MethodTable<BackupService> METHODS =
      MethodTable.of(
          ApiMethod.of(BackupsGrpc.getSaveMethod(), Scope.CLUSTER, Right.ROOT_READS).stream(
              Right.ToOpen.ROOT, (service, _, responses) -> service.open(responses)));

  /// Maximum number of running backups. Each keeps the files of all groups.
  private static final int MAX_STREAMS = 4;

  private final GroupServices ofDefault;
  private final GroupKeeper groups;
  private final Set<Stream> streams = new LinkedHashSet<>();

  BackupService(GroupServices ofDefault, GroupKeeper groups) {
    this.ofDefault = ofDefault;
    this.groups = groups;
    ofDefault.notices().onPause(pause -> groups.all().forEach(group -> group.notices().add(pause)));
  }

  private StreamRpc.Requests open(StreamRpc.Responses responses) {
    if (streams.size() >= MAX_STREAMS) {
      responses.fail(
          Code.RESOURCE_EXHAUSTED.number(),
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
    private final ArrayDeque<ConsistentCut.Part> unsent = new ArrayDeque<>();
    private @Nullable ConsistentCut cut;
    private @Nullable SnapshotSender sender;

    Stream(StreamRpc.Responses responses) {
      this.responses = responses;
    }

    @Override
    public void onRequest(Bytes request) {
      if (cut == null) {
        cut = new ConsistentCut(ofDefault, groups, this::onCut, this::fail);
        cut.begin();
      }
    }

    private void onCut(List<ConsistentCut.Part> parts) {
      unsent.addAll(parts);
      sendNextGroup();
    }

    private void fail(String why) {
      streams.remove(this);
      responses.fail(Code.FAILED_PRECONDITION.number(), "quorate: " + why);
    }

    private void sendNextGroup() {
      var next = unsent.poll();
      if (next == null) {
        streams.remove(this);
        responses.complete();
      } else {
        sender =
            new SnapshotSender(
                next.snapshot(), responses, (piece, isLast) -> send(next.group(), piece, isLast));
      }
    }

    private void send(String group, SnapshotResponse piece, boolean isLast) {
      var response =
          SaveBackupResponse.newBuilder().setGroup(group).setPiece(piece).setLast(isLast);
      responses.send(Bytes.of(response.build().toByteArray()));
      if (isLast) {
        sendNextGroup();
      }
    }

    @Override
    public void onReady() {
      if (sender != null) {
        sender.onReady();
      }
    }

    /// The only request has arrived.
    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {
      streams.remove(this);
      if (cut != null) {
        cut.close();
      }
      if (sender != null) {
        sender.close();
      }
      unsent.forEach(part -> part.snapshot().close());
      unsent.clear();
    }
  }
}
