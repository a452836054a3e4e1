package io.quorate.simulation.scenarios.client;

import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.View;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Scenarios for connections that die without an error, for narrow links, and for long outages.
class ClientLinkTest extends ClientScenario {
  private static final View PATIENT = View.DEFAULT.retryingFor(180 * SECOND);
  private static final String LARGE = "x".repeat(1_000_000);

  /// A client with one endpoint, as behind a load balancer.
  private final SimulatedClient lone = scenario.client(List.of(first));

  private final List<Object> requests = new ArrayList<>();

  ClientLinkTest() {
    for (var each : List.of(client, lone)) {
      result(put(each, View.DEFAULT, "key", "first"));
      each.network()
          .tap(
              new ClientNetwork.Tap() {
                @Override
                public void onRequest(Object request, Rpc.Metadata metadata) {
                  requests.add(request);
                }
              });
    }
  }

  private long count(Class<?> type) {
    return requests.stream().filter(type::isInstance).count();
  }

  @Test
  void readGetsANewConnection() {
    lone.network().forgetConnections();
    long start = now();
    assertThat(get(lone, View.DEFAULT, "key").getKvsCount()).isOne();
    assertThat(now() - start).isLessThan(3 * SECOND / 2);
    result(lone.close());
    run(SECOND);
  }

  @Test
  void writeWhoseAnswerIsLostTakesEffectOnce() {
    lone.network().silence(first, Fault.Way.OUT, SECOND / 10);
    long start = now();
    var write = put(lone, View.DEFAULT, "once", "1");
    run(SECOND / 20);
    lone.network().forgetConnections();

    result(write);
    assertThat(now() - start).isLessThan(3 * SECOND / 2);
    assertThat(count(PutRequest.class)).isEqualTo(2);
    assertThat(get(other, View.DEFAULT, "once").getKvs(0).getVersion()).isOne();
  }

  @Test
  void plainWriteIsNotRepeatedButTheNextOneSucceeds() {
    var plain = View.DEFAULT.writingOnce(false);
    lone.network().forgetConnections();
    assertThat(failure(put(lone, plain, "key", "lost")).effect())
        .isEqualTo(CallError.Effect.UNKNOWN);
    assertThat(count(PutRequest.class)).isOne();
    result(put(lone, plain, "key", "next"));
  }

  @Test
  void shortLeaseSurvives() {
    var lease = result(lone.call(View.DEFAULT, task -> task.group().lease(task, 5)));
    for (int i = 0; i < 5; i++) {
      lone.network().forgetConnections();
      run(7 * SECOND);
      assertThat(lease.isTrusted()).isTrue();
    }
  }

  @Test
  void idleWatchRecovers() {
    var heard = new ArrayList<Event>();
    var listener =
        new ResumingWatch.Listener() {
          @Override
          public Promise<Done> onEvents(List<Event> events) {
            heard.addAll(events);
            return Promise.done();
          }

          @Override
          public void onEnd(CallError why, long oldest) {
            throw new AssertionError(why);
          }
        };
    var create = WatchCreateRequest.newBuilder().setKey(bytes("key")).build();
    result(ResumingWatch.begin(lone.core().begin(View.DEFAULT), create, listener).begun());
    run(20 * SECOND);

    lone.network().forgetConnections();
    result(put(other, View.DEFAULT, "key", "second"));
    run(6 * SECOND);
    assertThat(heard).hasSize(1);
  }

  @Test
  void pausedNodeGetsNoSecondCopy() {
    lone.network().silence(first, Fault.Way.BOTH, 5 * SECOND);
    result(put(lone, View.DEFAULT, "key", "second"));
    run(SECOND);
    assertThat(count(PutRequest.class)).isOne();
  }

  @Test
  void requestsOnANarrowLinkAreSentOnce() {
    client.network().narrow(500_000, 60 * SECOND);
    var writes =
        List.of(put(client, View.DEFAULT, "a", LARGE), put(client, View.DEFAULT, "b", LARGE));
    writes.forEach(this::result);
    assertThat(count(PutRequest.class)).isEqualTo(2);
  }

  @Test
  void answerOnANarrowLinkIsAskedForOnce() {
    result(put(other, View.DEFAULT, "large", LARGE));
    client.network().narrow(150_000, 60 * SECOND);
    assertThat(get(client, View.DEFAULT, "large").getKvsCount()).isOne();
    assertThat(count(RangeRequest.class)).isOne();
  }

  @Test
  void largeWriteStillLeavesASilentNodeAndADeadConnection() {
    client.network().silence(first, Fault.Way.BOTH, 60 * SECOND);
    result(put(client, View.DEFAULT, "a", LARGE));
    lone.network().forgetConnections();
    result(put(lone, View.DEFAULT, "b", LARGE));
  }

  @Test
  void retriesCarryAWriteThroughTheOutageOfTheClient() {
    result(put(other, PATIENT, "key", "opens the session"));
    other.network().cutOff(170 * SECOND);
    var write = put(other, PATIENT, "once", "1");
    run(170 * SECOND);
    result(write);
    assertThat(get(client, View.DEFAULT, "once").getKvs(0).getVersion()).isOne();
  }

  /// The session was opened without retries, so the client gives up its lease during the outage.
  @Test
  void lostLeaseIsRevokedOnlyAfterItsWriteHasEnded() {
    result(client.close());
    requests.clear();
    var hosts = scenario.world.hosts();
    lone.network().silence(first, Fault.Way.OUT, SECOND);
    var write = put(lone, PATIENT, "once", "1");
    run(SECOND / 10);
    hosts.forEach(host -> host.crash(SimulatedDisk.Loss.NOTHING));
    run(40 * SECOND);

    hosts.forEach(host -> host.start());
    var revocations = new ArrayList<Long>();
    write.whenEnded(() -> revocations.add(count(LeaseRevokeRequest.class)));
    result(write);
    assertThat(revocations).containsExactly(0L);
    run(5 * SECOND);
    assertThat(leases(View.DEFAULT)).isEmpty();
  }
}
