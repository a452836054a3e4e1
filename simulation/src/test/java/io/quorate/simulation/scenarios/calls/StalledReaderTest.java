package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.trials.StalledReader;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that stop reading, at a node with the replica and at one that forwards.
class StalledReaderTest {
  private final ChangeScenario scenario = ChangeScenario.placed(4, 3, 600 * SECOND);
  private final Site forwarding = scenario.without(GROUP_A).getFirst();

  private long unreadAt(Site site) {
    return scenario.cluster.machines.accounts(site.host).unreadBytes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void snapshotEndsAfterAMinuteWithoutProgress(boolean isForwarded) {
    scenario.fill(forwarding, "a", 30);
    var reader =
        StalledReader.ofSnapshot(
            scenario.cluster, isForwarded ? forwarding : scenario.followerOf(GROUP_A), "a");
    scenario.world.run(SECOND);
    var zero = ByteString.copyFrom(new byte[1]);
    var all = DeleteRangeRequest.newBuilder().setKey(zero).setRangeEnd(zero);
    var deleted =
        scenario.calls.await(
            scenario.calls.call(
                forwarding, "a", "etcdserverpb.KV/DeleteRange", all, DeleteRangeResponse.parser()));
    var compaction = CompactionRequest.newBuilder().setRevision(deleted.getHeader().getRevision());
    scenario.calls.await(
        scenario.calls.call(
            forwarding, "a", "etcdserverpb.KV/Compact", compaction, CompactionResponse.parser()));

    scenario.world.run(50 * SECOND);
    assertThat(largestReplica()).isGreaterThan(500_000);
    scenario.world.run(15 * SECOND);
    assertThat(largestReplica()).isLessThan(50_000);
    if (!isForwarded) {
      assertThat(requireNonNull(reader.end()).text()).contains("none of it was read for a minute");
    }
  }

  @Test
  void snapshotEndsWhenTheDiskIsAboutToBeFull() {
    scenario.fill(forwarding, "a", 30);
    var site = scenario.followerOf(GROUP_A);
    var reader = StalledReader.ofSnapshot(scenario.cluster, site, "a");
    scenario.world.run(3 * SECOND);
    assertThat(reader.end()).isNull();

    site.host.disk().crowd(1 << 20);
    scenario.world.run(3 * SECOND);

    assertThat(requireNonNull(reader.end()).text()).contains("took too much disk space");
  }

  private long largestReplica() {
    return scenario.cluster.stores("a").stream()
        .mapToLong(store -> store.disk().bytesOnDisk())
        .max()
        .orElseThrow();
  }

  @Test
  void stalledWatchesAtAForwardingNodeStayWithinTheAccounts() {
    var readers =
        IntStream.range(0, 200)
            .mapToObj(_ -> StalledReader.ofWatch(scenario.cluster, forwarding, "a", 1))
            .toList();
    scenario.world.run(SECOND);

    scenario.fill(forwarding, "a", 15);
    scenario.world.run(SECOND);

    assertThat(readers).allMatch(reader -> reader.bytes() < 16 << 10);
    for (var site : scenario.with(GROUP_A)) {
      assertThat(unreadAt(site)).isLessThan(SimulatedStores.CLIENT_BYTES);
    }
    readers.forEach(StalledReader::cancel);
    scenario.world.run(SECOND);
    assertThat(scenario.cluster.sites(Site.Use.MEMBER)).allMatch(site -> unreadAt(site) == 0);
  }

  @Test
  void forwardedListsBeyondTheAccountWaitForRoom() {
    scenario.fill(forwarding, "a", 40);
    scenario
        .with(GROUP_A)
        .forEach(site ->
            scenario.world.network().narrow(site.host.id(), forwarding.host.id(), 4_000_000));

    var lists =
        IntStream.range(0, 24).mapToObj(_ -> scenario.calls.readAll(forwarding, "a")).toList();

    var sites = scenario.cluster.sites(Site.Use.MEMBER);
    for (int i = 0; i < 100; i++) {
      scenario.world.run(SECOND / 50);
      assertThat(sites)
          .allMatch(site ->
              scenario.cluster.machines.accounts(site.host).bytes() < SimulatedStores.CLIENT_BYTES);
    }
    assertThat(lists).map(scenario::errorOf).containsOnly("");
    scenario.world.run(SECOND);
    assertThat(scenario.cluster.sites(Site.Use.MEMBER)).allMatch(site -> unreadAt(site) == 0);
  }
}
