package io.quorate.client;

/// A range of keys, encoded as in etcd.
///
/// @param end the exclusive end of the range; empty for the single key `key`, a single zero byte
///   for all keys from `key` on
public record KeyRange(ByteSequence key, ByteSequence end) {
  private static final ByteSequence ZERO = ByteSequence.of(new byte[1]);

  /// The empty range. In etcd's encoding, a range is empty if its start and its end are equal,
  /// unless the end is a single zero byte, which means "no end".
  private static final KeyRange NONE =
      new KeyRange(ByteSequence.of(new byte[2]), ByteSequence.of(new byte[2]));

  boolean isSingle() {
    return end.length() == 0;
  }

  boolean contains(ByteSequence each) {
    if (isSingle()) {
      return key.equals(each);
    }
    return ByteSequence.ORDER.compare(key, each) <= 0
        && (end.equals(ZERO) || ByteSequence.ORDER.compare(each, end) < 0);
  }

  /// Returns the range that holds only the given key.
  public static KeyRange single(ByteSequence key) {
    return new KeyRange(key, ByteSequence.EMPTY);
  }

  public static KeyRange single(String key) {
    return single(ByteSequence.of(key));
  }

  /// All keys with this prefix; the empty prefix means all keys.
  public static KeyRange prefix(ByteSequence prefix) {
    return prefix.length() == 0 ? from(prefix) : new KeyRange(prefix, prefix.prefixEnd());
  }

  public static KeyRange prefix(String prefix) {
    return prefix(ByteSequence.of(prefix));
  }

  /// Returns the range of the given key and all keys after it.
  public static KeyRange from(ByteSequence first) {
    return new KeyRange(first.length() == 0 ? ZERO : first, ZERO);
  }

  /// All keys from `first` (inclusive) to `end` (exclusive).
  public static KeyRange between(ByteSequence first, ByteSequence end) {
    if (ByteSequence.ORDER.compare(end, ZERO) <= 0) {
      return NONE; // etcd would read an empty end as a single key, and a zero byte as no end
    }
    return new KeyRange(first.length() == 0 ? ZERO : first, end);
  }
}
