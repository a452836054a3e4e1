package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.consensus.raft.Raft;
import io.quorate.journal.DiskId;
import io.quorate.node.peers.FoundingGuard;
import io.quorate.node.peers.Members;
import io.quorate.node.peers.Network;
import io.quorate.node.settings.NodeSettings;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Empty nodes start with flags that do not describe the cluster that knows their addresses. So do
/// the usual flags after a cluster was forced or restored, or after its nodes have moved.
class FoundingTest {
  private static final NodeSettings.Start LISTENS = new NodeSettings.Start(false, 2 * SECOND);

  private final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);
  private final Site first = scenario.site(1);
  private final Site second = scenario.site(2);
  private final Site third = scenario.site(3);

  /// @param named the other nodes of `--initial-cluster`
  private void startEmpty(Site site, NodeSettings.Start start, Site... named) {
    var urls = new TreeMap<String, List<String>>();
    urls.put(site.name, List.of(site.url()));
    List.of(named).forEach(each -> urls.put(each.name, List.of(each.url())));
    var members = Members.of("another token", urls);
    scenario.cluster.startEmpty(
        site, new World.Flags(members.named(site.name).id(), members, start));
  }

  private static @Nullable String outOfService(Site site) {
    return Scenario.nodeOf(site.host).outOfService();
  }

  private void replaceFirst(long lost) {
    long successor = scenario.calls.await(scenario.calls.replace(second, lost)).getNewId();
    scenario.until("the empty node joins", () -> scenario.id(1) == successor);
    scenario.verify();
  }

  /// Erases the first node's disk and turns the invariant checks off, because they support only one
  /// cluster.
  private void loseFirstDiskUnwatched() {
    scenario.cluster.loseDisk(first);
    scenario.world.replaceChecker(Checker.NONE);
    scenario.restart(second);
    scenario.restart(third);
  }

  private void stopOthers() {
    second.host.crash(Loss.NOTHING);
    third.host.crash(Loss.NOTHING);
  }

  @Test
  void soleFounderJoinsTheClusterThatKnowsItsAddress() {
    long lost = scenario.id(1);
    scenario.cluster.loseDisk(first);
    startEmpty(first, LISTENS);
    scenario.world.run(5 * SECOND);
    assertThat(Scenario.nodeOf(first.host).group().replica().hasBegun()).isFalse();
    assertThat(outOfService(first)).contains("quorate member replace n1");
    replaceFirst(lost);
  }

  @Test
  void joinerAsksTheNodesThatConnectIfThoseOfItsFlagsAreGone() {
    long lost = scenario.id(1);
    scenario.cluster.loseDisk(first);
    startEmpty(first, new NodeSettings.Start(true, 0), scenario.site(4));
    scenario.world.run(5 * SECOND);
    assertThat(outOfService(first)).contains("quorate member replace n1");
    replaceFirst(lost);
  }

  @Test
  void founderTakesTheAddressAfterARestartWithoutTheOldNodes() {
    loseFirstDiskUnwatched();
    startEmpty(first, LISTENS);
    scenario.world.run(3 * SECOND);
    stopOthers();
    scenario.world.run(10 * SECOND);
    assertThat(outOfService(first)).contains("To found a new cluster here");

    scenario.restart(first);
    scenario.world.run(3 * SECOND);
    assertThat(outOfService(first)).isNull();
  }

  @Test
  void foundersTakeOverTheAddressesOneAtATime() {
    loseFirstDiskUnwatched();
    startEmpty(first, LISTENS, second, third);
    scenario.world.run(3 * SECOND);
    startEmpty(second, LISTENS, first, third);
    scenario.world.run(3 * SECOND);
    startEmpty(third, LISTENS, first, second);
    scenario.world.run(5 * SECOND);
    scenario.calls.await(scenario.put(first, "default"));
  }

  @Test
  void founderThatHearsTheClusterLateStaysOutUntilTheOperatorDecides() {
    loseFirstDiskUnwatched();
    stopOthers();
    startEmpty(first, LISTENS);
    scenario.world.run(20 * SECOND);
    assertThat(outOfService(first)).isNull();

    second.host.start();
    scenario.world.run(3 * SECOND);
    assertThat(outOfService(first)).contains("empty the data directory", FoundingGuard.FILE);
    first.host.crash(Loss.EVERYTHING);
    first.host.start();
    assertThat(outOfService(first)).contains(FoundingGuard.FILE);

    first.host.crash(Loss.NOTHING);
    first.host.disk().delete(FoundingGuard.FILE);
    first.host.start();
    scenario.world.run(5 * SECOND);
    scenario.calls.await(scenario.put(first, "default"));
  }

  /// Two empty founders admit each other at once, so they may begin a new cluster before the third
  /// node has connected.
  @Test
  void twoFoundersServeNoClusterBesideTheRestOfTheirs() {
    loseFirstDiskUnwatched();
    scenario.cluster.loseDisk(second);
    scenario.world.run(5 * SECOND);
    var links = List.of(scenario.cut(third, first), scenario.cut(third, second));
    startEmpty(first, LISTENS, second);
    startEmpty(second, LISTENS, first);
    scenario.until("they begin", () -> Scenario.nodeOf(first.host).group().replica().hasBegun());
    links.forEach(Runnable::run);
    scenario.world.run(5 * SECOND);
    assertThat(outOfService(first)).contains("quorate member replace n1");
    assertThat(outOfService(second)).contains("quorate member replace n2");
  }

  /// Encodes a hello as a version that is too old sends it. Versions before 0.3.0 say nothing about
  /// their data in it.
  private static Bytes oldHello(String version, long level, boolean tellsSituation) {
    var out = new WireWriter();
    out.u32(0x51_48_49_21);
    out.varint(1);
    List.of(7L, 8L, 9L).forEach(out::u64); // the cluster, the sender and the receiver
    DiskId.CODEC.write(new DiskId(1, 2), out);
    out.varint(1);
    out.string(version);
    out.string("raft");
    out.varint(level);
    var rest = new WireWriter();
    if (tellsSituation) {
      rest.varint(0); // the starts
      rest.bool(false);
      rest.u8(30);
      rest.strings(List.of("http://old:2380"));
      rest.bool(true); // it has begun
      rest.bool(false);
    }
    out.bytes(rest.toBytes());
    return out.toBytes();
  }

  @ParameterizedTest
  @CsvSource({"0.1.0, 0, false", "0.7.0, 23, true"})
  void soleFounderHeedsAClusterThatIsTooOldForIt(String version, long level, boolean tells) {
    loseFirstDiskUnwatched();
    stopOthers();
    startEmpty(first, LISTENS);
    scenario.world.run(SECOND);
    var refusals = new ArrayList<Bytes>();
    Scenario.nodeOf(first.host)
        .networkListener()
        .onHello(
            oldHello(version, level, tells),
            new Network.Greeting() {
              @Override
              public void accept(long from, Bytes answer) {}

              @Override
              public void refuse(Bytes answer) {
                refusals.add(answer);
              }
            });
    scenario.world.run(5 * SECOND);
    assertThat(refusals).hasSize(1);
    assertThat(Scenario.nodeOf(first.host).group().replica().hasBegun()).isFalse();
    assertThat(outOfService(first)).contains("founds no new cluster");
  }
}
