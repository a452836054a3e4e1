package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.checks.ViolationException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Records transactions that read lists and append to them, and verifies that they are strictly
/// serializable (T1, T2, T6).
///
/// Each append is unique, so the final lists show the order of all writes of a key. Given that
/// order, every read shows which transactions come before and after the reading transaction.
/// Together with real time, these dependencies must not form a cycle. This finds lost updates,
/// write skew and partial reads (anomalies G0, G1, G-single and G2).
public final class TransactionHistory {
  private enum State {
    UNKNOWN,
    COMMITTED,
    ABORTED
  }

  /// A recorded transaction. The value that it appends to lists is its own number.
  public static final class Entry {
    private final int number;
    private final long begun;
    private final Map<String, List<Integer>> reads = new TreeMap<>();
    private final List<String> appends = new ArrayList<>();
    private State state = State.UNKNOWN;
    private long ended = Long.MAX_VALUE;

    private Entry(int number, long begun) {
      this.number = number;
      this.begun = begun;
    }

    public int number() {
      return number;
    }

    public void onRead(String key, List<Integer> list) {
      reads.put(key, List.copyOf(list));
    }

    /// Records that the transaction will append its number to a list that it has read.
    public void onAppend(String key) {
      appends.add(key);
    }

    /// Records that the transaction has committed.
    ///
    /// @param now the true time at which the client learns of the commit
    public void onCommitted(long now) {
      state = State.COMMITTED;
      ended = now;
    }

    public void onAborted() {
      state = State.ABORTED;
    }

    @Override
    public String toString() {
      return "%s (%s, reads %s, appends to %s)".formatted(number, state, reads, appends);
    }
  }

  private final List<Entry> entries = new ArrayList<>();

  /// Records that a transaction begins, and returns it.
  ///
  /// @param now the true time before the transaction's first request
  public Entry begin(long now) {
    var entry = new Entry(entries.size() + 1, now);
    entries.add(entry);
    return entry;
  }

  /// Verifies that the recorded transactions are strictly serializable.
  ///
  /// @param last the final lists by key
  public void verify(Map<String, List<Integer>> last) {
    last.forEach((key, list) ->
        check(
            list.stream().distinct().count() == list.size(),
            "T1",
            "a write took effect twice: %s holds %s",
            key,
            list));
    var effective = new ArrayList<Entry>();
    for (var entry : entries) {
      if (hasTakenEffect(entry, last)) {
        effective.add(entry);
      }
      entry.reads.forEach((key, list) -> checkPrefix(entry, key, list, listOf(key, last)));
    }
    new Graph(effective, last).requireNoCycle();
  }

  private static List<Integer> listOf(String key, Map<String, List<Integer>> last) {
    return last.getOrDefault(key, List.of());
  }

  private static boolean hasTakenEffect(Entry entry, Map<String, List<Integer>> last) {
    long found =
        entry.appends.stream().filter(key -> listOf(key, last).contains(entry.number)).count();
    check(
        found == 0 || found == entry.appends.size(),
        "T1",
        "only a part of a transaction took effect: %s",
        entry);
    check(
        found > 0 || entry.appends.isEmpty() || entry.state != State.COMMITTED,
        "T2",
        "a client heard of a commit that did not take effect: %s",
        entry);
    check(
        found == 0 || entry.state != State.ABORTED,
        "T2",
        "a client heard that a transaction was aborted, but it took effect: %s",
        entry);
    return found > 0 || (entry.appends.isEmpty() && entry.state == State.COMMITTED);
  }

  private static void checkPrefix(
      Entry entry, String key, List<Integer> list, List<Integer> whole) {
    check(
        list.size() <= whole.size() && whole.subList(0, list.size()).equals(list),
        "T6",
        "a read of %s saw %s, but the list is %s: %s",
        key,
        list,
        whole,
        entry);
  }

  /// The graph of dependencies between transactions. Each transaction is a node, and so is each
  /// moment at which a transaction ended. The moments form a chain, so that the real-time order
  /// needs few edges.
  private static final class Graph {
    private final List<Entry> entries;
    private final Map<Integer, Integer> nodes = new TreeMap<>();
    private final List<List<Integer>> edges = new ArrayList<>();

    Graph(List<Entry> entries, Map<String, List<Integer>> last) {
      this.entries = entries;
      for (var entry : entries) {
        nodes.put(entry.number, edges.size());
        edges.add(new ArrayList<>());
      }
      last.values().forEach(this::addWrites);
      for (var entry : entries) {
        entry.reads.forEach((key, list) -> addRead(entry, list, listOf(key, last)));
      }
      addTime();
    }

    private void add(int from, int to) {
      if (from != to) {
        edges.get(from).add(to);
      }
    }

    private int nodeOf(int number) {
      var node = nodes.get(number);
      if (node == null) {
        throw new ViolationException("T1", "no transaction wrote %s".formatted(number));
      }
      return node;
    }

    private void addWrites(List<Integer> list) {
      for (int i = 1; i < list.size(); i++) {
        add(nodeOf(list.get(i - 1)), nodeOf(list.get(i)));
      }
    }

    private void addRead(Entry reader, List<Integer> seen, List<Integer> whole) {
      int node = nodeOf(reader.number);
      if (!seen.isEmpty()) {
        add(nodeOf(seen.getLast()), node);
      }
      if (seen.size() < whole.size()) {
        add(node, nodeOf(whole.get(seen.size())));
      }
    }

    private void addTime() {
      var ended = new ArrayList<>(entries);
      ended.removeIf(entry -> entry.ended == Long.MAX_VALUE);
      ended.sort(Comparator.comparingLong(entry -> entry.ended));
      var moments = new TreeMap<Long, Integer>();
      int before = -1;
      for (var entry : ended) {
        int moment = edges.size();
        edges.add(new ArrayList<>());
        moments.put(entry.ended, moment);
        add(nodeOf(entry.number), moment);
        if (before >= 0) {
          add(before, moment);
        }
        before = moment;
      }
      for (var entry : entries) {
        var last = moments.lowerEntry(entry.begun);
        if (last != null) {
          add(last.getValue(), nodeOf(entry.number));
        }
      }
    }

    /// Checks that the dependency graph has no cycle, by removing nodes without predecessors until
    /// no such node is left.
    void requireNoCycle() {
      var predecessors = new int[edges.size()];
      edges.forEach(next -> next.forEach(to -> predecessors[to]++));
      var free = new ArrayDeque<Integer>();
      for (int node = 0; node < predecessors.length; node++) {
        if (predecessors[node] == 0) {
          free.add(node);
        }
      }
      int removed = 0;
      while (!free.isEmpty()) {
        removed++;
        for (int to : edges.get(free.remove())) {
          predecessors[to]--;
          if (predecessors[to] == 0) {
            free.add(to);
          }
        }
      }
      if (removed < edges.size()) {
        throw new ViolationException(
            "T6", "no serial order explains these transactions: " + cycle(predecessors));
      }
    }

    /// Finds a cycle of transactions for the error message. It walks backwards through the nodes
    /// that [#requireNoCycle] could not remove, until a node comes up twice.
    private List<Entry> cycle(int[] predecessors) {
      var before = new int[edges.size()];
      int node = -1;
      for (int from = 0; from < before.length; from++) {
        for (int to : edges.get(from)) {
          if (predecessors[from] > 0 && predecessors[to] > 0) {
            before[to] = from;
            node = to;
          }
        }
      }
      var seen = new ArrayList<Integer>();
      while (!seen.contains(node)) {
        seen.add(node);
        node = before[node];
      }
      return seen.subList(seen.indexOf(node), seen.size()).stream()
          .filter(each -> each < entries.size())
          .map(entries::get)
          .toList()
          .reversed();
    }
  }
}
