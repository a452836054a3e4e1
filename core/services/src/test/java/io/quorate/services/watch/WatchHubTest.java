package io.quorate.services.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.Worker;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every watcher gets all changes of its keys once, in order and with whole revisions.
class WatchHubTest {
  /// Runs tasks on request.
  private static final class Queue implements Worker {
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();

    @Override
    public void run(Runnable task, Runnable then) {
      steps.addLast(() -> {
        task.run();
        steps.addLast(then);
      });
    }

    boolean step() {
      var next = steps.pollFirst();
      if (next != null) {
        next.run();
      }
      return next != null;
    }
  }

  private static final class Client implements EventSink {
    private record Delivery(List<io.quorate.api.mvcc.Event> events, long revision) {}

    private final List<Delivery> deliveries = new ArrayList<>();
    private final Map<Watcher, Long> last = new HashMap<>();
    boolean ready = true;
    long compacted;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void onEvents(Watcher watcher, List<Event> events, long revision) {
      assertThat(ready).as("whether it keeps up").isTrue();
      assertThat(compacted).isZero();
      long newest = events.getLast().revision();
      var before = last.put(watcher, newest);
      assertThat(before == null || before < events.getFirst().revision())
          .as("events are new and whole revisions")
          .isTrue();
      var parsed = new ArrayList<io.quorate.api.mvcc.Event>();
      for (var event : events) {
        parsed.add(parsed(event.encoded(watcher.filter().withPrevious())));
      }
      deliveries.add(new Delivery(parsed, revision));
    }

    private static io.quorate.api.mvcc.Event parsed(Bytes event) {
      try {
        return io.quorate.api.mvcc.Event.parseFrom(event.asByteBuffer());
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void onCompacted(Watcher watcher, long revision) {
      compacted = revision;
    }

    List<String> seen() {
      return deliveries.stream()
          .flatMap(each -> each.events.stream())
          .map(WatchHubTest::line)
          .toList();
    }
  }

  private static String line(io.quorate.api.mvcc.Event event) {
    var kv = event.getKv();
    return "%s %s %s%s"
        .formatted(
            kv.getModRevision(),
            event.getType(),
            kv.getKey().toStringUtf8(),
            event.hasPrevKv() ? " was " + event.getPrevKv().getValue().toStringUtf8() : "");
  }

  private final Queue storage = new Queue();
  private final Queue reader = new Queue();
  private final KvStore store =
      KvStore.open(new StorePorts(new HeapEngines(), storage, reader), StoreLimits.DEFAULT, "1");
  private final ReplayTurns turns = new ReplayTurns((_, _) -> {});
  private final WatchHub hub = new WatchHub(store, turns);
  private long index;

  /// All changes in order, as a watcher of all keys gets them.
  private final List<String> all = new ArrayList<>();

  private final List<String> allWithPrevious = new ArrayList<>();
  private final TreeMap<String, String> values = new TreeMap<>();

  private void settle() {
    while (storage.step() || reader.step()) {
      // Runs all remaining tasks.
    }
  }

  private void settleStorage() {
    while (storage.step()) {
      // Runs all remaining writes.
    }
  }

  private void apply(CommandType type, MessageLite request) {
    var command = Command.of(type, Bytes.of(request.toByteArray())).encode();
    while (!store.isReady(List.of(command), true, () -> {})) {
      settle();
    }
    apply(command);
  }

  private void apply(Bytes command) {
    store.apply(command, false);
    index++;
    store.onEntryApplied(new Point(index, 1), () -> Bytes.EMPTY);
  }

  private void changed(long revision, String key, @Nullable String value) {
    var was = values.get(key);
    if (value == null) {
      values.remove(key);
    } else {
      values.put(key, value);
    }
    var line = "%s %s %s".formatted(revision, value == null ? "DELETE" : "PUT", key);
    all.add(line);
    allWithPrevious.add(was == null ? line : line + " was " + was);
  }

  private static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value));
  }

  private void put(String key, String value) {
    apply(KeyCommands.PUT, putOf(key, value).build());
    changed(store.revision(), key, value);
  }

  private void delete(String key) {
    apply(
        KeyCommands.DELETE_RANGE,
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    if (values.containsKey(key)) {
      changed(store.revision(), key, null);
    }
  }

  private static TxnRequest together(List<String> keys, String value) {
    var txn = TxnRequest.newBuilder();
    keys.forEach(key -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, value))));
    return txn.build();
  }

  /// Puts keys in one revision.
  private void putTogether(List<String> keys, String value) {
    apply(KeyCommands.TXN, together(keys, value));
    keys.forEach(key -> changed(store.revision(), key, value));
  }

  private void compact(long revision) {
    apply(CompactionCommands.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
  }

  private static Watcher.Filter everything() {
    return new Watcher.Filter(
        KeyRange.of(Bytes.of(new byte[1]), Bytes.of(new byte[1])), true, true, false);
  }

  private static Watcher.Filter keys(String key, String end) {
    return new Watcher.Filter(KeyRange.of(Bytes.utf8(key), Bytes.utf8(end)), true, true, true);
  }

  @Test
  void changesOfATurnAreSentTogether() {
    var client = new Client();
    hub.watch(everything(), 0, client);
    put("a", "1");
    putTogether(List.of("b", "c"), "2");
    assertThat(client.deliveries).isEmpty();
    hub.flush();
    assertThat(client.seen()).containsExactly("2 PUT a", "3 PUT b", "3 PUT c");
    assertThat(client.deliveries).hasSize(1);
    assertThat(client.deliveries.getFirst().revision).isEqualTo(3);
  }

  @Test
  void keyPutAgainInTheTransactionThatDeletedItHasNoPreviousValue() {
    put("a", "1");
    var live = new Client();
    hub.watch(keys("a", "b"), 0, live);
    var fromA = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    fromA.setRangeEnd(ByteString.copyFrom(new byte[1]));
    apply(
        KeyCommands.TXN,
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(fromA))
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("a", "2")))
            .build());
    hub.flush();
    var late = new Client();
    hub.watch(keys("a", "b"), 3, late);
    settle();
    assertThat(live.seen()).containsExactly("3 DELETE a was 1", "3 PUT a");
    assertThat(late.seen()).isEqualTo(live.seen());
  }

  @Test
  void filtersExcludeEvents() {
    var onlyDeletes = new Client();
    var nothing = new Client();
    var range = KeyRange.of(Bytes.utf8("a"), Bytes.EMPTY);
    hub.watch(new Watcher.Filter(range, false, true, false), 0, onlyDeletes);
    hub.watch(new Watcher.Filter(range, false, false, false), 1, nothing);
    put("a", "1");
    delete("a");
    hub.flush();
    settle();
    assertThat(onlyDeletes.seen()).containsExactly("3 DELETE a");
    assertThat(nothing.deliveries).isEmpty();
    assertThat(hub.unsyncedWatchers()).isZero();
  }

  @Test
  void futureWatchGetsNoEarlierEvents() {
    var client = new Client();
    var watcher = hub.watch(everything(), 4, client);
    put("a", "1");
    put("a", "2");
    hub.flush();
    assertThat(hub.isSynced(watcher)).isFalse();
    put("a", "3");
    hub.flush();
    assertThat(hub.isSynced(watcher)).isTrue();
    assertThat(client.seen()).containsExactly("4 PUT a");
  }

  /// A watcher of a future revision is not synced, so that it gets no progress notification for
  /// earlier revisions (etcd-116).
  @Test
  void futureWatchIsNotSyncedBeforeItsStart() {
    var far = hub.watch(everything(), 10, new Client());
    put("a", "1");
    hub.flush();
    assertThat(hub.isSynced(far)).isFalse();

    var next = hub.watch(everything(), hub.revision() + 1, new Client());
    assertThat(hub.isSynced(next)).isFalse();
    assertThat(hub.isSynced(hub.watch(everything(), 0, new Client()))).isTrue();
    put("a", "2");
    hub.flush();
    assertThat(hub.isSynced(next)).isTrue();
  }

  @Test
  void compactionEndsAWatch() {
    put("a", "1");
    put("a", "2");
    put("a", "3");
    compact(3);
    var late = new Client();
    var inTime = new Client();
    hub.watch(everything(), 2, late);
    hub.watch(everything(), 3, inTime);
    settle();
    assertThat(late.compacted).isEqualTo(3);
    assertThat(late.deliveries).isEmpty();
    assertThat(inTime.seen()).containsExactly("3 PUT a", "4 PUT a");
    assertThat(hub.watchers()).isEqualTo(1);
  }

  @Test
  void deleteAtTheCompactedRevisionIsStillSent() {
    put("a", "1");
    put("b", "1");
    delete("a");
    compact(4);
    settle();
    var client = new Client();
    hub.watch(everything(), 4, client);
    settle();
    assertThat(client.seen()).containsExactly("4 DELETE a");
  }

  @Test
  void nothingIsQueuedForAPausedClient() {
    var client = new Client();
    var watcher = hub.watch(everything(), 0, client);
    client.ready = false;
    for (int i = 0; i < 500; i++) {
      put("k" + i % 7, "v" + i);
      hub.flush();
    }
    settle();
    assertThat(client.deliveries).isEmpty();
    assertThat(hub.unsyncedWatchers()).isEqualTo(1);
    client.ready = true;
    hub.onReady(List.of(watcher));
    settle();
    assertThat(client.seen()).isEqualTo(all);
    assertThat(hub.unsyncedWatchers()).isZero();
  }

  @Test
  void largeRevisionIsReplayedCompletely() {
    var client = new Client();
    hub.watch(everything(), 0, client);
    put("before", "1");
    putTogether(many("k"), "x");
    put("after", "1");
    hub.flush();
    settle();
    assertThat(client.seen()).isEqualTo(all);
  }

  /// Deletes a range so large that the store writes it in slices.
  private void deleteInSlices(String from, String to) {
    var node =
        new NodeEntry(1, NodeEntry.NO_DISK, "", List.of(), List.of(), "", FeatureLevel.UNDERSTOOD);
    apply(
        Command.of(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(List.of(node))).encode());
    apply(Command.ofNumber(DirectoryCommands.RAISE_LEVEL, FeatureLevel.UNDERSTOOD).encode());
    apply(
        KeyCommands.DELETE_RANGE,
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(from))
            .setRangeEnd(ByteString.copyFromUtf8(to))
            .build());
    assertThat(store.disk().hasPendingDeletes()).isTrue();
    List.copyOf(values.subMap(from, to).keySet())
        .forEach(key -> changed(store.revision(), key, null));
  }

  /// The events of the delete take most of the memory that the hub allows for one revision.
  @Test
  void eventsOfALargeDeleteStayTogether() {
    var small = new WatchHub(store, turns, 300_000);
    var clients = List.of(new Client(), new Client(), new Client());
    clients.forEach(client -> small.watch(keys("k", "l"), 0, client));
    var other = small.watch(keys("a", "k"), 0, new Client());
    for (var prefix : List.of("k1", "k2", "k3", "k4", "k5", "k6", "k7")) {
      putTogether(many(prefix), "x");
    }
    settle();
    deleteInSlices("k", "l");
    assertThat(small.isSynced(other)).isTrue();
    put("k", "again");
    small.flush();
    settle();
    clients.forEach(client -> assertThat(client.seen()).isEqualTo(allWithPrevious));
    assertThat(small.unsyncedWatchers()).isZero();
  }

  @Test
  void watchEndsAtARevisionWhoseEventsDoNotFit() {
    put("k", "first");
    putTogether(many("k1"), "x");
    putTogether(many("k2"), "x");
    var before = List.copyOf(allWithPrevious);
    deleteInSlices("k", "l");
    var small = new WatchHub(store, turns, 10_000);
    var ofAll = new Client();
    var ofSome = new Client();
    small.watch(keys("k", "l"), 1, ofAll);
    small.watch(keys("k2", "l"), store.revision(), ofSome);
    settle();
    assertThat(ofAll.seen()).isEqualTo(before);
    assertThat(ofAll.compacted).isEqualTo(store.revision() + 1);
    assertThat(ofSome.seen()).isEqualTo(allWithPrevious.reversed().subList(0, 1_001).reversed());
    assertThat(small.watchers()).isOne();
  }

  /// Returns so many keys that the events of one write to all of them are replayed instead of being
  /// sent directly.
  private static List<String> many(String prefix) {
    return IntStream.range(0, 1_001).mapToObj(i -> "%s%04d".formatted(prefix, i)).toList();
  }

  @Test
  void onlyConcernedWatchersReplayALargeRevision() {
    var near = List.of(keys("a", "k"), keys("k", ""), keys("l", "z"));
    near.forEach(subject -> hub.watch(subject, 0, new Client()));
    var concerned = hub.watch(keys("k0999", "l"), 0, new Client());
    putTogether(many("k"), "x");
    assertThat(hub.unsyncedWatchers()).isEqualTo(1);
    assertThat(hub.isSynced(concerned)).isFalse();
    settle();
    assertThat(hub.isSynced(concerned)).isTrue();
  }

  /// The watcher is synced as soon as its running replay ends, although a large revision of other
  /// keys was written meanwhile.
  @Test
  void largeRevisionOfOtherKeysDoesNotDelayAReplay() {
    put("a", "1");
    var client = new Client();
    hub.watch(keys("a", ""), 1, client);
    settleStorage();
    assertThat(reader.step()).as("it has been read").isTrue();
    var request = Bytes.of(together(many("k"), "x").toByteArray());
    apply(Command.of(KeyCommands.TXN, request).encode());
    assertThat(reader.step()).as("it is handed over").isTrue();
    assertThat(hub.unsyncedWatchers()).isZero();
    assertThat(client.seen()).containsExactly("2 PUT a");
  }

  @Test
  void replayBatchHasAtMostAThousandRevisions() {
    for (int i = 0; i < 1_001; i++) {
      put("k", "v");
    }
    var client = new Client();
    hub.watch(keys("k", ""), 1, client);
    settle();
    assertThat(client.deliveries)
        .extracting(delivery -> delivery.events.size())
        .containsExactly(1_000, 1);
    assertThat(client.deliveries).extracting(Client.Delivery::revision).containsOnly(1_002L);
  }

  @Test
  void closedWatchGetsNoEvents() {
    var client = new Client();
    var live = hub.watch(everything(), 0, client);
    var lagging = hub.watch(everything(), 1, client);
    put("a", "1");
    hub.close(live);
    hub.close(lagging);
    hub.flush();
    settle();
    assertThat(client.deliveries).isEmpty();
    assertThat(hub.watchers()).isZero();
    assertThat(hub.unsyncedWatchers()).isZero();
  }

  /// Large previous values are not read on the node loop, and the events of a delete carry them
  /// only up to a limit.
  @ParameterizedTest
  @ValueSource(ints = {60, 300})
  void replayedDeletesHavePreviousValuesUpToALimit(int keys) {
    var value = "x".repeat(100_000);
    for (int i = 0; i < keys; i++) {
      put("k%03d".formatted(i), value);
      settle();
    }
    var client = new Client();
    hub.watch(keys("k", "l"), 0, client);
    apply(
        KeyCommands.DELETE_RANGE,
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build());
    assertThat(hub.unsyncedWatchers()).isEqualTo(1);
    settle();
    assertThat(hub.unsyncedWatchers()).isZero();
    var events = client.deliveries.getFirst().events;
    assertThat(events).hasSize(keys);
    long previous = events.stream().filter(io.quorate.api.mvcc.Event::hasPrevKv).count();
    assertThat(previous).isEqualTo(Math.min(keys, 168));
  }

  private void deleteAll(String from, String to) {
    apply(
        KeyCommands.DELETE_RANGE,
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(from))
            .setRangeEnd(ByteString.copyFromUtf8(to))
            .build());
    settle();
  }

  @Test
  void earlierWritesAndOtherWatchersUseUpNoPreviousValues() {
    put("job", "result");
    for (int i = 0; i < 20; i++) {
      put("large", "x".repeat(1_000_000));
      settle();
    }
    delete("job");
    long revision = store.revision();
    var filtered = new Client();
    var ofJob = new Client();
    hub.watch(new Watcher.Filter(KeyRange.ALL, false, true, true), 1, filtered);
    hub.watch(keys("job", ""), 1, ofJob);
    settle();
    assertThat(filtered.seen()).containsExactly(revision + " DELETE job was result");
    assertThat(ofJob.seen()).endsWith(revision + " DELETE job was result");
  }

  /// The previous values take 12.4 MB, which is within the limit. With their keys, the events take
  /// 21 MB.
  @Test
  void keysDoNotCountAsPreviousValues() {
    for (int i = 0; i < 10; i++) {
      putTogether(many("k" + i + "x".repeat(400)), "v".repeat(1_240));
      settle();
    }
    var client = new Client();
    hub.watch(keys("k", "l"), 0, client);
    deleteAll("k", "l");
    var events = client.deliveries.getFirst().events;
    assertThat(events.stream().filter(io.quorate.api.mvcc.Event::hasPrevKv).count())
        .isEqualTo(10_010);
  }

  @Test
  void writeWithManyEventsForManyWatchersIsReplayed() {
    var client = new Client();
    for (int i = 0; i < 1_000; i++) {
      hub.watch(keys("k", "l"), 0, client);
    }
    putTogether(many("k").subList(0, 201), "x");
    assertThat(hub.sentEvents()).isZero();
    assertThat(hub.unsyncedWatchers()).isEqualTo(1_000);
  }

  /// Continuous writes must not keep watchers unsynced.
  @Test
  void unsyncedWatchersCatchUpDuringWrites() {
    for (int i = 0; i < 10; i++) {
      put("k", "v");
    }
    var clients = IntStream.range(0, 3).mapToObj(i -> new Client()).toList();
    clients.forEach(client -> hub.watch(everything(), 1, client));
    for (int round = 0; round < 20 && hub.unsyncedWatchers() > 0; round++) {
      put("k", "v");
      hub.flush();
      storage.step();
      storage.step();
      reader.step();
      reader.step();
    }
    assertThat(hub.unsyncedWatchers()).isZero();
    hub.flush();
    clients.forEach(client -> assertThat(client.seen()).isEqualTo(all));
  }

  /// A watcher that is almost synced needs only one replay, although others need many.
  @Test
  @Tag("slow")
  void watcherFarBehindDelaysNoOther() {
    var keys = IntStream.range(0, 100).mapToObj("k%02d"::formatted).toList();
    for (int i = 0; i < 2_500; i++) {
      putTogether(keys, "v");
    }
    settle();
    for (int i = 0; i < 2; i++) {
      hub.watch(keys("nothing", ""), 1, new Client());
    }
    var near = new Client();
    hub.watch(everything(), store.revision(), near);
    int steps = 0;
    while (near.deliveries.isEmpty()) {
      storage.step();
      steps += reader.step() ? 1 : 0;
    }
    assertThat(steps).as("reading and handing over, each for three walks").isLessThanOrEqualTo(6);
    assertThat(hub.unsyncedWatchers()).isEqualTo(2);
  }

  /// Random clients, start revisions and worker delays.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  @Tag("slow")
  void everyWatcherGetsAllEventsOnceAndInOrder(long seed) {
    var random = new Random(seed);
    record Watch(Client client, Watcher watcher, long from) {}
    var watches = new ArrayList<Watch>();
    for (int step = 0; step < 3_000; step++) {
      var key = "k" + random.nextInt(10);
      switch (random.nextInt(12)) {
        case 0, 1, 2, 3 -> put(key, "v" + step);
        case 4 -> delete(key);
        case 5 -> {
          if (random.nextInt(40) == 0) {
            putTogether(many(random.nextBoolean() ? "k4" : "z"), "t" + step);
          } else {
            putTogether(List.of(key, "other", "z" + step), "t" + step);
          }
        }
        case 6 -> hub.flush();
        case 7, 8 -> storage.step();
        case 9 -> reader.step();
        case 10 -> {
          if (watches.size() < 30 && random.nextInt(10) == 0) {
            long from = random.nextBoolean() ? 0 : 1 + random.nextLong(store.revision() + 20);
            var client = new Client();
            var subject = random.nextBoolean() ? everything() : keys("k3", "k7");
            hub.flush();
            long begins = from == 0 ? hub.revision() + 1 : from;
            watches.add(new Watch(client, hub.watch(subject, from, client), begins));
          }
        }
        default -> {
          if (!watches.isEmpty()) {
            var watch = watches.get(random.nextInt(watches.size()));
            watch.client.ready = !watch.client.ready;
            if (watch.client.ready) {
              hub.onReady(List.of(watch.watcher));
            }
          }
        }
      }
    }
    for (var watch : watches) {
      watch.client.ready = true;
      hub.onReady(List.of(watch.watcher));
    }
    hub.flush();
    settle();
    assertThat(hub.unsyncedWatchers()).isZero();
    for (var watch : watches) {
      boolean previous = watch.watcher.filter().withPrevious();
      var expected =
          (previous ? allWithPrevious : all)
              .stream()
                  .filter(line -> Long.parseLong(line.split(" ", 2)[0]) >= watch.from)
                  .filter(line ->
                      watch.watcher.filter().keys().contains(Bytes.utf8(line.split(" ", -1)[2])))
                  .toList();
      assertThat(watch.client.seen()).isEqualTo(expected);
      for (int i = 1; i < watch.client.deliveries.size(); i++) {
        var before = watch.client.deliveries.get(i - 1).events.getLast().getKv().getModRevision();
        var after = watch.client.deliveries.get(i).events.getFirst().getKv().getModRevision();
        assertThat(after).as("no revision is torn").isGreaterThan(before);
      }
    }
  }
}
