package io.quorate.store.state.snapshot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmRequest.AlarmAction;
import io.quorate.api.AlarmType;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Point;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.PolicyChange;
import io.quorate.store.cluster.users.Token;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.RevisionGap;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SnapshotTest {
  private final StoreHarness store = new StoreHarness();

  private List<StoreSnapshot.Chunk> parts() {
    var parts = new ArrayList<StoreSnapshot.Chunk>();
    store.store.snapshot(77, snapshot -> snapshot.measure(() -> take(snapshot, parts)));
    store.settle();
    return parts;
  }

  private static void take(StoreSnapshot snapshot, List<StoreSnapshot.Chunk> parts) {
    snapshot.next(part -> {
      parts.add(part);
      if (part.last()) {
        snapshot.close();
      } else {
        take(snapshot, parts);
      }
    });
  }

  private static byte[] file(List<StoreSnapshot.Chunk> parts) {
    var out = new WireWriter();
    parts.forEach(part -> out.raw(part.bytes()));
    return out.toBytes().toArray();
  }

  /// Passes the content of a file to a reader and returns the trailer.
  private static Bytes read(byte[] file, SnapshotReader reader) throws MalformedException {
    var in = new WireReader(Bytes.of(file));
    SnapshotReader.checkBeginning(in.u32(), in.u32());
    for (int length = in.u32(); length != 0; length = in.u32()) {
      reader.add(in.raw(length));
    }
    return Bytes.of(file).from(file.length - SnapshotFormat.TRAILER);
  }

  private void fill() {
    for (int i = 0; i < 3_000; i++) {
      store.put("k%04d".formatted(i % 1_000), "value " + i);
    }
    store.put("large", "x".repeat(200_000));
    store.delete("k0007");
    store.grant(5, 60);
    store.put(StoreHarness.putOf("leased", "x").setLease(5));
    store.compact(500);
    store.becomeLessor(1);
    store.apply(
        Alarms.CHANGE,
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(3)
            .setAlarm(AlarmType.CORRUPT)
            .build());
  }

  @Test
  void chunksMatchEtcdsFormat() throws Exception { // etcd-M13, M14
    fill();
    var parts = parts();
    var file = file(parts);
    assertThat(file.length % 512).isEqualTo(32);
    long left = file.length - 32L;
    for (var part : parts.subList(0, parts.size() - 1)) {
      left -= part.bytes().length();
      assertThat(part.bytes().length()).isBetween(1, 32 << 10);
      assertThat(part.remaining()).isEqualTo(left);
    }
    assertThat(left).isZero();
    var digest = SnapshotFormat.digest();
    digest.update(file, 0, file.length - 32);
    assertThat(parts.getLast().bytes().toArray()).isEqualTo(digest.digest());
  }

  @Test
  void snapshotIsUnaffectedByConcurrentWrites() throws Exception {
    fill();
    var expected = file(parts());
    var parts = new ArrayList<StoreSnapshot.Chunk>();
    store.store.snapshot(77, snapshot -> snapshot.measure(() -> take(snapshot, parts)));
    store.reader.work();
    store.delete("large");
    store.settle();
    assertThat(file(parts)).isEqualTo(expected);
  }

  /// Abandoned snapshots use no resources.
  @Test
  void snapshotCanBeClosedWhileMeasured() {
    for (int i = 0; i < 64; i++) {
      store.put("key" + i, "x".repeat(200_000));
    }
    var begun = new ArrayList<StoreSnapshot>();
    store.store.snapshot(77, begun::add);
    store.settle();
    var snapshot = begun.getFirst();
    snapshot.measure(() -> {
      throw new AssertionError("measured all the same");
    });
    store.reader.work();
    store.reader.handOver();
    snapshot.close();
    store.reader.work();
    store.reader.handOver();
    assertThat(store.reader.isIdle()).isTrue();
  }

  @Test
  void restoredStoreHasHistoryAndLeasesButNoClusterState() throws Exception {
    fill();
    var engines = new HeapEngines();
    var reader = new SnapshotReader(engines, "1");
    var trailer = read(file(parts()), reader);
    assertThat(reader.summary().head())
        .isEqualTo(new SnapshotFormat.Head(77, store.store.revision(), 500));
    reader.finish(trailer, OptionalLong.of(0), GroupDirectory.EMPTY);

    var restored = new StoreHarness(engines, StoreLimits.DEFAULT);
    assertThat(restored.store.durableState().applied()).isEqualTo(Point.ORIGIN);
    assertThat(restored.store.revision()).isEqualTo(store.store.revision());
    assertThat(restored.all(0)).isEqualTo(store.all(0));
    assertThat(restored.all(700)).isEqualTo(store.all(700));
    assertThat(restored.hash(0)).isEqualTo(store.hash(0));
    assertThat(restored.store.leases().ttls()).isEqualTo(store.store.leases().ttls());
    assertThat(restored.leaseKeys(5)).containsExactly("leased");
    assertThat(restored.store.leases().lessorship()).isEqualTo(Lessorship.NONE);
    assertThat(restored.store.alarms().raised()).isEmpty();
    assertThat(restored.store.directory()).isEmpty();
    assertThat(store.store.origin()).isZero();
    assertThat(restored.store.origin()).isPositive();
    restored.put("k0007", "again");
    assertThat(restored.store.revision()).isEqualTo(store.store.revision() + 1);

    restored.install(restored.image(1_000), "2");
    assertThat(restored.store.origin()).as("travels with images").isPositive();
  }

  /// Opens a session on a new lease and returns its id.
  private long open(long lease) throws MalformedException {
    store.grant(lease, 60);
    var request = new WireWriter();
    request.u64(lease);
    var opened = store.entry(List.of(Command.of(SessionCommands.OPEN, request.toBytes()).encode()));
    return new WireReader(opened.getFirst().body()).u64();
  }

  @Test
  void restoredClusterHasNoSessions() throws Exception {
    long session = open(5);
    var put = Bytes.of(StoreHarness.putOf("a", "1").build().toByteArray());
    var write = new Command(KeyCommands.PUT, session, 1, 0, put).encode();
    assertThat(store.entry(List.of(write)).getFirst().failure()).isNull();
    var engines = new HeapEngines();
    var reader = new SnapshotReader(engines, "1");
    reader.finish(read(file(parts()), reader), OptionalLong.of(0), GroupDirectory.EMPTY);

    var restored = new StoreHarness(engines, StoreLimits.DEFAULT);
    assertThat(restored.entry(List.of(write)).getFirst().failure())
        .isEqualTo(Failure.SESSION_ENDED);
    assertThat(restored.store.featureLevel()).isZero();
    var image = restored.image(1_000);
    var again = new StoreHarness();
    again.install(image, "2");
    assertThat(again.store.digest()).isEqualTo(restored.store.digest());
  }

  /// A later group of the new cluster may get the number of one that was not restored.
  @Test
  void restoredClusterKeepsUsersButNoTokensOrRightsInMissingGroups() throws Exception {
    var own =
        new Permission(
            Permission.DEFAULT_GROUP, Permission.Type.READ, Bytes.utf8("a"), Bytes.EMPTY);
    var foreign = new Permission(2, Permission.Type.READ, Bytes.utf8("b"), Bytes.EMPTY);
    var policy = store.store.policy();
    Stream.of(
            new PolicyChange.AddUser("root", "hash"),
            new PolicyChange.GrantRole("root", "root"),
            new PolicyChange.Enable(),
            new PolicyChange.AddRole("app"),
            new PolicyChange.GrantPermission("app", own),
            new PolicyChange.GrantPermission("app", foreign))
        .forEach(change -> policy.change(change, 0, _ -> true));
    var token = new Token(Bytes.utf8("hash"), "root", 1);
    assertThat(policy.issue(new Token.Issue(token, 1, 0))).isNull();
    store.put("a", "1");
    var engines = new HeapEngines();
    var reader = new SnapshotReader(engines, "1");
    reader.finish(read(file(parts()), reader), OptionalLong.of(0), GroupDirectory.EMPTY);

    var restored = new StoreHarness(engines, StoreLimits.DEFAULT).store.policy();
    assertThat(restored.isEnabled()).isTrue();
    assertThat(restored.users()).isEqualTo(policy.users());
    assertThat(requireNonNull(restored.roles().get("app")).permissions()).containsExactly(own);
    assertThat(restored.tokens().find(token.hash())).isNull();
    assertThat(restored.version()).isGreaterThan(policy.version());
  }

  /// A transaction across groups cannot be finished after a restore, because the other groups are
  /// not restored to the same moment.
  @Test
  void restoredStoreHasNoUnfinishedTransactions() throws Exception {
    var writes = TxnRequest.newBuilder();
    writes.addSuccessBuilder().setRequestPut(StoreHarness.putOf("a", "1"));
    var part = TransactionPart.of(List.of(), Bytes.of(writes.build().toByteArray()));
    var prepare = new Prepare(new TransactionId(2, 3, 4), 0, part);
    var command = Command.of(TransactionCommands.PREPARE, Prepare.CODEC.encode(prepare));
    store.entry(List.of(command.encode()));
    assertThat(store.store.transactions().holding()).hasSize(1);
    var engines = new HeapEngines();
    var reader = new SnapshotReader(engines, "1");
    reader.finish(read(file(parts()), reader), OptionalLong.of(0), GroupDirectory.EMPTY);

    var restored = new StoreHarness(engines, StoreLimits.DEFAULT);
    assertThat(restored.store.transactions().isIdle()).isTrue();
    assertThat(restored.put("a", "2").failure()).isNull();
  }

  /// The holder of a lock may be cut off, and still trust its lease.
  @Test
  void leasesOfSessionsOutliveARestore() throws Exception {
    open(5);
    store.put(StoreHarness.putOf("lock", "x").setLease(5));

    var restored = restore(OptionalLong.of(0));

    assertThat(restored.leaseKeys(5)).containsExactly("lock");
    assertThat(restored.store.leases().ttls()).containsOnlyKeys(5L);
    assertThat(restored.hash(0)).isEqualTo(store.hash(0));
  }

  private StoreHarness restore(OptionalLong bump) throws Exception {
    var engines = new HeapEngines();
    var reader = new SnapshotReader(engines, "1");
    reader.finish(read(file(parts()), reader), bump, GroupDirectory.EMPTY);
    return new StoreHarness(engines, StoreLimits.DEFAULT);
  }

  private static void continueAt(StoreHarness restored, long floor) {
    restored.entry(List.of(Command.ofNumber(GroupLoader.CONTINUE_AT, floor).encode()));
  }

  @Test
  void restoredStoreTakesNoWriteBeforeItsFirstFloor() throws Exception {
    fill();
    var restored = restore(OptionalLong.empty());
    assertThat(restored.put("a", "1").failure()).isEqualTo(Failure.JUST_RESTORED);
    assertThat(restored.store.origin()).isNotEqualTo(restore(OptionalLong.of(0)).store.origin());

    continueAt(restored, 1_000_000);
    continueAt(restored, 2_000_000);
    restored.put("a", "1");

    assertThat(restored.store.revision()).isEqualTo(1_000_001);
    assertThat(restored.all(700)).isEqualTo(store.all(700));
  }

  @Test
  void imagesCarryTheGap() throws Exception {
    fill();
    var restored = restore(OptionalLong.empty());
    continueAt(restored, 1_000_000);

    var other = new StoreHarness();
    other.install(restored.image(1_000), "2");

    assertThat(other.store.revisions().gap())
        .isEqualTo(new RevisionGap(store.store.revision(), 1_000_000));
    assertThat(other.store.digest()).isEqualTo(restored.store.digest());
  }

  @Test
  void restoreCanRaiseTheRevisionAndMarkItCompacted() throws Exception {
    fill();
    var file = file(parts());
    var engines = new HeapEngines();
    var plain = new SnapshotReader(new HeapEngines(), "1");
    plain.finish(read(file, plain), OptionalLong.of(0), GroupDirectory.EMPTY);
    var reader = new SnapshotReader(engines, "1");
    reader.finish(read(file, reader), OptionalLong.of(1_000), GroupDirectory.EMPTY);
    var restored = new StoreHarness(engines, StoreLimits.DEFAULT);
    restored.settle();
    assertThat(restored.store.revision()).isEqualTo(store.store.revision() + 1_000);
    assertThat(restored.store.compacted()).isEqualTo(restored.store.revision());
    assertThat(restored.all(0)).isEqualTo(store.all(0));
  }

  @Test
  void damagedSnapshotIsRefused() throws Exception {
    fill();
    var file = file(parts());
    for (int i = 0; i < file.length - 600; i += 997) {
      var damaged = file.clone();
      damaged[i] ^= 0x10;
      assertThatThrownBy(
              () -> {
                var reader = new SnapshotReader();
                read(damaged, reader);
                if (reader.summary().head().cluster() != 77
                    || reader.summary().head().compacted() != 500) {
                  throw new MalformedException("what only the SHA-256 covers");
                }
              })
          .isInstanceOf(MalformedException.class);
    }
  }
}
