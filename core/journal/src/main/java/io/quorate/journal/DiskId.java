package io.quorate.journal;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import java.util.random.RandomGenerator;

/// Random id of a data directory. Created once and never copied.
public record DiskId(long high, long low) {
  public static DiskId random(RandomGenerator random) {
    return new DiskId(random.nextLong(), random.nextLong());
  }

  /// Decodes a disk id.
  ///
  /// @param bytes the result of [#bytes()]
  public static DiskId of(Bytes bytes) {
    var buffer = bytes.asByteBuffer();
    return new DiskId(buffer.getLong(), buffer.getLong());
  }

  public static final Codec<DiskId> CODEC =
      Codec.of(
          (id, out) -> {
            out.u64(id.high);
            out.u64(id.low);
          },
          in -> new DiskId(in.u64(), in.u64()));

  public Bytes bytes() {
    return CODEC.encode(this);
  }

  @Override
  public String toString() {
    return "%016x%016x".formatted(high, low);
  }
}
