package io.quorate.consensus.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Times are in milliseconds. The election timeout is 1,000 ms.
final class ElectionTimerTest {
  private static final ReplicaId LEADER = new ReplicaId(1, 1);
  private static final List<ReplicaId> VOTERS =
      List.of(LEADER, new ReplicaId(2, 1), new ReplicaId(3, 1));

  private ElectionTimer timer;

  @BeforeEach
  void start() {
    timer = timerOf(3, Era.Options.DEFAULT);
    timer.start(0, false);
  }

  private static ElectionTimer timerOf(long node, Era.Options options) {
    return new ElectionTimer(
        Era.first("raft", VOTERS, List.of(), options),
        new Self(
            new ReplicaId(node, 1),
            1,
            new Random(node),
            Self.Timing.DEFAULT,
            Self.Limits.DEFAULT,
            Links.INSTANT));
  }

  private static long nanos(long millis) {
    return millis * 1_000_000;
  }

  private static long millis(ElectionTimer timer) {
    return timer.nextDeadline(true) / 1_000_000;
  }

  @Test
  void aLeaderIsGivenUpAfterOneToTwoElectionTimeouts() {
    timer.onLeaderMessage(nanos(5_000), LEADER);
    assertThat(millis(timer)).isBetween(6_000L, 7_000L);
  }

  /// Members with equal timeouts would start their elections together, and split the votes.
  @Test
  void timeoutsSpreadOverTheirWholeRange() {
    var timeouts = new LongSummaryStatistics();
    for (int i = 0; i < 100; i++) {
      timer.onLeaderMessage(nanos(5_000), LEADER);
      timeouts.accept(millis(timer));
    }
    assertThat(timeouts.getMin()).isLessThan(6_100);
    assertThat(timeouts.getMax()).isGreaterThan(6_900);
  }

  @Test
  void aLostLinkToTheLeaderBringsTheAttemptForward() {
    timer.onLeaderMessage(nanos(5_000), LEADER);
    timer.onSuspicion(nanos(5_100), LEADER, Suspicion.BROKEN, LEADER);
    assertThat(millis(timer)).isBetween(5_110L, 5_120L);
    assertThat(timer.hearsLeader(nanos(5_100), LEADER)).isFalse();
  }

  @Test
  void membersThatLostTheSameLinkStandOneAfterTheOther() {
    var first = timerOf(2, Era.Options.DEFAULT);
    first.start(0, false);
    for (var each : List.of(first, timer)) {
      each.onLeaderMessage(nanos(5_000), LEADER);
      each.onSuspicion(nanos(5_100), LEADER, Suspicion.BROKEN, LEADER);
    }
    assertThat(first.nextDeadline(true)).isLessThan(timer.nextDeadline(true));
  }

  @Test
  void aLinkThatComesAndGoesDelaysNothing() {
    timer.onLeaderMessage(nanos(5_000), LEADER);
    long timeout = timer.nextDeadline(true);
    timer.onSuspicion(nanos(5_100), LEADER, Suspicion.BROKEN, LEADER);
    timer.onSuspicion(nanos(5_105), LEADER, Suspicion.WITHDRAWN, LEADER);
    assertThat(timer.nextDeadline(true)).isEqualTo(timeout);
  }

  @Test
  void nobodyStandsWhileALeaseMayRestOnIt() {
    var leased = timerOf(3, Era.Options.DEFAULT.withLeases(3_000, 100));
    leased.start(0, false);
    assertThat(millis(leased)).isGreaterThanOrEqualTo(3_000);
    leased.onLeaderMessage(nanos(5_000), LEADER);
    leased.onSuspicion(nanos(5_100), LEADER, Suspicion.BROKEN, LEADER);
    assertThat(millis(leased)).isGreaterThanOrEqualTo(8_000);
  }

  static Stream<Named<Consumer<ElectionTimer>>> changesOfTheDeadline() {
    long now = nanos(5_100);
    return Stream.of(
        named("restart", timer -> timer.restart(now)),
        named("expire", timer -> timer.expire(now)),
        named("resume", timer -> timer.resumeAt(now)),
        named("backlog", timer -> timer.awaitBacklog(now, LEADER)),
        named("withdrawal", timer -> timer.onSuspicion(now, LEADER, Suspicion.WITHDRAWN, LEADER)));
  }

  @ParameterizedTest
  @MethodSource("changesOfTheDeadline")
  void noDeadlineIsBeforeTheEndOfALease(Consumer<ElectionTimer> change) {
    var leased = timerOf(3, Era.Options.DEFAULT.withLeases(3_000, 100));
    leased.start(0, false);
    leased.onLeaderMessage(nanos(5_000), LEADER);
    leased.onSuspicion(nanos(5_050), LEADER, Suspicion.BROKEN, LEADER);

    change.accept(leased);

    assertThat(millis(leased)).isGreaterThanOrEqualTo(8_000);
  }
}
