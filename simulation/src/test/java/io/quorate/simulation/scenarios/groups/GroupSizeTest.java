package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.trials.Accounts;
import io.quorate.simulation.trials.StalledReader;
import io.quorate.simulation.world.Site;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The counted size of a group, its quota, and the return of dead space.
class GroupSizeTest {
  private static final long QUOTA = 1 << 20;

  private final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);
  private final Site site = scenario.site(1);

  private void limit(long quotaBytes) {
    var request = ConfigureGroupRequest.newBuilder().setName("a");
    request.getSettingsBuilder().setQuotaBytes(quotaBytes);
    scenario.calls.await(
        scenario.calls.call(
            site,
            "default",
            "quorate.v1.Groups/Configure",
            request,
            ConfigureGroupResponse.parser()));
    scenario.world.run(SECOND);
  }

  private void deleteAndCompact() {
    var zero = ByteString.copyFrom(new byte[1]);
    var all = DeleteRangeRequest.newBuilder().setKey(zero).setRangeEnd(zero);
    var deleted =
        scenario.calls.await(
            scenario.calls.call(
                site, "a", "etcdserverpb.KV/DeleteRange", all, DeleteRangeResponse.parser()));
    var compaction =
        CompactionRequest.newBuilder()
            .setRevision(deleted.getHeader().getRevision())
            .setPhysical(true);
    scenario.calls.await(
        scenario.calls.call(
            site, "a", "etcdserverpb.KV/Compact", compaction, CompactionResponse.parser()));
  }

  /// Values below 24 bytes stay in the engine, which keeps their space after a purge.
  private void fillWithSmallValues() {
    var puts =
        IntStream.range(0, 2_000)
            .mapToObj(i -> scenario.calls.put(site, "a", "k" + i, ""))
            .toList();
    puts.forEach(scenario.calls::await);
  }

  @Test
  void sizeInUseFallsWithTheCompaction() {
    fillWithSmallValues();
    var store = scenario.cluster.machines.of(site.host, GROUP_A);
    long before = store.disk().bytesInUse();
    var reader = StalledReader.ofSnapshot(scenario.cluster, site, "a");

    deleteAndCompact();
    deleteAndCompactAgain();

    assertThat(store.disk().bytesInUse()).isLessThan(before / 100);
    reader.cancel();
    Accounts.checkSums(scenario.cluster);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadSpaceReturnsByItself(boolean isAfterACrash) {
    fillWithSmallValues();
    deleteAndCompact();
    deleteAndCompactAgain();
    if (isAfterACrash) {
      scenario.restart(site);
      scenario.world.run(3 * SECOND);
    }

    Accounts.checkDeadSpace(scenario.cluster);
    Accounts.checkSums(scenario.cluster);
  }

  /// A compaction keeps the deletes of its own revision.
  private void deleteAndCompactAgain() {
    scenario.calls.await(scenario.calls.put(site, "a", "k", ""));
    deleteAndCompact();
  }

  @Test
  void keptValuesCountWithTheirSize() {
    limit(QUOTA);
    scenario.calls.await(scenario.calls.put(site, "a", "k", "x".repeat(50_000)));
    var again = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setIgnoreValue(true);

    var puts =
        IntStream.range(0, 200)
            .mapToObj(_ ->
                scenario.calls.call(site, "a", "etcdserverpb.KV/Put", again, PutResponse.parser()))
            .toList();

    assertThat(puts).map(scenario::errorOf).containsOnly("", Failure.NO_SPACE.text());
    assertThat(scenario.cluster.machines.of(site.host, GROUP_A).disk().space().countedBytes())
        .isBetween(QUOTA - 50_000, QUOTA + 300_000);
  }
}
