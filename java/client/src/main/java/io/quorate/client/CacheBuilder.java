package io.quorate.client;

import io.quorate.client.core.cache.CacheProtocol;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a [SharedCache]. Programs that share a cache need the same name and compatible
/// codecs. All other settings may differ.
public final class CacheBuilder<V> {
  private static final long SHORTEST_MAX_AGE_MILLIS = 100;
  private static final Duration LONGEST_LIFE = Duration.ofDays(3650);

  final Calls calls;
  final String name;
  final Codec<V> codec;
  Consistency consistency = Consistency.linearizable();
  Duration timeToLive = Duration.ofMinutes(10);
  long maxLocalBytes = 16L << 20;
  Duration lookupTimeout = Duration.ofSeconds(2);
  Duration loadWait = Duration.ofSeconds(30);
  private @Nullable Duration changeTimeout;
  boolean failsWhenUnavailable;

  CacheBuilder(Calls calls, String name, Codec<V> codec) {
    if (ByteSequence.of(name).length() == 0) {
      throw new IllegalArgumentException("the name of a cache must not be empty");
    }
    this.calls = calls;
    this.name = name;
    this.codec = codec;
  }

  /// Sets how old a hit may be. The default is [Consistency#linearizable()], with which each lookup
  /// asks a node. [Consistency#maxStaleness] and [Consistency#eventual()] keep local copies.
  ///
  /// @throws IllegalArgumentException if the maximum staleness is below 100 ms, or the level names
  ///   a revision
  public CacheBuilder<V> consistency(Consistency level) {
    long maxAge = level.level().maxStalenessMillis();
    if (maxAge >= 0 && maxAge < SHORTEST_MAX_AGE_MILLIS) {
      throw new IllegalArgumentException(
          "the maximum staleness of a cache must be at least 100 ms, not %s ms: for less, make the cache linearizable"
              .formatted(maxAge));
    } else if (level.level().minRevision() != 0) {
      throw new IllegalArgumentException(
          "the level of a cache cannot name a revision: leave out atLeast");
    }
    consistency = level;
    return this;
  }

  /// Sets the time after which an entry expires; ten minutes by default. Entries share leases, so
  /// an entry may stay longer by a tenth of this time, or by a second if that is more.
  ///
  /// @param time whole seconds, from a second to ten years
  public CacheBuilder<V> timeToLive(Duration time) {
    if (time.toSeconds() < 1 || time.toNanosPart() != 0 || time.compareTo(LONGEST_LIFE) > 0) {
      throw new IllegalArgumentException(
          "the time to live must be whole seconds, from a second to ten years: " + time);
    }
    timeToLive = time;
    return this;
  }

  /// Limits the total size of the entries that the cache keeps in this program's memory; 16 MiB by
  /// default. Each local copy counts as its key, its encoded value and 256 bytes. The decoded value
  /// needs memory in addition.
  public CacheBuilder<V> maxLocalBytes(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("the size of local copies must not be negative: " + bytes);
    }
    maxLocalBytes = bytes;
    return this;
  }

  /// Sets how long a lookup, or the storing of a loaded value, waits for the cluster; two seconds
  /// by default. Evictions and puts have the timeout of the client.
  public CacheBuilder<V> lookupTimeout(Duration time) {
    lookupTimeout = positive("lookup timeout", time);
    return this;
  }

  /// Sets how long [SharedCache#getLoadingOnce] waits for the load of another caller before it
  /// loads the value itself; 30 seconds by default.
  public CacheBuilder<V> loadWait(Duration time) {
    loadWait = positive("wait for a load", time);
    return this;
  }

  /// Sets when the other programs end a [CacheChange] of this one, if it dies or is cut off: this
  /// long after its lease of ten seconds. The default is the time to live. It is rounded up to
  /// seconds.
  ///
  /// If this program changes the source even later, hits can return the old value until it has
  /// closed its change, or the value has expired.
  ///
  /// @param time more than ten years, such as `ChronoUnit.FOREVER.getDuration()`, for no timeout.
  ///   An operator must then end the changes of dead programs
  public CacheBuilder<V> changeTimeout(Duration time) {
    changeTimeout = positive("change timeout", time);
    return this;
  }

  long changeSeconds() {
    var time = Objects.requireNonNullElse(changeTimeout, timeToLive);
    return time.compareTo(LONGEST_LIFE) > 0
        ? CacheProtocol.NO_TIMEOUT
        : time.plusSeconds(1).minusNanos(1).toSeconds();
  }

  private static Duration positive(String what, Duration time) {
    Objects.requireNonNull(time, () -> "the %s is null".formatted(what));
    if (time.isZero() || time.isNegative()) {
      throw new IllegalArgumentException("the %s must be positive: %s".formatted(what, time));
    }
    return time;
  }

  /// Makes a lookup throw if the cache cannot guarantee its consistency level. By default such a
  /// lookup is a miss, so an outage sends all lookups to the source of the data.
  public CacheBuilder<V> failingWhenUnavailable() {
    failsWhenUnavailable = true;
    return this;
  }

  /// Returns the cache. It does not wait for a node, so it also works while the cluster is down.
  public SharedCache<V> build() {
    return new SharedCache<>(this);
  }
}
