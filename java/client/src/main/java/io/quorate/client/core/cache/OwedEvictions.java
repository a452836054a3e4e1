package io.quorate.client.core.cache;

import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The evictions that the cluster has not confirmed. They are repeated, one at a time, until it
/// does. Until then, this client must not trust the entries of their keys. Failed ends of a
/// [ChangeHold] are repeated in the same way, after the evictions.
final class OwedEvictions {
  /// The maximum number of keys with unconfirmed evictions. Beyond that number, the whole cache is
  /// cleared instead.
  static final int MAX_KEYS = 1_000;

  private static final long PAUSE = Loop.SECOND / 2;

  private final BiFunction<Task, String, Promise<Done>> evict;
  private final Function<Task, Promise<Done>> clear;
  private final Set<String> keys = new LinkedHashSet<>();
  private final Queue<Function<Task, Promise<?>>> ends = new ArrayDeque<>();
  private boolean owesClear;

  // The eviction in flight is tracked separately from the waiting ones, because it does not cover
  // the evictions that are added after its start.
  private @Nullable String evicting;
  private boolean isClearing;

  private @Nullable Task life;
  private boolean isRepeating;

  OwedEvictions(
      BiFunction<Task, String, Promise<Done>> evict, Function<Task, Promise<Done>> clear) {
    this.evict = evict;
    this.clear = clear;
  }

  /// Repeats evictions until the task is cancelled.
  void begin(Task task) {
    life = task;
    repeatSoon();
  }

  boolean covers(String key) {
    return owesClear || isClearing || key.equals(evicting) || keys.contains(key);
  }

  void add(String key) {
    if (keys.size() >= MAX_KEYS) {
      addClear();
    } else if (!owesClear) {
      keys.add(key);
      repeatSoon();
    }
  }

  void addClear() {
    owesClear = true;
    keys.clear();
    repeatSoon();
  }

  void addEnd(Function<Task, Promise<?>> end) {
    ends.add(end);
    repeatSoon();
  }

  private void repeatSoon() {
    var task = life;
    if (task != null && !isRepeating && (owesClear || !keys.isEmpty() || !ends.isEmpty())) {
      isRepeating = true;
      task.after(PAUSE, () -> repeat(task));
    }
  }

  private void repeat(Task task) {
    if (owesClear) {
      owesClear = false;
      isClearing = true;
      follow(task, clear.apply(task.restarted()), this::addClear);
    } else if (!keys.isEmpty()) {
      var key = keys.iterator().next();
      keys.remove(key);
      evicting = key;
      follow(task, evict.apply(task.restarted(), key), () -> add(key));
    } else if (!ends.isEmpty()) {
      var end = ends.remove();
      follow(task, end.apply(task.restarted()), () -> addEnd(end));
    } else {
      isRepeating = false;
    }
  }

  private void follow(Task task, Promise<?> attempt, Runnable oweAgain) {
    attempt.whenEnded(() -> {
      evicting = null;
      isClearing = false;
    });
    attempt.handle(
        done -> repeat(task),
        why -> {
          isRepeating = false;
          oweAgain.run();
          repeatSoon();
        });
  }
}
