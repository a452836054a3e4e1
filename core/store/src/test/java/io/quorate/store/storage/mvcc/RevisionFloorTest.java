package io.quorate.store.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionFloorTest {
  private static final long BILLION = 1_000_000_000;
  private static final Revisions RESTORED = new Revisions(10, 3).continuedAt(100);

  private static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }

  @Test
  void floorCountsTicksEvenIfItIsJustAboveTheKnownRevisions() {
    assertThat(RevisionFloor.above(99_999, millis("2026-01-01T00:00:01Z"))).isEqualTo(100_000);
  }

  @Test
  void unusableClockGivesABillionMore() {
    assertThat(RevisionFloor.above(5, 0)).isEqualTo(5 + BILLION);
    assertThat(RevisionFloor.above(5, millis("2058-01-01T00:00:00Z"))).isEqualTo(5 + BILLION);
  }

  /// Each restore takes the first backup or the newest state, and comes a second after the last
  /// one. The first revisions are those of a clock that was a minute fast, of ZooKeepers in the
  /// epochs 5,000 and 100,000, and of a group that 0.9.0 has let grow beyond 2^62.
  @ParameterizedTest
  @ValueSource(longs = {3_153_606_000_000L, 5_000L << 32, 100_000L << 32, (1L << 62) + 5})
  void revisionsAheadOfTheClockRiseThroughRestoresOfAnyBackup(long first) {
    long now = millis("2027-01-01T00:00:00Z");
    long seen = first;
    for (int round = 0; round < 20; round++, now += 1_000) {
      long backup = round % 3 == 2 ? seen : first;
      long floor = RevisionFloor.above(backup, now);

      assertThat(floor).isGreaterThan(seen).isLessThan(first + 100_000_000_000_000L);
      assertThat(RevisionFloor.warning(backup, now)).get().asString().contains("is ahead");
      seen = floor + 99_000;
    }
  }

  @Test
  void slightlySlowClockCostsNoDigit() {
    long now = millis("2027-01-01T00:00:00Z");
    long floor = RevisionFloor.above(1, now);

    assertThat(RevisionFloor.warning(1, now)).isEmpty();
    assertThat(RevisionFloor.above(floor, now - 60_000))
        .isEqualTo(floor - 6_000_000 + BILLION)
        .isLessThanOrEqualTo(RevisionFloor.limitOfTenants(now - 60_000));
  }

  @Test
  void onlyTheSkippedRevisionsCountAsCompacted() {
    assertThat(LongStream.of(3, 10, 11, 99, 100).mapToObj(each -> RangeQuery.check(each, RESTORED)))
        .containsExactly(null, null, Failure.COMPACTED, Failure.COMPACTED, null);
  }

  @Test
  void nextRestoreCompactsUpToTheEndOfTheOlderGap() {
    assertThat(RESTORED.withNewest(105).continuedAt(200))
        .isEqualTo(new Revisions(200, 100, new RevisionGap(105, 200)));
  }

  @Test
  void openGapKeepsItsStart() {
    var doubtful = new Revisions(10, -1).openGapAfter(8);

    assertThat(doubtful.openGapAfter(10).continuedAt(100).gap()).isEqualTo(new RevisionGap(8, 100));
    assertThat(doubtful.bumpedBy(0, false)).isEqualTo(new Revisions(10, -1));
  }

  @Test
  void retentionDoesNotCountTheGap() {
    assertThat(LongStream.of(5, 7).map(RESTORED.withNewest(105)::before)).containsExactly(100L, 8L);
  }

  @Test
  void groupAtTheHighestRestorableRevisionCanBeLoaded() throws MalformedException {
    var found = new Revisions(LoadPart.MAX_SAVED_REVISION, -1);
    long now = millis("2027-01-01T00:00:00Z");
    for (var end :
        List.of(
            LoadPart.End.atFloor(found, found.newest(), now),
            LoadPart.End.bumped(found, RevisionFloor.MAX_BUMP))) {
      var part = new LoadPart(0, List.of(), List.of(), end);

      assertThat(LoadPart.CODEC.decode(LoadPart.CODEC.encode(part))).isEqualTo(part);
    }
  }
}
