package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;

/// The history that automatic compactions keep.
public sealed interface Retention {
  Retention OF_NODE = new OfNode();
  Retention EVERYTHING = new Everything();

  /// The retention that the node's flags set.
  record OfNode() implements Retention {}

  /// Keeps the whole history: there are no automatic compactions.
  record Everything() implements Retention {}

  /// Keeps the revisions that were written within the last `nanos` nanoseconds.
  record Time(long nanos) implements Retention {}

  /// Keeps the latest `count` revisions.
  record Revisions(long count) implements Retention {}

  Codec<Retention> CODEC =
      Codec.of(
          (retention, out) -> {
            switch (retention) {
              case OfNode _ -> out.u8(0);
              case Everything _ -> out.u8(1);
              case Time(long nanos) -> {
                out.u8(2);
                out.varint(nanos);
              }
              case Revisions(long count) -> {
                out.u8(3);
                out.varint(count);
              }
            }
          },
          in ->
              switch (in.u8()) {
                case 0 -> new OfNode();
                case 1 -> new Everything();
                case 2 -> new Time(in.count());
                case 3 -> new Revisions(in.count());
                default -> throw new MalformedException("unknown kind of retention");
              });
}
