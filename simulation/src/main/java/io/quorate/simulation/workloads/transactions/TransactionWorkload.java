package io.quorate.simulation.workloads.transactions;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.SaveBackupRequest;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.GroupVersion;
import io.quorate.client.core.recipes.TransactionRetries;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.history.TransactionHistory;
import io.quorate.simulation.workloads.BackupCall;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.workloads.transactions.TransactionAttempt.Body;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// A workload of programs that run the transactions of [TransactionBodies] on the real core of the
/// Java client, while their connections fail. The programs also read outside transactions and at
/// read versions, a [FeedReader] follows all changes, and an operator saves backups.
public final class TransactionWorkload implements Workload {
  /// The time without faults after which no transaction may have left a lock or a decision record
  /// behind.
  private static final long REPAIR = 30 * SECOND;

  private final SimulatedCluster cluster;
  private final World world;
  private final Caller caller;
  private final Draw draw;
  private final TransactionBodies bodies;
  private final TransactionHistory history = new TransactionHistory();

  /// The typical pause between two transactions of a program. With short pauses, transactions
  /// conflict more often.
  private final long pause;

  private long until;
  private int committed;
  private int running;

  public TransactionWorkload(SimulatedCluster cluster, Draw draw, int clients) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.caller = cluster.root;
    this.draw = draw;
    this.bodies = new TransactionBodies(draw.split(), SimulatedCluster.GROUPS);
    this.pause = (long) (draw.magnitude(5, 100) * MILLISECOND);
    this.running = clients;
  }

  @Override
  public void prepare() {
    var calls = cluster.calls;
    calls.await(calls.put(cluster.serving(), GroupEntry.DEFAULT, TransactionBodies.JOB, ""));
  }

  @Override
  public void begin(long end) {
    until = end;
    for (int i = 0; i < running; i++) {
      new Program().next();
    }
    running++;
    new FeedReader(
            world,
            SimulatedClient.of(world, caller, draw.split()),
            draw.split(),
            end,
            () -> running--)
        .begin();
    world
        .timeline()
        .repeat(now() + draw.below(4 * SECOND), end, () -> draw.below(8 * SECOND), this::backUp);
  }

  /// Checks that no locks, prepared transactions or decisions are left (T8, T9), and that the
  /// history is strictly serializable.
  @Override
  public void finish() {
    world.runUntil(() -> running == 0 && unfinished().isEmpty(), SECOND / 10, REPAIR);
    check(running == 0, "T9", "%d programs do not end", running);
    check(unfinished().isEmpty(), "T9", "transactions are left: %s", unfinished());
    var last = cluster.content(SimulatedCluster.GROUPS);
    TransactionBodies.checkMoment(last, "the final state");
    history.verify(bodies.listsIn(last));
  }

  private List<String> unfinished() {
    return SimulatedCluster.GROUPS.stream()
        .flatMap(group -> cluster.stores(group).stream())
        .map(KvStore::transactions)
        .filter(left -> !left.isIdle())
        .map(left -> left.holding() + " and " + left.decisions())
        .toList();
  }

  @Override
  public Counts counts() {
    return new Counts(committed, 0, 0, 0);
  }

  private long now() {
    return world.timeline().now();
  }

  /// Checks that a restore point of the continuous backup contains each transaction completely or
  /// not at all (B2).
  public static void checkArchived(Map<String, RangeResponse> content) {
    TransactionBodies.checkMoment(content, "a moment of the archive");
  }

  /// Saves and restores a backup, which must fit into the history like a transaction that reads
  /// everything.
  private void backUp() {
    var entry = history.begin(now());
    var host = draw.pick(world.hosts());
    var call =
        new BackupCall(
            content -> {
              world.coverage().record("backup restored");
              TransactionBodies.checkMoment(content, "a backup");
              bodies.listsIn(content).forEach(entry::onRead);
              entry.onCommitted(host.trueTime());
            },
            why -> world.coverage().record("backup refused"));
    caller.open(
        host,
        BackupCall.METHOD,
        SaveBackupRequest.getDefaultInstance(),
        () -> call,
        StreamRpc.Requests::onEnd);
  }

  private final class Program {
    private final SimulatedClient client = SimulatedClient.of(world, caller, draw.split());
    private final TransactionInterference interference =
        new TransactionInterference(world, caller, draw.split());

    Program() {
      client.network().tap(interference);
    }

    void next() {
      client.later(draw.delay(pause), this::act);
    }

    private void act() {
      if (now() >= until) {
        client.close().whenEnded(() -> running--);
        return;
      }
      if (draw.chance(0.03)) {
        client.later(draw.delay(5 * MILLISECOND), () -> client.network().disturb(SECOND));
      }
      if (draw.chance(0.25)) {
        // This step reads two groups sequentially, outside a transaction. The second read must not
        // miss a transaction that the first read has shown.
        var two = bodies.someGroups(2);
        readLists(two.getFirst()).then(done -> readLists(two.getLast())).whenEnded(this::next);
      } else if (draw.chance(0.06)) {
        readAtVersion().whenEnded(this::next);
      } else {
        interference.takeFirstVersionRequest();
        var view = someView();
        var retries = new TransactionRetries(view, client.nanos());
        // A program with `begin()` makes its first attempt with a new buffer.
        var first = draw.chance(0.2) ? new BufferedTransaction() : retries.first();
        attempt(view, bodies.next(this::readOwnWrite), retries, first);
      }
    }

    private View someView() {
      var view = View.DEFAULT.within((long) (draw.magnitude(30, 3_000) * MILLISECOND));
      view = view.writingOnce(draw.chance(0.8));
      view = draw.chance(0.4) ? view.committingEarly() : view;
      return draw.chance(0.2)
          ? view.reading(draw.pick(List.of(ReadLevel.SEQUENTIAL, ReadLevel.EVENTUAL)))
          : view;
    }

    private View atAnyNode(String group) {
      return View.DEFAULT.within(SECOND).inGroup(group).only(draw.below(world.hosts().size()));
    }

    private void attempt(
        View view, Body body, TransactionRetries retries, BufferedTransaction buffer) {
      if (buffer.hasReservation()) {
        world.coverage().record("keys reserved");
        if (draw.chance(0.03)) {
          client.pause(draw.below(4 * SECOND));
        }
      }
      // An attempt at a read version has begun with the request for that version.
      long begun = Math.min(now(), interference.takeFirstVersionRequest());
      var attempt = new TransactionAttempt(client, view, buffer, history.begin(begun));
      var result = body.run(attempt).then(done -> attempt.commit(world));
      result
          .ended()
          .then(done -> client.call(view, buffer::release))
          .then(done -> result)
          .handle(
              isCommitted -> {
                if (isCommitted) {
                  committed++;
                  world.coverage().record("transaction committed");
                  next();
                } else {
                  retry(view, body, retries, buffer);
                }
              },
              why -> next());
    }

    private void retry(
        View view, Body body, TransactionRetries retries, BufferedTransaction failed) {
      client
          .call(view, task -> retries.afterConflict(task, failed))
          .handle(buffer -> attempt(view, body, retries, buffer), why -> next());
    }

    /// Reads some groups at a read version. It must fit into the history like a transaction that
    /// has ended with the answer, although the reads come later.
    private Promise<Done> readAtVersion() {
      var groups = bodies.someGroups(1 + draw.below(SimulatedCluster.GROUPS.size()));
      var entry = history.begin(now());
      return client
          .call(atAnyNode(groups.getFirst()), task -> GroupVersion.request(task, groups))
          .then(version -> {
            long answeredAt = now();
            return FeedReader.contentAt(client, version)
                .map(content -> {
                  world.coverage().record("read version");
                  if (groups.size() == SimulatedCluster.GROUPS.size()) {
                    TransactionBodies.checkMoment(content, "a read version");
                  }
                  bodies.listsIn(content).forEach(entry::onRead);
                  entry.onCommitted(answeredAt);
                  return Done.DONE;
                });
          });
    }

    private Promise<Done> readLists(String group) {
      var entry = history.begin(now());
      var request = TransactionBodies.LISTS.range().build();
      return client
          .call(atAnyNode(group), task -> KeyValueCalls.range(task, request))
          .map(found -> {
            bodies.listsIn(Collections.singletonMap(group, found)).forEach(entry::onRead);
            entry.onCommitted(now());
            return Done.DONE;
          });
    }

    private void readOwnWrite(String group, String key) {
      var request = TransactionBodies.single(key).range().build();
      client
          .call(
              atAnyNode(group).reading(ReadLevel.SEQUENTIAL),
              task -> KeyValueCalls.range(task, request))
          .handle(
              found ->
                  check(
                      found.getCount() == 1,
                      "K5",
                      "a client misses its own write of %s in group %s",
                      key,
                      group),
              why -> {});
    }
  }
}
