package io.quorate.node.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProposalsTest {
  private static final ReplicaId SELF = new ReplicaId(2, 1);

  private final LeaderTracker leader = new LeaderTracker(1_000_000_000);
  private final List<BatchId> sent = new ArrayList<>();
  private final List<BatchId> checked = new ArrayList<>();
  private final List<String> answers = new ArrayList<>();
  private final Proposals<String> proposals =
      new Proposals<>(
          SELF,
          3,
          7_000_000_000L,
          leader,
          new SharedBudget(160 << 20).part(),
          new Proposals.Route() {
            @Override
            public void send(ReplicaId to, Payload.Batch batch) {
              sent.add(batch.id());
            }

            @Override
            public void check(ReplicaId to, Payload.Batch batch) {
              checked.add(batch.id());
            }

            @Override
            public long roundTripNanos(ReplicaId to) {
              return way;
            }

            @Override
            public boolean isShared() {
              return isShared;
            }
          });

  private long way;
  private boolean isShared;

  ProposalsTest() {
    leader.onLeadership(0, new Leadership(new ReplicaId(1, 1), 1));
  }

  private void submit(String command) {
    proposals.submit(0, Bytes.utf8(command), Charge.NONE, answerTo(command));
    proposals.turn(0);
  }

  private Callback<String> answerTo(String command) {
    return Callback.of(
        result -> answers.add(command + ": " + result), why -> answers.add(command + ": " + why));
  }

  @ParameterizedTest
  @CsvSource({"false, 0, 4", "true, 0, 1", "true, 80000000, 4"})
  void groupHasOneLargeCommandInFlightWhileOthersAreInUseUnlessItsLeaderIsFar(
      boolean hasNeighbours, long roundTrip, int inFlight) {
    isShared = hasNeighbours;
    way = roundTrip;
    for (int i = 0; i < 10; i++) {
      submit("x".repeat(1 << 20));
    }

    assertThat(sent).hasSize(inFlight);
  }

  @Test
  void smallCommandOvertakesTheBacklogOfAnotherCaller() {
    var accounts = AccountTree.unlimited();
    var flood = accounts.connect("flood", () -> {}).open(0);
    for (int i = 0; i < 100; i++) {
      proposals.submit(0, Bytes.of(new byte[1 << 20]), flood, answerTo("large"));
    }
    proposals.turn(0);
    int inFlight = sent.size();

    var neighbour = accounts.connect("neighbour", () -> {}).open(0);
    proposals.submit(0, Bytes.utf8("small"), neighbour, answerTo("small"));
    proposals.onApplied(sent.getFirst(), List.of("1"));
    proposals.turn(0);
    proposals.onApplied(sent.get(inFlight), List.of("2", "3"));

    assertThat(answers).containsExactly("large: 1", "small: 2", "large: 3");
  }

  @Test
  void heldCommandsFollowUrgentOnesInTheirOwnOrder() {
    proposals.hold();
    submit("a");
    submit("b");
    assertThat(sent).isEmpty();
    proposals.submitUrgent(0, Bytes.utf8("urgent"), answerTo("urgent"));
    proposals.turn(0);
    proposals.onApplied(sent.getFirst(), List.of("1"));

    proposals.release();
    submit("c");
    proposals.onApplied(sent.getLast(), List.of("2", "3", "4"));
    assertThat(answers).containsExactly("urgent: 1", "a: 2", "b: 3", "c: 4");
  }

  @Test
  void heldCommandTimesOutWithoutEffect() {
    proposals.hold();
    submit("a");
    assertThat(proposals.pending()).isOne();
    proposals.turn(proposals.nextDeadline());
    proposals.release();
    proposals.turn(8_000_000_000L);
    assertThat(answers).containsExactly("a: NO_LEADER_IN_TIME");
    assertThat(sent).isEmpty();
  }

  @Test
  void stopFailsHeldCommands() {
    proposals.hold();
    submit("a");
    proposals.stop();
    assertThat(answers).containsExactly("a: STOPPED");
  }

  @Test
  void commandsDuringABatchWaitForTheNextOne() {
    submit("a");
    submit("b");
    submit("c");
    assertThat(sent).hasSize(1);
    proposals.onApplied(sent.getFirst(), List.of("1"));
    proposals.turn(0);
    assertThat(sent).hasSize(2);
    proposals.onApplied(sent.getLast(), List.of("2", "3"));
    assertThat(answers).containsExactly("a: 1", "b: 2", "c: 3");
  }

  @Test
  void smallBatchesArePipelinedOverLongRoundTrips() {
    way = 32_000_000;
    submit("a");
    submit("b");
    assertThat(sent).hasSize(1);
    assertThat(proposals.nextDeadline()).isEqualTo(1_000_000);

    proposals.turn(1_000_000);
    assertThat(sent).hasSize(2);
  }

  @Test
  void slowBatchIsResentOnlyIfTheLeaderLacksIt() {
    submit("a");
    proposals.turn(500_000_000);
    proposals.turn(1_000_000_000);
    assertThat(sent).hasSize(1);
    assertThat(checked).hasSize(2);

    for (var answer : checked) {
      proposals.onMissing(1_100_000_000, answer);
      proposals.turn(1_100_000_000);
    }
    assertThat(sent).hasSize(2);
  }

  @Test
  void batchIsResentToANewLeader() {
    submit("a");
    leader.onLeadership(1, new Leadership(SELF, 2));
    proposals.onLeaderChange(1);
    proposals.turn(1);
    assertThat(sent).containsExactly(sent.getFirst(), sent.getFirst());
  }

  @Test
  void installedStateEndsBatchesItContains() {
    submit("a");
    submit("b");
    proposals.onInstalled(id -> true);
    assertThat(answers).isEmpty();

    proposals.onInstalled(id -> !id.equals(sent.getFirst()));
    assertThat(answers).containsExactly("a: UNKNOWN");
    proposals.turn(0);
    proposals.onApplied(sent.getLast(), List.of("2"));
    assertThat(answers).containsExactly("a: UNKNOWN", "b: 2");
  }

  /// Above the limit of pending commands, new commands are refused immediately. Earlier ones are
  /// not affected.
  @Test
  void tooManyCommandsAreRefused() {
    int taken = submitUntilRefused("one", 200_000);
    assertThat(taken).isGreaterThanOrEqualTo(100_000);
    assertThat(proposals.pending()).isEqualTo(taken);

    proposals.onApplied(sent.getFirst(), List.of("1"));
    proposals.turn(0);
    submit("later");
    assertThat(answers).containsExactly("one: TOO_MANY_REQUESTS", "one: 1");
  }

  @Test
  void tooManyBytesAreRefused() {
    int taken = submitUntilRefused("x".repeat(1 << 20), 1_000);
    assertThat(taken).isBetween(64, 128);
    assertThat(proposals.pending()).isEqualTo(taken);
  }

  /// @return the number of accepted commands
  private int submitUntilRefused(String command, int most) {
    int taken = 0;
    while (true) {
      submit(command);
      if (!answers.isEmpty()) {
        assertThat(answers).containsExactly(command + ": TOO_MANY_REQUESTS");
        return taken;
      }
      assertThat(taken).isLessThan(most);
      taken++;
    }
  }
}
