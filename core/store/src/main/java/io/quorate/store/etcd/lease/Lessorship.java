package io.quorate.store.etcd.lease;

import io.quorate.base.Codec;

/// The request of [LeaseCommands#BECOME_LESSOR]: makes a node the *lessor*, which measures the TTLs
/// of the leases. It takes effect only if its number is one more than that of the current
/// lessorship.
///
/// Log entries never contain clock values. Only the lessor measures time. An expiry carries the
/// number of the lessorship, which tells whose measurement it is based on.
///
/// @param number 0 if there was no lessor yet
/// @param node the lessor's id
/// @param incarnation identifies one run of that node's process, because a restarted node has lost
///   its measurements
public record Lessorship(long number, long node, long incarnation) {
  public static final Lessorship NONE = new Lessorship(0, 0, 0);

  public static final Codec<Lessorship> CODEC =
      Codec.of(
          (lessorship, out) -> {
            out.varint(lessorship.number);
            out.u64(lessorship.node);
            out.varint(lessorship.incarnation);
          },
          in -> new Lessorship(in.count(), in.u64(), in.count()));

  /// The successor of this lessorship.
  public Lessorship next(long byNode, long inIncarnation) {
    return new Lessorship(number + 1, byNode, inIncarnation);
  }
}
