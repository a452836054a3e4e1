package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;

/// The history that automatic compactions keep.
public sealed interface Retention {
  Retention OF_NODE = new OfNode();
  Retention EVERYTHING = new Everything();
  Retention FITTING = new Fitting();

  /// A retention that applies only if the node's flags set none.
  sealed interface LeftToNode extends Retention {}

  /// The retention that the node's flags set, or else all history, as in etcd.
  record OfNode() implements LeftToNode {}

  /// The retention that the node's flags set, or else as much history as fits into the quota. New
  /// groups begin with it. It needs [FeatureLevel#FITTING_HISTORY].
  record Fitting() implements LeftToNode {}

  /// Keeps the whole history: there are no automatic compactions.
  record Everything() implements Retention {}

  /// Keeps the revisions that were written within the last `nanos` nanoseconds.
  record Time(long nanos) implements Retention {}

  /// Keeps the latest `count` revisions.
  record Revisions(long count) implements Retention {}

  /// The retention of a group that sets none, in a cluster with the given feature level.
  static Retention ofNewGroup(long level) {
    return FeatureLevel.FITTING_HISTORY.isReachedAt(level) ? FITTING : OF_NODE;
  }

  Codec<Retention> CODEC =
      Codec.of(
          (retention, out) -> {
            switch (retention) {
              case OfNode _ -> out.u8(0);
              case Everything _ -> out.u8(1);
              case Fitting _ -> out.u8(4);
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
                case 4 -> new Fitting();
                default -> throw new MalformedException("unknown kind of retention");
              });
}
