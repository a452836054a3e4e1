package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Crashes one node or all nodes at every disk operation of a change, while a client writes. The
/// change must finish, and no acknowledged write may be lost. The operator repeats its command only
/// if it got no answer.
///
/// `-Dcrash.step=1` tries every operation. By default, only every few operations are tried, from
/// `-Dcrash.offset` on.
@Tag("slow")
@Tag(Variants.TAG)
class ChangeCrashPointsTest {
  private static final long GAP = 20 * MILLISECOND;
  private static final int ALL_OTHERS = 4;

  enum Change {
    /// The group `default` gets another protocol.
    SWITCH,
    /// A fourth node joins.
    JOIN,
    /// An empty node replaces one whose disk is lost.
    REPLACEMENT,
    /// The leader of `default` is removed.
    REMOVAL
  }

  private static final class Run {
    final Change change;
    final Protocol protocol;
    final ChangeScenario scenario;
    final World world;
    final Site first;
    final Site third;
    final long thirdId;
    boolean isAccepted;
    boolean isOver;

    Run(Change change, Protocol protocol) {
      this.change = change;
      this.protocol = protocol;
      scenario = ChangeScenario.of(3, protocol);
      world = scenario.world;
      first = scenario.site(1);
      third = scenario.site(3);
      thirdId = scenario.id(3);
      scenario.lead(third, Node.DEFAULT_GROUP);
    }

    String nextProtocol() {
      return requireNonNull(ChangeScenario.groups(protocol).get("a"));
    }

    /// @return the number of disk operations until the change has finished
    long tell() {
      long before = world.operations();
      if (change == Change.JOIN) {
        scenario.cluster.startEmpty(scenario.site(4));
      } else if (change == Change.REPLACEMENT) {
        scenario.cluster.loseDisk(third);
        scenario.cluster.startEmpty(third);
      }
      command();
      write(0);
      world
          .timeline()
          .repeat(world.timeline().now(), Long.MAX_VALUE, () -> SECOND / 5, this::restart);
      scenario.until("the change finishes", () -> isAccepted && isReached());
      world.run(100 * MILLISECOND); // for the confirmation, and the deletion of replicas
      isOver = true;
      return world.operations() - before;
    }

    private void restart() {
      world.hosts().forEach(SimulatedHost::start);
    }

    private void write(int number) {
      if (!isOver) {
        scenario.put(first, SimulatedCluster.GROUPS.get(number % SimulatedCluster.GROUPS.size()));
        world.timeline().in(GAP, () -> write(number + 1));
      }
    }

    private void command() {
      var calls = scenario.calls;
      AdminCall<?> call =
          switch (change) {
            case SWITCH ->
                calls.switchGroup(first, ChangeScenario.switching("default", nextProtocol()));
            case JOIN -> calls.add(first, scenario.site(4), false);
            case REPLACEMENT -> calls.replace(first, thirdId);
            case REMOVAL -> scenario.beginRemoval(first, third);
          };
      call.whenOver(() -> {
        isAccepted = call.isDone() || isReached() || call.error().contains("already exists");
        if (!isAccepted) {
          world.timeline().in(SECOND / 2, this::command);
        }
      });
    }

    private boolean isReached() {
      if (change == Change.SWITCH) {
        return scenario.cluster.checker.era(Node.DEFAULT_GROUP).protocol().equals(nextProtocol());
      }
      int voters = change == Change.JOIN ? 4 : change == Change.REMOVAL ? 2 : 3;
      return IntStream.rangeClosed(Node.DEFAULT_GROUP, ChangeScenario.GROUP_B)
          .mapToObj(scenario.cluster.checker::era)
          .allMatch(era ->
              era.voters().size() == voters
                  && (change == Change.JOIN || era.memberOn(thirdId) == null));
    }

    void recover() {
      world.noCrash();
      world.run(SECOND / 2);
      scenario.settle();
      scenario.write(first);
      scenario.verify();
    }
  }

  static List<Arguments> changes() {
    var changes = new ArrayList<Arguments>();
    for (var change : Change.values()) {
      for (var protocol : Variants.protocols(changes.size())) {
        changes.add(Arguments.of(change, protocol));
      }
    }
    return changes;
  }

  @ParameterizedTest
  @MethodSource("changes")
  void changeFinishesAfterACrashAtAnyOperation(Change change, Protocol protocol) {
    var calm = new Run(change, protocol);
    long operations = calm.tell();
    calm.recover();
    long step = Long.getLong("crash.step", Variants.isFull() ? 97 : 151);
    int crashes = 0;
    for (long at = 1 + Long.getLong("crash.offset", step / 4) % step;
        at <= operations;
        at += step) {
      for (int others : List.of(0, ALL_OTHERS)) {
        var losses = SimulatedDisk.Loss.values();
        var loss = losses[(int) ((at + others) % losses.length)];
        var run = new Run(change, protocol);
        crashes++;
        try {
          run.world.crashAt(run.world.operations() + at, others, loss);
          run.tell();
          run.recover();
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError(
              "operation %s, %s other nodes, %s%s"
                  .formatted(at, others, loss, run.world.describe()),
              e);
        }
      }
    }
    assertThat(crashes).isPositive();
    System.out.printf(
        "%s, %s: %s crashes at %s operations%n", protocol.name(), change, crashes, operations);
  }
}
