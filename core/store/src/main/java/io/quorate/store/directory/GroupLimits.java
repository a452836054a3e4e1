package io.quorate.store.directory;

import io.quorate.base.Codec;

/// How much a group may store, how much history it keeps, and how many replicas it has.
///
/// @param quotaBytes 0 for the quota of the node's flags; negative for none
/// @param replicas the number of voters; 0 for the voters of `default`
public record GroupLimits(long quotaBytes, Retention retention, int replicas) {
  public GroupLimits(long quotaBytes, Retention retention) {
    this(quotaBytes, retention, 0);
  }

  public static final GroupLimits OF_NODE = new GroupLimits(0, Retention.OF_NODE);

  private static final GroupLimits OF_TREE =
      new GroupLimits(0, new Retention.Time(10_000_000_000L));

  static final Codec<GroupLimits> CODEC =
      Codec.of(
          (limits, out) -> {
            out.u64(limits.quotaBytes);
            Retention.CODEC.write(limits.retention, out);
            out.u32(limits.replicas);
          },
          in -> new GroupLimits(in.u64(), Retention.CODEC.read(in), in.u32()));

  /// The limits that hold on a node. The clients of a tree never compact, and read no history.
  public GroupLimits effective(boolean isTree, GroupLimits ofNode) {
    return (isTree ? or(OF_TREE) : this).or(ofNode);
  }

  private GroupLimits or(GroupLimits ofNode) {
    return new GroupLimits(
        quotaBytes == 0 ? ofNode.quotaBytes : quotaBytes,
        retention instanceof Retention.OfNode ? ofNode.retention : retention,
        replicas);
  }
}
