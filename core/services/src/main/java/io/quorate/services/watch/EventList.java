package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoReader;
import io.quorate.store.etcd.watch.Event;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// An ordered list of watch events, whose last revision may have millions of events. For that
/// reason the last events are *packed*: they are stored in encoded form in [EventChunk]s, so the
/// loop only has to copy them into the response.
public final class EventList extends AbstractList<Event> {
  /// The tag of the field `events` in a `WatchResponse`.
  public static final int EVENTS_TAG = 11 << 3 | 2;

  /// The maximum overhead of encoding an event as a protobuf field: a tag and a length.
  public static final int FIELD_BYTES = 6;

  /// A *run*: consecutive events of one chunk that belong to this list.
  private static final class Run {
    final EventChunk chunk;

    /// The number of packed events that precede this run's events in the list.
    final int start;

    final int from;
    int to;

    Run(EventChunk chunk, int start, int from) {
      this.chunk = chunk;
      this.start = start;
      this.from = from;
    }
  }

  private final List<Event> unpacked;
  private final long revision;
  private final List<Run> runs = new ArrayList<>();

  private int packed;
  private long packedBytes;

  /// Creates a list that has no packed events yet.
  ///
  /// @param unpacked the events that precede the packed ones
  /// @param revision the revision of all packed events
  EventList(List<Event> unpacked, long revision) {
    this.unpacked = unpacked;
    this.revision = revision;
  }

  /// Appends to this list the event that is currently the last one in a chunk.
  ///
  /// @return whether the list has taken another reference to the chunk for that
  boolean addLastOf(EventChunk chunk) {
    int number = chunk.size() - 1;
    boolean isNew =
        runs.isEmpty() || !runs.getLast().chunk.equals(chunk) || runs.getLast().to != number;
    if (isNew) {
      runs.add(new Run(chunk, packed, number));
    }
    runs.getLast().to = number + 1;
    packed++;
    packedBytes += chunk.fields(number, number + 1).length();
    return isNew;
  }

  /// Returns the chunks that this list refers to. A chunk appears once for each reference that
  /// [#addLastOf] has taken to it.
  List<EventChunk> references() {
    return runs.stream().map(run -> run.chunk).toList();
  }

  long packedBytes() {
    return packedBytes;
  }

  /// Returns the events at the start of the list, which are not packed.
  public List<Event> unpacked() {
    return unpacked;
  }

  /// Returns the packed events, which follow the [#unpacked] ones, as chunks of encoded response
  /// fields. A chunk has up to 64 KiB, or a single event.
  public List<Bytes> chunks() {
    return runs.stream().map(run -> run.chunk.fields(run.from, run.to)).toList();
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
    int amongPacked = index - unpacked.size();
    var run = runOf(amongPacked);
    int number = run.from + amongPacked - run.start;
    var fields = new ProtoReader(run.chunk.fields(number, number + 1));
    try {
      fields.next();
      return Event.decode(revision, fields.bytes());
    } catch (MalformedException e) {
      throw new IllegalStateException("a packed event is invalid", e);
    }
  }

  private Run runOf(int amongPacked) {
    int low = 0;
    int high = runs.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (runs.get(middle).start <= amongPacked) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return runs.get(low);
  }
}
