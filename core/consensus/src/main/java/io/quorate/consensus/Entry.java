package io.quorate.consensus;

import io.quorate.base.Codec;
import java.util.List;

/// An entry of a group's log.
///
/// @param index 1, 2, 3 … over all eras of the group
/// @param term the term of the leader that appended the entry: Raft's term, Zab's epoch, and 0 in
///   Multi-Paxos, whose records hold the ballot. It is not part of the replicated state
public record Entry(long index, long term, Payload payload) {
  public static final Codec<Entry> CODEC =
      Codec.of(
          (entry, out) -> {
            out.varint(entry.index);
            out.varint(entry.term);
            Payload.CODEC.write(entry.payload, out);
          },
          in -> new Entry(in.count(), in.count(), Payload.CODEC.read(in)));

  /// The codec of a list of entries, which keeps their order.
  public static final Codec<List<Entry>> LIST_CODEC = CODEC.list(3);

  public Point point() {
    return new Point(index, term);
  }

  /// Returns the approximate size of the entry in memory and on the wire, in bytes.
  public int size() {
    return 16 + payload.size();
  }

  public static long size(List<Entry> entries) {
    long size = 0;
    for (var entry : entries) {
      size += entry.size();
    }
    return size;
  }
}
