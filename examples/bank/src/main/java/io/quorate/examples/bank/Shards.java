package io.quorate.examples.bank;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SoftwareTransaction;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Spreads the branches over groups, the *shards*, and moves them while they are in use.
///
/// Each shard has the [Route] of its branches, and every transaction reads it there. So a payment
/// that a move overtakes meets a conflict, and `default` takes no part in payments. A shard keeps
/// the route of a branch that has left it, which leads other programs to the new place.
final class Shards {
  static final String BRANCHES = "branch/";
  static final String DATA = "data/";

  /// The keys in `default` whose values are the names of all shards.
  static final KeyRange DIRECTORY = KeyRange.prefix("shard/");

  private static final String ROUTES = "route/";

  /// The keys that one transaction moves. A transaction may have 128 writes in each group.
  private static final int KEYS_PER_STEP = 100;

  private final QuorateClient quorate;

  /// The shard in which each branch was last found. It may be outdated.
  private final Map<String, String> hints = new ConcurrentHashMap<>();

  Shards(QuorateClient quorate) {
    this.quorate = quorate;
  }

  /// Creates a shard and lists it, unless it exists.
  ///
  /// @param protocol `raft`, `paxos` or `zab`; empty for the protocol of the group `default`
  void create(String name, String protocol) {
    try {
      quorate.groups().create(name, protocol);
    } catch (QuorateException e) {
      if (!e.code().equals("ALREADY_EXISTS")) {
        throw e;
      }
      for (var group : quorate.groups().list()) {
        if (group.name().equals(name)
            && !protocol.isEmpty()
            && !group.protocol().equals(protocol)) {
          throw new BankException(
              "%s is already open, with the protocol %s".formatted(name, group.protocol()));
        }
      }
    }
    quorate.put(DIRECTORY.key() + name, name);
  }

  /// Places a new branch in a shard.
  ///
  /// @return false if the branch exists
  boolean place(SoftwareTransaction transaction, String branch, String shard) {
    if (transaction.get(BRANCHES + branch).isPresent()) {
      return false;
    }
    transaction.put(BRANCHES + branch, shard);
    transaction.in(shard).put(ROUTES + branch, Route.allIn(shard).encode());
    return true;
  }

  /// Reads the route of a branch. The transaction is committed only if that route still holds.
  Route route(SoftwareTransaction transaction, String branch) {
    var shard = hints.get(branch);
    if (shard == null) {
      shard =
          transaction
              .get(BRANCHES + branch)
              .map(found -> found.value().toString())
              .orElseThrow(() -> new BankException("there is no branch " + branch));
    }
    // With stale reads, a route may be missing or lead in a circle. `atomically` then notices that
    // the reads were stale, and runs the function again instead of passing its exception on.
    for (var visited = new HashSet<String>(); visited.add(shard); ) {
      var route =
          Route.decode(transaction.in(shard).get(ROUTES + branch).orElseThrow().value().toString());
      if (route.groups().contains(shard)) {
        hints.put(branch, shard);
        return route;
      }
      shard = route.to();
    }
    throw new IllegalStateException("the routes of %s lead in a circle".formatted(branch));
  }

  /// Moves the next keys of a branch to a shard, and advances the route in the same transaction. So
  /// a crash leaves a valid route, from which any program can continue.
  ///
  /// @return whether the whole branch is in that shard now
  boolean moveSome(String branch, String shard) {
    return quorate.atomically(transaction -> {
      var route = route(transaction, branch);
      if (route.equals(Route.allIn(shard))) {
        return true;
      } else if (route.groups().size() > 1 && !route.to().equals(shard)) {
        throw new BankException(
            "%s is moving to %s: finish that move first".formatted(branch, route.to()));
      }
      var source = transaction.in(route.from());
      var target = transaction.in(shard);
      var all = KeyRange.prefix(DATA + branch + "/");
      var next = source.get(Query.of(all).limit(KEYS_PER_STEP));
      next.forEach(each -> target.put(Put.of(each.key(), each.value())));
      boolean isLast = next.size() < KEYS_PER_STEP;
      var advanced =
          isLast
              ? Route.allIn(shard)
              : new Route(route.from(), shard, next.getLast().key().toString());
      source.delete(
          isLast ? all : KeyRange.between(all.key(), ByteSequence.of(advanced.lastMoved() + "\0")));
      source.put(ROUTES + branch, advanced.encode());
      target.put(ROUTES + branch, advanced.encode());
      if (isLast) {
        transaction.put(BRANCHES + branch, shard);
      }
      return isLast;
    });
  }
}
