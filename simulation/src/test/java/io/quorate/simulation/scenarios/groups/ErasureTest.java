package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.node.Eraser;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The values of a deleted group leave the journals and the stores of all nodes. `ErasureIT` checks
/// RocksDB's files.
class ErasureTest extends GroupFixture {
  private static final String SECRET = "the secret of the shop";
  private static final long MINUTES = 300 * SECOND;

  ErasureTest() {
    super(Scenario.ofThree(Raft.PROTOCOL));
  }

  /// @param writes the number of writes; a large number fills several segments, whose files are
  ///   reused
  private void fill(int writes) {
    create(0, "shop", "raft");
    create(0, "blog", "zab");
    put(0, "blog", "kept");
    for (int i = 0; i < writes; i++) {
      put(0, "shop", SECRET.repeat(50));
    }
    world.run(SECOND);
    assertThat(world.hosts()).allMatch(ErasureTest::hasSecret);
  }

  private static boolean hasSecret(SimulatedHost host) {
    return host.disk().image().values().stream()
        .anyMatch(file -> new String(file.toArray(), ISO_8859_1).contains(SECRET));
  }

  private static boolean claimsErasure(SimulatedHost host) {
    return host.disk().image().containsKey(Eraser.FILE.name());
  }

  private void awaitErasure(List<SimulatedHost> hosts) {
    world.runUntil(() -> hosts.stream().allMatch(ErasureTest::claimsErasure), SECOND / 10, MINUTES);
    assertThat(hosts).allMatch(ErasureTest::claimsErasure);
    assertThat(hosts).noneMatch(ErasureTest::hasSecret);
    assertThat(hosts).noneMatch(host -> scenario.hasData(host, Scenario.FIRST_GROUP));
  }

  @Test
  void reusedSegmentsAreErasedToo() {
    fill(300);
    delete(0, "shop");
    awaitErasure(world.hosts());
    restartAll();
    assertThat(get(1, "blog")).isEqualTo("kept");
  }

  @Test
  void nodeThatWasDownErasesAfterItsReturn() {
    fill(5);
    var away = world.host(2);
    away.crash(SimulatedDisk.Loss.EVERYTHING);
    delete(0, "shop");
    put(0, "blog", "newer");
    awaitErasure(world.hosts().subList(0, 2));
    assertThat(hasSecret(away)).isTrue();

    away.start();
    scenario.serve();
    awaitErasure(world.hosts());
    assertThat(get(2, "blog")).isEqualTo("newer");
  }

  @Test
  void nodeThatRestartsMeanwhileNeedsNoImage() {
    fill(5);
    var away = world.host(2);
    away.crash(SimulatedDisk.Loss.EVERYTHING);
    delete(0, "shop");
    world.run(30 * SECOND);
    away.start();
    scenario.serve();
    world.run(5 * SECOND);
    assertThat(world.hosts().subList(0, 2)).allMatch(ErasureTest::hasSecret);

    awaitErasure(world.hosts());
    assertThat(Scenario.nodeOf(away).table().receivedBytes()).isZero();
  }

  @Test
  void backupThatHasStoppedLongAgoDelaysNothing() {
    fill(5);
    world.hosts().forEach(host -> Scenario.nodeOf(host).eraser().onBackupRead());
    world.run(181 * SECOND);
    delete(0, "shop");
    world.run(30 * SECOND);
    assertThat(world.hosts()).noneMatch(ErasureTest::hasSecret);
  }

  @Test
  void deletionDuringAnErasureGetsItsOwn() {
    create(0, "first", "paxos");
    delete(0, "first");
    world.run(2 * SECOND);
    fill(5);
    delete(0, "shop");
    world.runUntil(() -> world.hosts().stream().noneMatch(ErasureTest::hasSecret), SECOND, MINUTES);
    assertThat(world.hosts()).noneMatch(ErasureTest::hasSecret);
  }

  @Test
  @Tag("slow")
  void crashAtAnyDiskOperationOnlyDelaysIt() {
    for (long operation = 1; ; operation++) {
      var run = new ErasureTest();
      run.begin();
      if (!run.erasesWithCrashAt(operation)) {
        assertThat(operation).isGreaterThan(20);
        return;
      }
    }
  }

  /// @return false if the erasure has ended before that operation
  private boolean erasesWithCrashAt(long operation) {
    fill(60);
    delete(0, "shop");
    var losses = SimulatedDisk.Loss.values();
    world.crashAt(
        world.operations() + operation,
        operation % 2 == 0 ? 0 : 2,
        losses[(int) (operation % losses.length)]);
    world.run(10 * SECOND);
    boolean hasCrashed = !world.hosts().stream().allMatch(SimulatedHost::isUp);
    world.noCrash();
    world.startAll();
    scenario.serve();
    awaitErasure(world.hosts());
    assertThat(get(0, "blog")).isEqualTo("kept");
    return hasCrashed;
  }
}
