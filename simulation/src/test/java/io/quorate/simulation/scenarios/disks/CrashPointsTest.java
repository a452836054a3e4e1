package io.quorate.simulation.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.journal.Journal;
import io.quorate.node.Node;
import io.quorate.simulation.era.ClusterChecker;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.RevisionCheck;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.workloads.keys.KvClients;
import io.quorate.simulation.workloads.keys.KvRequests;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Crashes one node, a quorum or all nodes at every disk operation of a short scenario, with every
/// kind of data loss. No acknowledged write may be lost, and all nodes must agree in the end.
///
/// `-Dcrash.step=1` tries every operation. By default, only every few operations are tried, from
/// `-Dcrash.offset` on.
@Tag("slow")
@Tag(Variants.TAG)
class CrashPointsTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final long GAP = 5 * MILLISECOND;

  /// A scenario that writes to disk.
  enum Story {
    /// A cluster starts: identities, journals, first era, first leader.
    BEGIN(3, 0, 200_000),
    /// Clients write and read.
    WRITES(3, SECOND / 2, 200_000),
    /// The journal is so small that segments are completed, deleted and reused, and the store is
    /// often flushed.
    SEGMENTS(3, SECOND, 20_000),
    /// A node returns after an absence and fetches an image.
    CATCH_UP(3, SECOND, 20_000),
    /// A cluster of one node.
    ALONE(1, SECOND / 2, 50_000);

    final int nodes;
    final long writing;
    final long snapshotBytes;

    Story(int nodes, long writing, long snapshotBytes) {
      this.nodes = nodes;
      this.writing = writing;
      this.snapshotBytes = snapshotBytes;
    }
  }

  private static final class Run {
    final Story story;
    final SimulatedStores machines = new SimulatedStores();
    final KvHistory history = new KvHistory();
    final World world;
    final KvClients clients;

    Run(Story story, Protocol protocol) {
      this.story = story;
      var usual = World.Settings.of(story.nodes, protocol);
      var settings =
          new World.Settings(
              story.nodes,
              usual.learners(),
              usual.protocol(),
              usual.options(),
              usual.timing(),
              usual.limits(),
              new Journal.Options(1 << 16),
              story.snapshotBytes);
      world = new World(1, settings, machines, new ClusterChecker(), Trace.NONE);
      var requests = new KvRequests(new Draw(2), (double) story.writing / GAP);
      clients =
          new KvClients(
              world, new Caller(machines), new Draw(1), history, requests, new WatchHistory());
    }

    void tell() {
      world.startAll();
      world.run(SECOND);
      if (story == Story.CATCH_UP) {
        world.host(0).crash(SimulatedDisk.Loss.NOTHING);
        write(story.writing);
        world.host(0).start();
      }
      write(story.writing);
    }

    private void write(long length) {
      long now = world.timeline().now();
      clients.begin(GAP, now, now + length);
      world.run(length + 100 * MILLISECOND);
    }

    /// Restarts crashed nodes and uses the cluster again.
    void recover() {
      world.noCrash(); // the scheduled operation may not have happened
      world.hosts().forEach(SimulatedHost::start);
      world.run(6 * SECOND);
      write(SECOND / 4);
      world.run(15 * SECOND);
      RevisionCheck.verify(history, world.coverage());
      assertThat(world.leader()).isNotNull();
      long digest = machines.of(world.host(0), Node.DEFAULT_GROUP).digest();
      for (var host : world.hosts()) {
        assertThat(host.failure()).isNull();
        assertThat(machines.of(host, Node.DEFAULT_GROUP).digest()).isEqualTo(digest);
      }
    }
  }

  private record Crash(long operation, int others, SimulatedDisk.Loss loss) {}

  private static List<Crash> crashes(Story story, long operations) {
    long step = Long.getLong("crash.step", Variants.isFull() ? 149 : 443);
    long first = Long.getLong("crash.offset", step / 2) % step;
    var crashes = new ArrayList<Crash>();
    var others = story.nodes == 1 ? List.of(0) : List.of(0, 1, 2);
    for (long at = 1 + first; at <= operations; at += step) {
      for (int count : others) {
        for (var loss : SimulatedDisk.Loss.values()) {
          crashes.add(new Crash(at, count, loss));
        }
      }
    }
    return crashes;
  }

  static List<Arguments> stories() {
    var stories = new ArrayList<Arguments>();
    for (var story : Story.values()) {
      for (var protocol : Variants.protocols(stories.size())) {
        stories.add(Arguments.of(story, protocol));
      }
    }
    return stories;
  }

  @ParameterizedTest
  @MethodSource("stories")
  void crashAtAnyOperationLosesNothing(Story story, Protocol protocol) {
    var calm = new Run(story, protocol);
    calm.tell();
    calm.recover();
    var crashes = crashes(story, calm.world.operations());
    assertThat(crashes).isNotEmpty();
    for (var crash : crashes) {
      var run = new Run(story, protocol);
      try {
        run.world.crashAt(crash.operation, crash.others, crash.loss);
        run.tell();
        run.recover();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(crash + run.world.describe(), e);
      }
    }
    System.out.printf(
        "%s, %s: %d crashes at %d operations%n",
        protocol.name(), story, crashes.size(), calm.world.operations());
  }
}
