package io.quorate.client;

import io.quorate.client.core.cache.Moment;

/// A point in time among the evictions of caches, which [SharedCache#now] returns. Note it before
/// you open a snapshot of the source, such as a transaction of a database, and pass it to
/// [CacheLookup#since]. It applies to all caches of the same client and group.
public final class CacheMoment {
  /// A moment that may precede any eviction, so that no value which was read since is stored.
  public static final CacheMoment UNKNOWN = new CacheMoment(Moment.UNKNOWN);

  final Moment moment;

  CacheMoment(Moment moment) {
    this.moment = moment;
  }
}
