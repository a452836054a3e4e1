package io.quorate.archive.format;

import io.quorate.base.Codec;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// For each group that has not [ended][Mark#ended], the position in the group's log up to which its
/// entries have been archived in a chain of log files.
public final class Positions {
  /// A group number that no real group has. In the head of a log file, the entry with this number
  /// stands for all groups that have [ended][Mark#ended].
  private static final int ENDED = 0;

  private final NavigableMap<Integer, Position> groups = new TreeMap<>();

  /// The highest known revision of each group. It is kept separately, because the revision of the
  /// group's last position may be unknown.
  private final Map<Integer, Long> revisions = new TreeMap<>();

  private int lastGroup;
  private long endedRevision;
  private boolean knowsEndedGroups = true;

  /// Creates positions that contain no group yet.
  ///
  /// @param lastGroup the highest group number so far. Groups with higher numbers are read from
  ///   their first entry
  public Positions(int lastGroup) {
    this.lastGroup = lastGroup;
  }

  /// Whether a [Mark] can follow these positions. Each of its chunks of entries must advance the
  /// position of its group, and its highest group number must not be lower than the one recorded
  /// here. The writer checks this before it writes a mark, and the reader after it has read one.
  public boolean areContinuedBy(Mark mark) {
    var reached = new TreeMap<Integer, Position>();
    for (var chunk : mark.chunks()) {
      var earlier = reached.put(chunk.group(), chunk.end());
      var before = earlier == null ? groups.get(chunk.group()) : earlier;
      if (before != null && chunk.end().index() <= before.index()) {
        return false;
      }
    }
    return mark.lastGroup() >= lastGroup;
  }

  /// Advances these positions past a [Mark] that was read from a file. Throws if the mark does not
  /// [continue][#areContinuedBy] them.
  ///
  /// @param number the number of the mark within its file, starting at 1
  void addChecked(Mark mark, String file, long number) throws DamagedFileException {
    if (!areContinuedBy(mark)) {
      throw new DamagedFileException(
          file, "restore point %s does not continue the one before it".formatted(number));
    }
    add(mark);
  }

  public void add(Mark mark) {
    while (lastGroup < mark.lastGroup()) {
      groups.put(++lastGroup, Position.START);
    }
    for (var chunk : mark.chunks()) {
      groups.put(chunk.group(), chunk.end());
      revisions.merge(chunk.group(), chunk.end().revision(), Math::max);
    }
    for (int ended : mark.ended()) {
      endedRevision = Math.max(endedRevision, highestRevision(ended));
      groups.remove(ended);
      revisions.remove(ended);
    }
  }

  /// The position of each group, keyed by the group's number.
  public NavigableMap<Integer, Position> groups() {
    return Collections.unmodifiableNavigableMap(groups);
  }

  public long highestRevision(int group) {
    return revisions.getOrDefault(group, 0L);
  }

  /// The highest revision that any deleted group has reached, among the groups whose
  /// [end][Mark#ended] is archived.
  public long endedRevision() {
    return endedRevision;
  }

  /// Raises [#endedRevision()] to at least the given revision.
  ///
  /// @param revision the highest revision of the groups that have ended before these positions
  public void raiseEndedRevision(long revision) {
    endedRevision = Math.max(endedRevision, revision);
    knowsEndedGroups = true;
  }

  /// Whether these positions include the highest revision of the deleted groups. The positions in a
  /// [LogHead] that version 0.7.0 wrote do not.
  boolean knowsEndedGroups() {
    return knowsEndedGroups;
  }

  /// The highest number that a group is known to have had, as in [Mark#lastGroup].
  public int lastGroup() {
    return lastGroup;
  }

  static final Codec<Positions> CODEC =
      Codec.of(
          (positions, out) -> {
            out.u32(positions.lastGroup);
            var all = new TreeMap<>(positions.groups);
            all.put(ENDED, new Position(0, 0, positions.endedRevision));
            out.list(
                all.entrySet(),
                (group, to) -> {
                  to.u32(group.getKey());
                  Position.CODEC.write(group.getValue(), to);
                  to.varint(positions.highestRevision(group.getKey()));
                });
          },
          in -> {
            var positions = new Positions(in.u32());
            for (int left = in.size(1); left > 0; left--) {
              int group = in.u32();
              positions.groups.put(group, Position.CODEC.read(in));
              positions.revisions.put(group, in.count());
            }
            var ended = positions.groups.remove(ENDED);
            positions.knowsEndedGroups = ended != null;
            positions.endedRevision = ended == null ? 0 : ended.revision();
            return positions;
          });
}
