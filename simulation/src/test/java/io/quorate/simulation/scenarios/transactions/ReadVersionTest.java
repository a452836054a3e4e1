package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ReadVersionRequest;
import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that a read version shows one moment, and what its pause costs the writers.
class ReadVersionTest extends TransactionScenario {
  private PendingCall<ReadVersionResponse> request(int node, String... groups) {
    var request = ReadVersionRequest.newBuilder().addAllGroups(List.of(groups)).build();
    return call(
        node,
        "quorate.v1.Transactions/ReadVersion",
        Rpc.Metadata.NONE,
        request,
        ReadVersionResponse.parser());
  }

  /// The values of all keys in each group of a read version.
  private List<List<String>> valuesAt(PendingCall<ReadVersionResponse> version) {
    var all = new ArrayList<List<String>>();
    for (var each : done(version).getGroupsList()) {
      var range =
          RangeRequest.newBuilder()
              .setKey(key("a"))
              .setRangeEnd(key("z"))
              .setRevision(each.getRevision());
      var found =
          done(
              call(
                  0,
                  "etcdserverpb.KV/Range",
                  in(each.getGroup()),
                  range.build(),
                  RangeResponse.parser()));
      all.add(found.getKvsList().stream().map(kv -> kv.getValue().toStringUtf8()).toList());
    }
    return all;
  }

  /// At the third node, `a` lags behind `b`.
  private void letOneGroupLag() {
    scenario.lead(world.host(0), PAXOS);
    scenario.lead(world.host(1), ZAB);
    scenario.lead(world.host(1), Node.DEFAULT_GROUP);
    world.network().slow(world.host(0).id(), world.host(2).id(), SECOND / 5);
    world.run(SECOND);
  }

  @Test
  void transactionsAreSeenCompletely() {
    keepCommitting(12, (key, value) -> writing("b", key, value));
    for (int node = 0; node < 3; node++) {
      var values = valuesAt(request(node, "a", "b"));
      assertThat(values.getFirst()).hasSize(12).isEqualTo(values.getLast());
    }
  }

  /// The barrier of `b` passes before both writes, and that of `a` after them. Each barrier alone
  /// is right, but the pair would have the later write without the earlier one.
  @Test
  void laterWriteIsNotSeenWithoutAnEarlierOne() {
    scenario.lead(world.host(0), PAXOS);
    scenario.lead(world.host(1), ZAB);
    world.network().slow(world.host(2).id(), world.host(0).id(), SECOND / 5);
    var version = request(2, "a", "b");
    world.run(SECOND / 20);
    done(put(1, "b", "k", "1"));
    done(put(1, "a", "k", "1"));
    var values = valuesAt(version);
    assertThat(values.getFirst()).containsExactly("1").isEqualTo(values.getLast());
  }

  @Test
  void laggingNodeShowsEarlierWrites() {
    letOneGroupLag();
    done(put(1, "a", "k", "1"));
    assertThat(valuesAt(request(2, "a")).getFirst()).containsExactly("1");
  }

  /// The second request arrives after a write that the barriers of the first have missed.
  @Test
  void lateRequestDoesNotShareEarlierBarriers() {
    letOneGroupLag();
    var first = request(2, "a");
    world.run(SECOND / 10);
    done(put(1, "a", "k", "1"));
    assertThat(first.isAnswered()).isFalse();
    assertThat(valuesAt(request(2, "a")).getFirst()).containsExactly("1");
  }

  @Test
  void halfCommittedTransactionIsAwaitedEvenForOneGroup() throws Exception {
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    var both = request(1, "a", "b");
    var one = request(2, "b");
    assertThat(valuesAt(both)).containsExactly(List.of("1"), List.of("1"));
    assertThat(valuesAt(one)).containsExactly(List.of("1"));
  }

  @Test
  void pauseStopsOnlyTheNamedGroups() throws Exception {
    prepare(writing("b", "k", "1"));
    request(1, "b", "default");
    world.run(SECOND / 10);
    var named = put(0, "default", "other", "1");
    var commit = commit(0, writing("a", "x", "1"), writing("b", "x", "1"));
    assertThat(timeOf(put(0, "a", "other", "1"))).isLessThan(SECOND / 10);
    world.run(SECOND / 5);
    assertThat(named.isAnswered()).isFalse();
    assertThat(commit.isAnswered()).as("a commit whose coordinator is not paused").isFalse();
    assertThat(done(commit).getCommitted()).isTrue();
  }

  @Test
  void pauseOfOneGroupStopsOnlyNewPrepares() throws Exception {
    prepare(writing("b", "k", "1"));
    request(1, "b");
    world.run(SECOND / 10);
    var commit = commit(0, writing("a", "x", "1"), writing("b", "x", "1"));
    assertThat(timeOf(put(0, "b", "other", "1"))).isLessThan(SECOND / 10);
    world.run(SECOND / 5);
    assertThat(commit.isAnswered()).isFalse();
  }

  @Test
  void pauseOfADeadNodeEndsWithinTwoSeconds() throws Exception {
    scenario.lead(world.host(0), PAXOS);
    prepare(writing("b", "k", "1"));
    request(1, "a", "b");
    world.run(SECOND / 5);
    world.host(1).crash(SimulatedDisk.Loss.NOTHING);
    assertThat(timeOf(put(0, "a", "k", "1"))).isBetween(SECOND, 2 * SECOND);
  }

  @Test
  void readersLeaveTheWritersMostOfTheirTime() {
    keepCommitting(6, (key, value) -> writing("b", key, value));
    long alone = commitsWithin(5 * SECOND);
    var versions = new ArrayList<PendingCall<ReadVersionResponse>>();
    for (int reader = 0; reader < 20; reader++) {
      keepCalling(_ -> {
        versions.add(request(1, "a", "b"));
        return versions.getLast();
      });
    }
    assertThat(commitsWithin(5 * SECOND)).isGreaterThan(alone * 85 / 100);
    var answered = versions.stream().filter(PendingCall::isAnswered).map(PendingCall::response);
    assertThat(answered).hasSizeGreaterThan(60);
  }

  private long commitsWithin(long nanos) {
    long before = done(read(0, "k0", in("a"))).getHeader().getRevision();
    world.run(nanos);
    return done(read(0, "k0", in("a"))).getHeader().getRevision() - before;
  }
}
