package io.quorate.node.etcd;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import java.util.Comparator;
import java.util.Objects;

/// The field `disks` of response headers: four bytes of the disk id of each of the oldest members.
///
/// A cluster that is restored or founded again can have the ids of its predecessor, but never its
/// disks. So a client recognizes another history by a header without any disk that it has seen. The
/// oldest members are chosen because a growing cluster keeps them.
final class SeniorDisks {
  private static final int MEMBERS = 3;
  private static final long REFRESH_NANOS = 100_000_000;

  private final Node<?> node;
  private Bytes encoded = Bytes.EMPTY;
  private long validUntil = Long.MIN_VALUE;

  SeniorDisks(Node<?> node) {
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
    var known = node.disks();
    var out = new WireWriter(MEMBERS * Integer.BYTES);
    node.group().replica().era().members().stream()
        .sorted(Comparator.comparingLong(ReplicaId::era).thenComparingLong(ReplicaId::node))
        .map(member -> member.node() == node.id() ? node.disk() : known.get(member.node()))
        .filter(Objects::nonNull)
        .limit(MEMBERS)
        .forEach(disk -> out.u32((int) disk.low()));
    return out.toBytes();
  }
}
