package io.quorate.services.cut;

import static java.util.Objects.requireNonNull;

import io.quorate.api.quorate.SaveBackupResponse;
import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.services.etcd.SnapshotSender;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.State;
import io.quorate.services.peers.Cut.Step;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.space.HeldStates;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The part of a [ConsistentCut] for a group whose replica is on this node.
final class LocalCutPart implements CutPart {
  private final ServedGroup group;
  private @Nullable StoreSnapshot snapshot;
  private @Nullable SnapshotSender sender;
  private boolean isClosed;

  LocalCutPart(ServedGroup group) {
    this.group = group;
  }

  @Override
  public void run(Step step, Consumer<Report> then) {
    if (step == Step.BARRIER) {
      Callback<Outcome> failed = Callback.of(_ -> {}, _ -> then.accept(failure()));
      group.afterBarrier(failed, () -> then.accept(report()));
    } else if (step == Step.TAKE && !group.group().isStopped() && !isUnchanged()) {
      take(then);
    } else {
      then.accept(report());
    }
  }

  private void take(Consumer<Report> then) {
    dropSnapshot();
    group.snapshot(taken -> {
      if (isClosed) {
        taken.close();
      } else {
        snapshot = taken;
        then.accept(report());
      }
    });
  }

  private boolean isUnchanged() {
    return snapshot != null
        && snapshot.revision() == group.store().revision()
        && snapshot.groups().equals(group.store().groups());
  }

  private Report report() {
    if (group.group().isStopped()) {
      return Report.LOST;
    }
    long revision = group.store().revision();
    if (group.store().transactions().hasPreparedWrites()) {
      return new Report(State.PREPARED, revision);
    }
    return new Report(isUnchanged() ? State.CONFIRMED : State.CHANGED, revision);
  }

  private Report failure() {
    return group.group().isStopped() ? Report.LOST : new Report(State.LEADERLESS, 0);
  }

  boolean hasSnapshot() {
    return snapshot != null;
  }

  /// The directory of groups in the snapshot.
  GroupDirectory groups() {
    return requireNonNull(snapshot).groups();
  }

  @Override
  public void send(StreamRpc.Responses to) {
    var sent = requireNonNull(snapshot);
    snapshot = null;
    sender =
        new SnapshotSender(
            group,
            sent,
            HeldStates.Use.BACKUP,
            to,
            (piece, isLast) -> {
              var response =
                  SaveBackupResponse.newBuilder()
                      .setGroup(group.name())
                      .setPiece(piece)
                      .setLast(isLast);
              to.send(Bytes.of(response.build().toByteArray()));
              if (isLast) {
                sender = null; // the sender closes the snapshot itself
                to.complete();
              }
            },
            () -> sender = null);
  }

  @Override
  public void onReady() {
    if (sender != null) {
      sender.onReady();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    dropSnapshot();
    if (sender != null) {
      sender.close();
      sender = null;
    }
  }

  private void dropSnapshot() {
    if (snapshot != null) {
      snapshot.close();
      snapshot = null;
    }
  }
}
