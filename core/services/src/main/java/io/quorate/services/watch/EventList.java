package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.proto.ProtoReader;
import io.quorate.store.watch.Event;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Events in order, of which the last revision may have millions. So the last ones are *packed*:
/// they are kept as the fields of a `WatchResponse`, without an object for each. The loop only has
/// to copy them into the response.
public final class EventList extends AbstractList<Event> {
  /// The tag of the field `events` in a `WatchResponse`.
  public static final int EVENTS_TAG = 11 << 3 | 2;

  /// Maximum overhead of a field: a tag and a length.
  public static final int FIELD_BYTES = 6;

  private static final int OFFSET_BITS = 16;
  private static final int CHUNK_BYTES = 1 << OFFSET_BITS;

  private final List<Event> unpacked;
  private final long revision;
  private final List<Bytes> chunks = new ArrayList<>();
  private final WireWriter lastChunk = new WireWriter();

  /// For each packed event, the number of its chunk and its offset there.
  private int[] places = new int[16];

  private int packed;
  private long packedBytes;

  /// @param unpacked the first events
  /// @param revision that of all packed events
  EventList(List<Event> unpacked, long revision) {
    this.unpacked = unpacked;
    this.revision = revision;
  }

  /// Adds an event. All of them together may have up to 1 GiB.
  ///
  /// @param encoded see [Event#encoded]
  void pack(Bytes encoded) {
    if (lastChunk.length() > 0
        && lastChunk.length() + FIELD_BYTES + encoded.length() > CHUNK_BYTES) {
      chunks.add(lastChunk.toBytes());
      lastChunk.clear();
    }
    if (packed == places.length) {
      places = Arrays.copyOf(places, 2 * packed);
    }
    int offset = lastChunk.length();
    places[packed++] = chunks.size() << OFFSET_BITS | offset;
    lastChunk.u8(EVENTS_TAG);
    lastChunk.bytes(encoded);
    packedBytes += lastChunk.length() - offset;
  }

  long packedBytes() {
    return packedBytes;
  }

  /// The first events.
  public List<Event> unpacked() {
    return unpacked;
  }

  /// The other events, as fields of a response. A chunk has up to 64 KiB, or a single event.
  public List<Bytes> chunks() {
    var all = new ArrayList<>(chunks);
    all.add(chunk(chunks.size()));
    return all;
  }

  private Bytes chunk(int number) {
    return number < chunks.size()
        ? chunks.get(number)
        : Bytes.of(lastChunk.array(), 0, lastChunk.length());
  }

  @Override
  public int size() {
    return unpacked.size() + packed;
  }

  @Override
  public Event get(int index) {
    if (Objects.checkIndex(index, size()) < unpacked.size()) {
      return unpacked.get(index);
    }
    int place = places[index - unpacked.size()];
    var fields = new ProtoReader(chunk(place >>> OFFSET_BITS).from(place & (CHUNK_BYTES - 1)));
    try {
      fields.next();
      return Event.decode(revision, fields.bytes());
    } catch (MalformedException e) {
      throw new IllegalStateException("a packed event is invalid", e);
    }
  }
}
