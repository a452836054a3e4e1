package io.quorate.server;

import static io.quorate.store.StoreHarness.bytes;

import io.quorate.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A model of a store: all keys at each revision. It forgets nothing.
final class KeyHistory {
  /// @param now null if the key was deleted
  /// @param before null if it was created
  record Change(long revision, String key, @Nullable KeyValue now, @Nullable KeyValue before) {}

  private final List<NavigableMap<String, KeyValue>> states =
      new ArrayList<>(List.of(new TreeMap<>(), new TreeMap<>()));

  long revision() {
    return states.size() - 1L;
  }

  List<KeyValue> range(String from, String to, long revision) {
    return List.copyOf(states.get((int) revision).subMap(from, to).values());
  }

  void put(List<String> keys, String value, long lease) {
    long revision = revision() + 1;
    write(state -> {
      for (var key : keys) {
        var old = state.get(key);
        state.put(
            key,
            KeyValue.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setLease(lease)
                .setModRevision(revision)
                .setCreateRevision(old == null ? revision : old.getCreateRevision())
                .setVersion(old == null ? 1 : old.getVersion() + 1)
                .build());
      }
    });
  }

  void delete(Predicate<KeyValue> isMeant) {
    if (states.getLast().values().stream().anyMatch(isMeant)) {
      write(state -> state.values().removeIf(isMeant));
    }
  }

  void addEmptyRevision() {
    write(_ -> {});
  }

  private void write(Consumer<NavigableMap<String, KeyValue>> change) {
    var next = new TreeMap<>(states.getLast());
    change.accept(next);
    states.add(next);
  }

  /// The changes of the revisions from `first` to `last`, each in the order of their keys.
  List<Change> changes(long first, long last) {
    var changes = new ArrayList<Change>();
    for (long revision = first; revision <= last; revision++) {
      var before = states.get((int) revision - 1);
      var after = states.get((int) revision);
      var keys = new TreeSet<>(before.keySet());
      keys.addAll(after.keySet());
      for (var key : keys) {
        var now = after.get(key);
        if (now == null || now.getModRevision() == revision) {
          changes.add(new Change(revision, key, now, before.get(key)));
        }
      }
    }
    return changes;
  }
}
