package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoReader;
import io.quorate.store.etcd.watch.Event;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Events in order, of which the last revision may have millions. So the last ones are *packed*:
/// they are parts of [EventChunk]s. The loop only has to copy them into the response.
public final class EventList extends AbstractList<Event> {
  /// The tag of the field `events` in a `WatchResponse`.
  public static final int EVENTS_TAG = 11 << 3 | 2;

  /// Maximum overhead of a field: a tag and a length.
  public static final int FIELD_BYTES = 6;

  /// Consecutive events of a chunk.
  private static final class Run {
    final EventChunk chunk;

    /// The number of packed events before this run.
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

  /// @param unpacked the first events
  /// @param revision the revision of all packed events
  EventList(List<Event> unpacked, long revision) {
    this.unpacked = unpacked;
    this.revision = revision;
  }

  /// Adds the last event of a chunk.
  ///
  /// @return whether that took another reference to the chunk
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

  /// The chunks, each as often as [#addLastOf] has taken a reference to it.
  List<EventChunk> references() {
    return runs.stream().map(run -> run.chunk).toList();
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
