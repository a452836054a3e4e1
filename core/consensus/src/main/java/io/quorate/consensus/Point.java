package io.quorate.consensus;

import io.quorate.base.Codec;

/// A position in a group's log: the index and the term of an entry.
///
/// At an era's base, the term is 0 for all members.
public record Point(long index, long term) {
  public static final Point ORIGIN = new Point(0, 0);

  public static final Codec<Point> CODEC =
      Codec.of(
          (point, out) -> {
            out.varint(point.index);
            out.varint(point.term);
          },
          in -> new Point(in.count(), in.count()));

  @Override
  public String toString() {
    return index + "@" + term;
  }
}
