package io.quorate.services.etcd;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.services.watch.EventList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Encodes a `WatchResponse` from events that are already encoded.
final class WatchResponses {
  private static final int VARINT = 0;
  private static final int LENGTH = 2;
  private static final int WATCH_ID = 2 << 3 | VARINT;
  private static final int CREATED = 3 << 3 | VARINT;
  private static final int CANCELED = 4 << 3 | VARINT;
  private static final int COMPACT_REVISION = 5 << 3 | VARINT;
  private static final int CANCEL_REASON = 6 << 3 | LENGTH;
  private static final int FRAGMENT = 7 << 3 | VARINT;
  private static final int EVENTS = EventList.EVENTS_TAG;
  private static final int FIELD = EventList.FIELD_BYTES;

  private static final int SMALL_FIELDS = 64;

  private final WireWriter out;

  /// A response without events.
  ///
  /// @param header the encoded header field
  WatchResponses(Bytes header, long watchId) {
    this(header, watchId, 0);
  }

  private WatchResponses(Bytes header, long watchId, int eventBytes) {
    this.out = new WireWriter(header.length() + SMALL_FIELDS + eventBytes);
    out.raw(header);
    if (watchId != 0) {
      out.u8(WATCH_ID);
      out.varint(watchId);
    }
  }

  WatchResponses created() {
    return flag(CREATED);
  }

  private WatchResponses flag(int tag) {
    out.u8(tag);
    out.u8(1);
    return this;
  }

  /// Marks the response as the cancellation of its watcher.
  ///
  /// @param compacted the compacted revision that caused the cancellation, or 0
  /// @param reason the reason for the cancellation; may be empty
  WatchResponses cancelled(long compacted, String reason) {
    flag(CANCELED);
    if (compacted != 0) {
      out.u8(COMPACT_REVISION);
      out.varint(compacted);
    }
    if (!reason.isEmpty()) {
      var text = Bytes.utf8(reason);
      out.u8(CANCEL_REASON);
      out.varint(text.length());
      out.raw(text);
    }
    return this;
  }

  /// Encodes a watch response that carries events.
  ///
  /// @param packed further events, see [EventList#chunks]
  /// @param more whether another fragment of the same response follows
  static Bytes events(
      Bytes header, long watchId, List<Bytes> encoded, List<Bytes> packed, boolean more) {
    int size = 0;
    for (var event : encoded) {
      size += FIELD + event.length();
    }
    for (var chunk : packed) {
      size += chunk.length();
    }
    var response = new WatchResponses(header, watchId, size);
    if (more) {
      response.flag(FRAGMENT);
    }
    for (var event : encoded) {
      response.out.u8(EVENTS);
      response.out.varint(event.length());
      response.out.raw(event);
    }
    packed.forEach(response.out::raw);
    return response.done();
  }

  Bytes done() {
    return Bytes.of(out.array(), 0, out.length());
  }

  /// Encodes events as one response, or as several fragments if it would be too large. A fragment
  /// exceeds the size only if it has a single event (etcd-135, 136).
  ///
  /// @param packed further events that are already packed into chunks, as in [#events]
  static void fragments(
      Bytes header,
      long watchId,
      List<Bytes> events,
      List<Bytes> packed,
      int size,
      Consumer<Bytes> send) {
    var part = new ArrayList<Bytes>();
    var packedPart = new ArrayList<Bytes>();
    int empty = header.length() + SMALL_FIELDS;
    long bytes = empty;
    for (int i = 0; i < events.size() + packed.size(); i++) {
      boolean isPacked = i >= events.size();
      var next = isPacked ? packed.get(i - events.size()) : events.get(i);
      if (bytes > empty && bytes + FIELD + next.length() >= size) {
        send.accept(events(header, watchId, part, packedPart, true));
        part.clear();
        packedPart.clear();
        bytes = empty;
      }
      (isPacked ? packedPart : part).add(next);
      bytes += (long) FIELD + next.length();
    }
    send.accept(events(header, watchId, part, packedPart, false));
  }
}
