package io.quorate.store.state.apply;

import static io.quorate.store.StoreHarness.command;
import static io.quorate.store.StoreHarness.deleteOf;
import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Compare;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.request.DrawnRequests;
import io.quorate.store.etcd.watch.WriteEvent;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A command over many keys is prepared by the reader, with the same result as in the loop.
class PreparedCommandTest {
  private static final int AT_ONCE = 100;

  /// Number of isReady calls before a command with uncached keys can be applied, because the keys
  /// are prefetched first.
  private static final int ON_THE_LOOP = 2;

  private static final int PREPARED = 3;

  private static StoreLimits limits(int atOnce) {
    return new StoreLimits(16 << 20, 4 << 20, 16 << 20, 256, 1 << 20, 16 << 20, atOnce);
  }

  /// Records all observed writes.
  private record Diary(List<Bytes> seen) implements WriteObserver {
    @Override
    public boolean needsPrevious(Bytes key) {
      return true;
    }

    @Override
    public boolean needsPrevious() {
      return true;
    }

    @Override
    public void onWrite(WriteEvent write) {
      for (int i = 0; i < write.size(); i++) {
        seen.add(write.event(i, true).encoded(true));
      }
    }

    @Override
    public void onReplace() {}
  }

  static IntStream seeds() {
    return IntStream.range(0, 200);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void preparedCommandHasTheSameResult(int seed) {
    var onTheLoop = new StoreHarness(new HeapEngines(), limits(Integer.MAX_VALUE));
    var prepared = new StoreHarness(new HeapEngines(), limits(1));
    var diaries = List.of(new Diary(new ArrayList<>()), new Diary(new ArrayList<>()));
    onTheLoop.store.observe(diaries.getFirst());
    prepared.store.observe(diaries.getLast());
    var random = new Random(seed);
    var draw = new DrawnRequests(random);
    for (int i = 0; i < 40; i++) {
      var entry = new ArrayList<Bytes>();
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        entry.add(draw(random, draw, onTheLoop.store.revision()));
      }
      assertThat(prepared.entry(entry)).isEqualTo(onTheLoop.entry(entry));
      assertThat(prepared.store.digest()).isEqualTo(onTheLoop.store.digest());
    }
    assertThat(diaries.getLast()).isEqualTo(diaries.getFirst());
  }

  private static Bytes draw(Random random, DrawnRequests draw, long revision) {
    return switch (random.nextInt(10)) {
      case 0, 1 ->
          command(
              KeyCommands.PUT,
              draw.put().toBuilder().setIgnoreLease(false).setLease(draw.lease()).build());
      case 2 -> command(KeyCommands.DELETE_RANGE, draw.delete());
      case 3 ->
          command(
              LeaseCommands.GRANT,
              LeaseGrantRequest.newBuilder().setID(draw.lease()).setTTL(60).build());
      case 4 ->
          random.nextBoolean()
              ? command(
                  LeaseCommands.REVOKE, LeaseRevokeRequest.newBuilder().setID(draw.lease()).build())
              : Command.of(
                      LeaseCommands.EXPIRE,
                      LeaseExpiry.CODEC.encode(
                          new LeaseExpiry(0, List.of(draw.lease(), draw.lease()))))
                  .encode();
      default -> command(KeyCommands.TXN, draw.txn(revision));
    };
  }

  private final StoreHarness store = new StoreHarness(new HeapEngines(), limits(AT_ONCE));

  /// Counts the isReady calls before an entry with one command can be applied.
  private int asked(Bytes command) {
    store.store.flush();
    store.settle();
    int asked = 1;
    while (!store.store.isReady(List.of(command), true, () -> {})) {
      asked++;
      store.settle();
    }
    store.store.apply(command, true);
    return asked;
  }

  private int asked(TxnRequest.Builder txn) {
    return asked(command(KeyCommands.TXN, txn.build()));
  }

  private static RequestOp.Builder op() {
    return RequestOp.newBuilder();
  }

  private static Compare.Builder compare(String from, String to) {
    return Compare.newBuilder()
        .setKey(StoreHarness.bytes(from))
        .setRangeEnd(StoreHarness.bytes(to))
        .setTarget(Compare.CompareTarget.LEASE)
        .setLease(0);
  }

  @Test
  void smallTransactionIsNotPrepared() {
    store.fill("k", AT_ONCE - 2); // the range itself counts as one key
    assertThat(asked(TxnRequest.newBuilder().addCompare(compare("k", "l")))).isEqualTo(ON_THE_LOOP);
  }

  @Test
  void transactionOverManyEmptyRangesIsPrepared() {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < AT_ONCE; i++) {
      txn.addCompare(compare("none/" + i, "none/" + i + "/"));
    }
    assertThat(asked(txn)).isEqualTo(PREPARED);
  }

  @Test
  void transactionWithManyComparedKeysIsPrepared() {
    store.fill("k", AT_ONCE);
    assertThat(asked(TxnRequest.newBuilder().addCompare(compare("k", "l")))).isEqualTo(PREPARED);
  }

  /// All ranges of a transaction count together.
  @Test
  void allKeysOfATransactionCountTogether() {
    store.fill("k", AT_ONCE / 2);
    var read = op().setRequestRange(rangeOf("k", "l"));
    var delete = op().setRequestDeleteRange(deleteOf("k", "l"));
    assertThat(asked(TxnRequest.newBuilder().addSuccess(read))).isEqualTo(ON_THE_LOOP);
    var within = TxnRequest.newBuilder().addSuccess(delete);
    var both = TxnRequest.newBuilder().addSuccess(read).addSuccess(op().setRequestTxn(within));
    assertThat(asked(both)).isEqualTo(PREPARED);
    assertThat(store.range("k", "l").failure()).isNull();
  }

  /// Deleted keys count as work, because a scan has to skip them until they are compacted.
  @Test
  void deletedKeysCountUntilCompacted() {
    store.fill("k", AT_ONCE);
    var delete = command(KeyCommands.DELETE_RANGE, deleteOf("k", "l").build());
    assertThat(asked(delete)).isEqualTo(PREPARED);
    assertThat(asked(delete)).isEqualTo(PREPARED);
    store.put("a", "1");
    store.compact(store.store.revision());
    store.settle();
    assertThat(asked(delete)).isEqualTo(ON_THE_LOOP);
  }

  @Test
  void largeValuesCountAsManyKeys() {
    store.put("k", "x".repeat(AT_ONCE << 13));
    var keysOnly = rangeOf("k", "l").setKeysOnly(true);
    assertThat(asked(TxnRequest.newBuilder().addSuccess(op().setRequestRange(keysOnly))))
        .isEqualTo(ON_THE_LOOP);
    var values = rangeOf("k", "l");
    assertThat(asked(TxnRequest.newBuilder().addSuccess(op().setRequestRange(values))))
        .isEqualTo(PREPARED);
  }

  /// Keys written by earlier commands of the entry are known when a later one is checked.
  @Test
  void keysWrittenByTheSameEntryCount() {
    var entry = new ArrayList<Bytes>();
    for (int i = 0; i < AT_ONCE; i++) {
      entry.add(command(KeyCommands.PUT, putOf("k" + i, "x").build()));
    }
    var delete = command(KeyCommands.DELETE_RANGE, deleteOf("k", "l").build());
    entry.add(delete);
    assertThat(store.store.isReady(entry, true, () -> {})).isFalse();
    store.settle();
    assertThat(store.store.isReady(entry, true, () -> {})).isTrue();
    entry.subList(0, AT_ONCE).forEach(put -> store.store.apply(put, true));
    assertThat(store.store.hasRoom(delete, true, () -> {})).isFalse();
    store.settle();
    assertThat(store.store.hasRoom(delete, true, () -> {})).isTrue();
    store.store.apply(delete, true);
    assertThat(store.store.revision()).isEqualTo(AT_ONCE + 2);
  }

  /// The preparation of a refused command has no effect.
  @Test
  void refusedCommandHasNoEffect() {
    store.fill("k", AT_ONCE);
    var stale = LeaseExpiry.CODEC.encode(new LeaseExpiry(7, List.of(1L)));
    store.grant(1, 60);
    for (int i = 0; i < AT_ONCE; i++) {
      store.put(putOf("leased" + i, "x").setLease(1));
    }
    long before = store.store.revision();
    assertThat(asked(Command.of(LeaseCommands.EXPIRE, stale).encode())).isEqualTo(PREPARED);
    assertThat(store.store.revision()).isEqualTo(before);
    store.put("a", "1");
    assertThat(store.store.revision()).isEqualTo(before + 1);
  }
}
