package io.quorate.services.watch;

import static io.quorate.services.watch.HistoryKeeper.MAX_HELD_SECONDS;
import static io.quorate.services.watch.HistoryKeeper.MAX_HOLDS;
import static io.quorate.services.watch.HistoryKeeper.MAX_STALLED_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.services.watch.WatchedStore.Client;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A watcher that was up to date loses no event to a compaction, but holds history only for a time.
class WatchCompactionTest {
  private final WatchedStore.Host host = new WatchedStore.Host();
  private final WatchedStore group = new WatchedStore(host, 24 << 20);

  private void putAndCompact(String key) {
    group.put(key);
    group.compact();
    host.finishWrites();
  }

  /// Returns a client that has stopped reading, after two puts of its watched key have been
  /// compacted.
  private Client pausedBehindACompaction() {
    var client = group.watch("k");
    client.isPaused = true;
    group.put("k");
    putAndCompact("k");
    return client;
  }

  @Test
  void watchersGetALargeDeleteThatIsCompactedAtOnce() {
    var ofFirst = group.fill("k/a", 2_000);
    var ofAll = new ArrayList<>(ofFirst);
    ofAll.addAll(group.fill("k/b", 1_000));
    var first = group.watch("k/a");
    var all = group.watch("k");

    group.delete("k");
    putAndCompact("k/done");
    ofAll.add("put k/done");
    assertThat(group.store.purgedVersions()).isEqualTo(3_000);
    host.settle();

    assertThat(first.seen).isEqualTo(ofFirst);
    assertThat(all.seen).isEqualTo(ofAll);
    assertThat(group.hub.unsyncedWatchers()).isZero();
    assertThat(group.store.reads().heldHistories()).isZero();
  }

  @Test
  void deleteAtTheCompactedRevisionKeepsItsPreviousValues() {
    var deletes = group.fill("k", 3_000);
    var client = group.watch("k");

    group.delete("k");
    group.compact();
    host.settle();

    assertThat(client.seen).isEqualTo(deletes);
  }

  @Test
  void clientThatPausesBrieflyGetsTheEventsOfSeveralCompactions() {
    var client = pausedBehindACompaction();
    putAndCompact("k");
    group.put("k");
    putAndCompact("k");
    group.put("k");
    host.passSeconds(MAX_STALLED_SECONDS - 1);

    client.resume();
    host.settle();

    assertThat(client.seen.getFirst()).isEqualTo("put k");
    assertThat(client.seen.subList(1, client.seen.size()))
        .isEqualTo(Collections.nCopies(5, "put k again"));
    assertThat(group.store.reads().heldHistories()).isZero();
  }

  /// Replaces and compacts a thousand keys in each round, and checks the limit as a node does.
  private void rewrite(int rounds, long quotaBytes) {
    for (int round = 0; round < rounds; round++) {
      group.fill("k", 1_000);
      group.compact();
      host.settle();
      group.store.disk().held().limit(quotaBytes, 0);
    }
  }

  @Test
  void historyBeyondTheQuotaIsGivenUp() {
    var client = pausedBehindACompaction();
    rewrite(4, 1_000_000);
    assertThat(group.store.reads().heldHistories()).isEqualTo(5);

    rewrite(6, 1_000_000);
    assertThat(group.store.reads().heldHistories()).isZero();
    client.resume();
    host.settle();
    assertThat(client.compacted).isEqualTo(group.store.compacted());
  }

  @Test
  void newWatchIsRefusedWhileTheHistoryIsHeldForAnother() {
    var old = pausedBehindACompaction();

    var late = group.watch("k", group.store.compacted() - 1);
    old.resume();
    host.settle();

    assertThat(late.compacted).isEqualTo(group.store.compacted());
    assertThat(late.seen).isEmpty();
    assertThat(old.seen).hasSize(2);
  }

  @Test
  void stalledClientLosesItsHistory() {
    var client = pausedBehindACompaction();
    assertThat(group.store.reads().heldHistories()).isOne();

    host.passSeconds(MAX_STALLED_SECONDS);
    putAndCompact("k");
    assertThat(group.store.reads().heldHistories()).isZero();
    client.resume();
    host.settle();

    assertThat(client.compacted).isEqualTo(group.store.compacted());
    assertThat(client.seen).isEmpty();
  }

  @Test
  void timeOfTheNodeDoesNotCountAgainstTheClient() {
    var client = pausedBehindACompaction();
    putAndCompact("k");
    client.resume();

    host.passSeconds(MAX_HELD_SECONDS - 1);
    host.settle();

    assertThat(client.seen).hasSize(3);
    assertThat(client.compacted).isZero();
  }

  @Test
  void historyEndsAlsoForAClientThatIsReady() {
    var client = pausedBehindACompaction();
    client.resume();

    host.passSeconds(MAX_HELD_SECONDS);

    assertThat(group.store.reads().heldHistories()).isZero();
    host.settle();
    assertThat(client.seen).as("the replay that had started").hasSize(2);
  }

  @Test
  void manyCompactionsHoldALimitedNumberOfHistories() {
    var client = pausedBehindACompaction();
    for (int i = 0; i < MAX_HOLDS; i++) {
      putAndCompact("k");
    }
    assertThat(group.store.reads().heldHistories()).isEqualTo(MAX_HOLDS);

    client.resume();
    host.settle();

    assertThat(client.compacted).isEqualTo(group.store.compacted());
    assertThat(group.store.reads().heldHistories()).isZero();
  }

  @Test
  void syncedAndClosedWatchersHoldNoHistory() {
    var synced = group.watch("k");
    group.hub.close(pausedBehindACompaction().watcher);
    assertThat(group.store.reads().heldHistories()).isZero();

    putAndCompact("k");

    assertThat(group.store.reads().heldHistories()).isZero();
    assertThat(synced.seen).isEqualTo(List.of("put k", "put k again", "put k again"));
  }

  @Test
  void deletedStoreHoldsNoHistory() {
    pausedBehindACompaction();

    group.store.delete();

    assertThat(group.store.reads().heldHistories()).isZero();
  }
}
