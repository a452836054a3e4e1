package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.util.Arrays;

/// Consecutive watch events, encoded as the fields of a `WatchResponse`, without an object for each
/// event. The [EventList]s of all watchers that get some of these events refer to the same chunk.
final class EventChunk {
  /// The maximum size of a chunk in bytes. A chunk is larger only if it holds a single event.
  private static final int BYTES = 64 << 10;

  private final int capacity;
  private final WireWriter fields;

  /// The offset of each event, and the end of the last one.
  private int[] offsets = new int[16];

  private int size;

  /// The number of references to this chunk from [EventList]s.
  int users;

  /// Creates an empty chunk that has room for at least its first event.
  ///
  /// @param first the encoded event for which the chunk needs room. It still has to be passed to
  ///   [#add]
  EventChunk(Bytes first) {
    capacity = Math.max(BYTES, EventList.FIELD_BYTES + first.length());
    fields = new WireWriter(capacity);
  }

  /// Returns the chunk's size in memory, without the offsets of its events.
  int capacity() {
    return capacity;
  }

  boolean hasRoomFor(Bytes encoded) {
    return fields.length() + EventList.FIELD_BYTES + encoded.length() <= capacity;
  }

  /// Appends an event to the chunk.
  ///
  /// @param encoded the encoded event; see [io.quorate.store.etcd.watch.Event#encoded]
  void add(Bytes encoded) {
    fields.u8(EventList.EVENTS_TAG);
    fields.bytes(encoded);
    if (++size == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * size);
    }
    offsets[size] = fields.length();
  }

  /// The number of events in the chunk.
  int size() {
    return size;
  }

  /// Returns the encoded response fields of the events from index `from` up to index `to`.
  ///
  /// @param to the index after the last event
  Bytes fields(int from, int to) {
    return Bytes.of(fields.array(), offsets[from], offsets[to] - offsets[from]);
  }
}
