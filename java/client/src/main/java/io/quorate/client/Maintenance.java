package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.api.AlarmRequest;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DefragmentRequest;
import io.quorate.api.HashKVRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MoveLeaderRequest;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.quorate.BackupsGrpc;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.PrefixesRequest;
import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.SaveBackupRequest;
import io.quorate.client.core.Call;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/// The maintenance calls for operators, such as compaction, alarms and snapshots. Calls fail like
/// the calls of [QuorateClient]. Hashes and snapshots are taken from the node that answers; choose
/// it with [QuorateClient#only].
public final class Maintenance {
  private static final long MEASURING_NANOS = Duration.ofHours(1).toNanos();

  private final Calls calls;

  Maintenance(Calls calls) {
    this.calls = calls;
  }

  /// Discards history older than a revision. Reads and watches from before it are then refused.
  ///
  /// @param physical whether to wait until the node has removed the old versions
  /// @return the store's current revision
  public long compact(long revision, boolean physical) {
    var request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
    return calls.maintain(KVGrpc.getCompactMethod(), request).getHeader().getRevision();
  }

  /// Returns the alarms that are raised in this client's group. [Groups#list] has the alarms of all
  /// groups.
  public List<Alarm> alarms() {
    var request = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
    return calls.readSettled(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList().stream()
        .map(Alarm::of)
        .toList();
  }

  /// Ends an alarm. The node raises it again if its cause remains.
  public void disarm(Alarm alarm) {
    var request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.nodeId())
            .setAlarmValue(alarm.typeNumber())
            .build();
    calls.maintain(MaintenanceGrpc.getAlarmMethod(), request);
  }

  /// Releases storage that deleted and compacted data still occupy, on the node that answers.
  public void defragment() {
    var request = DefragmentRequest.getDefaultInstance();
    calls.write(MaintenanceGrpc.getDefragmentMethod(), request);
  }

  /// Makes another node the leader. Only the present leader can do that, so call it there.
  public void moveLeader(long nodeId) {
    var request = MoveLeaderRequest.newBuilder().setTargetID(nodeId).build();
    calls.write(MaintenanceGrpc.getMoveLeaderMethod(), request);
  }

  /// Returns the members of the cluster, as one node knows them. [Membership] changes them.
  public List<Member> members() {
    // a node answers this request even without a quorum
    var request = MemberListRequest.getDefaultInstance();
    return Member.of(calls.read(ClusterGrpc.getMemberListMethod(), request).getMembersList());
  }

  /// Hashes a node's keys and values.
  ///
  /// @param revision the newest revision to include, or 0 for the node's current one
  public KeyValueHash hashKeyValues(long revision) {
    var request = HashKVRequest.newBuilder().setRevision(revision).build();
    var response = calls.read(MaintenanceGrpc.getHashKVMethod(), request);
    var header = response.getHeader();
    // Only servers of etcd 3.6 and later set the revision of the hash.
    long hashed =
        response.getHashRevision() > 0
            ? response.getHashRevision()
            : revision > 0 ? revision : header.getRevision();
    return new KeyValueHash(
        header.getMemberId(),
        Integer.toUnsignedLong(response.getHash()),
        hashed,
        response.getCompactRevision());
  }

  /// Measures the largest prefixes in this client's group, regardless of a namespace. It needs
  /// `root` or the group's owner. A node reads the names of all keys for it, so the call waits up
  /// to an hour longer than others.
  ///
  /// @param prefix only keys that begin with it count; empty for all
  /// @param separator ends a prefix. A tree ignores it
  /// @param limit the length of each list, from 1 to 1,000
  public PrefixSizes measurePrefixes(ByteSequence prefix, byte separator, int limit) {
    var request =
        PrefixesRequest.newBuilder()
            .setPrefix(Wire.bytes(prefix))
            .setSeparator(ByteString.copyFrom(new byte[] {separator}))
            .setLimit(limit)
            .build();
    return PrefixSizes.of(
        calls.run(task ->
            task.until(task.deadline() + MEASURING_NANOS)
                .call(Call.Kind.LONG_READ, InspectGrpc.getPrefixesMethod(), request)
                .waitingAtNode(MEASURING_NANOS)
                .start()));
  }

  /// Downloads a snapshot of a node's state and verifies its checksum; refused with `DATA_LOSS` if
  /// it is wrong. Times out if the first piece takes more than ten minutes, or a later one longer
  /// than the timeout of a call.
  ///
  /// @throws IOException if the sink throws it
  public Snapshot snapshot(SnapshotSink sink) throws IOException {
    var receiver = new SnapshotReceiver(sink);
    try (var pieces =
        new Download<>(
            calls, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance())) {
      for (var piece = pieces.next(); piece != null; piece = pieces.next()) {
        receiver.take(piece);
      }
    }
    return receiver.finish();
  }

  /// Receives a snapshot of each group from one node, beginning with `default`. All show the same
  /// moment. Writes of all clients pause briefly for it.
  ///
  /// Fails with `FAILED_PRECONDITION` if the node finds no such moment, for example without a
  /// leader.
  ///
  /// @throws IOException if the sink throws it
  public void backup(BackupSink sink) throws IOException {
    try (var pieces =
        new Download<>(
            calls, BackupsGrpc.getSaveMethod(), SaveBackupRequest.getDefaultInstance())) {
      SnapshotReceiver receiver = null;
      var next = pieces.next();
      while (next != null) {
        if (receiver == null) {
          receiver = new SnapshotReceiver(sink.begin(next.getGroup()));
        }
        receiver.take(next.getPiece());
        if (next.getLast()) {
          sink.end(next.getGroup(), receiver.finish());
          receiver = null;
        }
        next = next.getLast() ? pieces.nextSnapshot() : pieces.next();
      }
    }
  }

  /// Reads log entries for the continuous backup by calling `quorate.v1.Backups/ReadLog`, which
  /// needs `root`. `quorate backup run` uses this method, and encodes and decodes the messages
  /// itself.
  ///
  /// @param endpoint a position in [QuorateClient#currentAddresses], which wraps around; empty for
  ///   any node
  public ByteBuffer readLog(ByteBuffer encoded, OptionalInt endpoint) {
    var request = Wire.parse(ReadLogRequest.parser(), encoded);
    long wait = Duration.ofMillis(request.getWaitMillis()).toNanos();
    var response =
        calls.run(task ->
            (endpoint.isPresent() ? task.atEndpoint(endpoint.getAsInt()) : task)
                .until(task.deadline() + wait)
                .call(Call.Kind.READ, BackupsGrpc.getReadLogMethod(), request)
                .waitingAtNode(wait)
                .start());
    return ByteBuffer.wrap(response.toByteArray());
  }
}
