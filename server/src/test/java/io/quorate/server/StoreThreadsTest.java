package io.quorate.server;

import static io.quorate.store.StoreHarness.command;
import static io.quorate.store.StoreHarness.deleteOf;
import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static io.quorate.store.StoreHarness.text;
import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.CompactionRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.server.disk.DiskThread;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.services.watch.EventSink;
import io.quorate.services.watch.ReplayTurns;
import io.quorate.services.watch.WatchHub;
import io.quorate.services.watch.Watcher;
import io.quorate.store.KvStore;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.values.PointerCache;
import io.quorate.store.storage.values.ValueLog;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a store on RocksDB with the threads of a node, and compares all that it shows with a model.
/// The simulator cannot find races, because each of its tasks is atomic.
///
/// Large deletes, ends of leases, reads of history, watches, compactions and images all overlap,
/// while the disk loses and regains its room. The seed fixes the commands, but not the races.
@SuppressWarnings("NullAway.Init") // the loop opens the store
class StoreThreadsTest {
  private static final int KEYS = 600;
  private static final int LEASES = 3;
  private static final int MAX_OPEN_READS = 8;
  private static final int WATCHERS = 4;
  private static final long RESERVE_BYTES = 64 << 10;

  /// A slice has 16 keys, and values of 200 bytes go to files.
  private static final StoreLimits LIMITS =
      new StoreLimits(
          256 << 10,
          8 << 10,
          8 << 10,
          8,
          32 << 10,
          16 << 20,
          16,
          new ValueLog.Sizes(200, 4 << 10, 64 << 10));

  /// @param effect changes the model
  private record Write(Bytes command, Runnable effect) {}

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final DiskThread loop = new DiskThread("loop", this::fail);
  private final DiskThread storage = new DiskThread("storage", this::fail);
  private final ReaderThreads readers = new ReaderThreads(8, 16 << 20, loop::run, this::fail);

  // Only the loop uses these fields.
  private final KeyHistory model = new KeyHistory();
  private final ArrayDeque<Write> writes = new ArrayDeque<>();
  private final List<CheckedWatch> watches = new ArrayList<>();
  private Random random = new Random(0);
  private KvStore store;
  private WatchHub hub;
  private int commands;
  private long index;
  private long compacted;
  private boolean hasRoom = true;
  private int openReads;
  private boolean isCopying;
  private int checkedCopies;
  private int checkedEvents;
  private int readsBesideDeletes;

  @Test
  @Tag("slow")
  void shortRunAgreesWithTheModel(@TempDir Path directory) throws Exception {
    run(0, 300, directory);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("slow")
  void longRunAgreesWithTheModel(int seed, @TempDir Path directory) throws Exception {
    run(seed, 1_500, directory);
  }

  private void run(int seed, int length, Path directory) throws Exception {
    commands = length;
    try (var engines = new RocksEngines(directory)) {
      try {
        loop.run(() -> open(engines, seed));
        for (int done = 100; done <= commands; done += 100) {
          int wanted = done;
          await("command " + wanted, () -> index >= wanted);
        }
        loop.run(() -> hasRoom = true);
        await("the background work ends", this::isAtRest);
        await("the last checks", this::checkEnd);
        await("the last read", () -> openReads == 0);
      } finally {
        readers.finishWithin(PATIENCE_MILLIS);
        storage.finishWithin(PATIENCE_MILLIS);
        loop.finishWithin(PATIENCE_MILLIS);
      }
    }
  }

  private void fail(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /// Checks a condition on the loop until it holds. Each check also flushes the store and retries
  /// its waiting work, as the node's timers would.
  private void await(String what, BooleanSupplier isSo) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    var answer = new CompletableFuture<Boolean>();
    while (!answer.isDone()) {
      loop.run(() -> {
        store.flush();
        store.disk().retryWaitingWork();
        if (!answer.isDone() && isSo.getAsBoolean()) {
          answer.complete(true);
        }
      });
      Thread.sleep(10);
      if (failure.get() != null) {
        throw new AssertionError("a thread has failed", failure.get());
      }
      assertThat(System.nanoTime()).as(what).isLessThan(end);
    }
  }

  private void open(RocksEngines engines, int seed) {
    random = new Random(seed);
    var disk =
        new DiskRoom() {
          @Override
          public long freeBytes() {
            return hasRoom ? Long.MAX_VALUE : RESERVE_BYTES;
          }

          @Override
          public long reserveBytes() {
            return RESERVE_BYTES;
          }
        };
    var worker = new ThreadWorker(storage, loop::run);
    var ports = new StorePorts(engines, worker, readers.readers(), null, PointerCache.small());
    store = KvStore.open(ports, LIMITS, disk, "1");
    hub = new WatchHub(store, new ReplayTurns((_, _) -> {}));
    StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD).forEach(each -> add(each, () -> {}));
    IntStream.rangeClosed(1, LEASES).forEach(this::grant);
    applyNext();
  }

  // Writes

  private void add(Bytes command, Runnable effect) {
    writes.add(new Write(command, effect));
  }

  private void applyNext() {
    if (index == commands) {
      return;
    } else if (writes.isEmpty()) {
      drawWrite();
    }
    var write = writes.element();
    if (!store.isReady(List.of(write.command), true, this::applyNext)) {
      return;
    }
    writes.remove().effect.run();
    assertThat(store.apply(write.command, true)).isInstanceOf(Outcome.Done.class);
    store.onEntryApplied(new Point(++index, 1), () -> Bytes.EMPTY);
    assertThat(store.revision()).isEqualTo(model.revision());
    hub.flush();
    beginOtherWork();
    // The next command waits for a reader, so that the writes do not outrun all other work.
    readers.readers().background().run(() -> {}, this::applyNext);
  }

  private void drawWrite() {
    int choice = random.nextInt(20);
    if (choice < 3) {
      delete();
    } else if (choice < 5) {
      endLease(1 + random.nextInt(LEASES));
    } else if (choice < 7 && compacted < model.revision()) {
      compact(Math.max(compacted + 1, model.revision() - random.nextInt(4)));
    } else if (choice == 7 && compacted > 0) {
      compactDelete();
    } else {
      put();
    }
  }

  private static String key(int number) {
    return "key/%04d".formatted(number);
  }

  private void put() {
    int first = random.nextInt(KEYS);
    var keys =
        IntStream.range(first, first + 1 + random.nextInt(100))
            .mapToObj(StoreThreadsTest::key)
            .toList();
    var value = index + "x".repeat(random.nextInt(4) == 0 ? 300 : 0);
    long lease = random.nextInt(LEASES + 1);
    var txn = TxnRequest.newBuilder();
    keys.forEach(key ->
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, value).setLease(lease))));
    add(command(KeyCommands.TXN, txn.build()), () -> model.put(keys, value, lease));
  }

  private void delete() {
    int first = random.nextInt(KEYS / 2);
    var from = key(first);
    var to = key(first + 1 + random.nextInt(KEYS));
    add(
        command(KeyCommands.DELETE_RANGE, deleteOf(from, to).build()),
        () ->
            model.delete(kv ->
                text(kv.getKey()).compareTo(from) >= 0 && text(kv.getKey()).compareTo(to) < 0));
  }

  private void grant(long lease) {
    var request = LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build();
    add(command(LeaseCommands.GRANT, request), () -> {});
  }

  private void endLease(long lease) {
    var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    add(command(LeaseCommands.REVOKE, request), () -> model.delete(kv -> kv.getLease() == lease));
    grant(lease);
  }

  private void compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    add(command(CompactionCommands.COMPACT, request), () -> compacted = revision);
  }

  private void compactDelete() {
    add(
        Command.ofNumber(CompactionCommands.COMPACT_DELETE, compacted).encode(),
        () -> {
          if (++compacted > model.revision()) {
            model.addEmptyRevision();
          }
        });
  }

  // What runs beside the writes

  private void beginOtherWork() {
    hasRoom = random.nextInt(25) == 0 ? !hasRoom : hasRoom;
    if (openReads < MAX_OPEN_READS) {
      readsBesideDeletes += store.disk().hasPendingDeletes() ? 1 : 0;
      int first = random.nextInt(KEYS);
      read(store, key(first), key(first + 1 + random.nextInt(KEYS)), pastRevision(), () -> {});
    }
    if (watches.size() < WATCHERS) {
      watches.add(new CheckedWatch(Math.max(2, pastRevision())));
    } else if (random.nextInt(20) == 0) {
      hub.close(watches.removeFirst().watcher);
    }
    if (!isCopying && random.nextInt(10) == 0) {
      copyByImage();
    }
  }

  private long pastRevision() {
    return random.nextLong(Math.max(1, compacted), model.revision() + 1);
  }

  /// Reads a range and compares it with the model. The read may also fail because a compaction has
  /// overtaken it.
  private void read(KvStore in, String from, String to, long revision, Runnable then) {
    openReads++;
    in.reads()
        .range(
            StoreHarness.parsed(rangeOf(from, to).setRevision(revision)),
            outcome -> {
              openReads--;
              if (outcome instanceof Outcome.Failed(var why)) {
                assertThat(why).isEqualTo(Failure.COMPACTED);
                assertThat(revision).isLessThan(in.compacted());
              } else {
                assertThat(keysIn(outcome)).isEqualTo(model.range(from, to, revision));
              }
              then.run();
            });
  }

  private static List<KeyValue> keysIn(Outcome outcome) {
    try {
      return StoreHarness.Answer.of(outcome).range().getKvsList();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  /// Copies the store through an image, and checks a read of the copy. The copy continues the
  /// deletes and the purge that are unfinished in the image.
  private void copyByImage() {
    isCopying = true;
    store.copy(
        "copy-" + index,
        () -> false,
        copy ->
            read(
                copy,
                "key/",
                "key0",
                random.nextLong(Math.max(1, copy.compacted()), copy.revision() + 1),
                () -> {
                  copy.delete();
                  checkedCopies++;
                  isCopying = false;
                }));
  }

  /// A watcher that gets all changes from a revision on, with their previous values.
  private final class CheckedWatch implements EventSink {
    final Watcher watcher;
    long next;

    CheckedWatch(long from) {
      next = from;
      watcher = hub.watch(new Watcher.Filter(KeyRange.ALL, true, true, true), from, this);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void onEvents(Watcher same, List<Event> events, long revision) {
      long last = events.getLast().revision();
      var expected = model.changes(next, last);
      assertThat(events).hasSameSizeAs(expected);
      for (int i = 0; i < events.size(); i++) {
        check(events.get(i), expected.get(i));
      }
      checkedEvents += events.size();
      next = last + 1;
    }

    private void check(Event event, KeyHistory.Change expected) {
      var got = parse(event);
      assertThat(event.revision()).isEqualTo(expected.revision());
      assertThat(text(got.getKv().getKey())).isEqualTo(expected.key());
      assertThat(event.isDelete() ? null : got.getKv()).isEqualTo(expected.now());
      if (got.hasPrevKv() || event.revision() > compacted) {
        assertThat(got.hasPrevKv() ? got.getPrevKv() : null).isEqualTo(expected.before());
      }
    }

    @Override
    public void onCompacted(Watcher same, long revision) {
      assertThat(revision).isGreaterThan(next).isLessThanOrEqualTo(compacted);
      watches.remove(this);
    }
  }

  private static io.quorate.api.mvcc.Event parse(Event event) {
    try {
      return io.quorate.api.mvcc.Event.parseFrom(event.encoded(true).toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  // The end

  private boolean isAtRest() {
    return openReads == 0
        && !isCopying
        && hub.unsyncedWatchers() == 0
        && store.isFlushed()
        && !store.disk().hasPendingDeletes()
        && !store.disk().isPurging();
  }

  private boolean checkEnd() {
    hub.flush();
    assertThat(watches).allMatch(each -> model.changes(each.next, model.revision()).isEmpty());
    assertThat(store.disk().space().countedBytes()).isEqualTo(store.disk().recountedBytes());
    assertThat(List.of(checkedCopies, checkedEvents, readsBesideDeletes)).allMatch(n -> n > 0);
    read(store, "key/", "key0", model.revision(), store::close);
    return true;
  }
}
