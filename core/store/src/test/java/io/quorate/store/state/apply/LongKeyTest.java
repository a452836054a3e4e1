package io.quorate.store.state.apply;

import static io.quorate.store.StoreHarness.bytes;
import static io.quorate.store.StoreHarness.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Compare;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.store.ReadCounter;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.Layout;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// A lookup of a long key can take so long that the loop must leave it to a worker.
class LongKeyTest {
  private static final String KEY = "k".repeat(Layout.LONG_KEY_BYTES + 1);

  private final ReadCounter engine = new ReadCounter();
  private final StoreHarness store = new StoreHarness(new HeapEngines(engine), StoreLimits.DEFAULT);
  private long readsOnLoop;

  @Test
  void commandsDoNotReadTheEngineOnTheLoop() throws Exception {
    store.grant(7, 60);
    store.put(KEY, "first");
    store.flush();
    store.beforeCommand = () -> readsOnLoop -= engine.steps;
    store.betweenCommands = () -> readsOnLoop += engine.steps;

    var replaced = store.put(putOf(KEY, "second").setPrevKv(true).setLease(7)).put();
    assertThat(replaced.getPrevKv().getValue()).isEqualTo(bytes("first"));
    assertThat(store.put(putOf(KEY, "x").setLease(8)).failure()).isEqualTo(Failure.LEASE_NOT_FOUND);
    store.flush();
    var swap =
        TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder().setKey(bytes(KEY)).setVersion(2))
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("short", "swapped")));
    assertThat(store.txn(swap).txn().getSucceeded()).isTrue();
    assertThat(store.leaseKeys(7)).containsExactly(KEY);
    assertThat(store.delete(KEY).deleted().getDeleted()).isOne();

    assertThat(readsOnLoop).isZero();
    assertThat(store.all(0)).containsExactly("short=swapped");
  }

  /// No worker prepares this command, so the fetch must bring the key into the engine's cache.
  @Test
  void transactionAcrossGroupsFetchesItsLongKey() throws Exception {
    store.put(KEY, "first");
    store.flush();
    var writes = TxnRequest.newBuilder();
    writes.addSuccessBuilder().setRequestPut(putOf(KEY, "second").setPrevKv(true));
    var part = TransactionPart.of(List.of(), Bytes.of(writes.build().toByteArray()));
    var prepare = Prepare.CODEC.encode(new Prepare(new TransactionId(2, 3, 4), 0, part));
    var readsAhead = new AtomicLong();
    engine.steps = 0;
    store.beforeCommand = () -> readsAhead.set(engine.steps);

    store.entry(List.of(Command.of(TransactionCommands.PREPARE, prepare).encode()));

    assertThat(readsAhead).hasPositiveValue();
  }
}
