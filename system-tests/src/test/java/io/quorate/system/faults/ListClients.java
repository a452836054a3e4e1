package io.quorate.system.faults;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SoftwareTransaction;
import io.quorate.simulation.history.TransactionHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Clients that read lists in several groups and append to some of them, and the history of what
/// they see. Most transactions read several lists and append to one, so write skew would show as a
/// cycle in the history.
final class ListClients {
  private static final String PREFIX = "list/";

  /// After this number of commits, clients begin new lists, so that reads stay short.
  private static final int COMMITS = 100;

  private final List<String> groups;
  private final TransactionHistory history = new TransactionHistory();
  private final AtomicInteger committed = new AtomicInteger();
  private volatile boolean isOver;

  ListClients(List<String> groups) {
    this.groups = groups;
  }

  int committed() {
    return committed.get();
  }

  void stop() {
    isOver = true;
  }

  /// Acts as one client until [#stop].
  void work(QuorateClient client, Random random) {
    while (!isOver) {
      var chosen = new ArrayList<>(groups);
      Collections.shuffle(chosen, random);
      var key = PREFIX + committed.get() / COMMITS;
      if (random.nextInt(5) == 0) {
        chosen.forEach(group -> read(client.inGroup(group), group, key));
      } else {
        int reads = 1 + random.nextInt(chosen.size());
        append(client, chosen.subList(0, reads), random.nextInt(3) == 0 ? reads : 1, key);
      }
    }
  }

  private synchronized TransactionHistory.Entry begin() {
    return history.begin(System.nanoTime());
  }

  /// Reads without a transaction, as etcd clients do.
  private void read(QuorateClient client, String group, String key) {
    var entry = begin();
    try {
      entry.onRead(group + "/" + key, list(client.get(key).stream()));
      entry.onCommitted(System.nanoTime());
    } catch (QuorateException e) {
      // No node could answer.
    }
  }

  /// @param appends to how many of the lists it appends
  private void append(QuorateClient client, List<String> chosen, int appends, String key) {
    var runs = new ArrayList<TransactionHistory.Entry>();
    try {
      client.atomically(transaction -> {
        if (!runs.isEmpty()) {
          runs.getLast().onAborted();
        }
        runs.add(begin());
        for (int i = 0; i < chosen.size(); i++) {
          append(transaction, runs.getLast(), chosen.get(i), key, i < appends);
        }
        return true;
      });
      runs.getLast().onCommitted(System.nanoTime());
      committed.incrementAndGet();
    } catch (QuorateException.Refused e) {
      runs.getLast().onAborted();
    } catch (QuorateException e) {
      // The outcome is unknown, but the transaction took effect either in all groups or in none.
    }
  }

  private static void append(
      SoftwareTransaction transaction,
      TransactionHistory.Entry entry,
      String group,
      String key,
      boolean appends) {
    var list = list(transaction.in(group).get(key).stream());
    entry.onRead(group + "/" + key, list);
    if (appends) {
      entry.onAppend(group + "/" + key);
      var longer = Stream.concat(list.stream(), Stream.of(entry.number()));
      transaction.in(group).put(key, String.join(",", longer.map(String::valueOf).toList()));
    }
  }

  private static List<Integer> list(Stream<KeyValue> found) {
    return found
        .flatMap(each -> Arrays.stream(each.value().toString().split(",")))
        .map(Integer::valueOf)
        .toList();
  }

  /// Checks the history when all clients have ended.
  void verify(QuorateClient client) {
    Map<String, List<Integer>> last =
        client.atomically(transaction -> {
          var lists = new TreeMap<String, List<Integer>>();
          for (var group : groups) {
            for (var found : transaction.in(group).get(KeyRange.prefix(ByteSequence.of(PREFIX)))) {
              lists.put(group + "/" + found.key(), list(Stream.of(found)));
            }
          }
          return lists;
        });
    history.verify(last);
  }
}
