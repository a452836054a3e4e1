package io.quorate.simulation.lab;

import io.quorate.consensus.Input;
import io.quorate.consensus.Status;
import io.quorate.simulation.lab.Recording.Quorum;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Records the progress of replicas towards their quorums: first the votes for their election, and
/// then the acknowledgements of each entry from a client. Counting continues after a quorum is
/// reached, until the next count begins.
final class Quorums {
  /// The votes and acknowledgements that one replica has collected in one term.
  private static final class Count {
    final long term;
    final Set<Integer> supporters = new TreeSet<>();

    /// For each undecided log position, and for the position of the entry in `shown`, the nodes
    /// that hold it.
    final TreeMap<Long, Set<Integer>> holders = new TreeMap<>();

    /// The entry whose count of acknowledgements was recorded last.
    ReplicaView.@Nullable Held shown;

    Count(long term) {
      this.term = term;
    }

    Set<Integer> holdersOf(ReplicaView.Held held) {
      return holders.getOrDefault(held.entry().index(), new TreeSet<>());
    }
  }

  private final Names names;
  private final Map<ReplicaView, Count> counts = new LinkedHashMap<>();
  private final Map<ReplicaView, Quorum> latest = new LinkedHashMap<>();
  private final List<Quorum> recorded = new ArrayList<>();

  Quorums(Names names) {
    this.names = names;
  }

  /// Updates the counts of votes and acknowledgements after a step of a replica.
  ///
  /// @param replica the replica's state after the step
  void onStep(long at, ReplicaView replica, Status before, List<Input> inputs) {
    var leadership = replica.status().leadership();
    var count = counts.get(replica);
    if (count == null
        || count.term != leadership.term()
        || (before.leadership().leader() != null && leadership.leader() == null)
        || (leadership.leader() != null && !replica.leads(names))) {
      end(at, replica);
      count = new Count(leadership.term());
      counts.put(replica, count);
    }
    if (before.leadership().leader() == null) {
      countSupport(at, replica, count, inputs);
    } else if (replica.leads(names)) {
      if (count.shown == null && !count.supporters.isEmpty()) {
        countSupport(at, replica, count, inputs);
      }
      countHolders(at, replica, count, before.decided(), inputs);
    }
  }

  private void countSupport(long at, ReplicaView replica, Count count, List<Input> inputs) {
    var words = replica.words();
    for (var input : inputs) {
      if (input instanceof Input.Received(var from, var message)
          && replica.era().voters().contains(from)
          && words.supports(message, count.term)) {
        count.supporters.add(names.numberOf(from));
        var subject = "%s for %s".formatted(words.support(), words.term(count.term));
        int needed = needed(replica, replica.era().options().electing());
        add(at, replica, subject, count.supporters, needed);
      }
    }
  }

  /// Records which nodes hold the oldest client entry that was undecided before this step. If there
  /// is no such entry, it goes on counting the holders of the previous entry.
  private void countHolders(
      long at, ReplicaView replica, Count count, long decided, List<Input> inputs) {
    var undecided = replica.ofClientsAfter(decided);
    for (var held : undecided) {
      count.holders.putIfAbsent(held.entry().index(), new TreeSet<>());
    }
    for (var input : inputs) {
      if (input instanceof Input.Received(var from, var message)
          && replica.era().voters().contains(from)) {
        count.holders.forEach((index, holders) -> {
          if (replica.words().acknowledges(message, count.term, index)) {
            holders.add(names.numberOf(from));
          }
        });
      }
    }
    if (!undecided.isEmpty() && !count.holdersOf(undecided.getFirst()).isEmpty()) {
      count.shown = undecided.getFirst();
    }
    var shown = count.shown;
    if (shown != null) {
      count.holders.headMap(shown.entry().index()).clear();
      var subject = "Confirmed copies of “%s”".formatted(shown.label().text());
      int needed = needed(replica, replica.era().options().deciding());
      add(at, replica, subject, count.holdersOf(shown), needed);
    }
  }

  /// Returns the number of voters that form a quorum.
  ///
  /// @param chosen the quorum size in the era's options; 0 for a majority
  private static int needed(ReplicaView replica, int chosen) {
    return chosen > 0 ? chosen : replica.era().voters().size() / 2 + 1;
  }

  /// Ends a replica's current count of votes or acknowledgements, and records that the page no
  /// longer shows a count for it.
  void end(long at, ReplicaView replica) {
    counts.remove(replica);
    if (latest.remove(replica) != null) {
      recorded.add(new Quorum(at, replica.node, replica.group, "", List.of(), 0));
    }
  }

  private void add(long at, ReplicaView replica, String subject, Set<Integer> members, int needed) {
    var quorum = new Quorum(at, replica.node, replica.group, subject, List.copyOf(members), needed);
    var last = latest.put(replica, quorum);
    if (last == null
        || !last.subject().equals(subject)
        || !last.members().equals(quorum.members())) {
      recorded.add(quorum);
    }
  }

  List<Quorum> recorded() {
    return recorded;
  }
}
