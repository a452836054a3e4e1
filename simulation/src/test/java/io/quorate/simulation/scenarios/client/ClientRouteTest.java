package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.MemberListRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Renewals;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.View;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The real Java client calls the group `a`, which has two replicas on five nodes. Its first
/// endpoint has none.
class ClientRouteTest {
  private static final View IN_A = View.DEFAULT.inGroup("a");

  private final ChangeScenario scenario = new ChangeScenario(5, Raft.PROTOCOL);
  private final SimulatedClient client;
  private final List<String> heard = new ArrayList<>();
  private int begins;
  private int probes;

  /// Whether the watch that was created last is forwarded.
  private boolean isWatchForwarded;

  ClientRouteTest() {
    scenario.cluster.useZones(600 * SECOND);
    scenario.cluster.found(ChangeScenario.groups(Raft.PROTOCOL), Map.of("a", 2));
    scenario.write(scenario.site(1));
    scenario.world.run(5 * SECOND); // until the cluster counts as healthy
    scenario.settle();
    var hosts =
        scenario.cluster.sites(Site.Use.MEMBER).stream()
            .sorted(Comparator.comparing(replicas()::contains))
            .map(site -> site.host)
            .toList();
    client = new SimulatedClient(scenario.world, scenario.cluster.caller, new Draw(1), hosts);
    client.network().tap(new Observer());
  }

  private final class Observer implements ClientNetwork.Tap {
    @Override
    public void onRequest(Object request, Rpc.Metadata metadata) {
      probes += request instanceof MemberListRequest ? 1 : 0;
    }

    @Override
    public void onResponse(Object response, long sent, Runnable delivery) {
      if (response instanceof WatchResponse watch && watch.getCreated()) {
        isWatchForwarded = watch.getHeader().getReplicaUrlsCount() > 0;
      }
      delivery.run();
    }
  }

  private List<Site> replicas() {
    return scenario.voters(GROUP_A).stream()
        .map(node -> requireNonNull(scenario.cluster.siteOf(node)))
        .toList();
  }

  private <T> T result(Promise<T> promise) {
    var results = new ArrayList<T>();
    promise.handle(
        results::add,
        why -> {
          throw new AssertionError("the call has failed: " + why);
        });
    scenario.until("the call ends", promise::hasEnded);
    return results.getFirst();
  }

  private PutResponse put(String value) {
    return result(ClientScenario.put(client, IN_A, "watched", value));
  }

  private boolean isPutForwarded() {
    var put = result(ClientScenario.put(client, IN_A, "other", ""));
    return put.getHeader().getReplicaUrlsCount() > 0;
  }

  private void watch() {
    var create = WatchCreateRequest.newBuilder().setKey(bytes("watched")).build();
    var listener =
        new ResumingWatch.Listener() {
          @Override
          public void onBegin(long revision) {
            begins++;
          }

          @Override
          public Promise<Done> onEvents(List<Event> events) {
            events.forEach(each -> heard.add(each.getKv().getValue().toStringUtf8()));
            return Promise.done();
          }

          @Override
          public void onEnd(CallError why, long oldest) {
            heard.add("end: " + why);
          }
        };
    result(ResumingWatch.begin(client.core().begin(IN_A), create, listener).begun());
  }

  private void silenceReplicas(long nanos) {
    replicas().forEach(site -> client.network().silence(site.host, Fault.Way.BOTH, nanos));
  }

  @Test
  void hintNamesTheServingNodeFirst() {
    var header =
        result(ClientScenario.put(client, IN_A.writingOnce(false), "other", "")).getHeader();

    var serving = requireNonNull(scenario.cluster.siteOf(header.getMemberId()));
    assertThat(header.getReplicaUrlsList())
        .startsWith("http://" + serving.host)
        .hasSameElementsAs(replicas().stream().map(site -> "http://" + site.host).toList());
    assertThat(isPutForwarded()).isFalse();
    assertThat(probes).isZero();
  }

  @Test
  void renewalAloneFindsAReplica() {
    var grant = LeaseGrantRequest.newBuilder().setTTL(60).build();
    var other =
        new SimulatedClient(
            scenario.world, scenario.cluster.caller, new Draw(2), scenario.cluster.members());
    long lease =
        result(other.call(IN_A, task -> task.write(LeaseGrpc.getLeaseGrantMethod(), grant)))
            .getID();

    result(client.call(IN_A, task -> Renewals.once(task, lease)));

    assertThat(isPutForwarded()).isFalse();
  }

  @Test
  void watchAloneBeginsAtAReplica() {
    watch();

    assertThat(isWatchForwarded).isFalse();
    assertThat(begins).isEqualTo(1);
  }

  @Test
  void callsAndWatchesFollowWhenAllReplicasMove() {
    watch();
    put("before");
    var former = replicas();
    former.forEach(site -> scenario.calls.await(scenario.calls.drain(site, site.host.nodeId())));
    scenario.until("the replicas move", () -> replicas().stream().noneMatch(former::contains));
    scenario.settle();
    scenario.world.run(5 * SECOND);

    put("after");
    scenario.world.run(5 * SECOND);

    assertThat(isPutForwarded()).isFalse();
    assertThat(isWatchForwarded).isFalse();
    assertThat(heard).containsExactly("before", "after");
  }

  @Test
  void onlyProbesWaitForSilentReplicas() {
    put("first");
    silenceReplicas(30 * SECOND);
    put("second"); // it waits for both replicas

    for (int i = 0; i < 20; i++) {
      long start = scenario.world.timeline().now();
      assertThat(isPutForwarded()).isTrue();
      assertThat(scenario.world.timeline().now() - start).isLessThan(500 * MILLISECOND);
      scenario.world.run(SECOND);
    }
    assertThat(probes).isBetween(2, 10);

    scenario.world.run(15 * SECOND);
    isPutForwarded();
    scenario.world.run(SECOND);
    assertThat(isPutForwarded()).isFalse();
  }

  @Test
  void busyWatchMovesWhenAReplicaAnswersAgain() {
    silenceReplicas(10 * SECOND);
    watch();
    assertThat(isWatchForwarded).isTrue();

    var values = new ArrayList<String>();
    for (int i = 0; i < 40; i++) {
      values.add("value" + i);
      scenario.calls.await(scenario.calls.put(scenario.site(1), "a", "watched", values.getLast()));
      scenario.world.run(SECOND / 2);
    }

    assertThat(isWatchForwarded).isFalse();
    assertThat(begins).isEqualTo(2);
    assertThat(heard).isEqualTo(values);
  }
}
