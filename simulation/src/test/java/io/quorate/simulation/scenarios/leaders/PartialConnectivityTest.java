package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the invariant C16 with partial connectivity between five nodes. If a node with the newest
/// log reaches a quorum, there must be a stable leader within four election timeouts, whichever
/// node led before. Otherwise terms must not grow. Nodes are numbered from 1, as in the sources of
/// the scenarios.
@Tag("slow")
@Tag(Variants.TAG)
class PartialConnectivityTest {
  private static final int NODES = 5;
  private static final int SEEDS = Variants.isFull() ? 5 : 1;

  /// With this seed, only timeouts notice a cut link, as behind a proxy. With the other seeds, a
  /// leader often hands over before it would have to step down.
  private static final long SEED_WITH_ONLY_TIMEOUTS = 5;

  private static final long ELECTION = Self.Timing.DEFAULT.electionNanos();
  private static final long FOUR_TIMEOUTS = 4 * ELECTION;
  private static final long LONG = 30 * ELECTION;

  /// One-way delay between distant nodes.
  private static final long FAR = ELECTION / 10;

  private static final Era.Options WITH_LEASES = Era.Options.DEFAULT.withLeases(1_000, 20_000);

  /// Combinations of protocol, first leader, seed and options.
  static Stream<Arguments> beginnings() {
    return beginnings(1);
  }

  /// Combinations of protocol, first leader, seed and options in which node 1 is not the first
  /// leader, because a former leader has the newest log.
  static Stream<Arguments> beginningsAside() {
    return beginnings(2);
  }

  private static Stream<Arguments> beginnings(int firstLeader) {
    var beginnings = new ArrayList<Arguments>();
    for (int leader = firstLeader; leader <= NODES; leader++) {
      for (long seed = 1; seed <= SEEDS; seed++) {
        for (var protocol : Protocols.names()) {
          beginnings.add(Arguments.of(protocol, leader, seed, Era.Options.DEFAULT));
        }
        beginnings.add(Arguments.of("raft", leader, seed, WITH_LEASES));
      }
    }
    return beginnings.stream();
  }

  static Stream<Arguments> protocolsAndSeeds() {
    return Protocols.names().stream()
        .flatMap(protocol ->
            IntStream.rangeClosed(1, SEEDS).mapToObj(seed -> Arguments.of(protocol, (long) seed)));
  }

  private record Link(int one, int other) {}

  /// Five connected nodes with a given leader.
  private static final class Cluster {
    final Scenario scenario;
    final World world;

    Cluster(String protocol, int leader, long seed, Era.Options options) {
      var agreeing = Protocols.named(protocol);
      scenario = new Scenario(seed, World.Settings.of(NODES, 0, agreeing, options));
      world = scenario.world;
      // Hides the lag measurements, because a leader would otherwise hand over to a node with more
      // links. SickLeaderTest tests that.
      world.network().showLags(false);
      if (seed == SEED_WITH_ONLY_TIMEOUTS) {
        world.network().hideSilence();
      }
      scenario.begin();
      world.run(3 * SECOND);
      handOver(leader);
      write();
      world.run(SECOND);
      assertThat(world.leader()).isSameAs(node(leader));
    }

    SimulatedHost node(int number) {
      return world.host(number - 1);
    }

    void handOver(int to) {
      var leader = scenario.leader();
      if (leader != node(to)) {
        leader.onLoop(
            () -> Scenario.nodeOf(leader).group().transferTo(new ReplicaId(node(to).id(), 1)));
        world.run(SECOND);
      }
    }

    void write() {
      Scenario.write(scenario.leader());
    }

    /// Cuts all links but these.
    void only(Link... links) {
      var left = List.of(links);
      for (int one = 1; one <= NODES; one++) {
        for (int other = 1; other <= NODES; other++) {
          boolean cut =
              !left.contains(new Link(one, other)) && !left.contains(new Link(other, one));
          if (one != other) {
            way(one, other, !cut);
          }
        }
      }
    }

    void way(int from, int to, boolean open) {
      if (open) {
        world.network().mend(node(from).id(), node(to).id());
      } else {
        world.network().cut(node(from).id(), node(to).id());
      }
    }

    /// Sets the one-way delay of all links.
    void spread(long oneWay) {
      for (var from : world.hosts()) {
        for (var to : world.hosts()) {
          world.network().slow(from.id(), to.id(), oneWay);
        }
      }
    }

    void heal(Link link) {
      way(link.one, link.other, true);
      way(link.other, link.one, true);
    }

    /// The term of a node.
    long term(int number) {
      return Scenario.nodeOf(node(number)).group().leadership().term();
    }

    long greatestTerm() {
      return IntStream.rangeClosed(1, NODES).mapToLong(this::term).max().orElseThrow();
    }

    /// Checks that one of these nodes becomes a stable leader within four election timeouts.
    void isLedSoonAndStaysSo(Integer... any) {
      world.run(FOUR_TIMEOUTS);
      var leader = world.leader();
      assertThat(leader).as("the leader%s", world.describe()).isNotNull();
      assertThat(Stream.of(any).map(this::node)).contains(leader);
      long term = greatestTerm();
      for (int i = 0; i < 30; i++) {
        write();
        world.run(LONG / 30);
        assertThat(world.leader()).as("the leader%s", world.describe()).isSameAs(leader);
      }
      assertThat(greatestTerm()).as("the term").isEqualTo(term);
    }

    /// Checks that no node leads and that terms do not grow.
    void isIdle() {
      world.run(2 * ELECTION);
      long term = greatestTerm();
      for (int i = 0; i < 30; i++) {
        world.run(LONG / 30);
        assertThat(world.leader()).isNull();
      }
      assertThat(greatestTerm()).as("the term").isEqualTo(term);
    }
  }

  private static Link link(int one, int other) {
    return new Link(one, other);
  }

  /// SR30: node 4 reaches only 2, and node 5 only 3. Without pre-votes, they would depose leaders
  /// in turn.
  @ParameterizedTest
  @MethodSource("beginnings")
  void duellingOmission(String protocol, int leader, long seed, Era.Options options) {
    var cluster = new Cluster(protocol, leader, seed, options);
    cluster.only(link(1, 2), link(1, 3), link(2, 3), link(2, 4), link(3, 5));
    cluster.isLedSoonAndStaysSo(1, 2, 3);
  }

  /// SR31, quorum loss: all nodes reach only node 1, so only node 1 can lead.
  @ParameterizedTest
  @MethodSource("beginnings")
  void quorumLoss(String protocol, int leader, long seed, Era.Options options) {
    var cluster = new Cluster(protocol, leader, seed, options);
    cluster.only(link(1, 2), link(1, 3), link(1, 4), link(1, 5));
    cluster.isLedSoonAndStaysSo(1);
  }

  /// SR31, constrained election: the leader is isolated, and the others reach only node 1, which
  /// lacks entries of nodes 2 and 3. Protocols that compare logs cannot elect a leader until node 2
  /// also reaches node 3. Multi-Paxos can elect node 1.
  @ParameterizedTest
  @MethodSource("beginningsAside")
  void constrainedElection(String protocol, int leader, long seed, Era.Options options) {
    var cluster = new Cluster(protocol, leader, seed, options);
    var newer = IntStream.rangeClosed(2, NODES).filter(node -> node != leader).limit(2).toArray();
    int stale = IntStream.rangeClosed(2, NODES).filter(n -> n != leader).max().orElseThrow();
    cluster.only(link(leader, newer[0]), link(leader, newer[1]), link(newer[0], newer[1]));
    cluster.write();
    cluster.world.run(SECOND);
    cluster.only(link(1, newer[0]), link(1, newer[1]), link(1, stale));
    if (protocol.equals("paxos")) {
      cluster.isLedSoonAndStaysSo(1);
      return;
    }
    cluster.isIdle();
    cluster.heal(link(newer[0], newer[1]));
    cluster.isLedSoonAndStaysSo(newer[0], newer[1]);
  }

  /// SR31, chained: each node reaches only its neighbours in a chain.
  @ParameterizedTest
  @MethodSource("beginnings")
  void chained(String protocol, int leader, long seed, Era.Options options) {
    var cluster = new Cluster(protocol, leader, seed, options);
    cluster.only(link(1, 2), link(2, 3), link(3, 4), link(4, 5));
    cluster.isLedSoonAndStaysSo(2, 3, 4);
  }

  /// SR32: node 1 receives nothing, but all nodes receive its repeated requests for votes.
  @ParameterizedTest
  @MethodSource("beginnings")
  void deafNode(String protocol, int leader, long seed, Era.Options options) {
    var cluster = new Cluster(protocol, leader, seed, options);
    for (int other = 2; other <= NODES; other++) {
      cluster.way(other, 1, false);
    }
    cluster.isLedSoonAndStaysSo(2, 3, 4, 5);
  }

  /// SR31 with long delays: the leader 5 is silent, node 1 receives nothing, and nodes 2, 3 and 4
  /// must elect a leader. They first defer to node 1 in vain. In the further seeds, Raft splits the
  /// votes if the head starts of two nodes differ by no more than the delay between them.
  @ParameterizedTest
  @MethodSource("protocolsAndSeeds")
  @CsvSource({"raft, 17", "raft, 34", "raft, 41"})
  void deafNodeWithLongDelays(String protocol, long seed) {
    var cluster = new Cluster(protocol, NODES, seed, Era.Options.DEFAULT);
    cluster.spread(FAR);
    cluster.world.run(3 * SECOND);
    cluster.only(link(1, 2), link(1, 3), link(1, 4), link(2, 3), link(2, 4), link(3, 4));
    for (int other = 2; other < NODES; other++) {
      cluster.way(other, 1, false);
    }
    cluster.isLedSoonAndStaysSo(2, 3, 4);
  }
}
