package io.quorate.simulation.scenarios.calls;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Empty;
import com.sun.management.ThreadMXBean;
import io.grpc.Status;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.InspectStatusRequest;
import io.quorate.api.quorate.InspectStatusResponse;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Client;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.ExtremeRequest;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.HeavyRequest;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.session.Sessions;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No caller stops a node, or uses up what others need. The node runs on the test's thread, so the
/// bytes that this thread allocates count its work.
class HeavyCallersTest extends AuthFixture {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final String TOO_MANY_REQUESTS = error(Failure.TOO_MANY_REQUESTS);
  private static final String WATCH = "etcdserverpb.Watch/Watch";

  // Limits for the work on one request
  private static final long NOT_PARSED = 100 << 10;
  private static final long PARSED = 48 << 20;
  private static final long APPLIED = 112 << 20;

  private Client user = anonymous;
  private Client other = anonymous;

  HeavyCallersTest() {
    super(
        new Scenario(
            1,
            World.Settings.of(1, Raft.PROTOCOL),
            SimulatedStores.ofProduction().limitingClientsTo(96 << 20),
            Checker.NONE));
  }

  @BeforeEach
  void addUsers() {
    enable();
    user = owner("user");
    other = owner("other");
  }

  private static String error(Failure why) {
    return why.code().number() + " " + why.text();
  }

  private static long workOf(Runnable action) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    action.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  /// Cancels the call after its first response, or if it waits.
  private void send(String method, Rpc.Metadata metadata, Bytes request) {
    var answers = new ArrayList<Object>();
    var call = new ServedCall(method, metadata, answers::add, answers::add);
    var host = world.host(0);
    host.onLoop(() -> call.onRequest(scenario.services(host), request));
    world.runUntil(() -> !answers.isEmpty(), MILLISECOND, SECOND / 5);
    host.onLoop(call::onCancel);
  }

  /// The first call of a method also loads classes, so a call above the limit is measured again.
  private void assertWork(
      Object name, String method, Rpc.Metadata metadata, Bytes request, long most) {
    long work = workOf(() -> send(method, metadata, request));
    assertThat(work < most ? work : workOf(() -> send(method, metadata, request)))
        .as("%s", name)
        .isLessThan(most);
  }

  private static long workWithoutUser(MethodDescriptor method) {
    return List.of("Authenticate", "AuthStatus").contains(method.getName()) ? PARSED : NOT_PARSED;
  }

  @AfterEach
  void othersAreServed() {
    assertThat(other.puts("other/key")).isEqualTo(ALLOWED);
  }

  @Test
  void requestWithoutAUserIsNotParsed() {
    HeavyRequest.all()
        .forEach(each ->
            assertWork(
                each,
                each.methodName(),
                anonymous.metadata,
                each.encoded(),
                workWithoutUser(each.method())));
  }

  @Test
  void workForARestrictedUserIsBounded() {
    HeavyRequest.all()
        .forEach(each ->
            assertWork(
                each,
                each.methodName(),
                user.metadata,
                each.encoded(),
                each.shape().contains("tree") ? APPLIED : PARSED));
  }

  /// The requests of [ExtremeRequestsTest], from no user and from one who may use their keys.
  @Test
  @Tag("slow")
  void workForExtremeValuesIsBounded() {
    var owner = owner(ExtremeRequest.NAME);
    ExtremeRequestsTest.methods()
        .map(Named::getPayload)
        .forEach(method -> {
          var name = method.getService().getFullName() + "/" + method.getName();
          long lease = owner.lease();
          var context = new ExtremeRequest.Context(DEFAULT, lease, owner.session(lease), 1);
          for (var change : ExtremeRequest.changesOf(method.getInputType())) {
            var request = new ExtremeRequest(method.getInputType(), context);
            change.action().accept(request);
            var encoded = request.encode();
            assertWork(name + " with " + change, name, anonymous.metadata, encoded, PARSED);
            assertWork(name + " with " + change, name, owner.metadata, encoded, APPLIED);
          }
        });
  }

  @Test
  void limitsOfATransactionComeBeforeItsRights() {
    var txn = TxnRequest.newBuilder();
    IntStream.range(0, 129).forEach(i -> txn.addSuccessBuilder().setRequestPut(put("k" + i)));
    for (var client : List.of(anonymous, user, root)) {
      assertThat(client.tries("etcdserverpb.KV/Txn", txn)).isEqualTo(error(Failure.TOO_MANY_OPS));
    }
  }

  @Test
  void largeLoginsLeaveMemoryForUsers() {
    var login = AuthenticateRequest.newBuilder().setName("user").setPassword("x".repeat(1_000_000));
    var calls =
        IntStream.range(0, 60)
            .mapToObj(_ -> anonymous.begin(AUTH + "Authenticate", login, Empty.parser()))
            .toList();
    var large = put("user/large").setValue(copyFromUtf8("x".repeat(100_000)));
    user.does("etcdserverpb.KV/Put", large);
    assertThat(calls.stream().map(this::outcome).filter(TOO_MANY_REQUESTS::equals)).hasSize(16);
    assertThat(anonymous.tries(AUTH + "Authenticate", login)).isEqualTo(error(Failure.AUTH_FAILED));
  }

  @Test
  void abandonedReadIsNotRun() {
    user.puts("user/key");
    var read = user.begin("etcdserverpb.KV/Range", range("user/", "user0"), Empty.parser());
    read.abandon();
    assertThat(outcome(read)).isEqualTo(TOO_MANY_REQUESTS);
  }

  @Test
  void oneUserGetsOnlyAShareOfTheMemoryForWatches() {
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(copyFromUtf8("user/" + "x".repeat(500_000)));
    var ofOther = WatchRequest.newBuilder();
    ofOther.getCreateRequestBuilder().setKey(copyFromUtf8("other/" + "x".repeat(500_000)));
    var streams = IntStream.range(0, 170).mapToObj(_ -> user.open(WATCH, request)).toList();
    world.run(11 * SECOND);
    assertThat(streams.stream().flatMap(stream -> stream.cancelReasons().stream()))
        .isNotEmpty()
        .allMatch(reason -> reason.contains(Failure.TOO_MANY_WATCHES.text()));
    assertThat(scenario.accounts(world.host(0)).bytes()).isBetween(61L << 20, 63L << 20);
    assertThat(other.open(WATCH, ofOther).cancelReasons()).isEmpty();
  }

  /// Makes a user's own account hold all memory that it may have.
  private Charge fillAccountOf(String name) {
    var charge = scenario.accounts(world.host(0)).openAlone("", () -> {}, 0);
    charge.chargeTo(DEFAULT, name);
    world.host(0).onLoop(() -> charge.add(66 << 20));
    return charge;
  }

  @Test
  void watchWaitsForRoom() {
    var load = fillAccountOf("user");
    var watch = user.watch("user/", "user0");
    assertThat(watch.responses).isEmpty();

    world.host(0).onLoop(load::release);
    world.run(SECOND / 4);
    user.puts("user/key");
    world.run(SECOND / 4);

    assertThat(watch.eventKeys()).containsExactly("user/key");
  }

  @Test
  void watchThatWaitsForItsRateGetsNothingOnceItsRightIsGone() {
    assertThat(configure(OTHER, GroupSettings.newBuilder().setMaxCalls(1))).isEqualTo(ALLOWED);
    grant("user", OTHER, Permission.Type.READ, "secret/", "secret0");
    var watches =
        Stream.generate(() -> user.in(OTHER).watch("secret/", "secret0")).limit(8).toList();
    assertThat(watches.getLast().responses).as("it still waits").isEmpty();

    var revoke = AuthRoleRevokePermissionRequest.newBuilder().setRole("user");
    revoke.setKey(copyFromUtf8("secret/")).setRangeEnd(copyFromUtf8("secret0"));
    root.in(OTHER).does(AUTH + "RoleRevokePermission", revoke);
    world.run(10 * SECOND);
    assertThat(root.in(OTHER).puts("secret/key")).isEqualTo(ALLOWED);
    world.run(SECOND);

    assertThat(watches).allMatch(watch -> watch.eventKeys().isEmpty());
    assertThat(watches.getLast().cancelReasons()).singleElement().asString().contains("denied");
  }

  @Test
  void sortedRangeStreamWaitsForItsClient() {
    user.puts("user/key");
    var sorted = range("user/", "user0").setSortTarget(RangeRequest.SortTarget.VALUE);
    var stream = new OpenStream();
    var call =
        new ServedCall(
            "etcdserverpb.KV/RangeStream",
            user.metadata,
            stream.responses::add,
            status -> stream.end = status);
    var host = world.host(0);
    call.stopReading();
    host.onLoop(
        () -> call.onRequest(scenario.services(host), Bytes.of(sorted.build().toByteArray())));
    world.run(SECOND);
    assertThat(stream.end).isNull();

    host.onLoop(call::readAgain);
    world.run(SECOND);

    assertThat(stream.end).extracting(Status::getCode).isEqualTo(Status.Code.OK);
    assertThat(stream.responses).hasSize(1);
  }

  @Test
  void pageWaitsForRoomButAProbeNeedsNone() {
    var load = fillAccountOf("user");
    var done = new ArrayList<String>();
    var host = world.host(0);
    var entry = scenario.entry(host);
    host.onLoop(() -> {
      for (long bytes : List.of(1L << 20, 0L)) {
        var charge = scenario.accounts(host).openAlone("", () -> {}, bytes);
        charge.chargeTo(DEFAULT, "user");
        entry.admit(charge, bytes, () -> done.add(bytes + " bytes"), why -> done.add(why.text()));
      }
    });
    world.run(SECOND);
    assertThat(done).containsExactly("0 bytes");

    host.onLoop(load::release);
    world.run(SECOND);

    assertThat(done).containsExactly("0 bytes", "1048576 bytes");
  }

  @Test
  void oneUserGetsOnlyAShareOfTheStoredAnswers() {
    user.does("etcdserverpb.KV/Put", put("user/key").setValue(copyFromUtf8("x".repeat(4_000))));
    var read = TxnRequest.newBuilder();
    read.addSuccessBuilder().getRequestTxnBuilder();
    read.addSuccessBuilder().setRequestRange(range("user/key", ""));
    long firstLease = user.lease();
    var sessions = new ArrayList<>(List.of(user.session(firstLease)));
    IntStream.range(0, 60).forEach(_ -> sessions.add(user.session(user.lease())));
    var calls = new ArrayList<PendingCall<Empty>>();
    for (var session : sessions) {
      for (int number = 1; number <= WriteLimits.MAX_UNACKNOWLEDGED; number++) {
        calls.add(
            user.numbered(session, number).begin("etcdserverpb.KV/Txn", read, Empty.parser()));
      }
    }
    assertThat(calls.stream().map(this::outcome).distinct())
        .containsExactly(ALLOWED, error(Failure.TOO_MANY_ANSWERS));
    assertThat(scenario.store(world.host(0)).subject(Sessions.class).answerBytes())
        .isBetween(20L << 20, 22L << 20);
    assertThat(warningsFor(root)).singleElement().asString().contains("revoke these leases");
    assertThat(warningsFor(other)).isEmpty();

    restartAll();
    var last = user.numbered(sessions.getLast(), 1);
    for (int number = 1; number <= WriteLimits.MAX_UNACKNOWLEDGED; number++) {
      user.numbered(sessions.get(59), number).tries("etcdserverpb.KV/Txn", read);
    }
    assertThat(last.puts("user/key")).isEqualTo(error(Failure.TOO_MANY_ANSWERS));
    assertThat(other.numbered(other.session(other.lease()), 1).puts("other/key"))
        .isEqualTo(ALLOWED);
    user.numbered(sessions.getFirst(), 1).does("etcdserverpb.KV/Txn", read);
    user.does(
        "quorate.v1.Sessions/Settle",
        SettleRequest.newBuilder().setSession(sessions.getLast()).setSequence(2));
    root.does("etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(firstLease));
    assertThat(last.puts("user/key")).isEqualTo(ALLOWED);
  }

  private List<String> warningsFor(Client client) {
    return client
        .get(
            "quorate.v1.Inspect/Status",
            InspectStatusRequest.newBuilder(),
            InspectStatusResponse.parser())
        .getWarningsList();
  }

  private static ReserveRequest.Builder reservation(int first, int ranges) {
    var request = ReserveRequest.newBuilder();
    var part = request.addPartsBuilder().setGroup(DEFAULT);
    IntStream.range(first, first + ranges)
        .forEach(i -> part.addRangesBuilder().setKey(copyFromUtf8("user/" + i)));
    return request;
  }

  @Test
  void rangesOfATransactionAreLimited() {
    var numbered = user.numbered(user.session(user.lease()), 1);
    var commit = CommitRequest.newBuilder();
    var part = commit.addPartsBuilder().setGroup(DEFAULT);
    IntStream.range(0, 10_001)
        .forEach(i -> part.addReadsBuilder().setKey(copyFromUtf8("user/" + i)));
    assertThat(
            List.of(
                numbered.tries("quorate.v1.Transactions/Commit", commit),
                numbered.tries("quorate.v1.Transactions/Reserve", reservation(0, 10_129))))
        .containsOnly(error(Failure.TOO_MANY_READ_KEYS));
  }

  @Test
  @Tag("slow")
  void locksCountForTheMemoryOfTransactions() {
    var session = user.session(user.lease());
    var outcomes =
        IntStream.rangeClosed(1, 23)
            .mapToObj(i ->
                user.numbered(session, i)
                    .tries("quorate.v1.Transactions/Reserve", reservation(i * 10_000, 10_000)));
    assertThat(outcomes.distinct()).containsExactly(ALLOWED, error(Failure.TOO_MANY_TRANSACTIONS));
  }
}
