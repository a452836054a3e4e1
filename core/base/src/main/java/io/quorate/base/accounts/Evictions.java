package io.quorate.base.accounts;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Closes the connections that keep other clients from getting room, and names them in the log.
final class Evictions {
  private static final long SECOND = 1_000_000_000;

  /// While memory is short, a client whose account exceeds its share is evicted if it leaves a
  /// response unread for longer than this.
  private static final long UNREAD_NANOS = 5 * SECOND;

  /// A connection that reads this many bytes within [#UNREAD_NANOS] is not closed. HTTP/2
  /// interleaves the responses of a connection, so on a busy node, hundreds of them may make
  /// progress while none completes.
  private static final long READING_BYTES = 1 << 20;

  /// Takes the place of [#UNREAD_NANOS] while the node is behind with a connection's input. The
  /// window updates with which an HTTP/2 client asks for more then wait behind its requests. The
  /// time is limited, because a client could keep the node behind on purpose.
  private static final long BEHIND_NANOS = 60 * SECOND;

  /// The time in which the calls of a closed connection usually end.
  private static final long RELEASE_NANOS = 2_000_000;

  /// The log of evictions repeats no line within this time, and gets at most [#MAX_LINES] different
  /// lines in it.
  private static final long LOG_NANOS = 60 * SECOND;

  private static final int MAX_LINES = 20;

  /// A point in time, with the values of [Client#listeningNanos] and [Client#sentBytes] at that
  /// time.
  private record Since(long nanos, long listeningNanos, long sentBytes) {}

  private final AccountTree tree;

  /// For each call with unread responses, the time at which its client last read part of them. The
  /// oldest time comes first.
  private final Map<Charge, Since> unreadSince = new LinkedHashMap<>();

  private final Set<String> logged = new TreeSet<>();
  private long nextRefusalLineAt = Long.MIN_VALUE;
  private boolean isSweepPlanned;
  private boolean isChoosing;
  private long count;

  Evictions(AccountTree tree) {
    this.tree = tree;
  }

  long count() {
    return count;
  }

  void onUnread(Charge charge, long more, long left) {
    if (more < 0) {
      unreadSince.remove(charge);
    }
    if (left > 0 && (more < 0 || left == more)) {
      beginWait(charge);
    }
  }

  private void beginWait(Charge charge) {
    var client = charge.client();
    unreadSince.put(
        charge, new Since(tree.ports().now(), client.listeningNanos(), client.sentBytes()));
  }

  /// Called when a call could not get memory. Schedules a search for clients that do not read their
  /// responses.
  void onShortage() {
    if (!isSweepPlanned) {
      isSweepPlanned = true;
      long dueAt = tree.ports().now() + SECOND;
      tree.ports().after(SECOND, () -> sweepIfAwake(dueAt));
    }
  }

  /// A node that has stood still has sent nothing meanwhile, so its clients first get time to read.
  private void sweepIfAwake(long dueAt) {
    if (tree.ports().now() - dueAt > SECOND) {
      tree.ports().after(SECOND, this::sweep);
    } else {
      sweep();
    }
  }

  /// Called when a call was refused because its account is too large. Logs who holds the most
  /// memory, unless that was logged recently.
  void onRefusal() {
    if (tree.ports().now() >= nextRefusalLineAt) {
      nextRefusalLineAt = tree.ports().now() + LOG_NANOS;
      log(
          "calls are refused, because clients hold %s MiB of memory: most is held by %s"
              .formatted(tree.bytes() >> 20, describe(largest(Account::bytes))));
    }
  }

  private void sweep() {
    isSweepPlanned = false;
    long now = tree.ports().now();

    for (var charge : List.copyOf(unreadSince.keySet())) {
      var since = requireNonNull(unreadSince.get(charge));
      if (now - since.nanos() < UNREAD_NANOS) {
        break;
      } else if (charge.client().sentBytes() - since.sentBytes() >= READING_BYTES) {
        unreadSince.remove(charge);
        beginWait(charge);
      } else if (hasHadTime(charge.client(), since) && tree.highestSmallLevel(charge, 0) == 0) {
        evict(charge.account(), "it has not read its responses for 5 s, and memory is short");
      }
    }
    tree.queue().checkProgress();
    if (tree.hasWaiters()) {
      tree.planWake(); // an account's share also grows when other accounts disappear
      onShortage();
    }
  }

  private static boolean hasHadTime(Client client, Since since) {
    boolean isBehind = client.wasBehindWithin(UNREAD_NANOS);
    return client.listeningNanos() - since.listeningNanos()
        >= (isBehind ? BEHIND_NANOS : UNREAD_NANOS);
  }

  /// Evicts the client that holds the most memory, in a later task. Further evictions follow until
  /// the accounts that are within their share have room again. Each eviction first waits for the
  /// memory of the previous one to become free.
  void evictLargest() {
    if (!isChoosing) {
      isChoosing = true;
      tree.ports().after(0, () -> evictAbove(tree.workingLimit() / 4 * 3));
    }
  }

  private void evictAbove(long bytes) {
    isChoosing = tree.keptBytes() > bytes;

    if (isChoosing) {
      evict(
          largest(Account::workingBytes),
          "it holds more memory than any other, and memory is short");
      tree.ports().after(RELEASE_NANOS, () -> evictAbove(tree.workingLimit() / 16 * 13));
    }
  }

  /// Evicts a connection of the account that has the most connections.
  void reduceConnections(long most) {
    var victim = largest(account -> (long) account.connections());
    evict(
        victim, "its account has the largest share of the %s that the node allows".formatted(most));
    // The connection counts as closed at once, so that the next eviction chooses another one.
    requireNonNull(victim.client()).onClosed();
  }

  /// Finds the connection to evict, by descending from the root into the largest child account on
  /// each level. Among connections of equal size, it takes the one that has been idle longest.
  Account largest(Function<Account, Long> size) {
    var order =
        Comparator.comparing(size)
            .thenComparingLong(each -> each.client() == null ? 0 : -each.client().usedAt());
    var account = tree.root();

    while (!account.children().isEmpty()) {
      account = Collections.max(account.children(), order);
    }
    return account;
  }

  private void evict(Account account, String why) {
    var client = account.client();

    if (client != null && !client.isEvicted()) {
      count++;
      client.evict();
      var what = client.isConnection() ? "closed a connection" : "ended a call";
      log("%s of %s, because %s".formatted(what, describe(account), why));
    }
  }

  private static String describe(Account connection) {
    var address = connection.parent();
    var user = address == null ? null : address.parent();
    var group = user == null ? null : user.parent();

    if (address == null || user == null || group == null) {
      return "the leases and sessions of the groups";
    }
    return (user.name().isEmpty() ? "a client" : "the user " + user.name())
        + (address.name().isEmpty() ? "" : " at " + address.name())
        + (group.name().equals(AccountTree.STRANGERS) ? "" : " in the group " + group.name());
  }

  private void log(String line) {
    if (logged.size() < MAX_LINES && logged.add(line)) {
      tree.ports().log(line);
      tree.ports().after(LOG_NANOS, () -> logged.remove(line));
    }
  }
}
