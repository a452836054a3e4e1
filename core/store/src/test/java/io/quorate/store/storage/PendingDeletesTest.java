package io.quorate.store.storage;

import static io.quorate.store.StoreHarness.command;
import static io.quorate.store.StoreHarness.deleteOf;
import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.StoreHarness;
import io.quorate.store.StoreHarness.Answer;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A large delete is written in slices, with the same result as in one piece.
class PendingDeletesTest {
  private static final int SLICE = 3;
  private static final int KEYS = 20;
  private static final long LEASE = 7;
  private static final int RESPONSE_BYTES = 2_000;

  /// A simulated disk that keeps all written batches in a crash.
  private static final HeapEngines.Medium KEEPS_ALL =
      new HeapEngines.Medium() {
        @Override
        public void onWrite(String what) {}

        @Override
        public int batchesFound(int written) {
          return written;
        }
      };

  enum Kind {
    RANGE,
    TRANSACTION,
    LEASE
  }

  private StoreHarness store = filled(SLICE, FeatureLevel.UNDERSTOOD);

  /// A replica that applies each delete in one piece.
  private final StoreHarness whole = filled(Integer.MAX_VALUE, FeatureLevel.UNDERSTOOD);

  private static StoreLimits limits(int slice) {
    return new StoreLimits(16 << 20, 4 << 20, 16 << 20, 256, 1 << 20, RESPONSE_BYTES, slice);
  }

  private static StoreHarness filled(int slice, int level) {
    return filled(slice, level, KEEPS_ALL);
  }

  private static StoreHarness filled(int slice, int level, HeapEngines.Medium medium) {
    var filled = new StoreHarness(new HeapEngines(medium), limits(slice));
    filled.entry(StoreHarness.raiseLevel(level));
    filled.grant(LEASE, 60);
    filled.put("a", "stays");
    for (int i = 0; i < KEYS; i++) {
      filled.put(putOf(key(i), "value").setLease(i == KEYS / 2 ? 0 : LEASE));
    }
    filled.flush();
    return filled;
  }

  private static String key(int number) {
    return "k" + (char) ('a' + number);
  }

  private static RequestOp.Builder delete(String from, String to) {
    return RequestOp.newBuilder().setRequestDeleteRange(deleteOf(from, to));
  }

  private static RequestOp.Builder put(String key) {
    return RequestOp.newBuilder().setRequestPut(putOf(key, "new"));
  }

  private static Answer delete(StoreHarness in, Kind kind) {
    return switch (kind) {
      case RANGE -> in.delete(deleteOf("k", "l").setPrevKv(true));
      case LEASE -> in.revoke(LEASE);
      case TRANSACTION ->
          in.txn(
              TxnRequest.newBuilder()
                  .addSuccess(put("z"))
                  .addSuccess(delete("k", key(8)))
                  .addSuccess(put("b"))
                  .addSuccess(delete(key(9), "\0")));
    };
  }

  private void writeQueuedBatches() {
    while (store.storage.work()) {
      // Runs the storage tasks without handing their results to the store.
    }
  }

  /// Runs one task of each worker.
  private void step() {
    store.reader.work();
    store.reader.handOver();
    store.storage.work();
    store.storage.handOver();
  }

  @ParameterizedTest
  @EnumSource
  void deleteContinuesAfterACrashAtEachSlice(Kind kind) throws Exception {
    assertThat(delete(store, kind)).isEqualTo(delete(whole, kind));
    long entry = store.index;
    int crashes = 0;
    while (store.store.disk().hasPendingDeletes()) {
      assertThat(crashes++).isLessThan(KEYS);

      // The loop does not learn of the write, so no further slice follows.
      writeQueuedBatches();
      store.crash("1");
      assertThat(store.index).isEqualTo(entry);
    }
    assertThat(crashes).isGreaterThan(2);
    assertThat(store.store.digest()).isEqualTo(whole.store.digest());
    long before = whole.store.revision() - 1;
    assertThat(store.all(before)).hasSize(KEYS + 1).isEqualTo(whole.all(before));
    assertThat(store.all(0)).isEqualTo(whole.all(0));
  }

  /// The answers to all kinds of reads, which arrive while the store works.
  private static List<List<Object>> startReads(StoreHarness in) {
    var answers = new ArrayList<List<Object>>();
    var reads = new ArrayList<Consumer<List<Object>>>();
    for (var range :
        List.of(
            rangeOf("k", "l"),
            rangeOf("a", "z").setCountOnly(true),
            rangeOf("a", "z").setLimit(1),
            rangeOf(key(0), ""),
            rangeOf(key(KEYS - 1), ""))) {
      reads.add(to -> in.store.reads().range(StoreHarness.parsed(range), to::add));
    }
    reads.add(to ->
        in.store.reads().leaseKeys(LEASE, new KeySet(List.of(KeyRange.ALL)), () -> false, to::add));
    reads.add(to -> in.store.reads().hash(0, (HashOutcome hash) -> to.add(hash)));
    reads.add(to -> in.store.reads().hashAll(() -> false, to::add));
    reads.add(to ->
        in.store
            .reads()
            .history(
                1,
                history -> {
                  var keys = new ArrayList<Bytes>();
                  while (history.next()) {
                    keys.add(history.key());
                  }
                  return keys;
                },
                to::add));
    for (var read : reads) {
      answers.add(new ArrayList<>());
      read.accept(answers.getLast());
    }
    return answers;
  }

  private static List<List<Object>> read(StoreHarness in) {
    var answers = startReads(in);
    in.settle();
    return answers;
  }

  @ParameterizedTest
  @EnumSource
  void noReadSeesAPartOfTheDelete(Kind kind) {
    read(store); // fills the caches
    delete(whole, kind);
    delete(store, kind);
    var started = new ArrayList<List<List<Object>>>();
    while (store.store.disk().hasPendingDeletes()) {
      started.add(startReads(store));
      step();
    }
    store.settle();
    assertThat(started).hasSizeGreaterThan(2).containsOnly(read(whole));
  }

  @ParameterizedTest
  @EnumSource
  void noReadSeesAPartOfTheDeleteAfterARestart(Kind kind) {
    delete(whole, kind);
    delete(store, kind);
    IntStream.range(0, 3).forEach(_ -> step());
    store.crash("1");
    assertThat(store.store.disk().hasPendingDeletes()).isTrue();
    assertThat(read(store)).isEqualTo(read(whole));
  }

  /// The reads wait only for their worker thread, and not for the end of the delete.
  @ParameterizedTest
  @EnumSource
  void readThatBeganEarlierSeesAllOrNothing(Kind kind) {
    var before = read(whole);
    delete(whole, kind);
    var after = read(whole);
    var started = new ArrayList<List<List<Object>>>();
    store.beforeCommand = () -> started.add(startReads(store));
    delete(store, kind);
    writeQueuedBatches();
    store.settle();
    for (int i = 0; i < before.size(); i++) {
      assertThat(started.getFirst().get(i)).isIn(before.get(i), after.get(i));
    }
  }

  @Test
  void otherKeysAreReadMeanwhile() throws Exception {
    store.range("a", "");
    long revision = delete(store, Kind.RANGE).revision();
    var answers = new ArrayList<Outcome>();
    store.store.reads().range(StoreHarness.parsed(rangeOf("a", "")), answers::add);
    assertThat(store.store.disk().hasPendingDeletes()).isTrue();
    assertThat(Answer.of(answers.getFirst()).revision()).isEqualTo(revision);
    assertThat(Answer.of(answers.getFirst()).range().getCount()).isOne();
  }

  @ParameterizedTest
  @EnumSource
  void imageHasTheWholeDelete(Kind kind) throws Exception {
    delete(whole, kind);
    delete(store, kind);
    var other = new StoreHarness();
    store.storage.delaysGentleTasks = true;
    other.install(store.imageForReplica(100), "3");
    assertThat(other.store.digest()).isEqualTo(whole.store.digest());
    other.install(store.image(100), "2");
    assertThat(other.store.digest()).isEqualTo(whole.store.digest());
  }

  /// An earlier version could not continue a pending delete after a later put, so the put has to
  /// wait. It is told of each slice, because the replica would take a longer silence as a sign that
  /// its storage hangs.
  @Test
  void belowTheFeatureLevelTheNextCommandWaitsAndIsToldOfEachSlice() {
    store = filled(SLICE, FeatureLevel.BACKGROUND_DELETES.number() - 1);
    delete(store, Kind.RANGE);
    var next = List.of(command(KeyCommands.PUT, putOf(key(KEYS - 1), "again").build()));
    var told = new ArrayList<Boolean>();
    while (store.store.disk().hasPendingDeletes()) {
      assertThat(store.store.isReady(next, true, () -> told.add(true))).isFalse();
      assertThat(store.store.isPreparing()).isTrue();
      for (int before = told.size(), steps = 0; told.size() == before; step()) {
        assertThat(steps++).isLessThan(4);
      }
    }
    assertThat(told).hasSizeGreaterThanOrEqualTo(KEYS / SLICE);
  }

  @Test
  void closedStoreLeavesTheRestToTheNextStart() {
    delete(whole, Kind.RANGE);
    delete(store, Kind.RANGE);
    store.store.makeDurable(() -> {});
    step();
    store.store.close();
    store.settle();
    store.crash("1");
    assertThat(store.store.disk().hasPendingDeletes()).isTrue();
    store.settle();
    assertThat(store.store.digest()).isEqualTo(whole.store.digest());
  }

  @Test
  void failedTransactionDeletesNothing() throws Exception {
    long digest = store.store.digest();
    var txn =
        TxnRequest.newBuilder().addSuccess(delete("k", "l")).addSuccess(RequestOp.newBuilder());
    assertThat(store.txn(txn).failure()).isEqualTo(Failure.KEY_NOT_FOUND);
    assertThat(store.store.digest()).isEqualTo(digest);
    assertThat(store.all(0)).hasSize(KEYS + 1);
  }

  @Test
  void deleteTakesEffectIfThePreviousValuesAreTooLarge() throws Exception {
    store.put(key(KEYS), "x".repeat(RESPONSE_BYTES));
    assertThat(delete(store, Kind.RANGE).failure())
        .isEqualTo(Failure.WRITTEN_BUT_RESPONSE_TOO_LARGE);
    assertThat(store.all(0)).containsExactly("a=stays");
  }

  @Test
  void deleteOfASessionTakesEffectOnce() throws Exception {
    var lease = new WireWriter();
    lease.u64(LEASE);
    var opened =
        store.entry(List.of(Command.of(SessionCommands.OPEN, lease.toBytes()).encode())).getFirst();
    long session = new WireReader(opened.body()).u64();
    var request = Bytes.of(deleteOf("k", "l").build().toByteArray());
    var delete = List.of(new Command(KeyCommands.DELETE_RANGE, session, 1, 0, request).encode());
    var answers = store.entry(delete);
    assertThat(answers.getFirst().deleted().getDeleted()).isEqualTo(KEYS);
    assertThat(store.store.counts().deletes()).isEqualTo(KEYS);
    step();
    store.crash("1");
    IntStream.range(0, KEYS).forEach(i -> store.put(key(i), "again"));
    assertThat(store.entry(delete)).isEqualTo(answers);
    assertThat(store.all(0)).hasSize(KEYS + 1);
  }

  /// An earlier version would not continue a pending delete after a crash.
  @ParameterizedTest
  @EnumSource
  void nothingIsPendingBelowTheFeatureLevel(Kind kind) {
    var earlier = filled(SLICE, FeatureLevel.LARGE_DELETES.number() - 1);
    assertThat(delete(earlier, kind)).isEqualTo(delete(whole, kind));
    assertThat(earlier.store.disk().hasPendingDeletes()).isFalse();
  }

  /// Long keys reach the limit of a command sooner than many keys do.
  @Test
  @Tag("slow")
  void limitsHoldOnlyIfALaterOperationUsesTheRange() throws Exception {
    int length = (int) WriteLimits.MAX_TAKEN_OVER_BYTES / 2;
    for (var in : List.of(store, whole)) {
      in.put("l1" + "x".repeat(length), "");
      in.put("l2" + "x".repeat(length), "");
      var count = RequestOp.newBuilder().setRequestRange(rangeOf("l2", "n").setCountOnly(true));
      var deleteFirst = TxnRequest.newBuilder().addSuccess(delete("l", "m")).addSuccess(count);
      assertThat(in.txn(deleteFirst).failure()).isEqualTo(Failure.TOO_MANY_CHANGES);
      var deleteLast = TxnRequest.newBuilder().addSuccess(count).addSuccess(delete("l", "m"));
      assertThat(in.txn(deleteLast).txn().getResponses(1).getResponseDeleteRange().getDeleted())
          .isEqualTo(2);
      assertThat(in.store.disk().hasPendingDeletes()).isEqualTo(in.equals(store));
      in.settle();
    }
    assertThat(store.store.digest()).isEqualTo(whole.store.digest());
  }

  /// The answers to commands and reads that touch the deleted keys in every way.
  private static List<Object> touchAll(StoreHarness in, Runnable between) {
    List<Function<StoreHarness, Answer>> commands =
        List.of(
            to -> to.put(putOf(key(1), "again").setPrevKv(true)),
            to -> to.put(putOf(key(2), "").setIgnoreValue(true)),
            to -> to.delete(key(3)),
            to -> to.grant(LEASE + 1, 60),
            to -> to.put(putOf(key(KEYS - 1), "leased").setLease(LEASE + 1)),
            to -> to.put(putOf(key(KEYS - 2), "leased").setLease(LEASE)),
            to -> to.put(key(KEYS - 2), "without a lease"),
            to -> to.compact(to.store.revision() - 1),
            to -> to.delete(key(KEYS - 1)),
            to -> to.put(key(KEYS - 1), "once more"),
            to -> to.revoke(LEASE),
            to -> to.delete(deleteOf("k", "l").setPrevKv(true)));
    var answers = new ArrayList<Object>();
    for (var command : commands) {
      answers.add(command.apply(in));
      answers.add(read(in));
      between.run();
    }
    return answers;
  }

  @ParameterizedTest
  @EnumSource
  void noCommandAndNoReadWaitsForASlice(Kind kind) {
    store.storage.delaysGentleTasks = true;
    delete(whole, kind);
    delete(store, kind);

    var answers =
        touchAll(store, () -> assertThat(store.store.disk().hasPendingDeletes()).isTrue());

    assertThat(answers).isEqualTo(touchAll(whole, () -> {}));
    int slices = 0;
    for (; store.storage.release(); store.settle()) {
      slices++;
    }
    assertThat(slices).isGreaterThanOrEqualTo(KEYS / SLICE);
    assertThat(store.store.digest()).isEqualTo(whole.store.digest());
  }

  @ParameterizedTest
  @EnumSource
  void laterCommandsSurviveCrashesBetweenTheSlices(Kind kind) {
    store.storage.delaysGentleTasks = true;
    delete(whole, kind);
    delete(store, kind);

    touchAll(
        store,
        () -> {
          store.storage.release();
          store.flush();
          store.crash("1");
          store.storage.delaysGentleTasks = true;
        });
    touchAll(whole, () -> {});
    store.finish();

    assertThat(store.store.digest()).isEqualTo(whole.store.digest());
  }

  /// The delete finds its keys by the id of the lease.
  @Test
  void grantOfAnEndedLeasesIdWaitsForItsKeys() {
    store.storage.delaysGentleTasks = true;
    for (var in : List.of(store, whole)) {
      delete(in, Kind.LEASE);
      in.grant(LEASE, 60);
      assertThat(in.store.disk().hasPendingDeletes()).isFalse();
      in.put(putOf(key(KEYS - 1), "again").setLease(LEASE));
    }

    assertThat(store.leaseKeys(LEASE)).containsExactly(key(KEYS - 1));
    assertThat(store.store.digest()).isEqualTo(whole.store.digest());
  }

  @Test
  void commandsWaitWhileTooManyDeletesArePending() {
    store.storage.delaysGentleTasks = true;
    int deletes = 100;

    for (int i = 0; i < deletes; i++) {
      store.fill(i + "/", 2 * SLICE);
    }
    for (int i = 0; i < deletes; i++) {
      assertThat(store.delete(i + "/", i + "0").failure()).isNull();
    }

    int slices = 0;
    for (; store.storage.release(); store.settle()) {
      slices++;
    }
    assertThat(slices).isBetween(2 * 64, 2 * 66);
  }

  /// Runs an action before each read of the engine.
  private static final class Observed implements HeapEngines.Medium {
    Runnable onRead = () -> {};

    @Override
    public void onWrite(String what) {}

    @Override
    public void onRead() {
      onRead.run();
    }

    @Override
    public int batchesFound(int written) {
      return written;
    }
  }

  @Test
  void endOfALeaseReadsNoMoreForMoreKeys() {
    var reads = new ArrayList<Integer>();
    for (int keys : List.of(500, 1_000)) {
      var medium = new Observed();
      var large = new StoreHarness(new HeapEngines(medium), limits(SLICE));
      large.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
      large.grant(LEASE, 60);
      IntStream.range(0, keys)
          .forEach(i -> large.put(putOf("k/%04d".formatted(i), "").setLease(LEASE)));
      large.flush();
      large.storage.delaysGentleTasks = true;
      var count = new AtomicInteger();
      medium.onRead = count::incrementAndGet;

      large.revoke(LEASE);

      reads.add(count.get());
      large.finish();
      assertThat(large.store.counts().deletes()).isEqualTo(keys);
    }
    assertThat(reads.getLast()).isEqualTo(reads.getFirst()).isLessThan(100);
  }

  /// The storage worker runs concurrently with the readers. So a read may get spans that reflect
  /// more slices of a delete than its snapshot has.
  @ParameterizedTest
  @EnumSource
  void slicesInTheMiddleOfAReadChangeNothing(Kind kind) {
    delete(whole, kind);
    var expected = read(whole);
    for (int readsBefore = 0; ; readsBefore++) {
      var medium = new Observed();
      var racing = filled(SLICE, FeatureLevel.UNDERSTOOD, medium);
      racing.storage.delaysGentleTasks = true;
      delete(racing, kind);
      racing.settle();
      var answers = startReads(racing);
      var left = new AtomicInteger(readsBefore);
      medium.onRead =
          () -> {
            if (left.getAndDecrement() == 0) {
              while (racing.storage.release()
                  || racing.storage.work()
                  || racing.storage.handOver()) {
                // Writes all slices.
              }
            }
          };

      while (racing.reader.work()) {
        racing.reader.handOver();
      }
      racing.settle();

      assertThat(answers).as("after %s reads", readsBefore).isEqualTo(expected);
      if (left.get() >= 0) {
        return;
      }
    }
  }
}
