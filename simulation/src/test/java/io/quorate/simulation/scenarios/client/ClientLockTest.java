package io.quorate.simulation.scenarios.client;

import static io.quorate.client.core.Loop.FOREVER;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.client.core.CallError;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Hold;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.LockQueue;
import io.quorate.client.core.recipes.Permits;
import io.quorate.client.core.recipes.RegisteredKey;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Scenarios for the leases, locks and registrations of the real Java client.
class ClientLockTest extends ClientScenario {
  private static final Acquirable LOCK = LockQueue.ofLock("orders", false);
  private static final Acquirable.Claim CLAIM = new Acquirable.Claim(bytes("me"), 6);

  private final List<String> heard = new ArrayList<>();

  private static Promise<Optional<Hold>> acquire(SimulatedClient by, Acquirable what, long limit) {
    return what.acquire(by.core().begin(View.DEFAULT), CLAIM, limit);
  }

  private Hold hold(SimulatedClient by) {
    var hold = result(acquire(by, LOCK, FOREVER)).orElseThrow();
    hold.listen(
        new TrustedLease.User() {
          @Override
          public void onDoubt() {
            heard.add("doubt");
          }

          @Override
          public void onLost() {
            heard.add("lost");
          }
        });
    return hold;
  }

  private RegisteredKey register() {
    return result(
        client.call(
            View.DEFAULT,
            task ->
                RegisteredKey.begin(task, bytes("service"), CLAIM, RegisteredKey.AtExit.DELETE)));
  }

  private boolean isFree() {
    var taken = result(acquire(other, LOCK, 0));
    taken.ifPresent(hold -> result(hold.release()));
    return taken.isPresent();
  }

  @Test
  void cutOffHolderIsToldBeforeItsSuccessorBegins() {
    var hold = hold(client);
    client.network().cutOff(10 * SECOND);
    hold(other);
    assertThat(heard).containsExactly("doubt", "lost");
    run(10 * SECOND);
    assertThat(hold.isHeld()).isFalse();
  }

  @Test
  void doubtEndsWithARenewal() {
    var hold = hold(client);
    client.network().cutOff(4_500 * MILLISECOND);
    run(20 * SECOND);
    assertThat(heard).containsExactly("doubt");
    assertThat(hold.isHeld()).isTrue();
  }

  @Test
  void lateAnswerCountsFromItsRequest() {
    hold(client);
    run(SECOND);
    scenario
        .world
        .hosts()
        .forEach(host -> client.network().silence(host, Fault.Way.OUT, 4 * SECOND));
    run(1_300 * MILLISECOND); // a renewal has arrived
    scenario
        .world
        .hosts()
        .forEach(host -> client.network().silence(host, Fault.Way.IN, 60 * SECOND));
    hold(other);
    assertThat(heard).endsWith("lost");
  }

  @Test
  void suspendedHolderNoticesItsLoss() {
    var hold = hold(client);
    client.suspend(60 * SECOND);
    assertThat(hold.isHeld()).isFalse();
    run(1_100 * MILLISECOND);
    assertThat(heard).containsExactly("lost");
  }

  @Test
  void silentFollowerCostsNoLock() {
    hold(client);
    run(SECOND);
    first.pause(60 * SECOND);
    run(20 * SECOND);
    assertThat(heard).isEmpty();
    assertThat(isFree()).isFalse();
  }

  @Test
  void guardedReadIsRepeated() {
    var hold = hold(client);
    var read = RequestOp.newBuilder().setRequestRange(Keys.single(bytes("a")).range()).build();
    var guarded = client.call(View.DEFAULT, task -> hold.guard(task, read));
    first.crash(SimulatedDisk.Loss.NOTHING);
    assertThat(result(guarded).getSucceeded()).isTrue();
  }

  @Test
  void limitedWaitEndsWithoutAQuorum() {
    result(hold(client).release());
    scenario.followers().forEach(host -> host.crash(SimulatedDisk.Loss.NOTHING));
    long start = now();
    failure(acquire(client, LOCK, SECOND));
    assertThat(now() - start).isLessThan(3_100 * MILLISECOND);
  }

  @Test
  void waiterWhoseLeaseIsRevokedQueuesAgain() {
    var hold = hold(other);
    var waiting = acquire(client, LOCK, FOREVER);
    run(SECOND / 2);
    leases(View.DEFAULT).stream().filter(id -> id != hold.lease().id()).forEach(this::revoke);
    hold.release();
    assertThat(result(waiting)).isPresent();
  }

  @Test
  void simultaneousAttemptsGetAllFreePermits() {
    var tries =
        IntStream.range(0, 8).mapToObj(i -> acquire(client, new Permits("jobs", 6), 0)).toList();
    assertThat(tries.stream().map(this::result).filter(Optional::isPresent).count()).isEqualTo(6);
  }

  /// A permit is free, so the client keeps waiting beyond its own wait limit for the client ahead
  /// of it in the queue. The call's deadline still ends the wait.
  @Test
  void waitForATurnEndsByItsDeadline() {
    client.network().imitateEtcd();
    result(hold(client).release());
    result(acquire(other, new LockQueue("quorate/semaphore/jobs/queue/", false), 0));
    var task = client.core().begin(View.DEFAULT.within(100 * MILLISECOND));
    long start = now();

    var wait = new Permits("jobs", 1).acquire(task, CLAIM, 10 * MILLISECOND);

    failure(wait);
    assertThat(now() - start).isBetween(100 * MILLISECOND, 120 * MILLISECOND);
  }

  /// The registration keeps the lease alive.
  @Test
  void keyOfALateRequestIsDeletedWithoutPolling() {
    register();
    client.network().silence(first, Fault.Way.IN, 5 * SECOND);
    result(hold(client).release());
    run(10 * SECOND);
    long applied = Scenario.nodeOf(first).group().replica().applied();
    run(10 * SECOND);
    assertThat(Scenario.nodeOf(first).group().replica().applied()).isEqualTo(applied);
    assertThat(isFree()).isTrue();
  }

  @Test
  void lateDeletionSparesTheNextKey() {
    var hold = hold(client);
    client.network().silence(first, Fault.Way.IN, 3 * SECOND);
    result(hold.release());
    assertThat(hold(client).key()).isEqualTo(hold.key());
    run(5 * SECOND);
    assertThat(heard).isEmpty();
  }

  @Test
  void registrationReturnsUntilItIsClosed() {
    var registration = register();
    result(
        other.call(
            View.DEFAULT,
            task ->
                KeyValueCalls.delete(
                    task, DeleteRangeRequest.newBuilder().setKey(bytes("service")).build())));
    run(SECOND);
    assertThat(get(other, View.DEFAULT, "service").getCount()).isEqualTo(1);
    client.network().cutOff(20 * SECOND);
    run(19 * SECOND);
    assertThat(get(other, View.DEFAULT, "service").getCount()).isZero();
    run(3 * SECOND);
    assertThat(get(other, View.DEFAULT, "service").getCount()).isEqualTo(1);
    registration.close();
    run(SECOND);
    assertThat(get(other, View.DEFAULT, "service").getCount()).isZero();
  }

  @Test
  void closeWaitsForTheDeletionOfAKeyThatIsJustReturning() {
    var registration = register();
    var store = scenario.store(scenario.leader());
    client.network().cutOff(20 * SECOND);
    run(19 * SECOND);
    long withoutKey = store.revision();
    scenario.world.runUntil(() -> store.revision() > withoutKey, MILLISECOND / 50, 10 * SECOND);

    result(registration.close());

    assertThat(store.revision()).as("the put and the deletion").isEqualTo(withoutKey + 2);
  }

  @Test
  void closeTellsHoldersAndWaitersFirst() {
    hold(client);
    result(acquire(other, new Permits("jobs", 1), 0));
    var waiters =
        List.of(acquire(client, LOCK, FOREVER), acquire(client, new Permits("jobs", 1), FOREVER));
    run(SECOND);
    client.core().dismissHolders();
    assertThat(heard).containsExactly("lost");
    waiters.forEach(each -> assertThat(failure(each)).isEqualTo(CallError.CLOSED));
    assertThat(isFree()).isFalse();
    result(client.close());
    assertThat(isFree()).isTrue();
  }

  @Test
  void lockOfAnExitingProgramOutlastsItsConnection() {
    hold(client);
    register();
    result(client.core().prepareExit());
    result(client.core().finishExit());
    assertThat(get(other, View.DEFAULT, "service").getCount()).isZero();

    client.network().reset();
    run(20 * SECOND);
    assertThat(heard).isEmpty();
    client.pause(60 * SECOND);
    client.network().reset();
    run(3 * SECOND);
    assertThat(isFree()).isFalse();
    run(5 * SECOND);
    assertThat(isFree()).isTrue();
  }

  @Test
  void releaseNoticesADeletionBeforeTheWatchDoes() {
    assertThat(result(hold(client).releaseChecking())).isTrue();

    var broken = hold(client);
    var deletion = DeleteRangeRequest.newBuilder().setKey(broken.key()).build();
    var released =
        KeyValueCalls.delete(client.core().begin(View.DEFAULT), deletion)
            .then(deleted -> broken.releaseChecking());
    assertThat(result(released)).isFalse();
    assertThat(heard).isEmpty();
  }

  @Test
  void registrationsOfOneKeyDoNotDeleteEachOther() {
    var old = register();
    register();
    var tooLarge = new Acquirable.Claim(bytes("x".repeat(2 << 20)), CLAIM.leaseSeconds());
    failure(
        client.call(
            View.DEFAULT,
            task ->
                RegisteredKey.begin(
                    task, bytes("service"), tooLarge, RegisteredKey.AtExit.DELETE)));
    old.close();
    run(SECOND);
    assertThat(get(other, View.DEFAULT, "service").getHeader().getRevision()).isEqualTo(3);
  }
}
