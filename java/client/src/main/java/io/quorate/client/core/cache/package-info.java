/// The protocol of a cache that several clients share.
///
/// - [CacheProtocol] has the operations, and [CacheKeys] their keys and requests.
/// - [EntryLeases] lets entries expire, and [DataStamp] removes the entries that were restored from
///   a backup.
/// - [LocalCopies] keeps a bounded number of entries in memory. [Invalidator] removes those that
///   have changed, and knows how old the others may be.
@NullMarked
package io.quorate.client.core.cache;

import org.jspecify.annotations.NullMarked;
