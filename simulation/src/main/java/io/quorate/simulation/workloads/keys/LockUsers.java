package io.quorate.simulation.workloads.keys;

import static io.quorate.client.core.Loop.FOREVER;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;

import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnResponse;
import io.quorate.client.core.Promise;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Acquisition;
import io.quorate.client.core.recipes.Hold;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.LockQueue;
import io.quorate.client.core.recipes.Permits;
import io.quorate.simulation.history.LockHistory;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The threads of all [ClientProgram]s that wait for locks or hold them. This class checks the
/// invariants that depend on time, and a [LockHistory] checks those that depend on revisions.
final class LockUsers {
  /// The usual interval between two steps of a holder.
  private static final long STEP = SECOND / 10;

  private static final int THREADS = 2;

  /// The earliest true time at which a client may report a lease as lost, and at which a node may
  /// expire it, as shares of the TTL. Both allow for the greatest drift of the clocks.
  private static final double EARLIEST_LOSS = 0.87;

  private static final double EARLIEST_EXPIRY = 0.97;

  /// A lock, election or semaphore that the threads compete for.
  ///
  /// @param weight the weight of one holder. The weights of all holders of one name may add up to
  ///   at most [#CAPACITY]
  private record Target(String name, Acquirable acquirable, int weight) {}

  private static final int CAPACITY = 100;
  private static final List<Target> TARGETS =
      List.of(
          new Target("a", LockQueue.ofLock("a", false), CAPACITY),
          new Target("a", LockQueue.ofLock("a", true), 1),
          new Target("b", LockQueue.ofElection("b"), CAPACITY),
          new Target("c", new Permits("c", 2), CAPACITY / 2));

  private final World world;
  private final Draw draw;
  private final boolean hasSoundClocks;
  private final LockHistory history = new LockHistory();
  private final List<User> users = new ArrayList<>();

  /// The two locks, elections or semaphores that this run uses. There are only two, so that the
  /// threads compete.
  private final List<Target> targets;

  private int begun;

  /// Draws the locks that the run's threads compete for.
  ///
  /// @param hasSoundClocks whether no clock of a node jumps
  LockUsers(World world, Draw draw, boolean hasSoundClocks) {
    this.world = world;
    this.draw = draw;
    this.hasSoundClocks = hasSoundClocks;
    this.targets = List.of(TARGETS.getFirst(), draw.pick(TARGETS));
  }

  /// Requests a lock, unless all threads of the program are busy.
  void act(ClientProgram program) {
    if (users.stream().filter(each -> each.program.equals(program)).count() < THREADS) {
      var user = new User(program, draw.pick(targets));
      users.add(user);
      user.acquire();
    }
  }

  boolean areIdle() {
    return users.isEmpty();
  }

  /// Checks that each holder that is not paused is notified of the loss of its lock before its
  /// lease can expire (K1).
  void checkHolders() {
    for (var each : users) {
      if (each.believesToHold()) {
        check(
            each.leaseAge() < EARLIEST_EXPIRY,
            "K1",
            "%s was not told that its lease may expire",
            each.seen);
      }
    }
  }

  /// Verifies the lock history at the end of the run.
  ///
  /// @param remaining the lock keys that still exist
  void verify(List<String> remaining) {
    history.verify(hasSoundClocks, remaining);
  }

  private final class User implements TrustedLease.User {
    private final ClientProgram program;
    private final SimulatedClient client;
    private final Target target;
    private final String name = "#" + ++begun;
    private final LockHistory.Acquisition seen;
    private @Nullable Hold hold;
    private boolean isTold;

    /// Whether an operator may have deleted this thread's lock key.
    private boolean isBroken;

    User(ClientProgram program, Target target) {
      this.program = program;
      this.client = program.client();
      this.target = target;
      this.seen = history.begin(target.name, name);
    }

    void acquire() {
      long limit = draw.chance(0.6) ? FOREVER : draw.chance(0.3) ? 0 : draw.delay(3 * STEP);
      var view = program.view();
      long usual = view.timeout() + view.retryFor();
      long bound =
          Math.max(limit + Acquisition.GRACE, limit == 0 || client.core().isUnused() ? usual : 0);
      boolean waits = heldWeight() + target.weight > CAPACITY;
      var task = program.interruptible(client.core().begin(view));
      client
          .endingWithin(bound, target.acquirable.acquire(task, program.claim(), limit))
          .handle(
              held -> held.ifPresentOrElse(each -> onHeld(each, waits), this::end), why -> end());
    }

    /// Returns whether this thread believes that it holds its lock. A paused holder cannot be
    /// notified of a loss, but it must find the lock lost when it asks.
    boolean believesToHold() {
      return hold != null && (client.isPaused() ? hold.isHeld() : !isTold);
    }

    double leaseAge() {
      return program.traffic().ageOf(Objects.requireNonNull(hold).lease().id());
    }

    private int heldWeight() {
      return users.stream()
          .filter(each ->
              each.target.name.equals(target.name) && each.believesToHold() && !each.isBroken)
          .mapToInt(each -> each.target.weight)
          .sum();
    }

    private void onHeld(Hold held, boolean hasWaited) {
      hold = held;
      held.listen(this);
      check(
          !hasSoundClocks || heldWeight() <= CAPACITY,
          "L4",
          "%s holds %s beside others",
          seen,
          target.name);
      seen.onToken(held.token());
      if (target.weight == CAPACITY) {
        seen.onFirst(program.traffic().lastRevision());
      }
      if (hasWaited) {
        world.coverage().record(program.usesEtcd() ? "lock passed on" : "lock passed on by a node");
      }
      if (draw.chance(0.1)) {
        breakLock(held);
      }
      work(held, draw.below(4));
    }

    private void breakLock(Hold held) {
      isBroken = true;
      var deletion =
          RequestOp.newBuilder()
              .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(held.key()))
              .build();
      client
          .call(ClientProgram.VIEW, task -> held.guard(task, deletion))
          .handle(response -> seen.onMissing(response.getHeader().getRevision()), why -> {});
    }

    @Override
    public void onLost() {
      check(!isTold, "K1", "%s is told twice", seen);
      isTold = true;
      boolean isOld = leaseAge() >= EARLIEST_LOSS;
      seen.onLoss(!isOld && !isBroken && !program.isClosing());
      if (isOld) {
        world.coverage().record("lock lost by the client's clock");
      }
    }

    /// Does guarded operations, and then releases the lock.
    private void work(Hold held, int operations) {
      if (operations == 0) {
        end();
        held.release();
        return;
      }
      long ttl = held.lease().ttl();
      client.later(
          draw.delay(draw.chance(0.03) ? ttl : STEP),
          () -> {
            operate(held).whenEnded(() -> work(held, operations - 1));
            if (draw.chance(0.03)) {
              client.pause(draw.below(2 * ttl));
            }
          });
    }

    private Promise<TxnResponse> operate(Hold held) {
      var data = bytes("data/" + target.name);
      var operation =
          draw.chance(0.6)
              ? RequestOp.newBuilder()
                  .setRequestPut(PutRequest.newBuilder().setKey(data).setValue(bytes(name)))
              : RequestOp.newBuilder().setRequestRange(Keys.single(data).range());
      var result = client.call(program.view(), task -> held.guard(task, operation.build()));
      result.handle(this::onOperation, why -> {});
      return result;
    }

    private void onOperation(TxnResponse response) {
      long revision = response.getHeader().getRevision();
      if (response.getSucceeded()) {
        seen.onGuarded(revision);
        for (var found : response.getResponses(0).getResponseRange().getKvsList()) {
          history.onWrite(found.getValue().toStringUtf8(), found.getModRevision());
        }
      } else if (response.hasHeader()) {
        world.coverage().record("guarded operation refused");
        seen.onMissing(revision);
      }
    }

    private void end() {
      seen.onEnd();
      users.remove(this);
    }
  }
}
