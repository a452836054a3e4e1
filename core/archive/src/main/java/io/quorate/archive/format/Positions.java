package io.quorate.archive.format;

import io.quorate.base.Codec;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// How far the marks of a chain have got in each group that has not ended.
public final class Positions {
  private final NavigableMap<Integer, Position> groups = new TreeMap<>();

  /// The highest revision that is known of each group. Its last position may have none.
  private final Map<Integer, Long> revisions = new TreeMap<>();

  private int lastGroup;

  /// @param lastGroup later groups are read from their first entry
  public Positions(int lastGroup) {
    this.lastGroup = lastGroup;
  }

  public void add(Mark mark) {
    while (lastGroup < mark.lastGroup()) {
      groups.put(++lastGroup, Position.START);
    }
    for (var chunk : mark.chunks()) {
      groups.put(chunk.group(), chunk.end());
      revisions.merge(chunk.group(), chunk.end().revision(), Math::max);
    }
    mark.ended().forEach(groups::remove);
    mark.ended().forEach(revisions::remove);
  }

  /// By the number of the group.
  public NavigableMap<Integer, Position> groups() {
    return Collections.unmodifiableNavigableMap(groups);
  }

  public long highestRevision(int group) {
    return revisions.getOrDefault(group, 0L);
  }

  /// See [Mark#lastGroup].
  public int lastGroup() {
    return lastGroup;
  }

  static final Codec<Positions> CODEC =
      Codec.of(
          (positions, out) -> {
            out.u32(positions.lastGroup);
            out.list(
                positions.groups.entrySet(),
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
            return positions;
          });
}
