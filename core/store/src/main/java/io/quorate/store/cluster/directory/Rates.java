package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;

/// The rate limits of a group: how many calls and written bytes per second its clients may cause at
/// each serving node. 0 means no limit. Any limit needs [FeatureLevel#REVISION_FLOOR].
public record Rates(long calls, long writeBytes) {
  public static final Rates NONE = new Rates(0, 0);

  static final Codec<Rates> CODEC =
      Codec.of(
          (rates, out) -> {
            out.u64(rates.calls);
            out.u64(rates.writeBytes);
          },
          in -> new Rates(in.u64(), in.u64()));

  /// The change that keeps both rates as they are. In a change, a negative number leaves its rate
  /// unchanged.
  public static final Rates UNCHANGED = new Rates(-1, -1);

  Rates appliedTo(Rates before) {
    return new Rates(
        calls < 0 ? before.calls : calls, writeBytes < 0 ? before.writeBytes : writeBytes);
  }
}
