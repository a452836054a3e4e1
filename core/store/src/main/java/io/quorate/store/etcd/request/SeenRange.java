package io.quorate.store.etcd.request;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;

/// What a transaction has read: a range of keys, as it was at a revision.
///
/// @param count the number of keys in the range
public record SeenRange(Bytes key, Bytes rangeEnd, long count, long revision) {
  public static final Codec<SeenRange> CODEC =
      Codec.of(
          (seen, out) -> {
            out.bytes(seen.key);
            out.bytes(seen.rangeEnd);
            out.varint(seen.count);
            out.varint(seen.revision);
          },
          in -> new SeenRange(in.bytes(), in.bytes(), in.count(), in.count()));

  public KeyRange keys() {
    return KeyRange.of(key, rangeEnd);
  }

  public static List<KeyRange> keysOf(List<SeenRange> reads) {
    return reads.stream().map(SeenRange::keys).toList();
  }
}
