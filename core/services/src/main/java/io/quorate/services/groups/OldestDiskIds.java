package io.quorate.services.groups;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import java.util.Comparator;
import java.util.TreeMap;

/// Encodes the field `disks` of response headers, which holds a part of the node id and a part of
/// the disk id of each of the oldest members.
///
/// A cluster that is restored or founded again can have the node ids of its predecessor, but never
/// its disks. The oldest members are chosen because a growing cluster keeps them.
final class OldestDiskIds {
  private static final int MEMBERS = 3;
  private static final long REFRESH_NANOS = 100_000_000;

  private final Node<?> node;
  private Bytes encoded = Bytes.EMPTY;
  private long validUntil = Long.MIN_VALUE;

  OldestDiskIds(Node<?> node) {
    this.node = node;
  }

  Bytes encoded() {
    long now = node.now();
    if (now >= validUntil) {
      validUntil = now + REFRESH_NANOS;
      encoded = encode();
    }
    return encoded;
  }

  private Bytes encode() {
    var disks = new TreeMap<>(node.disks());
    disks.put(node.id(), node.disk());
    var out = new WireWriter(MEMBERS * Long.BYTES);
    node.group().replica().era().members().stream()
        .filter(member -> disks.containsKey(member.node()))
        .sorted(Comparator.comparingLong(ReplicaId::era).thenComparingLong(ReplicaId::node))
        .limit(MEMBERS)
        .forEach(member -> {
          out.u32(Long.hashCode(member.node()));
          out.u32((int) requireNonNull(disks.get(member.node())).low());
        });
    return out.toBytes();
  }
}
