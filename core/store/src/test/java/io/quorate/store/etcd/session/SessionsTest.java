package io.quorate.store.etcd.session;

import static io.quorate.store.StoreHarness.bytes;
import static io.quorate.store.StoreHarness.deleteOf;
import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmRequest.AlarmAction;
import io.quorate.api.AlarmType;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Point;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Outcome.Done;
import io.quorate.store.etcd.request.Outcome.Failed;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionsTest {
  private static final long LEASE = 7;

  /// At most 2 keys are scanned on the loop, so that larger commands are prepared by the reader.
  private static final StoreLimits SMALL =
      new StoreLimits(16 << 20, 4 << 20, 16 << 20, 256, 1 << 20, 16 << 20, 2);

  private final StoreHarness store = new StoreHarness(new HeapEngines(), SMALL);

  /// Another replica, on which no caller waits for answers.
  private final StoreHarness other = new StoreHarness(new HeapEngines(), StoreLimits.DEFAULT);

  private long session;

  @BeforeEach
  void open() throws MalformedException {
    store.grant(LEASE, 60);
    other.grant(LEASE, 60);
    session = id(apply(openSession()));
  }

  private static Bytes openSession() {
    var lease = new WireWriter();
    lease.u64(LEASE);
    return Command.of(SessionCommands.OPEN, lease.toBytes()).encode();
  }

  private Outcome open(long lease, long salt, long ttlSeconds) {
    var open = new SessionCommands.Open(lease, salt, ttlSeconds);
    return apply(
        Command.of(SessionCommands.OPEN, SessionCommands.Open.CODEC.encode(open)).encode());
  }

  private void raiseLevel() {
    StoreHarness.raiseLevel(FeatureLevel.REVISION_FLOOR.number()).forEach(this::apply);
  }

  /// Replicas of version 0.8.0 read only the lease from the command that opens a session.
  @Test
  void saltAndTtlCountOnlyFromTheirFeatureLevel() throws MalformedException {
    assertThat(open(8, 42, 60)).isEqualTo(new Failed(Failure.LEASE_NOT_FOUND));
    assertThat(store.store.subject(Sessions.class).saltOf(id(open(LEASE, 42, 0)))).hasValue(0);

    raiseLevel();
    assertThat(store.store.subject(Sessions.class).saltOf(id(open(8, 42, 60)))).hasValue(42);
    assertThat(store.store.leases().ttls()).containsEntry(8L, 60L);
    assertThat(open(8, 42, 60)).isEqualTo(new Failed(Failure.LEASE_EXISTS));
  }

  @Test
  void saltTravelsWithImages() throws MalformedException {
    raiseLevel();
    long salted = id(open(LEASE, 42, 0));

    for (var image : List.of(store.image(1_000), store.imageForReplica(1_000))) {
      var copy = new StoreHarness();
      copy.install(image, "2");
      assertThat(copy.store.subject(Sessions.class).saltOf(salted)).hasValue(42);
      assertThat(copy.store.subject(Sessions.class).saltOf(session)).hasValue(0);
    }
  }

  private long openAdmin(long user, long limit) throws MalformedException {
    var open = SessionCommands.OpenAdmin.CODEC.encode(new SessionCommands.OpenAdmin(42, 60, limit));
    var authority = new Authority(1, user, false, List.of());
    return id(apply(Command.of(SessionCommands.OPEN_ADMIN, open).by(authority).encode()));
  }

  @Test
  void adminSessionSurvivesACrashAndTravelsWithImages() throws MalformedException {
    long admin = openAdmin(0, 1);
    store.flush();
    store.crash("1");

    for (var image : List.of(store.image(1_000), store.imageForReplica(1_000))) {
      var copy = new StoreHarness();
      copy.install(image, "2");
      assertThat(copy.store.subject(Sessions.class).adminTtls())
          .containsExactly(Map.entry(admin, 60L));
      assertThat(copy.store.digest()).isEqualTo(other.store.digest());
    }
  }

  @Test
  void floodOfAdminSessionsEndsOnlyThoseOfItsUser() throws MalformedException {
    long quiet = openAdmin(1, 4);
    long newest = 0;
    for (int i = 0; i < 20; i++) {
      newest = openAdmin(2, 4);
    }

    assertThat(store.store.subject(Sessions.class).adminTtls())
        .hasSize(4)
        .containsKeys(quiet, newest);
    assertThat(store.store.subject(Sessions.class).contains(session)).isTrue();
  }

  @Test
  void adminSessionStoresOneAnswer() throws MalformedException {
    session = openAdmin(0, 1);

    put(1, 0, "a");
    long bytes = store.store.subject(Sessions.class).answerBytes();
    put(2, 0, "b");

    assertThat(store.store.subject(Sessions.class).answerBytes()).isEqualTo(bytes);
    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
  }

  @Test
  void fullGroupOpensOnlyItsReserveOfSessions() throws MalformedException {
    raiseLevel();
    var alarm = new Request.ChangeAlarm(Request.ChangeAlarm.Action.ACTIVATE, 1, Alarm.NO_SPACE);
    apply(Command.of(Alarms.CHANGE, alarm.encode()).encode());

    for (int open = 1; open < WriteLimits.RESERVED_SESSIONS; open++) {
      id(open(100 + open, 1, 60));
    }
    assertThat(open(8, 1, 60)).isEqualTo(new Failed(Failure.NO_SPACE));
  }

  @Test
  void repeatedWriteTellsWhetherItHasChangedKeys() {
    var delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("missing")).build();

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(put(1, 0, "a").changedAt()).isEqualTo(2);
      assertThat(apply(command(KeyCommands.DELETE_RANGE, 2, 0, delete)).changedAt()).isZero();
      assertThat(put(3, 0, "b").changedAt()).isEqualTo(3);
    }
  }

  private static long id(Outcome opened) throws MalformedException {
    assertThat(opened).isInstanceOf(Done.class);
    return new WireReader(((Done) opened).body()).u64();
  }

  /// Applies an entry with one command to both replicas.
  private Outcome apply(Bytes command) {
    apply(other, command, false);
    return apply(store, command, true);
  }

  private static Outcome apply(StoreHarness to, Bytes command, boolean responseNeeded) {
    var asked = new AtomicBoolean(true);
    while (!to.store.isReady(List.of(command), responseNeeded, () -> asked.set(true))) {
      assertThat(asked.getAndSet(false)).isTrue();
      to.settle();
    }
    var outcome = to.store.apply(command, responseNeeded);
    to.index++;
    to.store.onEntryApplied(new Point(to.index, 1), () -> Bytes.EMPTY);
    return outcome;
  }

  private Bytes command(CommandType type, long number, long acknowledged, MessageLite request) {
    return new Command(type, session, number, acknowledged, Bytes.of(request.toByteArray()))
        .encode();
  }

  private Outcome put(long number, long acknowledged, String key) {
    var request = putOf(key, "value").setPrevKv(true).build();
    return apply(command(KeyCommands.PUT, number, acknowledged, request));
  }

  private Outcome settle(long number) {
    return apply(new Command(SessionCommands.SETTLE, session, number, 0, Bytes.EMPTY).encode());
  }

  private Outcome acknowledge(long upTo) {
    return apply(new Command(SessionCommands.ACKNOWLEDGE, session, 0, upTo, Bytes.EMPTY).encode());
  }

  private static Settled settled(Failure why) {
    return new Settled(new Failed(why), false);
  }

  private void assertReplicasAreEqual() {
    assertThat(store.store.digest()).isEqualTo(other.store.digest());
  }

  @Test
  void repeatedWriteGetsTheSameAnswerAndHasNoEffect() throws Exception {
    put(1, 0, "a");
    var first = put(2, 0, "a");
    long revision = store.store.revision();
    put(3, 0, "a");

    assertThat(put(2, 0, "a")).isEqualTo(first);
    assertThat(first).isInstanceOf(Settled.class);
    var answer = (Done) ((Settled) first).answer();
    assertThat(answer.revision()).isEqualTo(revision);
    assertThat(PutResponse.parseFrom(answer.body().toArray()).getPrevKv().getVersion())
        .isEqualTo(1);
    assertThat(store.store.revision()).isEqualTo(revision + 1);
    assertReplicasAreEqual();
  }

  @Test
  void failureIsFinal() {
    var request = putOf("a", "x").setLease(99).build();
    var first = apply(command(KeyCommands.PUT, 1, 0, request));
    store.grant(99, 60);
    other.grant(99, 60);

    assertThat(first).isEqualTo(settled(Failure.LEASE_NOT_FOUND));
    assertThat(apply(command(KeyCommands.PUT, 1, 0, request))).isEqualTo(first);
    assertThat(store.store.revision()).isEqualTo(1);
    assertReplicasAreEqual();
  }

  @Test
  void malformedRequestIsFinal() {
    var bytes = Bytes.of(new byte[] {8});
    var command = new Command(KeyCommands.PUT, session, 1, 0, bytes).encode();
    assertThat(apply(command)).isEqualTo(settled(Failure.MALFORMED_REQUEST));
    assertThat(put(1, 0, "a")).isEqualTo(settled(Failure.MALFORMED_REQUEST));
  }

  @Test
  void acknowledgedNumberHasNoEffect() {
    put(1, 0, "a");
    put(3, 2, "a");
    long revision = store.store.revision();

    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
    assertThat(put(2, 0, "a")).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
    assertThat(settle(2)).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
    assertThat(put(4, 4, "a")).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
    assertThat(put(3, 0, "a")).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
    assertThat(store.store.revision()).isEqualTo(revision);
    assertReplicasAreEqual();
  }

  @Test
  void settledWriteNeverTakesEffect() {
    assertThat(settle(1)).isEqualTo(settled(Failure.GIVEN_UP));
    assertThat(put(1, 0, "a")).isEqualTo(settled(Failure.GIVEN_UP));
    assertThat(store.store.revision()).isEqualTo(1);
  }

  @Test
  void settlingReturnsTheAnswerOfAWriteThatTookEffect() {
    var answer = put(1, 0, "a");
    assertThat(settle(1)).isEqualTo(answer);
  }

  @Test
  void numbersAreLimited() {
    int most = WriteLimits.MAX_UNACKNOWLEDGED;
    assertThat(put(most, 0, "a")).isInstanceOf(Settled.class);
    assertThat(put(most + 1, 0, "a")).isEqualTo(new Failed(Failure.TOO_MANY_UNACKNOWLEDGED));
    assertThat(settle(most + 1)).isEqualTo(new Failed(Failure.TOO_MANY_UNACKNOWLEDGED));
    assertThat(put(Long.MAX_VALUE, 0, "a")).isEqualTo(new Failed(Failure.TOO_MANY_UNACKNOWLEDGED));
    assertThat(put(most + 1, 1, "a")).isInstanceOf(Settled.class);
    assertReplicasAreEqual();
  }

  @Test
  void longAnswerIsCutWhenItIsRepeated() throws Exception {
    var value = "x".repeat(StoredAnswer.MAX_BYTES);
    store.put("a", value);
    other.put("a", value);
    var txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(bytes("a"))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setVersion(1))
            .addSuccess(RequestOp.newBuilder().setRequestRange(rangeOf("a", "b")))
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("b", "x")))
            .build();
    var first = (Settled) apply(command(KeyCommands.TXN, 1, 0, txn));
    var again = (Settled) apply(command(KeyCommands.TXN, 1, 0, txn));

    assertThat(first.isCut()).isFalse();
    assertThat(txn(first).getResponses(0).getResponseRange().getKvsCount()).isEqualTo(1);
    assertThat(again.isCut()).isTrue();
    assertThat(txn(again)).isEqualTo(TxnResponse.newBuilder().setSucceeded(true).build());
    assertThat(((Done) again.answer()).revision()).isEqualTo(((Done) first.answer()).revision());
    assertReplicasAreEqual();
  }

  @Test
  void veryLongAnswerIsCutAtOnce() throws Exception {
    var value = "x".repeat(1 << 20);
    var txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(putOf("b", "x")));
    for (int i = 0; i < 17; i++) {
      store.put("a" + i, value);
      other.put("a" + i, value);
    }
    txn.addSuccess(RequestOp.newBuilder().setRequestRange(rangeOf("a", "b")));
    var first = (Settled) apply(command(KeyCommands.TXN, 1, 0, txn.build()));

    assertThat(first.isCut()).isTrue();
    assertThat(txn(first)).isEqualTo(TxnResponse.newBuilder().setSucceeded(true).build());
    assertThat(apply(command(KeyCommands.TXN, 1, 0, txn.build()))).isEqualTo(first);
    assertThat(store.range("b", "").range().getCount()).isEqualTo(1);
    assertReplicasAreEqual();
  }

  private static TxnResponse txn(Settled settled) throws Exception {
    return TxnResponse.parseFrom(((Done) settled.answer()).body().toArray());
  }

  @Test
  void commandOverManyKeysTakesEffectOnce() throws Exception {
    for (int i = 0; i < 20; i++) {
      put(i + 1, i, "k" + i);
    }
    var delete = command(KeyCommands.DELETE_RANGE, 21, 20, deleteOf("k", "l").build());
    var first = (Settled) apply(delete);
    put(22, 20, "k1");

    assertThat(apply(delete)).isEqualTo(first);
    var response = DeleteRangeResponse.parseFrom(((Done) first.answer()).body().toArray());
    assertThat(response.getDeleted()).isEqualTo(20);
    assertThat(store.range("k1", "").range().getCount()).isEqualTo(1);
    assertReplicasAreEqual();
  }

  @Test
  void sessionEndsWithItsLease() throws Exception {
    put(1, 0, "a");
    store.revoke(LEASE);
    other.revoke(LEASE);

    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.SESSION_ENDED));
    assertThat(put(2, 0, "a")).isEqualTo(new Failed(Failure.SESSION_ENDED));
    assertThat(settle(1)).isEqualTo(new Failed(Failure.SESSION_ENDED));
    assertThat(acknowledge(1)).isEqualTo(new Failed(Failure.SESSION_ENDED));
    assertThat(apply(openSession())).isEqualTo(new Failed(Failure.LEASE_NOT_FOUND));
    assertThat(store.store.revision()).isEqualTo(2);
    assertReplicasAreEqual();

    store.flush();
    store.crash("1");
    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.SESSION_ENDED));
    other.install(store.image(100), "2");
    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.SESSION_ENDED));
    assertReplicasAreEqual();
  }

  @Test
  void newSessionOnARenewedLeaseIdIsAnotherOne() throws Exception {
    store.revoke(LEASE);
    other.revoke(LEASE);
    store.grant(LEASE, 60);
    other.grant(LEASE, 60);

    assertThat(id(apply(openSession()))).isNotEqualTo(session);
    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.SESSION_ENDED));
  }

  @Test
  void sessionMayRevokeItsOwnLease() {
    var revoke = LeaseRevokeRequest.newBuilder().setID(LEASE).build();
    assertThat(apply(command(LeaseCommands.REVOKE, 1, 0, revoke))).isInstanceOf(Settled.class);
    assertThat(apply(command(LeaseCommands.REVOKE, 1, 0, revoke)))
        .isEqualTo(new Failed(Failure.SESSION_ENDED));
    store.flush();
    store.crash("1");
    assertReplicasAreEqual();
  }

  @Test
  void sessionsOfOneEntryAreDistinct() throws Exception {
    var ids = new ArrayList<Long>();
    for (var answer : store.entry(List.of(openSession(), openSession()))) {
      ids.add(new WireReader(answer.body()).u64());
    }
    assertThat(ids).doesNotHaveDuplicates().doesNotContain(session);
  }

  @Test
  void leaseHasALimitedNumberOfSessions() {
    for (int i = 1; i < WriteLimits.MAX_SESSIONS; i++) {
      assertThat(apply(openSession())).isInstanceOf(Done.class);
    }
    assertThat(apply(openSession())).isEqualTo(new Failed(Failure.TOO_MANY_SESSIONS));
  }

  private void alarm(AlarmAction action) {
    var request =
        AlarmRequest.newBuilder().setAction(action).setMemberID(1).setAlarm(AlarmType.NOSPACE);
    apply(StoreHarness.command(Alarms.CHANGE, request.build()));
  }

  @Test
  void writeThatAnAlarmRefusedMayTakeEffectLater() {
    alarm(AlarmAction.ACTIVATE);
    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.NO_SPACE));
    assertThat(settle(2)).isEqualTo(settled(Failure.GIVEN_UP));
    assertThat(acknowledge(0)).isInstanceOf(Done.class);
    assertThat(apply(openSession())).isEqualTo(new Failed(Failure.NO_SPACE));
    alarm(AlarmAction.DEACTIVATE);
    assertThat(put(1, 0, "a")).isInstanceOf(Settled.class);
    assertThat(store.store.revision()).isEqualTo(2);
  }

  @Test
  void answersSurviveACrashAndAreInImages() throws Exception {
    var one = put(1, 0, "a");
    put(2, 0, "b");
    put(3, 0, "c");
    acknowledge(2);
    var four = put(4, 2, "d");
    settle(5);
    long digest = store.store.digest();
    store.flush();
    store.crash("1");
    assertThat(store.store.digest()).isEqualTo(digest);

    var third = new StoreHarness();
    third.install(store.image(50), "2");
    assertThat(third.store.digest()).isEqualTo(digest);
    third.crash("2");
    assertThat(third.store.digest()).isEqualTo(digest);

    assertThat(one).isNotEqualTo(four);
    assertThat(put(4, 0, "d")).isEqualTo(four);
    assertThat(put(5, 0, "d")).isEqualTo(settled(Failure.GIVEN_UP));
    assertThat(put(1, 0, "a")).isEqualTo(new Failed(Failure.ACKNOWLEDGED));
  }

  @Test
  void acknowledgedAnswersAreGoneAfterACrash() throws Exception {
    put(1, 0, "a");
    store.flush();
    put(2, 0, "b"); // not in the storage engine when it is deleted
    acknowledge(2);
    long digest = store.store.digest();
    store.flush();
    store.crash("1");
    assertThat(store.store.digest()).isEqualTo(digest);
    assertReplicasAreEqual();
  }

  @Test
  void answersOfAllSessionsAreLimited() throws Exception {
    var value = "x".repeat(StoredAnswer.MAX_BYTES - 200);
    store.put("a", value);
    other.put("a", value);
    var request = putOf("a", value).setPrevKv(true).build();
    long lease = LEASE;
    Outcome last;
    long number = 0;
    do {
      if (number == WriteLimits.MAX_UNACKNOWLEDGED) {
        number = 0;
        lease++;
        store.grant(lease, 60);
        other.grant(lease, 60);
        var open = new WireWriter();
        open.u64(lease);
        session = id(apply(Command.of(SessionCommands.OPEN, open.toBytes()).encode()));
      }
      last = apply(command(KeyCommands.PUT, ++number, 0, request));
    } while (last instanceof Settled);
    assertThat(last).isEqualTo(new Failed(Failure.TOO_MANY_ANSWERS));
    assertThat(settle(number)).isEqualTo(settled(Failure.GIVEN_UP));
    acknowledge(number);
    assertThat(apply(command(KeyCommands.PUT, ++number, 0, request))).isInstanceOf(Settled.class);
    assertReplicasAreEqual();
  }

  /// Nodes refuse sequence numbers near `Long.MAX_VALUE`, but a log of version 0.2.0 may contain
  /// them.
  @ParameterizedTest
  @ValueSource(longs = {1, 7, 8, 9, 16, 100, 128})
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void largestNumbersAreApplied(long distance) {
    acknowledge(Long.MAX_VALUE - distance);
    var first = put(Long.MAX_VALUE, 0, "a");
    store.store.makeDurable(() -> {});
    store.settle();
    store.crash("1");

    assertThat(put(Long.MAX_VALUE, 0, "a")).isInstanceOf(Settled.class).isEqualTo(first);
    assertReplicasAreEqual();
    var revoke = LeaseRevokeRequest.newBuilder().setID(LEASE).build();
    apply(StoreHarness.command(LeaseCommands.REVOKE, revoke));
    assertThat(put(Long.MAX_VALUE, 0, "a")).isEqualTo(new Failed(Failure.SESSION_ENDED));
  }
}
