package io.quorate.archive.write;

import static java.util.Objects.requireNonNull;

import io.quorate.api.ResponseHeader;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.archive.format.Mark;
import io.quorate.archive.format.Position;
import io.quorate.archive.format.Positions;
import io.quorate.store.cluster.directory.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the logs of all groups for one chain (a series of log files without a gap), and collects
/// their entries for the next restore point, or mark.
///
/// When a group is deleted, its last entries may never be read, and entries of other groups may
/// depend on them. So a mark says that a group has [ended][Mark#ended] only after all other groups
/// have been read up to a barrier (a linearizable read) that began after the deletion.
final class LogReaders {
  /// The events that the readers report to the archiver.
  interface Listener {
    /// Whether a response comes from the archived cluster. If not, the command ends.
    boolean isOwnCluster(ResponseHeader header);

    void onOtherLog(int group);

    /// Reports a gap in a group's log: no node has its next entry.
    void onGap(int group);

    void onFailure(String what);

    /// Reports that the waiting entries have reached half of their size limit, so the next restore
    /// point should be written immediately.
    void onMuchWaiting();
  }

  /// The maximum total size of the entries that wait to be written with the next restore point. The
  /// same limit applies to the entries that the calls in flight may return.
  private static final int MAX_BYTES = 16 << 20;

  private static final int MIN_SHARE = 16 << 10;

  /// How long a group's reader must lag before it counts as far behind. The reader of a busy group
  /// often lags for a shorter time.
  private static final long FAR_BEHIND_MILLIS = 2_000;

  private final Source source;
  private final Loop loop;
  private final Listener listener;
  private final long markedAt;
  private final long endedRevision;
  private final NavigableMap<Integer, GroupReader> readers = new TreeMap<>();
  private final List<Mark.Chunk> chunks = new ArrayList<>();
  private final List<Integer> deleted = new ArrayList<>();
  private int deletions;
  private long waitingBytes;
  private boolean hasNews;

  /// The log positions of the groups at the last restore point. In a new series of log files, this
  /// field is null until the group `default` has answered.
  private @Nullable Positions marked;

  /// The applied index of the group `default` at which [#lastGroup] and [#isRestoring] were read;
  /// -1 until its first answer.
  private long directoryIndex = -1;

  private int lastGroup;
  private boolean isRestoring;

  /// Creates the readers for a new chain (a series of log files without a gap), or for the
  /// continuation of an existing one.
  ///
  /// @param marked the positions of the chain to continue; null for a new chain
  /// @param markedAt the time of those positions, as a reading of [Loop#elapsed]
  /// @param endedRevision the [Positions#endedRevision] that a new chain inherits
  LogReaders(
      Source source,
      Loop loop,
      Listener listener,
      @Nullable Positions marked,
      long markedAt,
      long endedRevision) {
    this.source = source;
    this.loop = loop;
    this.listener = listener;
    this.marked = marked;
    this.markedAt = markedAt;
    this.endedRevision = endedRevision;
  }

  /// Starts to read the group `default`. The other groups follow after its answer, so that none of
  /// them is read from a foreign cluster.
  void start() {
    read(
        ClusterPlan.DEFAULT_GROUP,
        marked == null ? null : marked.groups().get(ClusterPlan.DEFAULT_GROUP),
        markedAt);
  }

  private void read(int group, @Nullable Position position, long currentAt) {
    var reader = new GroupReader(this, source, loop, group, position, currentAt);
    readers.put(group, reader);
    loop.after(0, reader::poll);
  }

  void stop() {
    readers.values().forEach(GroupReader::stop);
  }

  // The methods below are called by the [Archiver].

  /// The log positions of the groups at the last restore point.
  Positions marked() {
    return requireNonNull(marked);
  }

  /// Whether a base backup may begin now. The log position of each group must be known, because the
  /// reader of a large group would never catch up if it began after the base. And no group may be
  /// in the middle of a restore, because the base would lack that group, and the group's first
  /// entries may be in log files from before the base.
  boolean allowBase() {
    return directoryIndex > 0
        && !isRestoring
        && readers.values().stream().allMatch(GroupReader::hasPosition);
  }

  /// Whether the reader of some group lags so far that a new base backup would contain writes that
  /// the next restore points do not have yet.
  boolean isFarBehind() {
    return readers.values().stream()
        .anyMatch(each -> each.isBehind() && loop.elapsed() - each.currentAt() > FAR_BEHIND_MILLIS);
  }

  boolean isRestoring() {
    return isRestoring;
  }

  /// Builds the next restore point (mark), or returns null if no node has answered since the last
  /// one. After a pause of the backup, it also returns null until it is clear that no group's log
  /// has a gap, because the archive would otherwise seem to cover the pause. If entries pile up,
  /// the mark is built anyway, and its lag shows the pause.
  @Nullable Mark nextMark(long time) {
    if (!hasNews
        || (!isMuchWaiting() && readers.values().stream().anyMatch(GroupReader::isInDoubt))) {
      return null;
    }
    long now = loop.elapsed();
    long currentAt = readers.values().stream().mapToLong(GroupReader::currentAt).min().orElse(now);
    boolean havePassed = readers.values().stream().allMatch(each -> each.hasPassed(deletions));
    return new Mark(
        time,
        Math.max(0, now - currentAt),
        lastGroup,
        List.copyOf(chunks),
        havePassed ? List.copyOf(deleted) : List.of());
  }

  /// Records that the result of [#nextMark] has been written.
  void onMarked(Mark mark) {
    marked().add(mark);
    deleted.removeAll(mark.ended());
    chunks.clear();
    waitingBytes = 0;
    hasNews = false;
  }

  // The methods below are called by the [GroupReader]s.

  private boolean isMuchWaiting() {
    return waitingBytes >= MAX_BYTES / 2;
  }

  /// Whether the readers may fetch more entries. It is false once entries have piled up because the
  /// restore points cannot be written.
  boolean hasRoom() {
    return waitingBytes < MAX_BYTES;
  }

  /// The number of group deletions that the readers have noticed so far.
  int deletions() {
    return deletions;
  }

  /// Returns how many bytes a reader may request in one call. The readers that lag behind share a
  /// separate budget.
  int shareOf(GroupReader reader) {
    long sharing =
        reader.isBehind()
            ? readers.values().stream().filter(GroupReader::isBehind).count()
            : readers.size();
    return (int) Math.max(MIN_SHARE, MAX_BYTES / sharing);
  }

  boolean isOwnCluster(ResponseHeader header) {
    return listener.isOwnCluster(header);
  }

  void add(Mark.Chunk chunk) {
    chunks.add(chunk);
    waitingBytes += chunk.entries().length();
  }

  void onAnswer(int group, ReadLogResponse response) {
    hasNews = true;
    if (group == ClusterPlan.DEFAULT_GROUP && response.getApplied() >= directoryIndex) {
      onDirectory(response);
    }
    if (isMuchWaiting()) {
      listener.onMuchWaiting();
    }
  }

  private void onDirectory(ReadLogResponse response) {
    if (directoryIndex < 0) {
      readOthers(response);
    }
    directoryIndex = response.getApplied();
    isRestoring = response.getRestoring();
    while (lastGroup < response.getLastGroup()) {
      read(++lastGroup, Position.START, loop.elapsed());
    }
  }

  private void readOthers(ReadLogResponse first) {
    if (marked == null) {
      marked = new Positions(first.getLastGroup());
      marked.raiseEndedRevision(endedRevision);
      first.getGroupsList().forEach(group -> read(group, null, loop.elapsed()));
    } else {
      marked
          .groups()
          .tailMap(ClusterPlan.DEFAULT_GROUP, false)
          .forEach((group, position) -> read(group, position, markedAt));
    }
    lastGroup = marked.lastGroup();
  }

  void onDeleted(int group) {
    readers.remove(group);
    deleted.add(group);
    deletions++;
  }

  void onOtherLog(int group) {
    listener.onOtherLog(group);
  }

  void onGap(int group) {
    listener.onGap(group);
  }

  void onFailure(int group, String why) {
    listener.onFailure("cannot read the log of %s: %s".formatted(describe(group), why));
  }

  /// Names a group for a message, by its number. The readers do not know the names of groups,
  /// because a name can pass to another group.
  static String describe(int group) {
    return group == ClusterPlan.DEFAULT_GROUP ? "the group default" : "group number " + group;
  }
}
