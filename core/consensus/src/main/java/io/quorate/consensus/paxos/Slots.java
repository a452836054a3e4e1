package io.quorate.consensus.paxos;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import java.util.ArrayList;
import java.util.List;

/// A range of slots.
///
/// @param last inclusive
public record Slots(long first, long last) {
  /// The codec of a list of slot ranges, which are in ascending order and do not adjoin each other.
  static final Codec<List<Slots>> LIST_CODEC =
      Codec.of(
          (runs, out) -> {
            out.varint(runs.size());
            for (var run : runs) {
              out.varint(run.first);
              out.varint(run.last);
            }
          },
          in -> {
            int count = in.size(2);
            var runs = new ArrayList<Slots>(count);
            long end = 0;
            for (int i = 0; i < count; i++) {
              var run = new Slots(in.count(), in.count());
              if (run.first <= end || run.last < run.first) {
                throw new MalformedException(run + " cannot follow slot " + end);
              }
              end = run.last;
              runs.add(run);
            }
            return List.copyOf(runs);
          });

  /// Returns the slots of these entries, which are in ascending order, as a list of ranges.
  static List<Slots> of(List<Entry> entries) {
    var runs = new ArrayList<Slots>();
    for (var entry : entries) {
      long slot = entry.index();
      if (!runs.isEmpty() && runs.getLast().last == slot - 1) {
        runs.set(runs.size() - 1, new Slots(runs.getLast().first, slot));
      } else {
        runs.add(new Slots(slot, slot));
      }
    }
    return List.copyOf(runs);
  }

  @Override
  public String toString() {
    return first == last ? String.valueOf(first) : first + "-" + last;
  }
}
