package io.quorate.store.command;

import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The groups that are being restored on the running cluster, or were restored there.
///
/// @param pending the groups that have replicas, but no name yet, by number
/// @param finished the numbers of the groups that have got their names. A replica that lags may
///   still lack a part of their data
public record Restores(
    SortedMap<Integer, RestoreStep.Begin> pending, NavigableSet<Integer> finished) {
  public static final Restores NONE = new Restores(new TreeMap<>(), new TreeSet<>());

  public Restores {
    pending = Collections.unmodifiableSortedMap(new TreeMap<>(pending));
    finished = Collections.unmodifiableNavigableSet(new TreeSet<>(finished));
  }

  /// Whether a group begins with the data of a snapshot.
  public boolean contains(int group) {
    return pending.containsKey(group) || finished.contains(group);
  }

  Restores withPending(RestoreStep.Begin begun) {
    var all = new TreeMap<>(pending);
    all.put(begun.group().number(), begun);
    return new Restores(all, finished);
  }

  Restores withFinished(int group) {
    var all = new TreeSet<>(finished);
    all.add(group);
    return new Restores(without(group).pending, all);
  }

  Restores without(int group) {
    var stillPending = new TreeMap<>(pending);
    var stillFinished = new TreeSet<>(finished);
    stillPending.remove(group);
    stillFinished.remove(group);
    return new Restores(stillPending, stillFinished);
  }

  static final Codec<Restores> CODEC =
      Codec.of(
          (restores, out) -> {
            out.list(restores.pending.values(), RestoreStep.Begin.CODEC::write);
            out.list(restores.finished, (group, to) -> to.u32(group));
          },
          in -> {
            var pending = new TreeMap<Integer, RestoreStep.Begin>();
            in.list(1, RestoreStep.Begin.CODEC::read)
                .forEach(begun -> pending.put(begun.group().number(), begun));
            return new Restores(pending, new TreeSet<>(in.list(Integer.BYTES, WireReader::u32)));
          });
}
