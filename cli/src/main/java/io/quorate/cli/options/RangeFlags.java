package io.quorate.cli.options;

import io.quorate.client.KeyRange;
import io.quorate.server.config.UsageException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that turn a key into a range.
public final class RangeFlags {
  public static final String END = "End of the range, exclusive: the keys from KEY up to this one.";

  @Option(
      names = "--prefix",
      description = "All keys that begin with KEY; all keys if KEY is empty.")
  boolean prefix;

  @Option(names = "--from-key", description = "KEY and all keys after it.")
  boolean fromKey;

  /// Whether the arguments name a single key, and not a range.
  public boolean isSingle(@Nullable String end) {
    return end == null && !prefix && !fromKey;
  }

  public KeyRange range(String key, @Nullable String end) {
    if ((end == null ? 0 : 1) + (prefix ? 1 : 0) + (fromKey ? 1 : 0) > 1) {
      throw new UsageException(
          "RANGE_END, --prefix and --from-key exclude each other: use one of them");
    }
    var first = TypedText.bytes(key);
    if (prefix) {
      return KeyRange.prefix(first);
    }
    if (fromKey) {
      return KeyRange.from(first);
    }
    return end == null ? KeyRange.single(first) : KeyRange.between(first, TypedText.bytes(end));
  }
}
