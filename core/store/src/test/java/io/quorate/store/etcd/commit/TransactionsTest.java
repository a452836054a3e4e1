package io.quorate.store.etcd.commit;

import static io.quorate.store.StoreHarness.deleteOf;
import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Point;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionCommands.Reserve;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.notice.Notice;
import io.quorate.store.etcd.notice.NoticeCommands;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests a group's part in transactions across groups. `TransactionTest` in the module `simulation`
/// tests the protocol between groups.
class TransactionsTest {
  private static final TransactionId ONE = new TransactionId(1, 77, 1);
  private static final TransactionId TWO = new TransactionId(1, 77, 2);

  private final StoreHarness store = new StoreHarness();
  private int checksByReader;

  private Outcome apply(Bytes command) {
    while (!store.store.isReady(List.of(command), true, () -> {})) {
      checksByReader += store.store.isPreparing() ? 1 : 0;
      store.settle();
    }
    var outcome = store.store.apply(command, true);
    store.index++;
    store.store.onEntryApplied(new Point(store.index, 1), () -> Bytes.EMPTY);
    return outcome;
  }

  private static TransactionPart part(List<SeenRange> reads, RequestOp... writes) {
    var txn = TxnRequest.newBuilder().addAllSuccess(List.of(writes)).build();
    try {
      return TransactionPart.of(reads, Bytes.of(txn.toByteArray()));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private static RequestOp put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static RequestOp put(String key) {
    return put(putOf(key, "new"));
  }

  private SeenRange seen(String key, String end, long count) {
    return new SeenRange(Bytes.utf8(key), Bytes.utf8(end), count, store.store.revision());
  }

  private Outcome prepare(TransactionId id, TransactionPart part) {
    var request = Prepare.CODEC.encode(new Prepare(id, 0, part));
    return apply(Command.of(TransactionCommands.PREPARE, request).encode());
  }

  private long prepared(TransactionId id, TransactionPart part) throws MalformedException {
    var outcome = prepare(id, part);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return new WireReader(((Outcome.Done) outcome).body()).u64();
  }

  private long finish(TransactionId id, long position) {
    var request = Finish.CODEC.encode(new Finish(id, position));
    var outcome = apply(Command.of(TransactionCommands.FINISH, request).encode());
    return ((Outcome.Done) outcome).revision();
  }

  private String get(String key) throws Exception {
    var found = store.range(key, "").range();
    return found.getCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
  }

  @Test
  void writesTakeEffectAtOneRevisionWhenTheTransactionIsCommitted() throws Exception {
    store.put("a", "old");
    var delete = RequestOp.newBuilder().setRequestDeleteRange(deleteOf("a", "")).build();
    long position = prepared(ONE, part(List.of(), delete, put("b")));
    assertThat(get("a")).isEqualTo("old");
    assertThat(store.store.revision()).isEqualTo(2);
    assertThat(finish(ONE, position)).isEqualTo(3);
    assertThat(get("a")).isEmpty();
    assertThat(get("b")).isEqualTo("new");
    assertThat(store.store.transactions().isIdle()).isTrue();
  }

  @Test
  void finishedTransactionHasNoFurtherEffect() throws Exception {
    long position = prepared(ONE, part(List.of(), put("a")));
    finish(ONE, position);
    store.put("a", "newer");
    assertThat(finish(ONE, position)).isEqualTo(store.store.revision());
    assertThat(get("a")).isEqualTo("newer");
  }

  /// A late copy of the request has prepared the transaction again.
  @Test
  void onlyThePrepareOfTheDecisionIsCommitted() throws Exception {
    long first = prepared(ONE, part(List.of(), put("a")));
    assertThat(prepared(ONE, part(List.of(), put("a")))).isEqualTo(first);
    finish(ONE, first);
    store.put("a", "newer");
    assertThat(prepared(ONE, part(List.of(), put("a")))).isNotEqualTo(first);
    finish(ONE, first);
    assertThat(get("a")).isEqualTo("newer");
    assertThat(store.store.transactions().isIdle()).isTrue();
  }

  @Test
  void changedReadsPreventThePrepare() {
    store.put("a", "1");
    store.put("c", "1");
    var single = seen("a", "", 1);
    var range = seen("a", "d", 2);
    var missing = seen("x", "", 0);
    store.put("b", "1");
    var conflict = new Outcome.Failed(Failure.TRANSACTION_CONFLICT);
    assertThat(prepare(ONE, part(List.of(range), put("z")))).isEqualTo(conflict);
    assertThat(prepare(ONE, part(List.of(single, missing), put("z"))))
        .isInstanceOf(Outcome.Done.class);
    finish(ONE, 0);
    store.delete("b");
    assertThat(prepare(TWO, part(List.of(range), put("z"))))
        .as("the same keys as before")
        .isInstanceOf(Outcome.Done.class);
    finish(TWO, 0);
    store.put("a", "2");
    store.put("x", "1");
    assertThat(prepare(ONE, part(List.of(single), put("z")))).isEqualTo(conflict);
    assertThat(prepare(ONE, part(List.of(missing), put("z")))).isEqualTo(conflict);
  }

  @Test
  void readOfALaterRevisionPreventsThePrepare() {
    store.put("a", "1");
    var later = new SeenRange(Bytes.utf8("a"), Bytes.EMPTY, 1, store.store.revision() + 1);
    assertThat(prepare(ONE, part(List.of(later), put("z"))))
        .isEqualTo(new Outcome.Failed(Failure.TRANSACTION_CONFLICT));
  }

  @Test
  void locksStopConflictingRequests() throws Exception {
    store.put("read", "1");
    store.put("range/1", "1");
    var reads = List.of(seen("read", "", 1), seen("range/", "range0", 1));
    prepared(ONE, part(reads, put("written")));
    for (var key : List.of("read", "range/1", "range/2", "written")) {
      assertThat(store.put(key, "x").failure()).as(key).isEqualTo(Failure.LOCKED);
      assertThat(store.delete(key).failure()).as(key).isEqualTo(Failure.LOCKED);
    }
    assertThat(store.delete("a", "z").failure()).isEqualTo(Failure.LOCKED);
    assertThat(store.put("free", "x").failure()).isNull();
    assertThat(store.txn(TxnRequest.newBuilder().addFailure(put("written"))).failure())
        .isEqualTo(Failure.LOCKED);
    assertThat(prepare(TWO, part(List.of(), put("read")))).isEqualTo(new Outcome.Locked(ONE));
    assertThat(prepare(TWO, part(List.of(seen("written", "", 0)), put("other"))))
        .isEqualTo(new Outcome.Locked(ONE));
    long second = prepared(TWO, part(reads, put("other")));
    finish(ONE, 0);
    assertThat(store.put("written", "x").failure()).isNull();
    assertThat(store.put("read", "x").failure()).isEqualTo(Failure.LOCKED);
    finish(TWO, second);
    assertThat(store.put("read", "x").failure()).isNull();
  }

  private Outcome reserve(TransactionId id, String key) {
    var ranges = List.of(KeyRange.of(Bytes.utf8(key), Bytes.EMPTY));
    var request = Reserve.CODEC.encode(new Reserve(id, 0, ranges));
    return apply(Command.of(TransactionCommands.RESERVE, request).encode());
  }

  @Test
  void reservedKeysCanOnlyBeRead() throws Exception {
    store.put("a", "1");
    assertThat(reserve(ONE, "a")).isInstanceOf(Outcome.Done.class);
    assertThat(get("a")).isEqualTo("1");
    assertThat(store.put("a", "2").failure()).isEqualTo(Failure.LOCKED);
    assertThat(prepare(TWO, part(List.of(), put("a")))).isEqualTo(new Outcome.Locked(ONE));
    assertThat(reserve(TWO, "a")).isEqualTo(new Outcome.Locked(ONE));
    assertThat(prepare(TWO, part(List.of(seen("a", "", 1)), put("b"))))
        .isInstanceOf(Outcome.Done.class);
    finish(TWO, 0);
    finish(ONE, prepared(ONE, part(List.of(seen("a", "", 1)), put("a"))));
    assertThat(get("a")).isEqualTo("new");
  }

  @Test
  void reservationStopsLaterTransactionsBeforeEarlierOnesHaveEnded() throws Exception {
    long position = prepared(ONE, part(List.of(), put("a")));
    assertThat(reserve(TWO, "a")).isEqualTo(new Outcome.Locked(ONE));
    var third = new TransactionId(1, 77, 3);
    finish(ONE, position);
    assertThat(prepare(third, part(List.of(), put("a")))).isEqualTo(new Outcome.Locked(TWO));
    assertThat(reserve(TWO, "a")).isInstanceOf(Outcome.Done.class);
    store.flush();
    store.crash("1");
    assertThat(reserve(third, "a")).isEqualTo(new Outcome.Locked(TWO));
  }

  @Test
  void guardShowsLocksThatAreTakenDuringARead() {
    var keys = KeyRange.of(Bytes.utf8("a"), Bytes.utf8("c"));
    var guard = store.store.transactions().guard(List.of(keys));
    var other =
        store.store.transactions().guard(List.of(KeyRange.of(Bytes.utf8("x"), Bytes.EMPTY)));
    var over = store.store.transactions().guard(List.of(keys));
    over.close();
    assertThat(prepare(ONE, part(List.of(), put("b")))).isInstanceOf(Outcome.Done.class);
    finish(ONE, 0);
    assertThat(guard.lockedBy()).isEqualTo(ONE);
    assertThat(guard.lockedAt(store.store.revision())).as("the state before the lock").isNull();
    assertThat(guard.lockedAt(store.put("a", "1").revision())).isEqualTo(ONE);
    assertThat(over.lockedBy()).isNull();
    assertThat(other.lockedBy()).isNull();
    guard.close();
    other.close();
  }

  @Test
  void leaseOfALockedKeyDoesNotEnd() throws Exception {
    store.becomeLessor(1);
    store.grant(7, 60);
    store.grant(8, 60);
    store.grant(9, 60);
    store.put(putOf("attached", "1").setLease(7));
    store.put(putOf("free", "1").setLease(8));
    var part = part(List.of(seen("attached", "", 1)), put(putOf("a", "1").setLease(9)));
    long position = prepared(ONE, part);
    assertThat(store.revoke(7).failure()).isEqualTo(Failure.LOCKED);
    assertThat(store.expire(1, 7L, 8L, 9L).failure()).isNull();
    assertThat(store.store.leases().ttls().keySet()).containsExactly(7L, 9L);
    finish(ONE, position);
    assertThat(store.leaseKeys(9)).containsExactly("a");
    assertThat(store.expire(1, 7L, 9L).failure()).isNull();
    assertThat(store.store.leases().ttls()).isEmpty();
  }

  @Test
  void alarmStopsPreparesButNotCommits() throws Exception {
    long position = prepared(ONE, part(List.of(), put("a")));
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(1)
            .setAlarm(AlarmType.NOSPACE);
    store.apply(Alarms.CHANGE, alarm.build());
    assertThat(prepare(TWO, part(List.of(), put("b"))))
        .isEqualTo(new Outcome.Failed(Failure.NO_SPACE));
    finish(ONE, position);
    assertThat(get("a")).isEqualTo("new");
  }

  /// A notice must change no state, because version 0.2.0 rejects its command and has to reach the
  /// same state.
  @Test
  void noticeChangesNoState() throws Exception {
    long digest = store.store.digest();
    var claim = new Notice.Claim(Footprint.writing(List.of(KeyRange.ALL)));
    assertThat(apply(Command.of(NoticeCommands.ANNOUNCE, Notice.CODEC.encode(claim)).encode()))
        .isInstanceOf(Outcome.Done.class);
    assertThat(store.store.digest()).isEqualTo(digest);
    prepared(ONE, part(List.of(), put("a")));
  }

  // The coordinator

  private long openSession() throws MalformedException {
    store.grant(1, 60);
    var lease = new WireWriter();
    lease.u64(1);
    var opened = apply(Command.of(SessionCommands.OPEN, lease.toBytes()).encode());
    return new WireReader(((Outcome.Done) opened).body()).u64();
  }

  private Outcome decide(long session, long number, TransactionPart part) {
    var request = Decide.CODEC.encode(new Decide(1, part, List.of(new PreparedGroup(2, 300))));
    return apply(
        new Command(TransactionCommands.DECIDE, session, number, number - 1, request).encode());
  }

  @Test
  void firstDecisionIsFinal() throws Exception {
    long session = openSession();
    store.put("a", "1");
    var part = part(List.of(seen("a", "", 1)), put("a"));
    var first = decide(session, 1, part);
    assertThat(((Outcome.Settled) first).answer()).isInstanceOf(Outcome.Done.class);
    assertThat(decide(session, 1, part)).isEqualTo(first);
    var id = new TransactionId(1, session, 1);
    assertThat(store.store.transactions().decidedPosition(id, 2)).isEqualTo(300);
    assertThat(store.store.transactions().decidedPosition(id, 3)).isZero();

    var conflict = new Outcome.Settled(new Outcome.Failed(Failure.TRANSACTION_CONFLICT), false);
    assertThat(decide(session, 2, part)).isEqualTo(conflict);
    var gone = new Outcome.Failed(Failure.ACKNOWLEDGED);
    assertThat(decide(session, 1, part)).isEqualTo(gone);
    assertThat(store.store.transactions().decidedPosition(id, 2))
        .as("participants may still need it")
        .isEqualTo(300);
    var forget = TransactionCommands.FORGET_CODEC.encode(List.of(id));
    apply(Command.of(TransactionCommands.FORGET, forget).encode());
    assertThat(store.store.transactions().isIdle()).isTrue();
  }

  @Test
  void decisionFailsOnALock() throws Exception {
    long session = openSession();
    prepared(new TransactionId(9, 9, 9), part(List.of(), put("a")));
    assertThat(decide(session, 1, part(List.of(seen("a", "", 0)), put("b"))))
        .isEqualTo(new Outcome.Settled(new Outcome.Failed(Failure.TRANSACTION_CONFLICT), false));
  }

  @Test
  void closedGroupTakesPartInNoTransaction() throws Exception {
    var close = Command.of(TransactionCommands.CLOSE, Bytes.EMPTY).encode();
    prepared(ONE, part(List.of(), put("a")));
    assertThat(apply(close)).isEqualTo(new Outcome.Failed(Failure.TRANSACTIONS_LEFT));
    finish(ONE, 0);
    assertThat(apply(close)).isInstanceOf(Outcome.Done.class);
    store.flush();
    store.crash("1");
    assertThat(prepare(TWO, part(List.of(), put("a"))))
        .isEqualTo(new Outcome.Failed(Failure.GROUP_NOT_FOUND));
  }

  // Limits

  @Test
  void readerChecksARangeWithManyDeletedKeys() throws Exception {
    store.fill("job/", 2_000);
    store.delete("job/", "job0");
    store.grant(7, 60);
    store.put(putOf("job/last", "1").setLease(7));
    var part = part(List.of(seen("job/", "job0", 1)), put("a"));
    long position = prepared(ONE, part);
    assertThat(store.revoke(7).failure()).isEqualTo(Failure.LOCKED);
    finish(ONE, position);
    long session = openSession();
    assertThat(((Outcome.Settled) decide(session, 1, part)).answer())
        .isInstanceOf(Outcome.Done.class);
    store.put("job/new", "1");
    assertThat(prepare(TWO, part)).isEqualTo(new Outcome.Failed(Failure.TRANSACTION_CONFLICT));
    assertThat(checksByReader).isEqualTo(3);
  }

  @Test
  void readerChecksManyAbsentKeys() throws Exception {
    prepared(ONE, part(List.of(seen("k", "", 0), seen("l", "m", 0)), put("a")));
    assertThat(checksByReader).isZero();
    var reads = IntStream.range(0, 2_000).mapToObj(i -> seen("k" + i, "", 0)).toList();
    prepared(TWO, part(reads, put("b")));
    assertThat(checksByReader).isOne();
  }

  private static RequestOp add(String key, Object amount) {
    return put(putOf(key, amount.toString()).setIgnoreValue(true));
  }

  private static RequestOp delete(String key, String end) {
    return RequestOp.newBuilder().setRequestDeleteRange(deleteOf(key, end)).build();
  }

  private void allowAdditions() {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.READ_VERSIONS.number()));
  }

  @Test
  void additionIsCheckedAndLockedByItsPrepare() throws Exception {
    allowAdditions();
    store.put("text", "five");
    store.put("high", String.valueOf(Long.MAX_VALUE - 1));
    assertThat(prepare(ONE, part(List.of(), add("text", 1))))
        .isEqualTo(new Outcome.Failed(Failure.NOT_A_NUMBER));
    assertThat(prepare(ONE, part(List.of(), add("high", 2))))
        .isEqualTo(new Outcome.Failed(Failure.SUM_OVERFLOWS));
    assertThat(prepare(ONE, part(List.of(), add("high", "one"))))
        .isEqualTo(new Outcome.Failed(Failure.UNSUPPORTED_IN_TRANSACTION));
    long position = prepared(ONE, part(List.of(), add("high", 1), add("absent", -3)));
    assertThat(prepare(TWO, part(List.of(), add("high", 1)))).isEqualTo(new Outcome.Locked(ONE));
    finish(ONE, position);
    assertThat(get("high")).isEqualTo(String.valueOf(Long.MAX_VALUE));
    assertThat(get("absent")).isEqualTo("-3");
  }

  @Test
  void deletedRangeIsLockedAndTakesEffectFirst() throws Exception {
    allowAdditions();
    List.of("k1", "k2", "k3", "l").forEach(key -> store.put(key, "7"));
    long position = prepared(ONE, part(List.of(), put("k2"), add("k3", 1), delete("k", "l")));
    assertThat(prepare(TWO, part(List.of(), put("k9")))).isEqualTo(new Outcome.Locked(ONE));
    assertThat(prepare(TWO, part(List.of(seen("k1", "", 1))))).isEqualTo(new Outcome.Locked(ONE));
    prepared(TWO, part(List.of(), put("l")));
    var stored =
        TransactionRecord.CODEC.decode(
            TransactionRecord.CODEC.encode(
                requireNonNull(store.store.transactions().holding(ONE))));
    assertThat(stored).isEqualTo(store.store.transactions().holding(ONE));
    finish(ONE, position);
    assertThat(List.of(get("k1"), get("k2"), get("k3"), get("l")))
        .containsExactly("", "new", "1", "7");
  }

  @Test
  void deletedKeysCountTowardsTheLimitAndAreScannedByAReader() throws Exception {
    allowAdditions();
    IntStream.range(0, WriteLimits.MAX_READ_KEYS).forEach(i -> store.put("k" + i, ""));
    store.put("other", "");
    assertThat(prepare(ONE, part(List.of(seen("other", "", 1)), delete("k", "l"))))
        .isEqualTo(new Outcome.Failed(Failure.TOO_MANY_READ_KEYS));
    finish(ONE, prepared(ONE, part(List.of(), delete("k", "l"))));
    assertThat(checksByReader).isEqualTo(2);
    assertThat(store.range("k", "l").range().getCount()).isZero();
  }

  /// Additions and deletes of ranges are refused below their feature level.
  @Test
  void partsAreValidated() {
    var range = RequestOp.newBuilder().setRequestRange(rangeOf("a", "")).build();
    var deleteAll = RequestOp.newBuilder().setRequestDeleteRange(deleteOf("a", "z")).build();
    var keeping = put(PutRequest.newBuilder().setKey(putOf("a", "").getKey()).setIgnoreValue(true));
    for (var unsupported : List.of(range, deleteAll, keeping, add("a", 1))) {
      assertThat(prepare(ONE, part(List.of(), unsupported)))
          .isEqualTo(new Outcome.Failed(Failure.UNSUPPORTED_IN_TRANSACTION));
    }
    assertThat(prepare(ONE, part(List.of(), put("a"), put("a"))))
        .isEqualTo(new Outcome.Failed(Failure.DUPLICATE_KEY));
    assertThat(prepare(ONE, part(List.of(), put(putOf("a", "1").setLease(99)))))
        .isEqualTo(new Outcome.Failed(Failure.LEASE_NOT_FOUND));
    var large = seen("a", "z", WriteLimits.MAX_READ_KEYS + 1L);
    assertThat(prepare(ONE, part(List.of(large), put("a"))))
        .isEqualTo(new Outcome.Failed(Failure.TOO_MANY_READ_KEYS));
    assertThat(store.store.transactions().isIdle()).isTrue();
  }

  @Test
  void memoryOfPreparedTransactionsIsLimited() {
    var value = "x".repeat(1 << 20);
    Outcome outcome;
    int number = 0;
    do {
      number++;
      var key = "k" + number;
      outcome = prepare(new TransactionId(1, 1, number), part(List.of(), put(putOf(key, value))));
    } while (outcome instanceof Outcome.Done);
    assertThat(outcome).isEqualTo(new Outcome.Failed(Failure.TOO_MANY_TRANSACTIONS));
    assertThat(number).isBetween(60, 66);
  }

  // Durability

  /// A transaction has one stored record in each group.
  @Test
  void lateLockDoesNotReplaceTheStoredDecision() throws Exception {
    var node =
        new NodeEntry(1, NodeEntry.NO_DISK, "", List.of(), List.of(), "", FeatureLevel.UNDERSTOOD);
    apply(
        Command.of(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(List.of(node))).encode());
    apply(Command.ofNumber(DirectoryCommands.RAISE_LEVEL, FeatureLevel.UNDERSTOOD).encode());
    long session = openSession();
    var id = new TransactionId(1, session, 1);
    decide(session, 1, part(List.of(), put("a")));
    var refused = new Outcome.Failed(Failure.TRANSACTION_CONFLICT);
    assertThat(reserve(id, "a")).isEqualTo(refused);
    assertThat(prepare(id, part(List.of(), put("a")))).isEqualTo(refused);
    store.flush();
    store.crash("1");
    assertThat(store.store.transactions().decidedPosition(id, 2)).isEqualTo(300);
  }

  @Test
  void transactionsSurviveACrashAndAreInImages() throws Exception {
    long session = openSession();
    store.grant(7, 60);
    store.put(putOf("attached", "1").setLease(7));
    long position = prepared(ONE, part(List.of(seen("attached", "", 1)), put("a")));
    decide(session, 1, part(List.of(), put("b")));
    long digest = store.store.digest();
    store.flush();
    store.crash("1");
    assertThat(store.store.digest()).isEqualTo(digest);
    assertThat(store.put("a", "x").failure()).isEqualTo(Failure.LOCKED);

    var other = new StoreHarness();
    other.install(store.image(50), "2");
    assertThat(other.store.transactions().holding()).hasSize(1);
    assertThat(other.store.transactions().decisions()).hasSize(1);
    assertThat(other.put("a", "x").failure()).isEqualTo(Failure.LOCKED);
    assertThat(other.revoke(7).failure()).isEqualTo(Failure.LOCKED);
    finish(ONE, position);
    assertThat(get("a")).isEqualTo("new");
  }
}
