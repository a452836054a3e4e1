package io.quorate.archive.format;

import io.quorate.base.Codec;

/// A place in the log of a group.
///
/// @param index the index of an entry; 0 before the first one
/// @param checksum the checksum that the node has reported for that entry; 0 if it is unknown
/// @param revision the revision of the group after that entry; 0 if it is unknown
public record Position(long index, int checksum, long revision) {
  public static final Position START = new Position(0, 0, 0);

  static final Codec<Position> CODEC =
      Codec.of(
          (position, out) -> {
            out.varint(position.index);
            out.u32(position.checksum);
            out.varint(position.revision);
          },
          in -> new Position(in.count(), in.u32(), in.count()));
}
