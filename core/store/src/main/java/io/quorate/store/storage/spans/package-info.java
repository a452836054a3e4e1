/// Makes the cost of a read depend on what it returns, not on what its range holds or once held.
///
/// The key space is cut into *spans* of some hundred keys. A [Summary] of each span has the number
/// of its live keys, and bounds of their revisions. The summaries form a tree on the heap.
///
/// - A count is a sum of summaries, and a scan of the two spans at the ends of its range.
/// - A scan skips spans without live keys.
/// - A sorted read with a limit begins at the most promising span, and skips spans that cannot
///   contribute to its result.
///
/// A read at an older revision scans the spans in which keys were created or deleted since then.
/// [RecentCounts] saves that work for the later pages of a list.
///
/// A span that a read has scanned becomes a [CachedSpan], if the node's [SpanBudget] has room.
/// [SpanLoader] reads it once, and each flush then adds its changes.
///
/// The tree of spans is derived from the engine and never stored. It changes only the cost of a
/// read, so replicas need not agree on it. [Spans] keeps it current, and [SpanScanner] builds it in
/// the background after a start. An image brings the tree of its sender: see [SpanCopy].
@NullMarked
package io.quorate.store.storage.spans;

import org.jspecify.annotations.NullMarked;
