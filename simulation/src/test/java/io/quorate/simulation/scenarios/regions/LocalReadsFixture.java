package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;

/// Three nodes that are 40 ms apart. Node 1 leads the group `a`, and node 2 leads `default`.
abstract class LocalReadsFixture {
  static final long ROUND_TRIP = 40 * MILLISECOND;
  static final int DELAY_MILLIS = 120;
  static final long DELAY = DELAY_MILLIS * MILLISECOND;

  final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);

  LocalReadsFixture(Protocol protocol) {
    scenario.calls.await(
        scenario.calls.switchGroup(site(1), ChangeScenario.switching("a", protocol.name())));
    scenario.lead(site(2), Node.DEFAULT_GROUP);
    scenario.lead(site(1), GROUP_A);
    scenario.world.network().apart(ROUND_TRIP / 2);
    run(2 * SECOND);
  }

  final Site site(int number) {
    return scenario.site(number);
  }

  final Group<?> group(int number) {
    return scenario.group(site(number), GROUP_A);
  }

  final long now() {
    return scenario.world.timeline().now();
  }

  final void run(long nanos) {
    scenario.world.run(nanos);
  }

  final AdminCall<?> beginChange(int delayMillis) {
    return scenario.calls.switchGroup(
        site(2), ChangeScenario.switching("a", "").setLocalReadsMillis(delayMillis));
  }

  /// Turns local reads on with the given delay. Afterwards, all nodes keep renewing their read
  /// barriers.
  final void readLocally(int delayMillis) {
    scenario.calls.await(beginChange(delayMillis));
    List.of(1, 2, 3).forEach(this::get);
    run(3 * SECOND / 2);
  }

  final AdminCall<?> put(int at) {
    return scenario.calls.put(site(at), "a", "counter", "");
  }

  final AdminCall<RangeResponse> get(int at) {
    return scenario.calls.get(site(at), "a", "counter");
  }

  /// The number of puts that a read has seen.
  final long putsSeenBy(AdminCall<RangeResponse> read) {
    var found = scenario.calls.await(read);
    return found.getCount() == 0 ? 0 : found.getKvs(0).getVersion();
  }

  /// The time until a call that has just begun succeeds.
  final long timeOf(AdminCall<?> call) {
    long start = now();
    assertThat(scenario.errorOf(call)).isEmpty();
    return now() - start;
  }

  final void isolate(int node) {
    for (int other = 1; other <= 3; other++) {
      if (other != node) {
        scenario.cut(site(node), site(other));
        scenario.cut(site(other), site(node));
      }
    }
  }

  /// @return takes the response, if the read succeeds
  final List<Bytes> getBounded(int at, long maxStaleness) {
    var responses = new ArrayList<Bytes>();
    scenario
        .cluster
        .caller
        .in("a")
        .call(
            site(at).host,
            "etcdserverpb.KV/Range",
            new Rpc.Metadata(false, new Consistency(Consistency.Level.BOUNDED, 0, maxStaleness)),
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("counter")).build(),
            Rpc.Reply.of(responses::add, _ -> {}));
    return responses;
  }
}
