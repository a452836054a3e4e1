package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Point;
import io.quorate.store.StoreHarness.Answer;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.etcd.request.DrawnRequests;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.values.ValueLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Compares the store with a simple model for random histories on any engine, with random worker
/// delays, crashes, compactions, images and a disk that lacks room at times.
public abstract class StoreModelSuite {
  private static final StoreLimits SMALL =
      new StoreLimits(4_000, 2_000, 3_000, 5, 2_000, 1 << 20, 2, new ValueLog.Sizes(14, 60, 400));

  /// Creates an empty set of storage engines.
  protected abstract Engines place() throws Exception;

  /// Drops all unflushed data, as a crash does, and returns the engines to use afterwards.
  protected abstract Engines crash(Engines place) throws Exception;

  /// The number of histories.
  protected abstract int seeds();

  /// The length of each history.
  protected abstract int steps();

  private record Applied(Bytes command, NaiveStore.Answer expected) {}

  private Random random = new Random(0);
  private DrawnRequests draw = new DrawnRequests(random);
  private NaiveStore naive = new NaiveStore();
  private final List<List<Applied>> entries = new ArrayList<>();
  private int openReads;

  @TestFactory
  Stream<DynamicTest> behavesLikeTheModel() {
    return IntStream.range(0, seeds())
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> history(seed)));
  }

  private void history(int seed) throws Exception {
    random = new Random(seed);
    draw = new DrawnRequests(random);
    naive = new NaiveStore();
    entries.clear();
    openReads = 0;
    var limits = random.nextBoolean() ? SMALL : StoreLimits.DEFAULT;
    var store = new StoreHarness(place(), limits);
    store.betweenCommands = betweenCommands(store);
    store.storage.delaysGentleTasks = random.nextBoolean();
    if (random.nextInt(4) > 0) {
      var done = new NaiveStore.Answer(naive.revision(), null, null);
      apply(
          store,
          StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD).stream()
              .map(command -> new Applied(command, done))
              .toList());
    }
    var directory = "1";
    for (int step = 0; step < steps(); step++) {
      store.hasRoom = seed % 2 == 0 || step / 40 % 2 == 0;
      switch (random.nextInt(40)) {
        case 0 -> store.store.flush();
        case 1 -> store.store.makeDurable(() -> {});
        case 2 -> {
          if (random.nextInt(4) == 0) {
            store = crash(store, limits, directory);
          }
        }
        case 3 -> {
          if (random.nextInt(4) == 0) {
            directory = "2-" + step;
            replaceByImage(store, directory);
          }
        }
        case 4 -> checkAgainstAnother(store);
        case 5, 6, 7, 8, 9, 10, 11 -> read(store);
        case 12, 13, 14, 15, 16, 17, 18, 19, 20, 21 -> work(store);
        default -> write(store);
      }
      while (store.store.disk().hasPendingDeletes()
          && random.nextInt(store.storage.delaysGentleTasks ? 2 : 20) > 0) {
        switch (random.nextInt(16)) {
          case 0 -> store = crash(store, limits, directory);
          case 1, 2 -> store.store.makeDurable(() -> {});
          case 3, 4, 5 -> read(store);
          case 6, 7 -> store.storage.release();
          default -> work(store);
        }
      }
    }
    store.hasRoom = true;
    store.finish();
    assertThat(openReads).isZero();
    assertThat(store.store.disk().space().countedBytes())
        .isEqualTo(store.store.disk().recountedBytes());
    checkAgainstAnother(store);
    checkLeases(store);
    for (long revision = Math.max(naive.compacted(), 1); revision <= naive.revision(); revision++) {
      var everything = StoreHarness.rangeOf("\0", "\0").setRevision(revision);
      assertThat(store.range(everything).range())
          .isEqualTo(naive.range(everything.build(), revision));
    }
    store.store.close();
    store.settle();
  }

  private Runnable betweenCommands(StoreHarness store) {
    return () -> {
      switch (random.nextInt(10)) {
        case 0, 1 -> store.store.flush();
        case 2 -> store.store.makeDurable(() -> {});
        default -> {}
      }
      work(store);
    };
  }

  private void work(StoreHarness store) {
    switch (random.nextInt(4)) {
      case 0 -> store.storage.work();
      case 1 -> store.storage.handOver();
      case 2 -> store.reader.work();
      default -> store.reader.handOver();
    }
  }

  // Writes

  private void write(StoreHarness store) throws InvalidProtocolBufferException {
    var applied = new ArrayList<Applied>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      applied.add(drawWrite());
    }
    apply(store, applied);
  }

  private Applied drawWrite() {
    return switch (random.nextInt(16)) {
      case 0 -> {
        long revision = draw.revision(naive.revision());
        var request = CompactionRequest.newBuilder().setRevision(revision).build();
        yield new Applied(
            StoreHarness.command(CompactionCommands.COMPACT, request), naive.compact(revision));
      }
      case 1, 2 -> {
        DeleteRangeRequest request = draw.delete();
        yield new Applied(
            StoreHarness.command(KeyCommands.DELETE_RANGE, request), naive.delete(request));
      }
      case 12, 13 -> {
        long id = draw.lease();
        long ttlSeconds = random.nextInt(10) == 0 ? 9_000_000_001L : 1 + random.nextInt(1000);
        var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
        yield new Applied(
            StoreHarness.command(LeaseCommands.GRANT, request), naive.grant(id, ttlSeconds));
      }
      case 14 -> {
        long id = draw.lease();
        var request = LeaseRevokeRequest.newBuilder().setID(id).build();
        yield new Applied(StoreHarness.command(LeaseCommands.REVOKE, request), naive.revoke(id));
      }
      case 15 -> drawLessor();
      case 3, 4, 5, 6 -> {
        TxnRequest request = draw.txn(naive.revision());
        yield new Applied(StoreHarness.command(KeyCommands.TXN, request), naive.txn(request));
      }
      default -> {
        PutRequest request = draw.put();
        yield new Applied(StoreHarness.command(KeyCommands.PUT, request), naive.put(request));
      }
    };
  }

  private Applied drawLessor() {
    long number = naive.lessor() + random.nextInt(2);
    if (random.nextBoolean()) {
      var request = Lessorship.CODEC.encode(new Lessorship(number, 7, 1));
      return new Applied(
          Command.of(LeaseCommands.BECOME_LESSOR, request).encode(), naive.becomeLessor(number));
    }
    var leases = Stream.generate(draw::lease).limit(1 + random.nextInt(2)).toList();
    var request = LeaseExpiry.CODEC.encode(new LeaseExpiry(number, leases));
    return new Applied(
        Command.of(LeaseCommands.EXPIRE, request).encode(), naive.expire(number, leases));
  }

  private void checkLeases(StoreHarness store) {
    assertThat(store.store.leases().ttls()).isEqualTo(naive.leases());
    assertThat(store.store.leases().lessorship().number()).isEqualTo(naive.lessor());
    for (long id : naive.leases().keySet()) {
      assertThat(store.leaseKeys(id)).isEqualTo(naive.keysOf(id));
    }
  }

  private void apply(StoreHarness store, List<Applied> applied)
      throws InvalidProtocolBufferException {
    entries.add(applied);
    var answers = store.entry(applied.stream().map(Applied::command).toList());
    int known = applied.size() - answers.size();
    for (int i = 0; i < answers.size(); i++) {
      check(answers.get(i), applied.get(known + i).expected);
    }
  }

  private static void check(Answer answer, NaiveStore.Answer expected)
      throws InvalidProtocolBufferException {
    assertThat(answer.failure()).isEqualTo(expected.failure());
    if (expected.failure() == null) {
      assertThat(answer.revision()).isEqualTo(expected.revision());
      var response = expected.response();
      if (response != null) {
        MessageLite parsed = response.getParserForType().parseFrom(answer.body().toArray());
        assertThat(parsed).isEqualTo(response);
      }
    }
  }

  // Crashes and images

  private StoreHarness crash(StoreHarness store, StoreLimits limits, String directory)
      throws Exception {
    openReads = 0;
    var place = crash(store.engines);
    var again = new StoreHarness(place, limits, directory);
    again.betweenCommands = betweenCommands(again);
    again.storage.delaysGentleTasks = store.storage.delaysGentleTasks;
    long durable = again.store.durableState().applied().index();
    assertThat(again.store.durableState().metadata().toUtf8())
        .isEqualTo(durable == 0 ? "" : "kept " + durable);
    var missed = List.copyOf(entries.subList((int) durable, entries.size()));
    entries.subList((int) durable, entries.size()).clear();
    for (var entry : missed) {
      apply(again, entry);
    }
    return again;
  }

  private void replaceByImage(StoreHarness store, String directory) throws MalformedException {
    int bytes = 1 + random.nextInt(2_000);
    var image = random.nextBoolean() ? store.image(bytes) : store.imageForReplica(bytes);
    store.install(image, directory);
    checkAgainstAnother(store);
    checkLeases(store);
    store.storage.release(); // a slice of the replaced state keeps its engine open
    store.settle();
    assertThat(store.engines.list()).containsExactly(directory);
  }

  /// Applies the same entries to another engine, with other flushes and without responses.
  private void checkAgainstAnother(StoreHarness store) {
    var other = new StoreHarness();
    for (var entry : entries) {
      for (var applied : entry) {
        other.store.apply(applied.command, false);
      }
      other.index++;
      other.store.onEntryApplied(new Point(other.index, 1), () -> Bytes.EMPTY);
    }
    boolean isPending = store.store.disk().hasPendingDeletes();
    if (isPending) {
      checkLeases(store);
    } else {
      assertThat(store.store.digest()).isEqualTo(other.store.digest());
    }
    if (isPending || random.nextInt(3) == 0) {
      long revision = Math.max(naive.compacted(), naive.revision() - random.nextInt(5));
      checkHash(revision, store.hash(revision), other.hash(revision));
    }
  }

  /// Stored hashes of compactions are lost in a crash or with an image.
  private void checkHash(long revision, HashOutcome hash, HashOutcome fromTheBeginning) {
    if (hash instanceof StoreHash(_, long compacted, _, _) && compacted == revision) {
      assertThat(revision).isEqualTo(naive.compacted());
    } else {
      assertThat(hash).isEqualTo(fromTheBeginning);
    }
  }

  // Reads

  private void read(StoreHarness store) {
    openReads++;
    long newest = naive.revision();
    long compacted = naive.compacted();
    if (random.nextInt(4) == 0) {
      var request = draw.reading(newest);
      try {
        store
            .store
            .reads()
            .read(
                Request.Txn.read(Bytes.of(request.toByteArray())),
                () -> false,
                outcome -> readAnswered(outcome, request, newest, compacted));
      } catch (MalformedException e) {
        throw new AssertionError(e);
      }
    } else {
      var request = draw.range(newest);
      store
          .store
          .reads()
          .range(
              StoreHarness.parsed(request.toBuilder()),
              outcome -> rangeAnswered(outcome, request, newest));
    }
  }

  private void rangeAnswered(Outcome outcome, RangeRequest request, long newest) {
    openReads--;
    switch (outcome) {
      case Outcome.Failed(Failure why) -> {
        if (request.getRevision() > newest) {
          assertThat(why).isEqualTo(Failure.FUTURE_REVISION);
        } else {
          assertThat(why).isEqualTo(Failure.COMPACTED);
          assertThat(request.getRevision()).isPositive().isLessThan(naive.compacted());
        }
      }
      case Outcome.Done(long revision, Bytes body, _) -> {
        assertThat(revision).isBetween(newest, naive.revision());
        long at = request.getRevision() > 0 ? request.getRevision() : revision;
        var parsed = Answer.of(new Outcome.Done(revision, body));
        try {
          assertThat(parsed.range()).isEqualTo(naive.range(request, at));
        } catch (InvalidProtocolBufferException e) {
          throw new AssertionError(e);
        }
      }
      case Outcome.Settled _, Outcome.Locked _ -> throw new AssertionError("a read has no session");
    }
  }

  private void readAnswered(Outcome outcome, TxnRequest request, long newest, long compacted) {
    openReads--;
    if (outcome instanceof Outcome.Done(long revision, Bytes _, _)) {
      assertThat(revision).isBetween(newest, naive.revision());
    }
    try {
      // The answer is compared only if the store has not changed since the read began, so that the
      // model has the same state.
      if (newest == naive.revision() && compacted == naive.compacted()) {
        check(Answer.of(outcome), naive.txn(request));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
