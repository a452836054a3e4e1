package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.watch.Event;
import org.jspecify.annotations.Nullable;

/// Packs the events of one revision: each once, however many lists get it.
final class EventPacker {
  /// Estimated heap use of a list's reference to a chunk.
  private static final int REFERENCE_BYTES = 32;

  /// Events with and without previous values have their own chunks, so that the events of one list
  /// are consecutive in a chunk.
  private final Column alone = new Column();

  private final Column withPrevious = new Column();

  private long bytes;
  private int lists;

  private static final class Column {
    private @Nullable EventChunk chunk;
    private long change = -1;

    /// A chunk that ends with the event of this change.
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

  /// Adds an event to a list.
  ///
  /// @param change the number of the change. All lists get one change before any list gets the next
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

  /// The memory that all lists take together.
  long bytes() {
    return bytes;
  }

  /// The number of lists.
  int lists() {
    return lists;
  }
}
