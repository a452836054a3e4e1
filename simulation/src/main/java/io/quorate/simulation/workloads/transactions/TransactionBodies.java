package io.quorate.simulation.workloads.transactions;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeResponse;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Keys;
import io.quorate.simulation.workloads.transactions.TransactionAttempt.Body;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The transactions of simulated clients, and the invariants of their keys.
///
/// | keys of each group | transactions |
/// | --- | --- |
/// | `l0` to `l3` | read lists and append to them |
/// | `b0`, `b1` | move money between accounts, and delete empty ones, or add to them without a read. The sum is always 0 |
/// | `job` | delete it in one group and put it in another. It is always in exactly one |
/// | `n1`, `n2`, … | are put once, in two groups, without being read |
/// | `q1`, `q2`, … | put an item, take the first or the last with a limited read, or delete the range |
/// | `c` | counts the items of the next group by additions. It always equals their number |
final class TransactionBodies {
  static final String JOB = "job";
  static final Keys LISTS = range("l", "m");

  private static final Keys ITEMS = range("q", "r");
  private static final String COUNT = "c";

  /// A range with all keys of these transactions.
  static final Keys ALL = range("b", "r");

  private static final int MAX_LISTS = 4;
  private static final int ACCOUNTS = 2;

  private final Draw draw;
  private final List<String> groups;

  /// The number of lists in each group. With few lists, transactions conflict more often.
  private final int lists;

  TransactionBodies(Draw draw, List<String> groups) {
    this.draw = draw;
    this.groups = groups;
    this.lists = 1 + draw.below(MAX_LISTS);
  }

  private static Keys range(String from, String to) {
    return new Keys(ByteString.copyFromUtf8(from), ByteString.copyFromUtf8(to));
  }

  static Keys single(String key) {
    return range(key, "");
  }

  /// Draws `count` different groups, in random order.
  List<String> someGroups(int count) {
    var chosen = new LinkedHashSet<String>();
    while (chosen.size() < count) {
      chosen.add(draw.pick(groups));
    }
    return List.copyOf(chosen);
  }

  /// Draws a transaction. It reads the same keys in each attempt.
  ///
  /// @param onPut takes the group and the key of a committed put that is never overwritten
  Body next(BiConsumer<String, String> onPut) {
    return switch (draw.below(21)) {
      case 0 -> transfer();
      case 1 -> audit();
      case 2 -> moveJob();
      case 3 -> findJob();
      case 4, 5 -> putPair(onPut);
      // These transactions use only the group `default`, so the client commits most of them with
      // etcd's API.
      case 6, 7, 8 -> useList(View.DEFAULT_GROUP);
      case 9 -> transferByAdditions();
      case 10, 11 -> putItem();
      case 12, 13 -> takeItems();
      case 14 -> deleteItems();
      default -> useLists(someGroups(1 + draw.below(groups.size())));
    };
  }

  private Body useLists(List<String> chosen) {
    return chosen.stream()
        .map(this::useList)
        .reduce((first, second) ->
            attempt -> first.run(attempt).then(done -> second.run(attempt).map(any -> Done.DONE)))
        .orElseThrow();
  }

  private Body useList(String group) {
    var key = "l" + draw.below(lists);
    boolean readsAll = draw.chance(0.3);
    boolean appends = draw.chance(0.6);
    return attempt ->
        attempt
            .read(group, readsAll ? LISTS : single(key))
            .map(found -> {
              var entry = attempt.entry();
              var value = values(found).getOrDefault(key, "");
              entry.onRead(group + "/" + key, list(value));
              if (readsAll) {
                listsIn(Collections.singletonMap(group, found)).forEach(entry::onRead);
              }
              if (appends) {
                entry.onAppend(group + "/" + key);
                attempt.put(group, key, value + "," + entry.number());
              }
              return Done.DONE;
            });
  }

  private Body transfer() {
    var two = someGroups(2);
    var key = "b" + draw.below(ACCOUNTS);
    return attempt ->
        attempt
            .read(two, single(key))
            .map(found -> {
              found.forEach((group, account) -> {
                int balance = money(account) + (group.equals(two.getFirst()) ? -1 : 1);
                if (balance == 0) {
                  attempt.delete(group, single(key));
                } else {
                  attempt.put(group, key, String.valueOf(balance));
                }
              });
              return Done.DONE;
            });
  }

  /// Moves money between any two accounts, which may be in the same group.
  private Body transferByAdditions() {
    var from = draw.pick(groups);
    var to = draw.pick(groups);
    int account = draw.below(ACCOUNTS);
    return attempt -> {
      attempt.add(from, "b" + account, -2);
      attempt.add(to, "b" + (account + 1) % ACCOUNTS, 2);
      return Promise.done();
    };
  }

  private static String counterOf(String group) {
    var all = SimulatedCluster.GROUPS;
    return all.get(Math.floorMod(all.indexOf(group) - 1, all.size()));
  }

  private Body putItem() {
    var group = draw.pick(groups);
    return attempt -> {
      attempt.put(group, "q" + attempt.entry().number(), "");
      attempt.add(counterOf(group), COUNT, 1);
      return Promise.done();
    };
  }

  private Body takeItems() {
    var group = draw.pick(groups);
    int limit = 1 + draw.below(2);
    boolean isDescending = draw.chance(0.5);
    return attempt ->
        attempt
            .read(group, ITEMS, limit, isDescending)
            .map(found -> {
              for (var key : values(found).keySet()) {
                attempt.delete(group, single(key));
                attempt.add(counterOf(group), COUNT, -1);
              }
              return Done.DONE;
            });
  }

  private Body deleteItems() {
    var group = draw.pick(groups);
    return attempt -> {
      attempt.delete(group, ITEMS);
      attempt.put(counterOf(group), COUNT, "0");
      return Promise.done();
    };
  }

  private Body audit() {
    return reading(range("b", "c"), found -> checkMoney(found, "a transaction"));
  }

  private Body findJob() {
    return reading(single(JOB), found -> checkJob(found, "a transaction"));
  }

  private Body reading(Keys keys, Consumer<Map<String, RangeResponse>> check) {
    var order = someGroups(groups.size());
    return attempt ->
        attempt.read(order, keys).map(found -> attempt.whenCommitted(() -> check.accept(found)));
  }

  private Body moveJob() {
    var two = someGroups(2);
    return attempt ->
        attempt
            .read(two, single(JOB))
            .map(found -> {
              if (jobs(found) == 1) {
                found.forEach((group, job) -> {
                  if (job.getCount() == 0) {
                    attempt.put(group, JOB, "");
                  } else {
                    attempt.delete(group, single(JOB));
                  }
                });
              }
              return Done.DONE;
            });
  }

  private Body putPair(BiConsumer<String, String> onPut) {
    var two = someGroups(2);
    return attempt -> {
      var key = "n" + attempt.entry().number();
      two.forEach(group -> attempt.put(group, key, "x"));
      return Promise.of(
          attempt.whenCommitted(() -> two.forEach(group -> onPut.accept(group, key))));
    };
  }

  // The methods below check the invariants of the transactions' keys.

  private static NavigableMap<String, String> values(RangeResponse found) {
    var values = new TreeMap<String, String>();
    found
        .getKvsList()
        .forEach(kv -> values.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    return values;
  }

  private static List<Integer> list(String value) {
    return Arrays.stream(value.split(",", -1)).skip(1).map(Integer::valueOf).toList();
  }

  /// Returns the lists that a read has found, by group and key, including the empty lists.
  ///
  /// @param found the response of each group, which must cover all lists of that group
  Map<String, List<Integer>> listsIn(Map<String, RangeResponse> found) {
    var all = new TreeMap<String, List<Integer>>();
    found.forEach((group, response) -> {
      var values = values(response);
      for (int i = 0; i < lists; i++) {
        all.put(group + "/l" + i, list(values.getOrDefault("l" + i, "")));
      }
    });
    return all;
  }

  private static int money(RangeResponse found) {
    return values(found).subMap("b", "c").values().stream().mapToInt(Integer::parseInt).sum();
  }

  private static long jobs(Map<String, RangeResponse> found) {
    return found.values().stream().filter(each -> values(each).containsKey(JOB)).count();
  }

  private static void checkMoney(Map<String, RangeResponse> found, String where) {
    int sum = found.values().stream().mapToInt(TransactionBodies::money).sum();
    check(sum == 0, "T6", "in %s, the accounts add up to %s instead of 0", where, sum);
  }

  private static void checkJob(Map<String, RangeResponse> found, String where) {
    check(jobs(found) == 1, "T6", "in %s, %s groups have the job", where, jobs(found));
  }

  /// Checks that a state of all groups keeps the invariants of the transactions.
  ///
  /// @param content all keys of all groups
  static void checkMoment(Map<String, RangeResponse> content, String where) {
    checkMoney(content, where);
    checkJob(content, where);
    for (var group : SimulatedCluster.GROUPS) {
      int items = values(requireNonNull(content.get(group))).subMap("q", "r").size();
      var count = values(requireNonNull(content.get(counterOf(group)))).getOrDefault(COUNT, "0");
      check(
          items == Integer.parseInt(count),
          "T6",
          "in %s, group %s has %s items, counted as %s",
          where,
          group,
          items,
          count);
    }
    var pairs = new TreeMap<String, Integer>();
    for (var found : content.values()) {
      for (var kv : found.getKvsList()) {
        var key = kv.getKey().toStringUtf8();
        if (key.startsWith("n")) {
          check(kv.getVersion() == 1, "T1", "%s was put %s times", key, kv.getVersion());
          pairs.merge(key, 1, Integer::sum);
        }
      }
    }
    pairs.forEach(
        (key, count) -> check(count == 2, "T1", "in %s, only one group has %s", where, key));
  }
}
