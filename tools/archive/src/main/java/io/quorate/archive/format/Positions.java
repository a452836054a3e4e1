package io.quorate.archive.format;

import io.quorate.base.Codec;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// For each group that has not ended, the log position up to which the marks of a chain reach.
public final class Positions {
  /// A group number that no real group has. In the head of a log file, the entry with this number
  /// stands for all groups that have ended.
  private static final int ENDED = 0;

  private final NavigableMap<Integer, Position> groups = new TreeMap<>();

  /// The highest known revision of each group. It is kept separately, because the revision of the
  /// group's last position may be unknown.
  private final Map<Integer, Long> revisions = new TreeMap<>();

  private int lastGroup;
  private long endedRevision;
  private boolean knowsEndedGroups = true;

  /// @param lastGroup later groups are read from their first entry
  public Positions(int lastGroup) {
    this.lastGroup = lastGroup;
  }

  /// Whether a mark can follow these positions: each of its chunks moves its group forward, and it
  /// knows all groups so far. The writer checks that before a write, and the reader after its read.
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

  /// Adds a mark that was read from a file, unless it does not [continue][#areContinuedBy] these
  /// positions.
  ///
  /// @param number counts the marks of the file from 1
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

  /// By the number of the group.
  public NavigableMap<Integer, Position> groups() {
    return Collections.unmodifiableNavigableMap(groups);
  }

  public long highestRevision(int group) {
    return revisions.getOrDefault(group, 0L);
  }

  /// The highest revision of any group that has ended.
  public long endedRevision() {
    return endedRevision;
  }

  /// @param revision the highest revision of the groups that have ended before these positions
  public void raiseEndedRevision(long revision) {
    endedRevision = Math.max(endedRevision, revision);
    knowsEndedGroups = true;
  }

  /// False for the head of a file that 0.7.0 has written.
  boolean knowsEndedGroups() {
    return knowsEndedGroups;
  }

  /// See [Mark#lastGroup].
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
