package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import java.util.ArrayList;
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
/// @param earlierEras for each finished group that has replaced another: an upper bound for the
///   total number of eras of all its predecessors. The terms of the restored group are higher than
///   the terms of those eras
public record Restores(
    SortedMap<Integer, RestoreStep.Begin> pending,
    NavigableSet<Integer> finished,
    SortedMap<Integer, Integer> earlierEras) {
  public static final Restores NONE =
      new Restores(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());

  public Restores {
    pending = Collections.unmodifiableSortedMap(new TreeMap<>(pending));
    finished = Collections.unmodifiableNavigableSet(new TreeSet<>(finished));
    earlierEras = Collections.unmodifiableSortedMap(new TreeMap<>(earlierEras));
  }

  /// Whether a group is being restored or was restored, and so begins with the data of a snapshot.
  public boolean contains(int group) {
    return pending.containsKey(group) || finished.contains(group);
  }

  public int erasBefore(int group) {
    return earlierEras.getOrDefault(group, 0);
  }

  Restores withPending(RestoreStep.Begin begun) {
    var all = new TreeMap<>(pending);
    all.put(begun.group().number(), begun);
    return new Restores(all, finished, earlierEras);
  }

  Restores withFinished(int group, int erasBefore) {
    var all = new TreeSet<>(finished);
    all.add(group);
    var eras = new TreeMap<>(earlierEras);
    if (erasBefore > 0) {
      eras.put(group, erasBefore);
    }
    return new Restores(without(group).pending, all, eras);
  }

  Restores without(int group) {
    var stillPending = new TreeMap<>(pending);
    var stillFinished = new TreeSet<>(finished);
    stillPending.remove(group);
    stillFinished.remove(group);
    var eras = new TreeMap<>(earlierEras);
    eras.remove(group);
    return new Restores(stillPending, stillFinished, eras);
  }

  /// In the encoding, a finished group's number is followed by its negated count of earlier eras,
  /// if it has any. Such a count needs [io.quorate.base.FeatureLevel#CONTINUED_TERMS].
  static final Codec<Restores> CODEC =
      Codec.of(
          (restores, out) -> {
            out.list(restores.pending.values(), RestoreStep.Begin.CODEC::write);
            var numbers = new ArrayList<Integer>();
            for (int group : restores.finished) {
              numbers.add(group);
              if (restores.erasBefore(group) > 0) {
                numbers.add(-restores.erasBefore(group));
              }
            }
            out.list(numbers, (number, to) -> to.u32(number));
          },
          in -> {
            var pending = new TreeMap<Integer, RestoreStep.Begin>();
            in.list(1, RestoreStep.Begin.CODEC::read)
                .forEach(begun -> pending.put(begun.group().number(), begun));
            var finished = new TreeSet<Integer>();
            var eras = new TreeMap<Integer, Integer>();
            for (int number : in.list(Integer.BYTES, WireReader::u32)) {
              if (number > 0 || finished.isEmpty()) {
                finished.add(number);
              } else {
                eras.put(finished.last(), -number);
              }
            }
            return new Restores(pending, finished, eras);
          });
}
