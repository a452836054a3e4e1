package io.quorate.simulation.workloads.keys;

import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Consistency.Level;
import io.quorate.simulation.history.KvAnswer;
import io.quorate.simulation.history.KvRequest;
import io.quorate.simulation.history.KvRequest.Condition;
import io.quorate.simulation.history.KvRequest.Delete;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.KvRequest.Range;
import io.quorate.simulation.history.KvRequest.Step;
import io.quorate.simulation.history.KvRequest.Target;
import io.quorate.simulation.world.Draw;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Draws requests that use only a few keys, so that clients contend. Some keys are never written
/// together with others, so that the history of each can be checked separately. The remaining keys
/// are also written in transactions.
public final class KvRequests {
  /// The range that contains all keys.
  private static final Keys ALL = new Keys("k", "t");

  private final Draw draw;
  private final List<String> single = new ArrayList<>();
  private final List<String> shared = new ArrayList<>();

  /// The probability that a call uses one of the keys that are never written together with others.
  private final double often;

  private int nextValue;

  /// The highest revision in any response.
  private long newest = 1;

  /// Draws the keys that the requests will use.
  ///
  /// @param calls the approximate number of calls in the run
  public KvRequests(Draw draw, double calls) {
    this.draw = draw;
    int keys = 1 + draw.below(5);
    for (int i = 0; i < keys; i++) {
      shared.add("k" + i);
    }
    // The probability of using a key in `single` is chosen to limit the number of calls per key,
    // because the linearizability search can only handle short histories.
    this.often = Math.min(0.5, 1_000 / calls);
    keys = 1 + draw.below(2);
    for (int i = 0; i < keys; i++) {
      single.add("s" + i);
    }
  }

  List<String> singleKeys() {
    return single;
  }

  public void onRevision(long revision) {
    newest = Math.max(newest, revision);
  }

  /// Reads all keys.
  static KvRequest all() {
    return KvRequest.read(new Range(ALL, 0, 0), Consistency.LINEARIZABLE);
  }

  boolean drawsSingle() {
    return draw.chance(often);
  }

  String singleKey() {
    return draw.pick(single);
  }

  /// Returns a unique value. Some values are large, so that few log entries fit into a replication
  /// window.
  private String value() {
    return "v" + nextValue++ + "x".repeat(draw.chance(0.05) ? draw.below(5_000) : 0);
  }

  /// Draws a consistency level.
  ///
  /// @param weaker the probability of a level other than linearizable, or of metadata that
  ///   explicitly ask for linearizable
  private Consistency level(double weaker) {
    if (!draw.chance(weaker)) {
      return Consistency.LINEARIZABLE;
    }
    return switch (draw.below(5)) {
      case 0 -> new Consistency(Level.LINEARIZABLE, 1, 0);
      case 1 -> new Consistency(Level.SEQUENTIAL, Math.max(0, newest - draw.below(3)), 0);
      case 2 -> new Consistency(Level.BOUNDED, 0, draw.delay(200_000_000));
      default -> Consistency.EVENTUAL;
    };
  }

  public Put put(String key) {
    return new Put(key, value(), draw.chance(0.3));
  }

  /// Reads one key.
  public KvRequest get(String key) {
    return KvRequest.read(new Range(Keys.one(key), 0, 0), level(0.3));
  }

  public Delete delete(String key) {
    return new Delete(Keys.one(key), draw.chance(0.5));
  }

  /// Puts a value if the key is unchanged, and reads the key otherwise.
  KvRequest swap(String key, KvAnswer found) {
    return new KvRequest(
        List.of(condition(key, found)),
        List.of(put(key)),
        List.of(new Range(Keys.one(key), 0, 0)),
        Consistency.LINEARIZABLE);
  }

  private Condition condition(String key, KvAnswer found) {
    var of = found.found().filter(kv -> kv.key().equals(key)).findFirst().orElse(null);
    return new Condition(key, draw.pick(List.of(Target.values())), of);
  }

  // The requests below use the keys that are also written in transactions.

  /// Reads a range, sometimes with a limit.
  private Range range() {
    var keys =
        draw.chance(0.6)
            ? new Keys("k", "l")
            : new Keys("k" + draw.below(shared.size()), "k" + (1 + draw.below(shared.size())));
    return new Range(keys, draw.chance(0.4) ? 1 + draw.below(3) : 0, 0);
  }

  public KvRequest ranged() {
    return KvRequest.read(range(), level(0.3));
  }

  /// Reads an old revision.
  public KvRequest readOld() {
    var range = range();
    long at = Math.max(1, newest - draw.below(10));
    return KvRequest.read(new Range(range.keys(), range.limit(), at), level(0.5));
  }

  /// Several reads in one transaction.
  KvRequest reads() {
    return new KvRequest(List.of(), List.of(range(), range()), List.of(), level(0.3));
  }

  public KvRequest deleteSome() {
    return KvRequest.of(new Delete(range().keys(), draw.chance(0.5)));
  }

  public String sharedKey() {
    return draw.pick(shared);
  }

  /// Returns a request that reads all keys that are written in transactions.
  public KvRequest readShared() {
    return KvRequest.read(new Range(new Keys("k", "l"), 0, 0), level(0.7));
  }

  /// A transaction that changes some keys if other keys are unchanged.
  public KvRequest transaction(KvAnswer found) {
    var conditions = new TreeMap<String, Condition>();
    for (int i = draw.below(4); i > 0; i--) {
      var key = sharedKey();
      conditions.put(key, condition(key, found));
    }
    return new KvRequest(
        List.copyOf(conditions.values()),
        branch(0.3),
        conditions.isEmpty() ? List.of() : branch(0.7),
        Consistency.LINEARIZABLE);
  }

  /// Draws the operations of one branch of a transaction.
  ///
  /// @param reads the probability that the branch only reads
  private List<Step> branch(double reads) {
    var steps = new ArrayList<Step>();
    steps.add(range());
    if (!draw.chance(reads)) {
      for (var key : shared) {
        if (draw.chance(0.5)) {
          steps.add(draw.chance(0.6) ? put(key) : delete(key));
        }
      }
      steps.add(range());
    }
    return List.copyOf(steps);
  }

  /// Draws a revision for a compaction.
  long compaction() {
    return Math.max(1, newest - draw.below(20));
  }

  boolean physically() {
    return draw.chance(0.3);
  }
}
