package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import java.util.List;

/// A restore point of the continuous backup, stored as one frame of a log file. It holds the log
/// entries that have arrived since the previous restore point.
///
/// @param time in milliseconds since 1970. All entries were decided before it
/// @param lagMillis how far the archive lagged: the time since the slowest group was last known to
///   have no further entries
/// @param lastGroup the highest number that a group is known to have had
/// @param ended groups that are deleted. Their last entries may be missing. The archive now has all
///   entries that any other group decided before those deletions
public record Mark(
    long time, long lagMillis, int lastGroup, List<Chunk> chunks, List<Integer> ended) {
  /// Consecutive entries of one group.
  ///
  /// @param end the position of the last entry
  /// @param featureLevel the highest feature level that a replay of the entries may need
  /// @param entries the entries, encoded with [io.quorate.consensus.Entry#LIST_CODEC]; empty if
  ///   there are none
  public record Chunk(int group, Position end, long featureLevel, Bytes entries) {
    private static final Codec<Chunk> CODEC =
        Codec.of(
            (chunk, out) -> {
              out.u32(chunk.group);
              Position.CODEC.write(chunk.end, out);
              out.varint(chunk.featureLevel);
              out.bytes(chunk.entries);
            },
            in -> new Chunk(in.u32(), Position.CODEC.read(in), in.count(), in.bytes()));
  }

  public static final Codec<Mark> CODEC =
      Codec.of(
          (mark, out) -> {
            out.u64(mark.time);
            out.varint(mark.lagMillis);
            out.u32(mark.lastGroup);
            out.list(mark.chunks, Chunk.CODEC::write);
            out.list(mark.ended, (group, to) -> to.u32(group));
          },
          in ->
              new Mark(
                  in.u64(),
                  in.count(),
                  in.u32(),
                  in.list(1, Chunk.CODEC::read),
                  in.list(Integer.BYTES, WireReader::u32)));
}
