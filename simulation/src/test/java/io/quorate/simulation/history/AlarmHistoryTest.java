package io.quorate.simulation.history;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.AlarmHistory.Alarm;
import io.quorate.simulation.history.AlarmHistory.Kind;
import io.quorate.simulation.history.KvAnswer.OfDelete;
import io.quorate.simulation.history.KvAnswer.OfPut;
import io.quorate.simulation.history.KvRequest.Delete;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.WatchHistory.Filter;
import io.quorate.simulation.history.WatchHistory.KeyEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that AlarmHistory detects invalid histories and accepts valid ones.
class AlarmHistoryTest {
  private static final Alarm FULL = new Alarm(1, Kind.NO_SPACE);
  private static final Alarm CORRUPT = new Alarm(1, Kind.CORRUPT);
  private static final KvRequest PUT = KvRequest.of(new Put("a", "1", false));
  private static final KvRequest DELETE = KvRequest.of(new Delete(Keys.one("a"), false));

  private final KvHistory calls = new KvHistory();
  private final WatchHistory watched = new WatchHistory();
  private final AlarmHistory alarms = new AlarmHistory(false);

  private void put(long call, long revision) {
    calls.begin(call, 0, PUT).onAnswer(call + 1, KvAnswer.of(revision, new OfPut(null)));
  }

  private void delete(long call, long revision) {
    calls.begin(call, 0, DELETE).onAnswer(call + 1, KvAnswer.of(revision, new OfDelete(1, null)));
  }

  private void refused(long call, Kind alarm) {
    calls.begin(call, 0, PUT).onRefusal(call + 1, alarm);
  }

  private void canBe() {
    assertThatCode(() -> alarms.verify(calls, watched)).doesNotThrowAnyException();
  }

  private void breaks(String promise) {
    assertThatExceptionOfType(ViolationException.class)
        .isThrownBy(() -> alarms.verify(calls, watched))
        .extracting(ViolationException::invariant)
        .isEqualTo(promise);
  }

  @Test
  void putDuringNoSpaceIsDetected() {
    alarms.onRaise(FULL, 10).onAnswer(11, 5);
    alarms.onDisarm(FULL, 30).onAnswer(31, 7);
    put(9, 5);
    delete(12, 6);
    put(32, 8);
    canBe();
    put(12, 7);
    breaks("A1");
  }

  @Test
  void writeDuringCorruptIsDetected() {
    alarms.onListed(CORRUPT, 5);
    delete(9, 5);
    canBe();
    delete(12, 6);
    breaks("A1");
  }

  @Test
  void unansweredForbiddenWriteIsDetected() {
    alarms.onListed(FULL, 2);
    watched.watch(Filter.EVERYTHING, 3).onEvents(List.of(new KeyEvent(3, "a", "1", null)), 3);
    watched.verify();
    breaks("A1");
  }

  /// A disarm may take effect at any time after its call, but not before.
  @Test
  void unansweredDisarmMayHaveTakenEffect() {
    alarms.onListed(FULL, 5);
    delete(12, 6);
    alarms.onDisarm(FULL, 20);
    put(30, 7);
    refused(40, Kind.CORRUPT);
    breaks("A2");
    alarms.onRaise(CORRUPT, 35);
    canBe();
    put(11, 6);
    breaks("A1");
  }

  @Test
  void refusalAfterADisarmIsDetected() {
    alarms.onRaise(FULL, 10).onAnswer(11, 5);
    alarms.onDisarm(FULL, 20).onAnswer(30, 5);
    refused(25, Kind.NO_SPACE);
    canBe();
    refused(31, Kind.NO_SPACE);
    breaks("A2");
  }

  @Test
  void refusalInAHealthyClusterIsDetected() {
    refused(10, Kind.NO_SPACE);
    assertThatCode(() -> alarms.checkNoRefusalSince(11, calls)).doesNotThrowAnyException();
    assertThatExceptionOfType(ViolationException.class)
        .isThrownBy(() -> alarms.checkNoRefusalSince(10, calls));
  }
}
