/// Applies commands. [Dispatcher] passes each one to its subject in the [CommandTable]. The other
/// classes do the reads of a command in advance, so that the loop need not wait for storage.
///
/// - A put needs the previous version of its key. It comes from a memtable or from the cache of
///   live versions. If it is in neither, [Fetcher] reads it while the batch is still being decided.
/// - A command that would scan more than 1,000 keys is too slow for the loop. Deleted keys count
///   until they are purged. [ScanBudget] detects such a command, and the reader computes its
///   changes as a [PreparedCommand]. No other command is applied meanwhile, and the loop then
///   applies the changes in one step. The reader checks the reads of a transaction across groups in
///   the same way.
/// - [ApplyGate] also delays commands while the memtables are full. It checks this before each
///   command, so an entry may pause between two commands.
@NullMarked
package io.quorate.store.state.apply;

import org.jspecify.annotations.NullMarked;
