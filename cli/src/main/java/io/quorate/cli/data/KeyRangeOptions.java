package io.quorate.cli.data;

import io.quorate.cli.options.RangeFlags;
import io.quorate.client.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The keys that a command applies to.
final class KeyRangeOptions {
  @Parameters(index = "0", paramLabel = "KEY")
  String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "RANGE_END", description = RangeFlags.END)
  @Nullable String end;

  @Mixin RangeFlags flags = new RangeFlags();

  /// Whether the arguments name a single key, and not a range.
  boolean isSingle() {
    return flags.isSingle(end);
  }

  KeyRange range() {
    return flags.range(key, end);
  }
}
