/// The protocol of a cache that several clients share.
///
/// - [CacheProtocol] has the operations, and [CacheKeys] their keys and requests.
/// - [EntryLeases] lets entries expire, and [DataStamp] removes the entries that were restored from
///   a backup.
/// - A [ChangeHold] keeps keys out of the cache while their source changes, and [ChangeLease] shows
///   whether its owner is alive.
/// - [LocalCopies] keeps a bounded number of entries in memory. [Invalidator] removes those that
///   have changed, and knows how old the others may be.
@NullMarked
package io.quorate.client.core.cache;

import org.jspecify.annotations.NullMarked;
