package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.api.quorate.ReadLogResponse.Result;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the call with which a continuous backup reads a log.
class ReadLogTest extends TransactionScenario {
  private PendingCall<ReadLogResponse> readLog(int node, ReadLogRequest.Builder request) {
    return call(
        node,
        "quorate.v1.Backups/ReadLog",
        Rpc.Metadata.NONE,
        request.setMaxBytes(1 << 20).build(),
        ReadLogResponse.parser());
  }

  private static ReadLogRequest.Builder of(int group) {
    return ReadLogRequest.newBuilder().setGroup(group);
  }

  private long endOf(int group) {
    world.run(3 * SECOND); // a new group raises its feature level

    return done(readLog(0, of(group).setLinearizable(true))).getLast();
  }

  @Test
  void waitingCallGetsTheNextEntry() {
    var waiting = readLog(1, of(ZAB).setAfter(endOf(ZAB)).setWaitMillis(20_000));
    world.run(5 * SECOND);
    assertThat(waiting.isAnswered()).isFalse();

    long revision = done(put(0, "b", "k", "the value")).getHeader().getRevision();

    assertThat(timeOf(waiting)).isLessThan(SECOND / 2);
    assertThat(waiting.response().getEntries().toStringUtf8()).contains("the value");
    assertThat(waiting.response().getRevision()).isEqualTo(revision);
  }

  @Test
  void undecidedEntryIsNotRead() {
    scenario.lead(world.host(0), Node.DEFAULT_GROUP);
    long end = endOf(Node.DEFAULT_GROUP);
    scenario.cutOff(world.host(0));
    put(0, "default", "k", "never decided");
    world.run(SECOND / 10);

    var response = done(readLog(0, of(Node.DEFAULT_GROUP).setAfter(end - 1)));

    assertThat(response.getLast()).isEqualTo(end);
    assertThat(response.getEntries().toStringUtf8()).doesNotContain("never decided");
  }

  @Test
  void replicaThatIsCutOffDoesNotLookIdle() {
    scenario.lead(world.host(0), ZAB);
    long end = endOf(ZAB);
    world.run(SECOND);
    scenario.cutOff(world.host(2));
    var waiting = readLog(2, of(ZAB).setAfter(end).setWaitMillis(30_000));
    done(put(0, "b", "k", "1"));

    world.run(12 * SECOND);

    assertThat(waiting.isAnswered()).isTrue();
    assertThat(waiting.error()).isNotEmpty();
  }

  @Test
  void callDoesNotWakeAGroup() {
    long end = endOf(ZAB);
    world.run(10 * SECOND);
    var replicas =
        world.hosts().stream()
            .map(host -> requireNonNull(Scenario.nodeOf(host).table().get(ZAB)).replica())
            .toList();
    assertThat(replicas).allMatch(replica -> replica.isAsleep());

    var call = readLog(0, of(ZAB).setAfter(end - 1));
    var waiting = readLog(0, of(ZAB).setAfter(end).setWaitMillis(100));
    scenario.until(
        () -> waiting.isAnswered() || replicas.stream().anyMatch(replica -> !replica.isAsleep()),
        SECOND);

    assertThat(replicas).allMatch(replica -> replica.isAsleep());
    assertThat(call.response().getLast()).isEqualTo(end);
    assertThat(waiting.response().getEntries()).isEmpty();
  }

  @Test
  void entryOfAnotherLogIsRecognized() {
    long end = endOf(ZAB);
    int checksum = done(readLog(0, of(ZAB).setAfter(end - 1))).getChecksum();

    assertThat(done(readLog(1, of(ZAB).setAfter(end).setChecksum(checksum))).getResult())
        .isEqualTo(Result.READ);
    for (var foreign :
        List.of(
            of(ZAB).setAfter(end).setChecksum(checksum + 1),
            of(ZAB).setAfter(end + 1),
            of(ZAB + 1))) {
      assertThat(done(readLog(1, foreign)).getResult()).isEqualTo(Result.OTHER_LOG);
    }
  }

  @Test
  void deletedGroupSaysSo() {
    done(delete("b"));
    world.run(SECOND);

    assertThat(done(readLog(0, of(ZAB).setAfter(1))).getResult()).isEqualTo(Result.DELETED);
    assertThat(done(readLog(0, of(Node.DEFAULT_GROUP))).getGroupsList()).containsExactly(PAXOS);
  }
}
