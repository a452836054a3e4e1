/// Delivers every change to the watchers of its key, once and in order.
///
/// - A *synced* watcher gets new events when the loop has applied them. [KeyIndex] finds the
///   watchers of a key: by a hash map for single keys, and by an interval tree for ranges. An event
///   is encoded once for all watchers.
/// - A watcher becomes *unsynced* if its client has too many unread bytes (256 KiB), or if its
///   account has no room. No events are queued for it, only the revision at which it continues.
/// - When the client reads again, or if a watcher starts at an old revision, [Replay] reads the
///   events from the history. One walk serves up to 512 watchers and reads a limited part. Changes
///   that are applied meanwhile are recorded, so that no event is missing when the watcher is
///   synced again.
/// - A write is also read from the history if it changes more than 1,000 keys, if its previous
///   values exceed 4 MiB, or if its watchers get more than 200,000 events. These would block the
///   loop.
/// - Replays run in three [Lane]s beside each other, and read a large revision in steps. So a short
///   replay never waits for a long one. [EventPacker] keeps each event once for all watchers, and
///   [ReplayTurns] allows a node one replay in each of the two expensive lanes.
/// - A watcher gets 16 MiB of previous values for one write. Its remaining events have none, as
///   after a compaction.
/// - The events of a revision are sent together. If they exceed the limit of a response, the watch
///   ends as after a compaction.
/// - A replay reads the history as it was at its start. For a watcher that was synced,
///   [HistoryKeeper] also holds the history from before each compaction, for a limited time.
///   Otherwise a watch whose next revision was compacted ends with an error.
///
/// Watches are local to a node, and continue without a leader. Only streams whose clients require a
/// leader end then.
@NullMarked
package io.quorate.services.watch;

import org.jspecify.annotations.NullMarked;
