package io.quorate.simulation.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.WatchHistory.Filter;
import io.quorate.simulation.history.WatchHistory.KeyEvent;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks that WatchHistory detects invalid events and accepts valid ones.
class WatchHistoryTest {
  private static final Filter OF_A = new Filter(Keys.one("a"), true, true, false);

  private final WatchHistory history = new WatchHistory();

  private static KeyEvent shown(
      long revision, String key, @Nullable String value, @Nullable String previous) {
    return new KeyEvent(revision, key, value, previous);
  }

  private static KeyEvent alone(long revision, String key, @Nullable String value) {
    return new KeyEvent(revision, key, value, null);
  }

  /// A watcher of everything provides the reference.
  @BeforeEach
  void happens() {
    history
        .watch(Filter.EVERYTHING, 2)
        .onEvents(
            List.of(
                shown(2, "a", "1", null),
                shown(3, "b", "1", null),
                shown(4, "a", "2", "1"),
                shown(4, "b", null, "1"),
                shown(5, "a", null, "2")),
            5);
  }

  private void breaks(String promise, Consumer<WatchHistory> mistake) {
    assertThatExceptionOfType(ViolationException.class)
        .isThrownBy(() -> {
          mistake.accept(history);
          history.verify();
        })
        .satisfies(e -> assertThat(e.invariant()).isEqualTo(promise));
  }

  @Test
  void watcherGetsOnlyItsKeys() {
    var watcher = history.watch(OF_A, 1);
    watcher.onEvents(List.of(alone(2, "a", "1")), 3);
    watcher.onProgress(3);
    watcher.onEvents(List.of(alone(4, "a", "2"), alone(5, "a", null)), 5);
    watcher.onProgress(5);
    history.verify();
    assertThat(history.changes()).containsOnlyKeys(2L, 3L, 4L, 5L);
  }

  @Test
  void watchMayContinueAfterACompaction() {
    var watcher = history.watch(OF_A, 1);
    watcher.onCompacted(4);
    watcher.onEvents(List.of(alone(4, "a", "2")), 4);
    history.verify();
  }

  @Test
  void missingEvent() {
    breaks(
        "W5",
        to -> to.watch(OF_A, 1).onEvents(List.of(alone(2, "a", "1"), alone(5, "a", null)), 5));
    breaks("W5", to -> to.watch(OF_A, 1).onProgress(3));
  }

  @Test
  void tornRevision() {
    breaks(
        "W1",
        to -> {
          var watcher = to.watch(Filter.EVERYTHING, 4);
          watcher.onEvents(List.of(shown(4, "a", "2", "1")), 4);
          watcher.onEvents(List.of(shown(4, "b", null, "1")), 4);
        });
  }

  @Test
  void repeatedOrReorderedEvent() {
    breaks(
        "W1",
        to -> {
          var watcher = to.watch(OF_A, 1);
          watcher.onEvents(List.of(alone(2, "a", "1")), 2);
          watcher.onEvents(List.of(alone(2, "a", "1")), 2);
        });
    breaks(
        "W1", to -> to.watch(OF_A, 1).onEvents(List.of(alone(4, "a", "2"), alone(2, "a", "1")), 4));
    breaks("W1", to -> to.watch(OF_A, 5).onEvents(List.of(alone(4, "a", "2")), 4));
  }

  @Test
  void progressBeforeAnEvent() {
    breaks(
        "W1",
        to -> {
          var watcher = to.watch(OF_A, 1);
          watcher.onProgress(4);
          watcher.onEvents(List.of(alone(4, "a", "2")), 4);
        });
    breaks(
        "W3",
        to -> {
          var watcher = to.watch(OF_A, 1);
          watcher.onEvents(List.of(alone(2, "a", "1"), alone(4, "a", "2")), 4);
          watcher.onProgress(3);
        });
  }

  @Test
  void unrequestedEvent() {
    breaks("W2", to -> to.watch(OF_A, 1).onEvents(List.of(alone(3, "b", "1")), 3));
    breaks(
        "W2",
        to ->
            to.watch(new Filter(null, false, true, false), 1)
                .onEvents(List.of(alone(2, "a", "1")), 2));
  }

  @Test
  void wrongEvent() {
    breaks("W5", to -> to.watch(OF_A, 4).onEvents(List.of(alone(4, "a", "x")), 4));
    breaks(
        "W5",
        to -> to.watch(Filter.EVERYTHING, 3).onEvents(List.of(shown(3, "b", "other", null)), 3));
  }

  @Test
  void wrongPreviousValueOfAnEvent() {
    breaks(
        "W6",
        to ->
            to.watch(Filter.EVERYTHING, 6)
                .onEvents(List.of(shown(6, "b", "3", "never"), shown(6, "a", "3", null)), 6));
  }

  @Test
  void cancellationByAnUnrelatedCompaction() {
    breaks("W4", to -> to.watch(OF_A, 4).onCompacted(4));
  }
}
