package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A tenant gets users only when no node of 0.8.0 is left, which would give them all its keys.
class TenantUpgradeTest extends AuthFixture {
  private static final int OLD_NODE = 2;

  /// One node is down, and has last run 0.8.0.
  @Override
  public void begin() {
    scenario.begin();
    var nodes =
        world.hosts().stream()
            .map(host ->
                new NodeEntry(
                    host.nodeId(),
                    NodeEntry.NO_DISK,
                    "n" + host.id(),
                    List.of(),
                    List.of(),
                    "0.8.0",
                    FeatureLevel.OLDEST_PEER))
            .toList();
    decide(0, DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(nodes));
    world.host(OLD_NODE).crash(Loss.EVERYTHING);
    scenario.serve();
    world.run(5 * SECOND);
  }

  @BeforeEach
  @Override
  public void addRoot() {
    begin();
    super.addRoot();
  }

  @Test
  void usersOfATenantWaitForTheLastNode() {
    enable();
    var ann = settle("ann", OTHER);
    var add = AuthUserAddRequest.newBuilder().setName("app@other");

    assertThat(List.of(ann, root))
        .map(client -> client.tries(AUTH + "UserAdd", add))
        .allMatch(error -> error.endsWith(Failure.TENANTS_NOT_READY.text()));
    assertThat(ann.puts("key")).isEqualTo(ALLOWED);

    world.host(OLD_NODE).start();
    scenario.serve();
    world.run(10 * SECOND);

    assertThat(tenantUser(ann, OTHER, "app").at(OLD_NODE).puts("app/key")).isEqualTo(ALLOWED);
  }
}
