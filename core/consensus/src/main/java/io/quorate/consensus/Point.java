package io.quorate.consensus;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// A position in a group's log: the index and the term of an entry.
///
/// At an era's base, the term is 0 for all members.
public record Point(long index, long term) {
  public static final Point ORIGIN = new Point(0, 0);

  public static final Codec<Point> CODEC =
      new Codec<>() {
        @Override
        public void write(Point point, WireWriter out) {
          out.varint(point.index);
          out.varint(point.term);
        }

        @Override
        public Point read(WireReader in) throws MalformedException {
          return new Point(in.count(), in.count());
        }
      };

  @Override
  public String toString() {
    return index + "@" + term;
  }
}
