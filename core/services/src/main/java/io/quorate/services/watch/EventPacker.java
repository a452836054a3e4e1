package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.watch.Event;
import org.jspecify.annotations.Nullable;

/// Packs the watch events of one revision into [EventChunk]s. Each event is stored once, however
/// many watchers' [EventList]s get it.
final class EventPacker {
  /// Estimated heap use of a list's reference to a chunk.
  private static final int REFERENCE_BYTES = 32;

  /// The watch events without previous values. They are packed apart from the events with previous
  /// values, so that the events for one watcher are consecutive in an [EventChunk].
  private final Column alone = new Column();

  private final Column withPrevious = new Column();

  private long bytes;
  private int lists;

  private static final class Column {
    private @Nullable EventChunk chunk;
    private long change = -1;

    /// Returns a chunk that ends with the event of the given change. The event is appended first,
    /// unless the current chunk already ends with it.
    EventChunk endingWith(long number, Bytes encoded) {
      if (chunk != null && change == number) {
        return chunk;
      } else if (chunk == null || !chunk.hasRoomFor(encoded)) {
        chunk = new EventChunk(encoded);
      }
      change = number;
      chunk.add(encoded);
      return chunk;
    }
  }

  /// Adds an event to a watcher's list, in packed form.
  ///
  /// @param change the sequence number of the change that the event reports. A change must be added
  ///   to all its lists before the next change is added to any list
  void pack(long change, Event event, boolean previousToo, EventList list) {
    var column = previousToo ? withPrevious : alone;
    var chunk = column.endingWith(change, event.encoded(previousToo));
    lists += list.packedBytes() == 0 ? 1 : 0;
    if (list.addLastOf(chunk)) {
      bytes += REFERENCE_BYTES + (chunk.users++ == 0 ? chunk.capacity() : 0L);
    }
  }

  /// Releases the chunks of a list that is dropped.
  void drop(EventList list) {
    lists--;
    for (var chunk : list.references()) {
      bytes -= REFERENCE_BYTES + (--chunk.users == 0 ? chunk.capacity() : 0L);
    }
  }

  /// The memory that the packed events of all [EventList]s take together.
  long bytes() {
    return bytes;
  }

  /// The number of [EventList]s that have packed events.
  int lists() {
    return lists;
  }
}
