package io.quorate.services.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.consensus.Self;
import io.quorate.node.Scheduler;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SlowCallsTest implements Scheduler {
  private static final long MILLISECOND = 1_000_000;

  private final List<String> lines = new ArrayList<>();
  private final TreeMap<Long, Runnable> timers = new TreeMap<>();
  private final SlowCalls calls =
      new SlowCalls(
          this,
          new SlowCalls.Thresholds(300 * MILLISECOND, 100 * MILLISECOND),
          id -> "n" + id,
          lines::add);

  /// A monotonic clock may be negative.
  private long now = -5_000 * MILLISECOND;

  @Override
  public long now() {
    return now;
  }

  @Override
  public Self.Timing timing() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    assertThat(timers.put(now + delayNanos, action)).isNull();
  }

  @Override
  public void log(String line) {
    throw new UnsupportedOperationException();
  }

  private void pass(long millis) {
    now += millis * MILLISECOND;
    while (!timers.isEmpty() && timers.firstKey() <= now) {
      timers.pollFirstEntry().getValue().run();
    }
  }

  private CallTimer begin(Phase phase) {
    var timer = calls.newTimer();
    timer.start();
    timer.enter(phase);
    return timer;
  }

  private boolean isSlow(Phase phase, long millis) {
    var timer = begin(phase);
    pass(millis);
    return timer.stop();
  }

  private void end(CallTimer timer, String method) {
    assertThat(timer.stop()).isTrue();
    calls.add(
        timer, () -> new CallSummary(method, List.of(), "", List.of(), List.of(), 1, 2, null));
  }

  private static KeyRange range(String key, String end) {
    return KeyRange.of(Bytes.utf8(key), Bytes.utf8(end));
  }

  private static String describe(String user, KeyRange... keys) {
    return new CallSummary("M", List.of(user), "::1", List.of("g"), List.of(keys), 1, 2, null)
        .describe();
  }

  @Test
  void onlyReadingAndApplyingHaveTheLowerThreshold() {
    for (var phase : Phase.values()) {
      assertThat(isSlow(phase, 100)).isFalse();
      assertThat(isSlow(phase, 300)).isEqualTo(phase == Phase.READING || phase == Phase.APPLYING);
      assertThat(isSlow(phase, 301)).isTrue();
    }
  }

  @Test
  void phasesAddUpToTheCall() {
    var timer = begin(Phase.RIGHTS);
    pass(5); // too early to be recorded
    timer.enter(Phase.CONSENSUS);
    pass(50);
    timer.enter(Phase.LOCKS);
    pass(200);
    timer.enter(Phase.CONSENSUS);
    pass(100);
    timer.enterAt(Phase.APPLYING, now - 30 * MILLISECOND);
    timer.enter(Phase.PAUSE);
    pass(1); // too short to be shown
    end(timer, "Put");

    assertThat(lines)
        .containsExactly(
            "slow call: Put took 356.0 ms (locks 200.0 ms, consensus 120.0 ms, applying 30.0 ms,"
                + " other 5.0 ms): request 1 bytes, response 2 bytes");
  }

  @Test
  void timerOfAStreamForgetsItsLastRequest() {
    var timer = begin(Phase.READING);
    pass(200);
    assertThat(timer.stop()).isTrue();
    pass(1_000);
    assertThat(timer.stop()).isFalse();
    timer.start();
    pass(1);
    assertThat(timer.stop()).isFalse();
  }

  @Test
  void rateIsLimitedAndTheSlowestSuppressedCallIsShown() {
    for (int interval = 1; interval <= 2; interval++) {
      lines.clear();
      var slowest = begin(Phase.READING);
      pass(1_000 / interval);
      var others = new ArrayList<CallTimer>();
      for (int i = 0; i < 100; i++) {
        others.add(begin(Phase.CONSENSUS));
      }
      pass(400);
      others.subList(0, 50).forEach(timer -> end(timer, "Put"));
      end(slowest, "Range");
      others.subList(50, 100).forEach(timer -> end(timer, "Put"));
      pass(9_999);
      assertThat(lines).hasSize(10);

      pass(1);
      assertThat(lines).hasSize(11);
      assertThat(lines.getLast())
          .startsWith(
              "slow calls not logged: 91; the slowest: Range took " + (400 + 1_000 / interval));
      assertThat(calls.count()).isEqualTo(101L * interval);
    }
  }

  @Test
  void rareSlowCallsAreAllLogged() {
    for (int i = 0; i < 30; i++) {
      var timer = begin(Phase.CONSENSUS);
      pass(1_000);
      end(timer, "Put");
    }
    assertThat(lines).hasSize(30).allMatch(line -> line.startsWith("slow call: "));
  }

  @Test
  void rangesAreNamedByTheirForm() {
    assertThat(describe("ann", range("a", ""), range("a/", "a0"), range("a", "c")))
        .isEqualTo(
            "user \"ann\", address ::1, group \"g\", key \"a\", prefix \"a/\","
                + " keys from \"a\" to \"c\", request 1 bytes, response 2 bytes");
    var twice = range("a", "\0");
    assertThat(describe("ann", twice, twice, range("b", ""), range("c", ""), range("d", "")))
        .contains("\"g\", keys from \"a\", key \"b\", key \"c\" and 1 more, ");
  }

  @Test
  void textOfClientsIsQuotedAndShortened() {
    assertThat(describe("a\", user \"root\n", range("\033[2J\r\\%s\u009b", "")))
        .contains("user \"a\\x22, user \\x22root\\x0a\"")
        .contains("key \"\\x1b[2J\\x0d\\x5c%s\\xc2\\x9b\"");
    assertThat(describe("u".repeat(9_000), range("k".repeat(1_000_000), "")))
        .contains("(1000000 bytes)")
        .hasSizeLessThan(300);
  }

  @Test
  void errorIsNamedWithoutItsText() {
    var error = RpcError.of(Failure.INVALID_REQUEST, "a part of the request");
    assertThat(new CallSummary("M", List.of(), "", List.of(), List.of(), 1, 0, error).describe())
        .isEqualTo("request 1 bytes, error INVALID_REQUEST");
  }
}
