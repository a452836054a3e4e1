package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.workloads.BackupCall;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Backups of five nodes, on which the groups `a` and `b` have three replicas each.
class PlacedBackupTest {
  private static final List<String> GROUPS = List.of("a", "b", "default");

  private final ChangeScenario scenario = ChangeScenario.of(5, Raft.PROTOCOL);

  @BeforeEach
  void place() {
    for (var name : List.of("a", "b")) {
      var request =
          ConfigureGroupRequest.newBuilder()
              .setName(name)
              .setSettings(GroupSettings.newBuilder().setReplicas(3));
      var method = "quorate.v1.Groups/Configure";
      scenario.calls.await(
          scenario.calls.call(
              scenario.site(1), "default", method, request, ConfigureGroupResponse.parser()));
    }
    scenario.world.run(10 * SECOND);
    assertThat(List.of(with(GROUP_A), with(GROUP_B))).allMatch(sites -> sites.size() == 3);
  }

  private List<Site> members() {
    return scenario.cluster.sites(Site.Use.MEMBER);
  }

  private List<Site> with(int group) {
    return members().stream().filter(site -> scenario.find(site, group) != null).toList();
  }

  private Site withoutA() {
    return members().stream().filter(site -> !with(GROUP_A).contains(site)).toList().getFirst();
  }

  private final class Backup implements StreamRpc.Responses {
    final Map<String, RangeResponse> restored = new TreeMap<>();
    final List<String> errors = new ArrayList<>();
    final BackupCall call = new BackupCall(restored::putAll, errors::add);
    final Site at;
    StreamRpc.@Nullable Requests requests;
    long bytes;

    /// The client stops reading after this many bytes.
    long limit;

    Backup(Site at, long limit) {
      this.at = at;
      this.limit = limit;
      scenario.cluster.caller.open(
          at.host, BackupCall.METHOD, Empty.getDefaultInstance(), () -> this, it -> requests = it);
    }

    Backup await() {
      scenario.until("the backup ends", () -> !restored.isEmpty() || !errors.isEmpty());
      return this;
    }

    void readAgain() {
      limit = Long.MAX_VALUE;
      at.host.onLoop(() -> requireNonNull(requests).onReady());
    }

    int counter(String group) {
      return requireNonNull(restored.get(group)).getKvsList().stream()
          .filter(kv -> kv.getKey().toStringUtf8().equals("counter"))
          .mapToInt(kv -> Integer.parseInt(kv.getValue().toStringUtf8()))
          .sum();
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return bytes < limit;
    }

    @Override
    public void send(Bytes response) {
      bytes += response.length();
      call.send(response);
    }

    @Override
    public void complete() {
      call.complete();
    }

    @Override
    public void fail(RpcError why) {
      call.fail(why);
    }
  }

  private void count(Site at, int next) {
    var put = scenario.calls.put(at, GROUPS.get(next % 3), "counter", String.valueOf(next));
    put.whenOver(() -> count(at, put.isDone() ? next + 1 : next));
  }

  /// A client writes rising numbers to the groups in turn. The backup reaches `a` late.
  @Test
  @Tag("slow")
  void writesAreSavedInTheirOrder() {
    var writer = with(GROUP_A).getFirst();
    var slow = withoutA();
    scenario.lead(writer, Node.DEFAULT_GROUP);
    with(GROUP_A)
        .forEach(
            site -> scenario.world.network().slow(slow.host.id(), site.host.id(), SECOND / 10));
    count(writer, 0);
    for (var site : members()) {
      scenario.world.run(SECOND / 5);
      var backup = new Backup(site, Long.MAX_VALUE).await();
      assertThat(backup.errors).isEmpty();
      var saved = GROUPS.stream().map(backup::counter).sorted().toList();
      assertThat(saved.getLast()).isEqualTo(saved.getFirst() + 2);
    }
  }

  /// Begins a backup whose client stops reading within the group `a`.
  private Backup stalled() {
    for (int i = 0; i < 50; i++) {
      scenario.calls.await(scenario.calls.put(withoutA(), "a", "large" + i, "x".repeat(20_000)));
    }
    var backup = new Backup(withoutA(), 100_000);
    scenario.world.run(3 * SECOND);
    assertThat(backup.bytes).isBetween(100_000L, 500_000L);
    return backup;
  }

  @Test
  void slowClientHoldsTheOtherNodeBack() {
    var backup = stalled();
    scenario.write(withoutA());
    backup.readAgain();
    assertThat(backup.await().errors).isEmpty();
    assertThat(requireNonNull(backup.restored.get("a")).getKvsCount()).isEqualTo(51);
  }

  @Test
  void backupFailsIfItsSnapshotIsLost() {
    var backup = stalled();
    with(GROUP_A).forEach(scenario::restart);
    assertThat(backup.await().errors).singleElement().asString().contains("save again");
    assertThat(backup.restored).isEmpty();
  }

  @Test
  void anotherReplicaReplacesOneThatIsLostBeforeTheCut() {
    var at = withoutA();
    scenario.calls.await(scenario.calls.put(at, "a", "counter", "6")); // names the leader
    var put = scenario.calls.await(scenario.calls.put(at, "a", "counter", "7"));
    var server = requireNonNull(scenario.cluster.siteOf(put.getHeader().getMemberId()));
    scenario.lead(at, Node.DEFAULT_GROUP);
    server.host.hangStorage(60 * SECOND);
    scenario.calls.await(scenario.calls.put(at, "a", "counter", "8"));
    var backup = new Backup(at, Long.MAX_VALUE);
    scenario.world.run(SECOND / 2);
    assertThat(backup.bytes).isZero();

    server.host.crash(SimulatedDisk.Loss.NOTHING);
    assertThat(backup.await().errors).isEmpty();
    assertThat(backup.counter("a")).isEqualTo(8);
  }
}
