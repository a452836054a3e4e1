package io.quorate.simulation;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.watch.ViolationException.check;

import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.SaveBackupRequest;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.TransactionRetries;
import io.quorate.node.rpc.StreamRpc;
import io.quorate.simulation.TransactionAttempt.Body;
import io.quorate.simulation.history.TransactionHistory;
import io.quorate.store.request.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Programs that run a [TransactionWorkload] on the real core of the client, while their
/// connections fail. They also read without transactions, and an operator saves backups.
final class TransactionClients {
  private final World<Outcome> world;
  private final Caller caller;
  private final Draw draw;
  private final TransactionWorkload workload;
  private final TransactionHistory history = new TransactionHistory();

  /// With short pauses, transactions conflict more often.
  private final long pause;

  private long until;
  private int committed;
  private int running;

  TransactionClients(World<Outcome> world, Caller caller, Draw draw, List<String> groups) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.workload = new TransactionWorkload(draw.split(), groups);
    this.pause = (long) (draw.magnitude(5, 100) * MILLISECOND);
  }

  void begin(int clients, long end) {
    until = end;
    running = clients;
    for (int i = 0; i < clients; i++) {
      new Program().next();
    }
    world
        .timeline()
        .repeat(now() + draw.below(4 * SECOND), end, () -> draw.below(8 * SECOND), this::backUp);
  }

  /// Whether all programs have closed their clients.
  boolean areOver() {
    return running == 0;
  }

  int committed() {
    return committed;
  }

  private long now() {
    return world.timeline().now();
  }

  /// A backup has to fit into the history like a transaction that reads everything.
  private void backUp() {
    var entry = history.begin(now());
    var host = draw.pick(world.hosts());
    var call =
        new BackupCall(
            content -> {
              world.coverage().record("backup restored");
              TransactionWorkload.checkMoment(content, "a backup");
              workload.listsIn(content).forEach(entry::onRead);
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

    Program() {
      client.network().tap(new TransactionInterference(world, caller, draw.split()));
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
        // The second read must not miss what the first one has shown.
        var two = workload.someGroups(2);
        readLists(two.getFirst()).then(done -> readLists(two.getLast())).whenEnded(this::next);
      } else {
        attempt(
            someView(),
            workload.next(this::readOwnWrite),
            new TransactionRetries(client.nanos()),
            new BufferedTransaction());
      }
    }

    private View someView() {
      var view = View.DEFAULT.within((long) (draw.magnitude(30, 3_000) * MILLISECOND));
      view = draw.chance(0.3) ? view.writingOnce() : view;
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
      var attempt = new TransactionAttempt(client, view, buffer, history.begin(now()));
      var result = body.run(attempt).then(done -> attempt.commit(world));
      result
          .ended()
          .then(done -> client.call(view, buffer::release))
          .then(done -> result)
          .handle(
              isCommitted -> {
                if (isCommitted) {
                  committed++;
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

    private Promise<Done> readLists(String group) {
      var entry = history.begin(now());
      var request = TransactionWorkload.LISTS.range().build();
      return client
          .call(atAnyNode(group), task -> KeyValueCalls.range(task, request))
          .map(found -> {
            workload.listsIn(Collections.singletonMap(group, found)).forEach(entry::onRead);
            entry.onCommitted(now());
            return Done.DONE;
          });
    }

    private void readOwnWrite(String group, String key) {
      var request = TransactionWorkload.single(key).range().build();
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

  /// @param last the final content of each group
  void verify(Map<String, RangeResponse> last) {
    TransactionWorkload.checkMoment(last, "the final state");
    history.verify(workload.listsIn(last));
  }
}
