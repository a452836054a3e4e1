package io.quorate.services.etcd;

import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.SnapshotResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.space.HeldStates;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// etcd's `Snapshot`: the current state of this node, for `etcdctl snapshot save`. Only Quorate's
/// own tools can read the content (etcd-M13, M16).
///
/// The replica first catches up with its leader. If it reaches none, it sends what it has, because
/// that is how etcd's tools save the data of a surviving node after a loss of quorum.
final class SnapshotService {
  static final MethodTable<SnapshotService> METHODS =
      MethodTable.of(
          ApiMethod.of(
              MaintenanceGrpc.getSnapshotMethod(),
              Scope.GROUP,
              Effect.CONTROLS_DATA,
              Right.OWNER_READS)
              .at("maintenance/snapshot")
              .needingRoom(_ -> SnapshotService.STREAM_BYTES)
              .stream(Right.ToOpen.OWNER, SnapshotService::open));

  /// Maximum number of open snapshots. Each keeps the files of its state from being deleted.
  private static final int MAX_STREAMS = 16;

  /// The memory of a snapshot that is being read: its buffers, and the piece that comes next.
  private static final long STREAM_BYTES = 2 << 20;

  private final ServedGroup served;
  private final LeaderlessStreams leaderless;
  private final ReadLatencies times;
  private final Set<Stream> streams = new LinkedHashSet<>();

  SnapshotService(ServedGroup served, LeaderlessStreams leaderless, ReadLatencies times) {
    this.served = served;
    this.leaderless = leaderless;
    this.times = times;
  }

  private StreamRpc.Requests open(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    if (streams.size() >= MAX_STREAMS) {
      responses.fail(Failure.TOO_MANY_REQUESTS);
      return IgnoredRequests.INSTANCE;
    }
    return leaderless.openLocal(
        metadata, responses, () -> open(responses, metadata.caller().charge()));
  }

  private Stream open(StreamRpc.Responses responses, Charge charge) {
    var stream = new Stream(responses, charge);
    streams.add(stream);
    responses.requestNext();
    return stream;
  }

  private final class Stream implements StreamRpc.Requests {
    private final StreamRpc.Responses responses;
    private final Charge charge;
    private @Nullable SnapshotSender sender;
    private long taken;
    private boolean asked;

    private boolean over;

    Stream(StreamRpc.Responses responses, Charge charge) {
      this.charge = charge;
      this.responses = responses;
    }

    @Override
    public void onRequest(Bytes bytes) {
      if (asked) {
        return;
      }
      asked = true;
      charge.add(STREAM_BYTES);
      if (served.group().leadership().leader() == null) {
        take();
      } else {
        served.group().barrier(Callback.of(_ -> take(), _ -> take()));
      }
    }

    private void take() {
      if (over) {
        return;
      } else if (served.group().isStopped()) {
        close();
        responses.fail(Failure.STOPPED);
      } else {
        served.snapshot(this::onTaken);
      }
    }

    private void onTaken(StoreSnapshot of) {
      if (over) {
        of.close();
      } else {
        taken = served.node().now();
        sender =
            new SnapshotSender(served, of, HeldStates.Use.READ, responses, this::send, this::close);
      }
    }

    private void send(SnapshotResponse piece, boolean isLast) {
      responses.send(Bytes.of(piece.toByteArray()));
      if (isLast) {
        close();
        responses.complete();
      }
    }

    private void close() {
      over = true;
      streams.remove(this);
      leaderless.remove(responses);
      if (sender != null) {
        sender.close();
        sender = null;
        times.onSnapshotClosed(served.node().now() - taken);
      }
    }

    @Override
    public void onReady() {
      if (sender != null) {
        sender.onReady();
      }
    }

    /// Does nothing when the client ends its side of the stream, because the client does so after
    /// its only request.
    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {
      close();
    }
  }
}
