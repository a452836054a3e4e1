package io.quorate.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.RestoreResponse;
import io.quorate.client.core.Call;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.function.Function;

/// A restore of a group from a snapshot, while it is under way. `quorate group restore` uses this
/// class to send the parts of the snapshot. No other call reaches the group before [#finish].
///
/// Each call may go to another node, so a restore survives the loss of a node. The cluster cancels
/// a restore that has received no part for 30 seconds.
public final class GroupRestore {
  /// The maximum number of snapshot parts in flight. At the usual size of a part, they add up to 4
  /// MiB, which fills a fast link between continents.
  private static final int MAX_UNDER_WAY = 16;

  /// If a part takes longer than this, fewer parts are sent at a time, so that none times out on a
  /// slow link.
  private static final Duration SLOW = Duration.ofSeconds(1);

  private record Sent(ContinueRestoreRequest request, Shell.Job<RestoreResponse> job, long at) {}

  private final Calls calls;
  private final int id;
  private final int featureLevel;
  private final Instant begunAt;
  private final long begunNanos = System.nanoTime();
  private final ArrayDeque<Sent> underWay = new ArrayDeque<>();
  private int window = 1;

  GroupRestore(Calls calls, BeginRestoreResponse begun) {
    this.calls = calls;
    id = begun.getId();
    featureLevel = begun.getFeatureLevel();
    begunAt =
        begun.getWallMillis() == 0 ? Instant.now() : Instant.ofEpochMilli(begun.getWallMillis());
  }

  /// The cluster's feature level, on which the format of the last part depends.
  public int featureLevel() {
    return featureLevel;
  }

  /// The present time by the clock of the node that has begun the restore. The revision in the last
  /// part derives from it. A node of version 0.9.0 does not tell its time, so this host's counts.
  public Instant clusterTime() {
    return begunAt.plusNanos(System.nanoTime() - begunNanos);
  }

  /// Sends the next part, and waits until a quorum has it on disk.
  public void send(ByteBuffer part) {
    sendAhead(part);
    awaitAll();
  }

  /// Sends the next part, and waits only if too many earlier ones are under way. This call or a
  /// later one reports a failure. The buffer may be used again at once.
  public void sendAhead(ByteBuffer part) {
    while (underWay.size() >= window) {
      awaitOldest();
    }
    var request =
        ContinueRestoreRequest.newBuilder().setId(id).setPart(ByteString.copyFrom(part)).build();
    var job = calls.start(work(GroupsGrpc.getContinueRestoreMethod(), request));
    underWay.addLast(new Sent(request, job, System.nanoTime()));
  }

  private void awaitAll() {
    while (!underWay.isEmpty()) {
      awaitOldest();
    }
  }

  /// Waits for the oldest part in flight. If it was refused because it overtook its predecessor, it
  /// is sent again, since all its predecessors have arrived by then.
  private void awaitOldest() {
    var oldest = underWay.removeFirst();
    try {
      oldest.job.await();
      boolean isSlow = System.nanoTime() - oldest.at > SLOW.toNanos();
      window = isSlow ? Math.max(1, window / 2) : Math.min(window + 1, MAX_UNDER_WAY);
    } catch (QuorateException e) {
      if (!e.code().equals(Failure.PART_OUT_OF_ORDER.code().name())) {
        throw e;
      }
      window = 1;
      call(GroupsGrpc.getContinueRestoreMethod(), oldest.request);
    }
  }

  /// Completes the restore, which gives the restored group its name, its owner and its limits. The
  /// last part of the snapshot must have been sent.
  public void finish() {
    awaitAll();
    var request = EndRestoreRequest.newBuilder().setId(id).build();
    calls.change(GroupsGrpc.getFinishRestoreMethod(), request, 0, Call.Kind.IDEMPOTENT_WRITE);
  }

  /// Cancels the restore and deletes the partly restored group, unless [#finish] has already given
  /// the group its name.
  public void cancel() {
    call(GroupsGrpc.getCancelRestoreMethod(), EndRestoreRequest.newBuilder().setId(id).build());
  }

  private <Q> void call(MethodDescriptor<Q, RestoreResponse> method, Q request) {
    calls.run(work(method, request));
  }

  private static <Q> Function<Task, Promise<RestoreResponse>> work(
      MethodDescriptor<Q, RestoreResponse> method, Q request) {
    return task -> task.call(Call.Kind.IDEMPOTENT_WRITE, method, request).start();
  }
}
