package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.base.Bytes;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.ExtremeRequest;
import io.quorate.simulation.scenarios.fixtures.ExtremeRequest.Change;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// No request stops a cluster. Sends extreme numbers, counts and sizes in each field and metadata
/// key of each method: first alone, then in random combinations. After each request, the node must
/// serve and restart.
///
/// `-Dextremes.seed=SEED` chooses other combinations, and `-Dextremes.combinations=N` more of them.
@Tag("slow")
class ExtremeRequestsTest {
  private static final long SEED = Long.getLong("extremes.seed", 1);
  private static final int COMBINATIONS = Integer.getInteger("extremes.combinations", 20);

  /// How many requests share one cluster. Starting a new cluster takes longer than a request, but a
  /// long journal slows each restart.
  private static final int REQUESTS_PER_CLUSTER = 6;

  /// These methods fail also without an extreme value, because their target does not exist.
  private static final Set<String> NEVER_SUCCEED =
      Set.of(
          "AuthEnable",
          "Authenticate",
          "LogOut",
          "Permissions",
          "MoveLeader",
          "Downgrade",
          "Delete",
          "ChangePhase",
          "Feed",
          "ContinueRestore",
          "FinishRestore",
          "Recover",
          "Resolve",
          "Retire",
          "MemberRemove",
          "MemberUpdate",
          "MemberPromote",
          "Replace",
          "Drain");

  /// The changes of these services are numbered in an admin session of `default`.
  private static final Set<String> ADMIN_SERVICES = Set.of("Auth", "Cluster", "Groups", "Members");

  /// A request that takes longer has made a node loop forever.
  private static final Duration HANG = Duration.ofMinutes(1);

  static Stream<Named<MethodDescriptor>> methods() {
    var offered = new Cluster(1, new Random(SEED)).rpcs();
    return EtcdServices.SERVICES.stream()
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> offered.offers(method.getFullMethodName()))
        .map(method ->
            Named.of(
                method.getFullMethodName(),
                ((ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor()))
                    .getMethodDescriptor()));
  }

  /// The base request of each method must be valid. Otherwise the extreme values would not get past
  /// the validation of other fields.
  @ParameterizedTest
  @MethodSource("methods")
  void unchangedRequestIsValid(MethodDescriptor method) {
    var answer = new Cluster(1, new Random(SEED)).check(method, List.of());
    boolean isOnlyInDev = method.getService().getName().equals("Dev");
    assertThat(answer.response == null)
        .as("fails: %s", answer.error)
        .isEqualTo(NEVER_SUCCEED.contains(method.getName()) || isOnlyInDev);
  }

  @ParameterizedTest
  @MethodSource("methods")
  void nodeServesAndRestartsAfterEachRequest(MethodDescriptor method) {
    var random = new Random(SEED);
    var ofMetadata = ExtremeRequest.changesOfMetadata();
    var ofFields = ExtremeRequest.changesOf(method.getInputType());
    var single = Stream.concat(ofFields.stream(), ofMetadata.stream()).map(List::of).toList();
    var combined = new ArrayList<List<Change>>();
    for (int i = 0; i < COMBINATIONS && !ofFields.isEmpty(); i++) {
      combined.add(
          Stream.of(ofFields, ofFields, i % 2 == 0 ? ofFields : ofMetadata)
              .map(from -> from.get(random.nextInt(from.size())))
              .toList());
    }
    checkAll(1, random, method, single);
    checkAll(3, random, method, combined);
  }

  private static void checkAll(
      int nodes, Random random, MethodDescriptor method, List<List<Change>> requests) {
    for (var some :
        requests.stream().gather(Gatherers.windowFixed(REQUESTS_PER_CLUSTER)).toList()) {
      var cluster = new Cluster(nodes, random);
      for (var changes : some) {
        var name = "%s with %s (seed %s)".formatted(method.getFullName(), changes, SEED);
        assertDoesNotThrow(
            () -> assertTimeoutPreemptively(HANG, () -> cluster.check(method, changes)), name);
      }
    }
  }

  /// A cluster with two groups. Each request gets a new lease with keys and a session in one of
  /// them.
  private static final class Cluster {
    private static final long LEASE = 7;

    private final Random random;
    private final Scenario scenario;
    private final SimulatedHost host;
    private String group = GroupEntry.DEFAULT;

    Cluster(int nodes, Random random) {
      this.random = random;
      var protocols = Scenario.protocols();
      var settings = World.Settings.of(nodes, protocols.get(random.nextInt(protocols.size())));
      scenario =
          new Scenario(random.nextLong(), settings, SimulatedStores.ofProduction(), Checker.NONE);
      host = scenario.world.host(0);
      scenario.begin();
      scenario.serve();
      succeed(
          "quorate.v1.Groups/Create",
          CreateGroupRequest.newBuilder().setName(ExtremeRequest.GROUP),
          CreateGroupResponse.parser());
    }

    RpcMethods rpcs() {
      return scenario.services(host);
    }

    private <T> PendingCall<T> call(String method, MessageLite.Builder request, Parser<T> parser) {
      var metadata = Rpc.Metadata.parse(Map.of(Headers.GROUP, group)::get);
      var call = PendingCall.of(scenario, host, method, metadata, request.build(), parser);
      scenario.world.runUntil(call::isAnswered, MILLISECOND, 20 * SECOND);
      return call;
    }

    private <T> T succeed(String method, MessageLite.Builder request, Parser<T> parser) {
      return call(method, request, parser).response();
    }

    private long put(String key, long lease) {
      var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease);
      return succeed("etcdserverpb.KV/Put", request, PutResponse.parser())
          .getHeader()
          .getRevision();
    }

    private ExtremeRequest.Context context(boolean isOfAdmin) {
      succeed(
          "etcdserverpb.Lease/LeaseGrant",
          LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60),
          Empty.parser());
      var opened =
          isOfAdmin
              ? succeed(
                  "quorate.v1.Sessions/OpenAdmin",
                  OpenAdminSessionRequest.newBuilder().setTtl(60),
                  OpenSessionResponse.parser())
              : succeed(
                  "quorate.v1.Sessions/Open",
                  OpenSessionRequest.newBuilder().setLeaseId(LEASE),
                  OpenSessionResponse.parser());
      put(ExtremeRequest.EARLIER_KEY, LEASE);
      return new ExtremeRequest.Context(
          group, LEASE, opened.getSession(), put(ExtremeRequest.KEY, LEASE));
    }

    /// Adds the test's user and role, and ignores errors, because earlier requests may have left
    /// some of them in place.
    private void addUserAndRole() {
      var auth = "etcdserverpb.Auth/";
      var name = ExtremeRequest.NAME;
      call(auth + "UserAdd", AuthUserAddRequest.newBuilder().setName(name), Empty.parser());
      call(auth + "RoleAdd", AuthRoleAddRequest.newBuilder().setName(name), Empty.parser());
      call(
          auth + "UserGrantRole",
          AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name),
          Empty.parser());
      var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(name);
      grant.getPermBuilder().setKey(ByteString.copyFromUtf8(ExtremeRequest.KEY));
      call(auth + "RoleGrantPermission", grant, Empty.parser());
    }

    Answer check(MethodDescriptor method, List<Change> changes) {
      // The session of a transaction across groups must belong to the first group.
      boolean isAcrossGroups = method.getService().getName().equals("Transactions");
      boolean isOfAdmin =
          ADMIN_SERVICES.contains(method.getService().getName())
              || method.getName().equals("SettleAdmin");
      boolean isInDefault = isAcrossGroups || isOfAdmin || random.nextBoolean();
      group = isInDefault ? GroupEntry.DEFAULT : ExtremeRequest.GROUP;
      if (method.getService().getName().equals("Auth") && !method.getName().endsWith("Add")) {
        addUserAndRole();
      }
      var request = new ExtremeRequest(method.getInputType(), context(isOfAdmin));
      changes.forEach(change -> change.action().accept(request));
      var answer = new Answer();
      request
          .metadata()
          .ifPresent(
              metadata -> host.onLoop(() -> send(method, metadata, request.encode(), answer)));
      for (var key : List.of(ExtremeRequest.EARLIER_KEY, ExtremeRequest.KEY)) {
        if (!await(answer, 200 * MILLISECOND)) {
          var delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
          succeed("etcdserverpb.KV/DeleteRange", delete, Empty.parser());
        }
      }
      await(answer, 8 * SECOND);
      assertServes();
      restart();
      call(
          "etcdserverpb.Lease/LeaseRevoke",
          LeaseRevokeRequest.newBuilder().setID(LEASE),
          Empty.parser());
      assertServes();
      return answer;
    }

    private void send(
        MethodDescriptor method, Rpc.Metadata metadata, Bytes request, Answer answer) {
      var name = method.getService().getFullName() + "/" + method.getName();
      var unary = rpcs().unary().get(name);
      if (unary != null) {
        unary.call(metadata, request, answer);
      } else {
        scenario.open(host, name, metadata, answer).onRequest(request);
      }
    }

    private boolean await(Answer answer, long nanos) {
      return scenario.world.runUntil(
          () -> answer.response != null || answer.error != null, MILLISECOND, nanos);
    }

    /// The node either replays the request from its journal, or finds its effect in the store.
    private void restart() {
      if (random.nextBoolean()) {
        for (var each : Scenario.nodeOf(host).groups()) {
          host.onLoop(() -> scenario.store(host, each.number()).makeDurable(() -> {}));
        }
        scenario.world.run(20 * MILLISECOND);
      }
      host.crash(SimulatedDisk.Loss.EVERYTHING);
      host.start();
      assertThat(host.failure()).isNull();
      scenario.serve();
    }

    /// Asserts that the cluster accepts a write. An alarm or a quota that the tested request has
    /// set would rightly refuse it, so both are removed first.
    private void assertServes() {
      var unlimited = ConfigureGroupRequest.newBuilder().setName(ExtremeRequest.GROUP);
      unlimited.getSettingsBuilder().setQuotaBytes(0);
      succeed("quorate.v1.Groups/Configure", unlimited, Empty.parser());
      var method = "etcdserverpb.Maintenance/Alarm";
      for (var alarm :
          succeed(method, AlarmRequest.newBuilder(), AlarmResponse.parser()).getAlarmsList()) {
        succeed(
            method,
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(alarm.getMemberID())
                .setAlarmValue(alarm.getAlarmValue()),
            Empty.parser());
      }
      put("probe", 0);
      assertThat(scenario.world.hosts()).allMatch(SimulatedHost::isUp);
    }
  }

  /// The last response or the error of a call of any kind.
  private static final class Answer implements Rpc.Reply, StreamRpc.Responses {
    @Nullable Bytes response;
    @Nullable String error;

    @Override
    public void metadata(String key, String value) {}

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(Bytes next) {
      response = next;
    }

    @Override
    public void complete(Bytes only) {
      response = only;
    }

    @Override
    public void complete() {}

    @Override
    public void fail(RpcError why) {
      error = why.text();
    }
  }
}
