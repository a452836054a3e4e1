package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.client.core.History;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a cache held for one key at one revision. Any thread may use it.
///
/// @param <V> the type of the decoded value
public final class Reading<V> {
  /// An estimate of the memory for the objects and map nodes of one local copy.
  private static final int OVERHEAD_BYTES = 256;

  final String key;
  final History history;
  final long revision;
  private final @Nullable ByteString bytes;
  private final boolean isChanging;
  private volatile @Nullable V value;

  List<OpenChange> changes = List.of();

  /// Whether this copy has had a hit since [LocalCopies] last checked. The field is not
  /// synchronized, because a lost update can only displace the copy early, which costs one read
  /// from a node.
  boolean isUsed;

  /// Creates the result of one read of a cache key.
  ///
  /// @param bytes the encoded value; null for a miss
  Reading(
      String key, History history, long revision, @Nullable ByteString bytes, boolean isChanging) {
    this.key = key;
    this.history = history;
    this.revision = revision;
    this.bytes = bytes;
    this.isChanging = isChanging;
  }

  /// Whether a change of the source may have been open, so that a loaded value must not be stored.
  public boolean isChanging() {
    return isChanging;
  }

  /// The unfinished changes of the source data that keep this key out of the cache.
  public List<OpenChange> changes() {
    return changes;
  }

  /// Returns this reading for a load that may have read its source as early as a given moment.
  public Reading<V> since(Moment start) {
    long earlier = Math.min(revision, start.revision());
    return new Reading<>(key, history, earlier, bytes, isChanging || !start.isIn(history));
  }

  /// Returns a miss for another key, which refers to the same revision of the group's data as this
  /// reading.
  public <T> Reading<T> missOf(String other) {
    return new Reading<>(other, history, revision, null, isChanging);
  }

  public boolean isHit() {
    return bytes != null;
  }

  /// Returns the value; null for a miss. The first caller decodes it, so that a codec never runs on
  /// the loop.
  public @Nullable V value(Function<ByteString, V> decoder) {
    var known = value;
    if (known == null && bytes != null) {
      known = decoder.apply(bytes);
      value = known;
    }
    return known;
  }

  long weight() {
    return (long) OVERHEAD_BYTES + key.length() + (bytes == null ? 0 : bytes.size());
  }
}
