package io.quorate.simulation.scenarios.users;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.PutResponse;
import io.quorate.api.auth.Permission;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.ClientApi;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.ExtremeRequest;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.World;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each method of the API is denied to each caller without its right. The methods come from the
/// descriptors, so a new one is tested at once.
class DenialTest extends AuthFixture {
  private static final Set<String> OPEN = Set.of("Auth/Authenticate", "Auth/AuthStatus");

  /// They need no permission in a group.
  private static final Set<String> FOR_ANY_USER =
      Set.of("Groups/List", "Groups/Overview", "Groups/Activity", "Users/LogOut");

  /// They need some permission in the group, but none for a key.
  private static final Set<String> FOR_USERS_OF_THE_GROUP =
      Set.of("Cluster/MemberList", "Maintenance/Status", "Inspect/Status", "Lease/LeaseTimeToLive");

  /// They work for the user who has the keys, the lease and the session of the request.
  private static final Set<String> FOR_THE_OWNER =
      Set.of(
          "KV/Range",
          "KV/RangeStream",
          "KV/Put",
          "KV/DeleteRange",
          "KV/Txn",
          "Watch/Watch",
          "Lease/LeaseGrant",
          "Lease/LeaseRevoke",
          "Lease/LeaseKeepAlive",
          "Lease/LeaseLeases",
          "Lock/Lock",
          "Lock/Unlock",
          "Election/Campaign",
          "Election/Proclaim",
          "Election/Leader",
          "Election/Observe",
          "Election/Resign",
          "Queues/Enter",
          "Queues/Await",
          "Sessions/Open",
          "Sessions/Settle",
          "Sessions/Acknowledge",
          "Transactions/Commit",
          "Transactions/Reserve",
          "Transactions/Resolve",
          "Auth/UserGet",
          "Users/Permissions",
          "Auth/RoleGet");

  private static final Set<String> DENIALS =
      Set.of(
          "permission denied", "invalid auth token", "user name is empty", "user name not found");

  DenialTest() {
    super(
        new Scenario(
            1, World.Settings.of(1, Raft.PROTOCOL), SimulatedStores.ofProduction(), Checker.NONE));
  }

  static Stream<Named<MethodDescriptor>> methods() {
    return EtcdServices.SERVICES.stream()
        .flatMap(service -> service.getMethods().stream())
        .map(method ->
            Named.of(
                method.getFullMethodName(),
                ((ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor()))
                    .getMethodDescriptor()));
  }

  @Test
  void eachMethodIsDeclaredAndServed() {
    // The stream of a tree is no gRPC method. TreeTest and TreeGuardsIT test its rights.
    var described =
        Stream.concat(
                methods().map(Named::getName), Stream.of(TreeService.CONNECT.getFullMethodName()))
            .toList();
    var served = scenario.services(world.host(0));
    assertThat(Stream.concat(served.unary().keySet().stream(), served.streams().keySet().stream()))
        .containsExactlyInAnyOrderElementsOf(described)
        .allMatch(name -> ClientApi.named(name).name().equals(name));
  }

  @ParameterizedTest
  @MethodSource("methods")
  void onlyCallersWithTheRightAreAllowed(MethodDescriptor method) {
    enable();
    create(root, "third");
    var owner = owner(ExtremeRequest.NAME);
    grant(ExtremeRequest.NAME, DEFAULT, Permission.Type.READ, "unused", "unusee");
    grant(ExtremeRequest.NAME, OTHER, Permission.Type.READ, "unused", "unusee");
    var ofAnotherGroup = user("elsewhere");
    grant("elsewhere", "third", Permission.Type.READWRITE, "\0", "\0");
    addUser("roleless");

    // The session of a transaction across groups must belong to the first group.
    var group = method.getService().getName().equals("Transactions") ? DEFAULT : OTHER;
    long lease = owner.in(group).lease();
    var session = owner.in(group).session(lease);
    var put =
        owner
            .in(group)
            .get(
                "etcdserverpb.KV/Put",
                put(ExtremeRequest.KEY).setLease(lease),
                PutResponse.parser());
    var request =
        new ExtremeRequest(
            method.getInputType(),
            new ExtremeRequest.Context(group, lease, session, put.getHeader().getRevision()));

    var name = method.getService().getName() + "/" + method.getName();
    boolean isOpen = OPEN.contains(name);
    boolean isForAnyUser = isOpen || FOR_ANY_USER.contains(name);
    boolean isForTheGroup = isForAnyUser || FOR_USERS_OF_THE_GROUP.contains(name);
    assertThat(isAllowed(Credentials.NONE, method, request)).as("nobody").isEqualTo(isOpen);
    assertThat(isAllowed(new Credentials("guessed", "root", ""), method, request))
        .as("a wrong token")
        .isEqualTo(isOpen);
    assertThat(isAllowed(new Credentials(null, "stranger", ""), method, request))
        .as("a certificate of no user")
        .isEqualTo(isOpen);
    assertThat(isAllowed(new Credentials(null, "roleless", ""), method, request))
        .as("no role")
        .isEqualTo(isForAnyUser);
    assertThat(isAllowed(ofAnotherGroup.metadata.credentials(), method, request))
        .as("another group")
        .isEqualTo(isForAnyUser);
    assertThat(isAllowed(owner("neighbour").metadata.credentials(), method, request))
        .as("another prefix")
        .isEqualTo(isForTheGroup);
    assertThat(isAllowed(owner.metadata.credentials(), method, request))
        .as("the owner")
        .isEqualTo(isForTheGroup || FOR_THE_OWNER.contains(name));
    assertThat(isAllowed(root.metadata.credentials(), method, request)).as("root").isTrue();
  }

  /// An owner names the group of another owner. The request has that one's lease and session.
  @ParameterizedTest
  @MethodSource("methods")
  void anOwnerReachesNoOtherGroup(MethodDescriptor method) {
    enable();
    var victim = settle("victim", OTHER);
    create(root, "third");
    var intruder = settle("intruder", "third");
    long lease = victim.lease();
    var session = victim.session(lease);
    victim.does("etcdserverpb.KV/Put", put(ExtremeRequest.KEY).setLease(lease));
    var request =
        new ExtremeRequest(
            method.getInputType(), new ExtremeRequest.Context(OTHER, lease, session, 2));
    var name = method.getService().getName() + "/" + method.getName();
    var fullName = method.getService().getFullName() + "/" + method.getName();
    var metadata = request.metadata().orElseThrow().with(intruder.metadata.credentials());
    var before = digests();

    assertThat(isAllowed(intruder.metadata.credentials(), method, request))
        .isEqualTo(OPEN.contains(name) || FOR_ANY_USER.contains(name));
    for (var group : Arrays.asList(OTHER, DEFAULT, null)) {
      var call = new Client(0, metadata.in(group)).open(fullName, request.encode());
      assertThat(call.responses)
          .noneMatch(each ->
              each.toUtf8().contains(OTHER)
                  || each.toUtf8().contains("victim")
                  || each.toUtf8().contains(DEFAULT));
    }
    assertThat(digests()).isEqualTo(before);
  }

  /// The state of `other`, and the keys and leases of `default`.
  private List<Object> digests() {
    var ofDefault = scenario.store(world.host(0));
    return List.of(
        scenario.store(world.host(0), 2).digest(),
        ofDefault.revision(),
        root.get(
                "etcdserverpb.Lease/LeaseLeases",
                LeaseLeasesRequest.newBuilder(),
                LeaseLeasesResponse.parser())
            .getLeasesList());
  }

  private void create(Client by, String group) {
    by.does("quorate.v1.Groups/Create", CreateGroupRequest.newBuilder().setName(group));
  }

  /// A call that still waits counts as allowed.
  private boolean isAllowed(
      Credentials credentials, MethodDescriptor method, ExtremeRequest request) {
    var client = new Client(0, request.metadata().orElseThrow().with(credentials));
    var call =
        client.open(method.getService().getFullName() + "/" + method.getName(), request.encode());
    var outcome =
        method.getName().equals("Watch") ? call.outcome() + call.cancelReasons() : call.outcome();
    return DENIALS.stream().noneMatch(outcome::contains);
  }
}
