package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;

/// How much a group may store, how much history it keeps, which replicas it has, and how much its
/// clients may do.
///
/// @param quotaBytes 0 for the quota of the node's flags; negative for none
/// @param replicas the number of voters that was asked for, or 0: see [#voters]
public record GroupLimits(
    long quotaBytes, Retention retention, int replicas, Zoning zoning, Rates rates) {
  /// The number of voters of a group that specifies zones, but no number of replicas.
  private static final int USUAL_VOTERS = 3;

  /// This bit of the encoded number of replicas says that a zoning follows.
  private static final int HAS_ZONING = 1 << 30;

  /// This bit of the encoded number of replicas says that [Rates] follow.
  private static final int HAS_RATES = 1 << 29;

  public GroupLimits(long quotaBytes, Retention retention, int replicas, Zoning zoning) {
    this(quotaBytes, retention, replicas, zoning, Rates.NONE);
  }

  public GroupLimits(long quotaBytes, Retention retention) {
    this(quotaBytes, retention, 0, Zoning.NONE);
  }

  public static final GroupLimits OF_NODE = new GroupLimits(0, Retention.OF_NODE);

  private static final GroupLimits OF_TREE =
      new GroupLimits(0, new Retention.Time(10_000_000_000L));

  static final Codec<GroupLimits> CODEC =
      Codec.of(
          (limits, out) -> {
            out.u64(limits.quotaBytes);
            Retention.CODEC.write(limits.retention, out);
            boolean hasZoning = !limits.zoning.equals(Zoning.NONE);
            boolean hasRates = !limits.rates.equals(Rates.NONE);
            out.u32(limits.replicas | (hasZoning ? HAS_ZONING : 0) | (hasRates ? HAS_RATES : 0));
            if (hasZoning) {
              Zoning.CODEC.write(limits.zoning, out);
            }
            if (hasRates) {
              Rates.CODEC.write(limits.rates, out);
            }
          },
          in -> {
            long quotaBytes = in.u64();
            var retention = Retention.CODEC.read(in);
            int replicas = in.u32();
            var zoning = (replicas & HAS_ZONING) == 0 ? Zoning.NONE : Zoning.CODEC.read(in);
            var rates = (replicas & HAS_RATES) == 0 ? Rates.NONE : Rates.CODEC.read(in);
            return new GroupLimits(
                quotaBytes, retention, replicas & ~(HAS_ZONING | HAS_RATES), zoning, rates);
          });

  /// The number of voters that are placed for this group; 0 if it has the same voters as `default`.
  public int voters() {
    return replicas == 0 && zoning.placesReplicas() ? USUAL_VOTERS : replicas;
  }

  /// Returns the limits that apply on a node, with defaults for those that are not set. A group
  /// that holds a ZooKeeper tree has a short default retention, because its clients never compact
  /// and read no history.
  public GroupLimits effective(boolean isTree, GroupLimits ofNode) {
    return (isTree ? or(OF_TREE) : this).or(ofNode);
  }

  private Retention retentionOr(Retention ofNode) {
    if (retention instanceof Retention.LeftToNode && !(ofNode instanceof Retention.LeftToNode)) {
      return ofNode;
    }
    return retention instanceof Retention.OfNode ? Retention.EVERYTHING : retention;
  }

  private GroupLimits or(GroupLimits ofNode) {
    return new GroupLimits(
        quotaBytes == 0 ? ofNode.quotaBytes : quotaBytes,
        retentionOr(ofNode.retention),
        replicas,
        zoning,
        rates);
  }
}
