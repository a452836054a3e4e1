package io.quorate.store;

import static io.quorate.store.StoreHarness.bytes;
import static io.quorate.store.StoreHarness.command;
import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DurabilityTest {
  private final StoreHarness store = new StoreHarness();

  private static Durable at(long index) {
    return new Durable(new Point(index, 1), Bytes.utf8("kept " + index));
  }

  private static Bytes put(String key, String value) {
    return command(KeyCommands.PUT, putOf(key, value).build());
  }

  @Test
  void earlierCommandsAreMadeDurable() {
    assertThat(store.store.durableState()).isEqualTo(Durable.NOTHING);
    store.put("a", "1");
    store.put("b", "2");
    var done = new AtomicBoolean();
    store.store.makeDurable(() -> done.set(true));
    assertThat(done.get()).isFalse();
    assertThat(store.store.durableState()).isEqualTo(Durable.NOTHING);
    store.settle();

    assertThat(done.get()).isTrue();
    assertThat(store.store.durableState()).isEqualTo(at(2));
    store.put("c", "3");
    store.store.flush();
    store.settle();
    assertThat(store.store.durableState()).isEqualTo(at(2));
  }

  @Test
  void crashLeavesTheDurableStateWithItsMetadata() throws Exception {
    store.put("a", "1");
    store.flush();
    store.put("a", "2");
    store.store.flush();
    store.settle();
    store.crash("1");

    assertThat(store.store.durableState()).isEqualTo(at(1));
    assertThat(store.store.revision()).isEqualTo(2);
    assertThat(store.all(0)).containsExactly("a=1");
    store.put("a", "2 again");
    assertThat(store.range("a", "").range().getKvs(0).getVersion()).isEqualTo(2);
  }

  @Test
  void emptyEntryIsMadeDurable() {
    store.entry(List.of());
    store.entry(List.of());
    store.flush();

    assertThat(store.store.durableState()).isEqualTo(at(2));
  }

  @Test
  void partOfAnEntryIsFlushedWithItsNumberOfCommands() throws Exception {
    store.put("a", "1");
    store.store.apply(put("b", "1"), true);
    store.store.apply(put("c", "1"), true);
    store.flush();
    assertThat(store.store.durableState())
        .isEqualTo(new Durable(new Point(1, 1), Bytes.utf8("kept 1"), 2));
    store.store.apply(put("d", "1"), true);
    store.crash("1");

    assertThat(store.begun).isEqualTo(2);
    assertThat(store.all(0)).containsExactly("a=1", "b=1", "c=1");
    var commands = List.of(put("b", "1"), put("c", "1"), put("d", "1"));
    assertThat(store.entry(commands)).hasSize(1);
    assertThat(store.store.revision()).isEqualTo(5);
    assertThat(store.all(0)).containsExactly("a=1", "b=1", "c=1", "d=1");
    store.flush();
    assertThat(store.store.durableState()).isEqualTo(at(2));
  }

  @Test
  void firstFlushAfterAStartKeepsTheMetadata() {
    store.put("a", "1");
    store.flush();
    store.crash("1");
    store.store.apply(put("b", "1"), true);
    store.flush();

    assertThat(store.store.durableState())
        .isEqualTo(new Durable(new Point(1, 1), Bytes.utf8("kept 1"), 1));
  }

  @Test
  void entryWaitsForMemoryBetweenItsCommands() {
    var value = "x".repeat(1 << 20);
    store.store.flush();
    for (int i = 0; i < 16; i++) {
      assertThat(store.store.hasRoom(Bytes.EMPTY, true, () -> {})).isTrue();
      store.store.apply(put("k" + i, value), false);
    }
    var asked = new AtomicBoolean();
    assertThat(store.store.hasRoom(Bytes.EMPTY, true, () -> asked.set(true))).isFalse();
    assertThat(asked.get()).isFalse();
    store.settle();

    assertThat(asked.get()).isTrue();
    assertThat(store.store.hasRoom(Bytes.EMPTY, true, () -> {})).isTrue();
    assertThat(store.store.isFlushed()).isTrue();
    assertThat(store.store.isWithinEntry()).isTrue();
  }

  @Test
  void imageWaitsForTheEndOfAnEntry() {
    store.put("a", "1");
    store.store.apply(put("b", "1"), true);
    store.store.flush();
    store.settle();
    assertThat(store.store.isFlushed()).isTrue();
    var taken = new ArrayList<Durable>();
    store.store.image(image -> {
      taken.add(image.at());
      image.close();
    });
    store.store.apply(put("c", "1"), true);
    store.store.flush();
    store.settle();
    assertThat(taken).isEmpty();
    store.store.onEntryApplied(new Point(2, 1), () -> Bytes.utf8("kept 2"));
    store.settle();

    assertThat(taken).containsExactly(at(2));
  }

  @Test
  void imageDoesNotWaitForLaterEntries() {
    store.put("a", "1");
    store.store.flush(); // flush in progress
    store.put("a", "2");
    var taken = new ArrayList<Durable>();
    store.store.image(image -> {
      taken.add(image.at());
      image.close();
    });
    var asked = new AtomicBoolean();
    assertThat(store.store.isReady(List.of(put("a", "3")), true, () -> asked.set(true))).isFalse();
    store.storage.work();
    store.storage.handOver();
    assertThat(asked.get()).isTrue();
    store.store.apply(put("a", "3"), true);
    store.store.flush();
    store.settle();

    assertThat(taken).containsExactly(at(2));
  }

  @Test
  void metadataIsReadWhenTheStateIsWritten() {
    var kept = new ArrayList<String>(List.of("old"));
    store.store.apply(put("a", "1"), true);
    store.store.onEntryApplied(new Point(1, 1), () -> Bytes.utf8(kept.getFirst()));
    kept.set(0, "new");
    store.flush();

    assertThat(store.store.durableState().metadata()).isEqualTo(Bytes.utf8("new"));
  }

  @Test
  void manyCommandsTriggerAFlush() {
    for (int i = 0; i < 1_023; i++) {
      store.put("a", "1");
    }
    assertThat(store.storage.isIdle()).isTrue();
    store.put("a", "1");
    assertThat(store.storage.isIdle()).isFalse();
    store.settle();

    assertThat(store.store.isFlushed()).isTrue();
  }

  @Test
  void manyBytesTriggerAFlush() {
    store.put("a", "x".repeat(1 << 20));
    assertThat(store.storage.isIdle()).isFalse();
  }

  @Test
  void ownerFlushesTheRest() {
    assertThat(store.store.isFlushed()).isTrue();
    store.put("a", "1");
    assertThat(store.store.isFlushed()).isFalse();
    store.store.flush();
    store.settle();

    assertThat(store.store.isFlushed()).isTrue();
    store.store.flush();
    assertThat(store.storage.isIdle()).isTrue();
  }

  @Test
  void fullMemtableAcceptsNoBatchesUntilFlushed() {
    var value = "x".repeat(1 << 20);
    for (int i = 0; i < 16; i++) {
      store.store.apply(put("k" + i, value), false);
      store.store.onEntryApplied(new Point(i + 1, 1), () -> Bytes.EMPTY);
    }
    var asked = new AtomicBoolean();
    var next = List.of(put("k0", "small"));
    assertThat(store.store.isReady(next, true, () -> asked.set(true))).isFalse();
    assertThat(asked.get()).isFalse();
    store.settle();

    assertThat(asked.get()).isTrue();
    assertThat(store.store.isReady(next, true, () -> {})).isTrue();
  }

  @Test
  void batchWaitsUntilItsKeysAreFetched() throws Exception {
    store.put("a", "1");
    store.flush();
    store.crash("1");
    var commands =
        List.of(command(KeyCommands.PUT, putOf("a", "2").setPrevKv(true).build()), put("new", "1"));
    var asked = new AtomicBoolean();
    assertThat(store.store.isReady(commands, true, () -> asked.set(true))).isFalse();
    store.settle();
    assertThat(asked.get()).isTrue();
    assertThat(store.store.isReady(commands, true, () -> {})).isTrue();

    // From now on, both keys are cached.
    assertThat(store.store.isReady(commands, true, () -> {})).isTrue();
    assertThat(
            StoreHarness.Answer.of(store.store.apply(commands.getFirst(), true))
                .put()
                .getPrevKv()
                .getValue())
        .isEqualTo(bytes("1"));
  }

  @Test
  void keysOfAnExpectedBatchArePrefetched() {
    store.put("a", "1");
    store.flush();
    store.crash("1");
    var commands = List.of(put("a", "2"), put("new", "1"));
    store.store.expect(commands);
    store.settle();

    assertThat(store.store.isReady(commands, true, () -> {})).isTrue();
    assertThat(store.reader.isIdle()).isTrue();
  }

  @Test
  void expectedBatchWaitsForRunningFetches() {
    store.put("a", "1");
    store.flush();
    store.crash("1");
    var commands = List.of(put("a", "2"));
    store.store.expect(commands);
    var asked = new AtomicBoolean();
    assertThat(store.store.isReady(commands, true, () -> asked.set(true))).isFalse();
    store.settle();

    assertThat(asked.get()).isTrue();
    assertThat(store.store.isReady(commands, true, () -> {})).isTrue();
    assertThat(store.reader.isIdle()).isTrue();
  }

  @Test
  void applyWorksWithoutPrefetching() throws Exception {
    store.put("a", "1");
    store.put("b", "1");
    store.flush();
    store.crash("1");
    store.store.apply(put("a", "2"), false);
    store.store.apply(
        command(KeyCommands.DELETE_RANGE, StoreHarness.deleteOf("b", "c").build()), false);
    store.store.onEntryApplied(new Point(3, 1), () -> Bytes.EMPTY);

    assertThat(store.all(0)).containsExactly("a=2");
    assertThat(store.range("a", "").range().getKvs(0).getVersion()).isEqualTo(2);
  }

  @Test
  void cachedKeyIsReadWithinTheCall() {
    store.put("a", "1");
    var answered = new ArrayList<Outcome>();
    store.store.reads().range(StoreHarness.parsed(rangeOf("a", "")), answered::add);
    assertThat(answered).hasSize(1);

    store.store.flush();
    store.settle();
    store.store.reads().range(StoreHarness.parsed(rangeOf("a", "")), answered::add);
    assertThat(answered).hasSize(2);
  }

  @Test
  void putNeedsNoReadWhenAllKeysAreCached() {
    for (int i = 0; i < 2_500; i++) {
      store.put("a" + i, "1");
    }
    for (int i = 0; i < 150; i++) {
      store.put("long/" + i + "x".repeat(10_000), "1");
    }
    store.store.apply(
        command(KeyCommands.DELETE_RANGE, StoreHarness.deleteOf("a1", "a2").build()), false);
    store.flush();
    store.crash("1");
    assertThat(store.store.isReady(List.of(put("a3", "2"), put("new", "2")), true, () -> {}))
        .isFalse();
    store.settle();
    assertThat(store.store.isReady(List.of(put("a4", "2"), put("other", "2")), true, () -> {}))
        .isTrue();
  }

  @Test
  void uncachedKeyIsReadOnce() {
    store.put("a", "1");
    store.flush();
    store.crash("1");
    var answered = new ArrayList<Outcome>();
    store.store.reads().range(StoreHarness.parsed(rangeOf("a", "")), answered::add);
    store.store.reads().range(StoreHarness.parsed(rangeOf("none", "")), answered::add);
    assertThat(answered).isEmpty();
    store.settle();
    assertThat(answered).hasSize(2);

    store.store.reads().range(StoreHarness.parsed(rangeOf("a", "")), answered::add);
    store.store.reads().range(StoreHarness.parsed(rangeOf("none", "")), answered::add);
    assertThat(answered).hasSize(4);
    assertThat(answered.get(2)).isEqualTo(answered.get(0));
    assertThat(answered.get(3)).isEqualTo(answered.get(1));
  }

  @Test
  void lateReadDoesNotOverwriteACacheEntry() throws Exception {
    var large = "x".repeat(70_000); // too large for the cache, so that reads fetch it each time
    store.put("a", large);
    store.store.flush();
    store.settle();
    var answered = new ArrayList<Outcome>();
    store.store.reads().range(StoreHarness.parsed(rangeOf("a", "")), answered::add);
    store.reader.work();
    store.put("a", "small");
    store.store.flush();
    store.storage.work();
    store.storage.handOver();
    store.settle();

    assertThat(answered).hasSize(1);
    assertThat(store.range("a", "").range().getKvs(0).getValue()).isEqualTo(bytes("small"));
    assertThat(store.put("a", "next").revision()).isEqualTo(4);
    assertThat(store.range("a", "").range().getKvs(0).getVersion()).isEqualTo(3);
  }
}
