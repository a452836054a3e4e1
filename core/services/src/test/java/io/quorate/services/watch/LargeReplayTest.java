package io.quorate.services.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.services.watch.WatchedStore.Client;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Watchers share the replay of a large revision, and others do not wait for it.
class LargeReplayTest {
  /// A number of keys so large that a replay reads their deletion in several steps.
  private static final int KEYS = 9_000;

  /// A memory limit in bytes that is enough for the events of one delete of [#KEYS] keys, but not
  /// of two.
  private static final int ROOM = 1_500_000;

  private final WatchedStore.Host host = new WatchedStore.Host();
  private final WatchedStore group = new WatchedStore(host, ROOM);

  /// Deletes a prefix, and counts the tasks that the reader runs until all ready watchers have got
  /// the events.
  private int readsOfDelete(String prefix) {
    group.delete(prefix);
    int before = host.reader.done;
    host.settle();
    return host.reader.done - before;
  }

  private void runUntilLane(Client client, Lane lane) {
    host.runUntil(
        () -> client.watcher.lane == lane && client.watcher.state == Watcher.State.REPLAYING);
  }

  @Test
  void watchersWithDifferentRangesShareTheReading() {
    group.fill("a", KEYS);
    var deletes = group.fill("b/", KEYS);
    group.watch("a");
    var clients = Stream.of("b", "b", "b/", "b/1").map(group::watch).toList();
    var ofPart = group.watch("b/104");

    int forOne = readsOfDelete("a");
    int forFive = readsOfDelete("b");

    clients.forEach(client -> assertThat(client.seen).isEqualTo(deletes));
    assertThat(ofPart.seen).isEqualTo(deletes.subList(4_000, 5_000));
    assertThat(forFive).isLessThanOrEqualTo(forOne + 1);
  }

  @Test
  void watchersWhoseEventsDoNotFitTogetherTakeTurns() {
    var ofFirst = group.fill("k/a", KEYS);
    var ofSecond = group.fill("k/b", KEYS);
    var first = group.watch("k/a");
    var second = group.watch("k/b");

    group.delete("k");
    host.runUntil(() -> !first.seen.isEmpty());
    assertThat(second.seen).isEmpty();
    host.settle();

    assertThat(first.seen).isEqualTo(ofFirst);
    assertThat(second.seen).isEqualTo(ofSecond);
  }

  /// Lets two clients share the replay of a delete, and returns the second, which has stopped
  /// reading before the replay ends.
  private Client pausedAtTheEndOfAReplay() {
    var first = group.watch("k");
    var second = group.watch("k");
    group.delete("k");
    runUntilLane(first, Lane.LARGE);
    second.isPaused = true;
    host.settle();
    return second;
  }

  @Test
  void clientThatIsReadyLaterNeedsNoFurtherReading() {
    var deletes = group.fill("k", KEYS);
    var client = pausedAtTheEndOfAReplay();
    assertThat(client.seen).isEmpty();

    client.resume();

    assertThat(client.seen).isEqualTo(deletes);
  }

  @Test
  void eventsForAStalledClientAreDroppedAndReadAgain() {
    var deletes = group.fill("k", KEYS);
    var client = pausedAtTheEndOfAReplay();

    host.passSeconds(60);
    client.resume();
    assertThat(client.seen).isEmpty();
    host.settle();

    assertThat(client.seen).isEqualTo(deletes);
  }

  @Test
  void otherWatchesDoNotWaitForALargeReplay() {
    group.fill("k", KEYS);
    group.put("before");
    var large = group.watch("k");
    group.delete("k");
    group.put("after");
    runUntilLane(large, Lane.LARGE);

    var after = group.watch("after", group.store.revision());
    var before = group.watch("before", group.store.revision() - 2);
    host.runUntil(() -> !after.seen.isEmpty() && !before.seen.isEmpty());

    assertThat(large.seen).isEmpty();
    host.runUntil(() -> group.hub.isSynced(before.watcher));
    assertThat(List.of(before.seen, after.seen))
        .containsExactly(List.of("put before"), List.of("put after"));
  }

  /// Groups take turns at large replays, because otherwise the memory would grow with the number of
  /// groups.
  @Test
  void groupsTakeTurnsAndADeletedOneGivesUpItsTurn() {
    var other = new WatchedStore(host, ROOM);
    var deletes = other.fill("k", KEYS);
    group.fill("k/a", KEYS);
    group.fill("k/b", KEYS); // prolongs the first replay
    var first = group.watch("k/a");
    var second = other.watch("k");
    group.delete("k");
    other.delete("k");
    runUntilLane(first, Lane.LARGE);
    host.runUntil(() -> second.watcher.lane == Lane.LARGE);
    assertThat(first.seen).isEmpty();
    assertThat(second.watcher.state).isEqualTo(Watcher.State.UNSYNCED);

    group.store.delete();
    host.settle();

    assertThat(first.seen).isEmpty();
    assertThat(second.seen).isEqualTo(deletes);
  }
}
