package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The keys of a range at one revision. The loop changes them, and any thread may read them.
public final class RangeCopy {
  private NavigableMap<ByteString, KeyValue> keys = RangeLoad.noKeys();
  private long revision;

  public synchronized Optional<KeyValue> get(ByteString key) {
    return Optional.ofNullable(keys.get(key));
  }

  /// Returns all keys of the copy with their values, in key order.
  public synchronized List<KeyValue> all() {
    return new ArrayList<>(keys.values());
  }

  public synchronized int size() {
    return keys.size();
  }

  public synchronized long revision() {
    return revision;
  }

  /// Advances the revision of the copy. The caller knows that no key has changed up to that
  /// revision.
  synchronized void advanceTo(long reached) {
    revision = Math.max(revision, reached);
  }

  /// Applies the events of a watch to the copy.
  ///
  /// @param events all events of one or more revisions
  /// @return the same events, each with the previous state of its key
  synchronized List<Event> apply(List<Event> events) {
    var changes = new ArrayList<Event>();
    for (var event : events) {
      var next = event.getKv();
      var previous =
          event.getType() == Event.EventType.DELETE
              ? keys.remove(next.getKey())
              : keys.put(next.getKey(), next);
      changes.add(change(event.getType(), next, previous));
      revision = next.getModRevision();
    }
    return changes;
  }

  /// Replaces the content of the copy by the result of a new load.
  ///
  /// @return the differences: first the deletions, and then the puts
  synchronized List<Event> replace(RangeLoad.Result loaded) {
    var changes = new ArrayList<Event>();
    keys.forEach((key, previous) -> {
      if (!loaded.keys().containsKey(key)) {
        var deleted = KeyValue.newBuilder().setKey(key).setModRevision(loaded.revision()).build();
        changes.add(change(Event.EventType.DELETE, deleted, previous));
      }
    });
    for (var next : loaded.keys().values()) {
      var previous = keys.get(next.getKey());
      if (!next.equals(previous)) {
        changes.add(change(Event.EventType.PUT, next, previous));
      }
    }
    keys = loaded.keys();
    revision = loaded.revision();
    return changes;
  }

  private static Event change(Event.EventType type, KeyValue next, @Nullable KeyValue previous) {
    var event = Event.newBuilder().setType(type).setKv(next);
    return (previous == null ? event : event.setPrevKv(previous)).build();
  }
}
