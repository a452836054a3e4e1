package io.quorate.store.command;

import io.quorate.base.Codec;

/// How much a group may store, and how much history it keeps.
///
/// @param quotaBytes 0 for the quota of the node's flags; negative for none
public record GroupLimits(long quotaBytes, Retention retention) {
  public static final GroupLimits OF_NODE = new GroupLimits(0, Retention.OF_NODE);

  static final Codec<GroupLimits> CODEC =
      Codec.of(
          (limits, out) -> {
            out.u64(limits.quotaBytes);
            Retention.CODEC.write(limits.retention, out);
          },
          in -> new GroupLimits(in.u64(), Retention.CODEC.read(in)));

  /// The limits that hold on a node.
  public GroupLimits or(GroupLimits ofNode) {
    return new GroupLimits(
        quotaBytes == 0 ? ofNode.quotaBytes : quotaBytes,
        retention instanceof Retention.OfNode ? ofNode.retention : retention);
  }
}
