package io.quorate.node.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Leadership;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BarriersTest {
  private static final long TIMEOUT = 7_000_000_000L;

  /// One run of a node, with its reads and its requests to the leader.
  private static final class Life {
    final LeaderTracker leader = new LeaderTracker(1_000_000_000);
    final List<Long> asked = new ArrayList<>();
    final List<Long> released = new ArrayList<>();
    final List<CallFailure> unanswered = new ArrayList<>();
    final Barriers barriers;
    Moment clocks = new Moment(0, 0);

    Life(long incarnation) {
      barriers =
          new Barriers(
              incarnation,
              TIMEOUT,
              leader,
              () -> clocks,
              new SharedBudget(2 * 100_000 * Proposals.REQUEST_BYTES).part(),
              (_, _, number, _) -> asked.add(number));
      leader.onLeadership(0, new Leadership(new ReplicaId(1, 1), 1));
    }

    void read() {
      read(0);
      barriers.turn(0);
    }

    /// A read arrives at the given time.
    void read(long now) {
      barriers.await(
          now,
          new Callback<>() {
            @Override
            public void onResult(Long index) {
              released.add(index);
            }

            @Override
            public void onFailure(CallFailure why) {
              unanswered.add(why);
            }
          });
    }
  }

  /// A leader with a lease answers a read request as of the time at which the turn began. If the
  /// process pauses within the turn, the lease may end and another leader may complete writes,
  /// which a read with bounded staleness would miss.
  @Test
  void pauseWithinATurnCountsForTheAgeOfTheState() {
    long pause = 2_000_000_000;
    var life = new Life(1);
    life.clocks = new Moment(pause, 7 + pause);
    life.read();

    life.barriers.onReady(life.asked.getFirst(), 10);
    life.barriers.onApplied(10);

    assertThat(life.barriers.current()).isEqualTo(new Moment(0, 7));
  }

  @Test
  void answerForAnEarlierRunIsIgnored() {
    var before = new Life(4);
    before.read();
    var after = new Life(5);
    after.read();

    after.barriers.onReady(before.asked.getFirst(), 10);
    after.barriers.onApplied(10);
    assertThat(after.released).isEmpty();

    after.barriers.onReady(after.asked.getFirst(), 11);
    after.barriers.onApplied(11);
    assertThat(after.released).containsExactly(11L);
  }

  /// A read index may name an undecided entry. The next leader may lack that entry, and its log may
  /// never reach that index.
  @Test
  void readWithAnUndecidedIndexBeginsAgainUnderANewLeader() {
    var life = new Life(1);
    life.read();
    life.barriers.onReady(life.asked.getFirst(), 12);

    life.barriers.onLeaderChange(1, 9);
    life.barriers.turn(1);
    assertThat(life.asked).hasSize(2);
    life.barriers.onReady(life.asked.getLast(), 10);
    life.barriers.onApplied(10);
    assertThat(life.released).containsExactly(10L);
  }

  @Test
  void readsDuringABarrierWaitForTheNextOne() {
    var life = new Life(1);
    life.read();
    life.read();
    assertThat(life.asked).hasSize(1);

    life.barriers.onReady(life.asked.getFirst(), 3);
    life.barriers.onApplied(3);
    assertThat(life.released).containsExactly(3L);

    life.barriers.turn(0);
    assertThat(life.asked).hasSize(2);
  }

  /// A distant leader may answer each request only after it was repeated.
  @Test
  void answerToAnEarlierAttemptCounts() {
    var life = new Life(1);
    life.read();
    life.barriers.turn(600_000_000);
    assertThat(life.asked).hasSize(2);

    life.barriers.onReady(life.asked.getFirst(), 3);
    life.barriers.onApplied(3);
    assertThat(life.released).containsExactly(3L);
  }

  /// The leader may give a read index as of the start of the turn, which is too old for a read that
  /// arrived later in the turn.
  @Test
  void readsWithinATurnWaitForTheNextBarrier() {
    var life = new Life(1);
    life.read(3);
    life.read(5);
    life.barriers.turn(4);
    assertThat(life.asked).hasSize(1);
    life.barriers.onReady(life.asked.getFirst(), 7);
    life.barriers.onApplied(7);
    assertThat(life.released).containsExactly(7L);

    life.barriers.turn(4);
    assertThat(life.asked).hasSize(1);
    life.barriers.turn(5);
    assertThat(life.asked).hasSize(2);
  }

  @Test
  void tooManyWaitingReadsAreRefused() {
    var life = new Life(1);
    for (int i = 0; i < 100_000; i++) {
      life.read();
    }
    assertThat(life.unanswered).isEmpty();
    life.read();
    assertThat(life.unanswered).containsExactly(CallFailure.TOO_MANY_REQUESTS);

    life.barriers.onReady(life.asked.getFirst(), 3);
    life.barriers.onApplied(3);
    life.read();
    assertThat(life.unanswered).hasSize(1);
  }
}
