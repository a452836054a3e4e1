package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.History;
import io.quorate.client.core.Promise;
import io.quorate.client.core.RangeFollower;
import io.quorate.client.core.View;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster begins again with the same ids while [#client] is cut off.
class NewHistoryTest extends ClientScenario {
  private final List<String> values = new ArrayList<>();

  /// The invariant checks would take the second history for a violation.
  NewHistoryTest() {
    super(new Scenario(1, World.Settings.of(3, Raft.PROTOCOL), Checker.NONE));
  }

  private void foundAgain() {
    client.network().cutOff(8 * SECOND);
    for (var host : scenario.world.hosts()) {
      host.crash(SimulatedDisk.Loss.EVERYTHING);
      host.renew();
    }
    scenario.begin();
    scenario.serve();
    run(SECOND);
  }

  private History history() {
    return client.core().group(View.DEFAULT.group()).history();
  }

  private final class Listener implements RangeFollower.Listener {
    @Override
    public Promise<Done> onChanges(List<Event> changes) {
      changes.forEach(each -> values.add(each.getKv().getValue().toStringUtf8()));
      return Promise.done();
    }

    @Override
    public void onCurrent(boolean isCurrent) {}

    @Override
    public void onFailure(CallError why) {}
  }

  /// The revision of the new cluster is below, equal to, or above the one that the client has seen.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void localViewFollowsTheNewHistory(int laterWrites) {
    result(put(other, View.DEFAULT, "color", "green"));
    result(put(other, View.DEFAULT, "other", "1"));
    var range = RangeRequest.newBuilder().setKey(bytes("color")).build();
    var view =
        RangeFollower.begin(client.core().begin(View.DEFAULT), range, 2 * SECOND, new Listener());
    result(view.loaded());

    foundAgain();
    var writer = scenario.client(scenario.world.hosts());
    result(put(writer, View.DEFAULT, "color", "blue"));
    for (int i = 0; i < laterWrites; i++) {
      result(put(writer, View.DEFAULT, "other", "1"));
    }
    run(20 * SECOND);
    assertThat(values).containsExactly("green", "blue");
    assertThat(view.isCurrent()).isTrue();
  }

  @Test
  void nodeThatTheClientHasNeverUsedRevealsTheNewHistory() {
    get(client, View.DEFAULT.only(0), "key");
    var before = history();
    foundAgain();
    run(8 * SECOND);
    get(client, View.DEFAULT.only(1), "key");
    assertThat(history()).isNotSameAs(before);
  }

  @Test
  void restartsKeepTheHistory() {
    get(client, View.DEFAULT, "key");
    var before = history();
    scenario.world.hosts().forEach(host -> host.crash(SimulatedDisk.Loss.EVERYTHING));
    scenario.begin();
    scenario.serve();
    for (int node = 0; node < 3; node++) {
      result(put(client, View.DEFAULT, "key", "value"));
      get(client, View.DEFAULT.only(node), "key");
    }
    assertThat(history()).isSameAs(before);
  }
}
