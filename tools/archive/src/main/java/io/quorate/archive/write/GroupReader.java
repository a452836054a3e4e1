package io.quorate.archive.write;

import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.archive.format.Mark;
import io.quorate.archive.format.Position;
import io.quorate.base.Bytes;
import io.quorate.store.cluster.directory.ClusterPlan;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Polls the log of one group, with one call at a time.
final class GroupReader {
  /// The pause between two polls of a group's log. Because of it, a busy group is read in a few
  /// large calls, which cost its nodes less than many small ones.
  private static final long PAUSE_MILLIS = 200;

  /// The limits for how long a poll waits for new entries. Within them, a poll waits for as long as
  /// its group has already been idle. The maximum is needed because a node that hangs is noticed
  /// only after that wait.
  private static final long MIN_WAIT_MILLIS = 1_000;

  private static final long MAX_WAIT_MILLIS = 10_000;

  private final LogReaders all;
  private final Source source;
  private final Loop loop;
  private final int group;

  /// The position up to which the group's log has been read; null until a node has reported where
  /// that log ends.
  private @Nullable Position position;

  /// Which node to ask. 0 leaves the choice to the client, and n selects the n-th node.
  private int turn;

  private int goneAnswers;
  private boolean isInDoubt = true;
  private long lastEntryAt;
  private long currentAt;
  private boolean isBehind;
  private boolean isStopped;

  /// The number of deleted groups that were known when the last barrier (a linearizable read of the
  /// log) began; -1 before the first barrier.
  private int barrierDeletions = -1;

  /// The group's applied index after the last barrier, which is a linearizable read of its log.
  private long barrierIndex;

  /// Creates the reader of one group's log.
  ///
  /// @param currentAt the time up to which the group's log counts as read at the start; the initial
  ///   value of [#currentAt]
  GroupReader(
      LogReaders all,
      Source source,
      Loop loop,
      int group,
      @Nullable Position position,
      long currentAt) {
    this.all = all;
    this.source = source;
    this.loop = loop;
    this.group = group;
    this.position = position;
    this.currentAt = currentAt;
    this.lastEntryAt = loop.elapsed();
  }

  boolean hasPosition() {
    return position != null;
  }

  /// Whether it is still unclear if entries are missing between the archive and the log that the
  /// nodes have. The next calls may find such a gap.
  boolean isInDoubt() {
    return isInDoubt;
  }

  boolean isBehind() {
    return isBehind;
  }

  /// The last time at which a replica reported that this reader had all its entries.
  long currentAt() {
    return currentAt;
  }

  /// Whether this reader has fetched all entries that its group had decided when the number of
  /// known group deletions reached `deletions`.
  boolean hasPassed(int deletions) {
    return barrierDeletions == deletions && position != null && position.index() >= barrierIndex;
  }

  void stop() {
    isStopped = true;
  }

  void poll() {
    if (isStopped) {
      return;
    } else if (!all.hasRoom()) {
      loop.after(PAUSE_MILLIS, this::poll);
      return;
    }
    int deletions = all.deletions();
    var request =
        ReadLogRequest.newBuilder()
            .setGroup(group)
            .setLinearizable(barrierDeletions < deletions)
            .setWaitMillis((int) waitMillis())
            .setMaxBytes(all.shareOf(this));
    if (position != null) {
      request.setAfter(position.index()).setChecksum(position.checksum());
    }
    source.read(
        turn == 0 ? OptionalInt.empty() : OptionalInt.of(turn - 1),
        request.build(),
        response -> onResponse(response, deletions),
        this::onFailure);
  }

  /// How long the next call waits for entries. The group `default` never sleeps, and always gets
  /// the shortest wait, so that its answers cause a restore point every second.
  private long waitMillis() {
    return group == ClusterPlan.DEFAULT_GROUP
        ? MIN_WAIT_MILLIS
        : Math.clamp(loop.elapsed() - lastEntryAt, MIN_WAIT_MILLIS, MAX_WAIT_MILLIS);
  }

  private void onFailure(String why) {
    if (!isStopped) {
      isInDoubt = false;
      all.onFailure(group, why);
      askNextNode();
    }
  }

  private void askNextNode() {
    turn = (turn + 1) % (source.nodes() + 1);
    loop.after(PAUSE_MILLIS, this::poll);
  }

  /// Handles a node's response to a poll of the log.
  ///
  /// @param deletions the number of deleted groups that were known when the call began
  private void onResponse(ReadLogResponse response, int deletions) {
    if (isStopped || !all.isOwnCluster(response.getHeader())) {
      return;
    }
    switch (response.getResult()) {
      case READ -> onRead(response, deletions);
      case DELETED -> all.onDeleted(group);
      case OTHER_LOG -> all.onOtherLog(group);
      case GONE -> onGone();
      case UNRECOGNIZED -> onFailure("the node has a newer version than this command");
    }
  }

  /// Handles a node's answer that it no longer has the next entry. The log counts as having a gap
  /// only after each node has been asked, because the node that answered may be unable to reach a
  /// node that still has the entry.
  private void onGone() {
    isInDoubt = true;
    if (++goneAnswers > source.nodes()) {
      all.onGap(group);
    } else {
      askNextNode();
    }
  }

  private void onRead(ReadLogResponse response, int deletions) {
    isBehind = response.getLast() < response.getApplied();
    var end =
        new Position(
            response.getLast(), response.getChecksum(), isBehind ? 0 : response.getRevision());
    var before = position;
    if (before != null && contradicts(before, end)) {
      all.onOtherLog(group);
      return;
    }
    isInDoubt = false;
    goneAnswers = 0;
    if (barrierDeletions < deletions) {
      barrierDeletions = deletions;
      barrierIndex = response.getApplied();
    }
    currentAt = isBehind ? currentAt : loop.elapsed();
    boolean hasMoved = before == null || before.index() < end.index();
    if (hasMoved) {
      position = end;
      lastEntryAt = loop.elapsed();
      all.add(
          new Mark.Chunk(
              group,
              end,
              response.getFeatureLevel(),
              Bytes.of(response.getEntries().toByteArray())));
    }
    all.onAnswer(group, response);
    loop.after(isBehind && hasMoved ? 0 : PAUSE_MILLIS, this::poll);
  }

  /// Whether two positions have the same index but different revisions, which shows that they
  /// belong to different logs. The checksum is not enough, because a node cannot compare it for an
  /// entry that its journal has dropped.
  private static boolean contradicts(Position known, Position answered) {
    return known.index() == answered.index()
        && known.revision() != 0
        && answered.revision() != 0
        && known.revision() != answered.revision();
  }
}
