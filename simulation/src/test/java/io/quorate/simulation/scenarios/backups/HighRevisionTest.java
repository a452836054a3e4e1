package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.base.FeatureLevel;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.storage.mvcc.Meta;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A group that has grown beyond [LoadPart#MAX_REVISION] is restored once no node of 0.9.0 is left,
/// which would refuse its parts.
class HighRevisionTest extends AuthFixture {
  private static final String GROUPS = "quorate.v1.Groups/";
  private static final int OLD_NODE = 2;

  /// One node is down, and has last run 0.9.0.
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
                    "0.9.0",
                    FeatureLevel.REVISION_FLOOR.number()))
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
  void restoreWaitsForTheLastNode() {
    var request = BeginRestoreRequest.newBuilder();
    request.getGroupBuilder().setName("high");
    var begun = root.get(GROUPS + "BeginRestore", request, BeginRestoreResponse.parser());
    var found = new Meta.Revisions(LoadPart.MAX_REVISION + 1, -1);
    var end = LoadPart.End.atFloor(found, found.newest(), begun.getWallMillis());
    var part = LoadPart.CODEC.encode(new LoadPart(0, List.of(), List.of(), end));
    var load =
        ContinueRestoreRequest.newBuilder()
            .setId(begun.getId())
            .setPart(ByteString.copyFrom(part.asByteBuffer()));

    assertThat(root.tries(GROUPS + "ContinueRestore", load)).contains("all nodes are upgraded");

    world.host(OLD_NODE).start();
    scenario.serve();
    world.run(10 * SECOND);
    root.does(GROUPS + "ContinueRestore", load);
    root.does(GROUPS + "FinishRestore", EndRestoreRequest.newBuilder().setId(begun.getId()));
    assertThat(root.in("high").puts("key")).isEqualTo(ALLOWED);
    assertThat(scenario.store(world.host(0), begun.getId()).revision())
        .isEqualTo(end.revisions().newest() + 1);
  }
}
