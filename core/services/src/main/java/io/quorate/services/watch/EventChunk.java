package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import java.util.Arrays;

/// Consecutive events as the fields of a `WatchResponse`, without an object for each. The lists of
/// all watchers that get some of them refer to the same chunk.
final class EventChunk {
  /// A chunk has up to this size, or a single event.
  private static final int BYTES = 64 << 10;

  private final int capacity;
  private final WireWriter fields;

  /// The offset of each event, and the end of the last one.
  private int[] offsets = new int[16];

  private int size;

  /// The number of references from lists.
  int users;

  /// @param first the encoded event for which the chunk needs room. It still has to be passed to
  ///   [#add]
  EventChunk(Bytes first) {
    capacity = Math.max(BYTES, EventList.FIELD_BYTES + first.length());
    fields = new WireWriter(capacity);
  }

  /// Its size in memory, without the offsets.
  int capacity() {
    return capacity;
  }

  boolean hasRoomFor(Bytes encoded) {
    return fields.length() + EventList.FIELD_BYTES + encoded.length() <= capacity;
  }

  /// @param encoded see [io.quorate.store.etcd.watch.Event#encoded]
  void add(Bytes encoded) {
    fields.u8(EventList.EVENTS_TAG);
    fields.bytes(encoded);
    if (++size == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * size);
    }
    offsets[size] = fields.length();
  }

  /// The number of events.
  int size() {
    return size;
  }

  /// The fields of some events.
  ///
  /// @param to exclusive
  Bytes fields(int from, int to) {
    return Bytes.of(fields.array(), offsets[from], offsets[to] - offsets[from]);
  }
}
