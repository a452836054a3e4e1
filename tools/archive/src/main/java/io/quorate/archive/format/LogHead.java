package io.quorate.archive.format;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;

/// The first frame of a log file. It holds all that a backup needs to continue the archive from
/// this file alone.
///
/// @param number the number in the name of the file
/// @param chain the number of the first file of its chain, which is a series of log files without a
///   gap in the entries
/// @param previousLength the length of the valid part of the previous file. A torn frame may follow
///   that part
/// @param newestBase the number of the newest complete base, so that its loss is noticed; 0 if
///   there is none
/// @param time the time of the last mark before this file. After a step of the clock, it is what
///   the new clock would have shown
/// @param positions the positions of the groups before the first mark of this file
public record LogHead(
    Origin origin,
    long number,
    long chain,
    long previousLength,
    long newestBase,
    long time,
    Positions positions) {
  /// Identifies a cluster by the same fields as the headers of the cluster's responses do.
  public record Origin(long cluster, Bytes disks) {}

  public static final Codec<LogHead> CODEC =
      Codec.of(
          (head, out) -> {
            Archive.writeVersion(out);
            out.u64(head.origin.cluster);
            out.bytes(head.origin.disks);
            out.varint(head.number);
            out.varint(head.chain);
            out.varint(head.previousLength);
            out.varint(head.newestBase);
            out.u64(head.time);
            Positions.CODEC.write(head.positions, out);
          },
          in -> {
            Archive.checkVersion(in);
            return new LogHead(
                new Origin(in.u64(), in.bytes()),
                in.count(),
                in.count(),
                in.count(),
                in.count(),
                in.u64(),
                Positions.CODEC.read(in));
          });
}
