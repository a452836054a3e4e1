package io.quorate.simulation.scenarios.users;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.PutResponse;
import io.quorate.api.auth.Permission;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Client;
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
import java.util.LinkedHashSet;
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

  /// The methods that any user may call, without a permission in a group.
  private static final Set<String> FOR_ANY_USER =
      Set.of("Groups/List", "Groups/Overview", "Groups/Activity", "Groups/Health", "Users/LogOut");

  /// The methods that need some permission in the group, but none for a particular key.
  private static final Set<String> FOR_USERS_OF_THE_GROUP =
      Set.of(
          "Transactions/ReadVersion",
          "Cluster/MemberList",
          "Maintenance/Status",
          "Inspect/Status",
          "Lease/LeaseTimeToLive");

  /// The methods that the user who owns the keys, the lease and the session of the request may
  /// call.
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

  /// The methods that a tenant's administrator may call whichever group the call names, because
  /// they concern no group.
  private static final Set<String> FOR_ADMINISTRATORS =
      Set.of(
          "Sessions/OpenAdmin",
          "Sessions/SettleAdmin",
          "Auth/AuthEnable",
          "Auth/UserAdd",
          "Auth/UserGet",
          "Auth/UserList",
          "Auth/UserDelete",
          "Auth/UserChangePassword",
          "Auth/UserGrantRole",
          "Auth/UserRevokeRole",
          "Auth/RoleAdd",
          "Auth/RoleList",
          "Auth/RoleDelete",
          "Users/Permissions");

  /// The methods that a tenant's administrator may call in its home group, and other users may not.
  private static final Set<String> IN_THE_HOME =
      Set.of(
          "Auth/RoleGrantPermission",
          "Auth/RoleRevokePermission",
          "EtcdMove/Tenant",
          "KV/Compact",
          "Maintenance/Alarm",
          "Maintenance/Hash",
          "Maintenance/HashKV",
          "Maintenance/Snapshot",
          "Inspect/Prefixes",
          "Groups/Top");

  private static final List<String> NAMES_OF_OTHERS =
      List.of(OTHER, DEFAULT, "victim", "insider@other", "insider", "outsider");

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

  /// The owner and another administrator of a tenant make a call in each group, and with each name
  /// of a foreign user, role or group. The request has the lease and the session of another tenant.
  @ParameterizedTest
  @MethodSource("methods")
  void noAdministratorReachesBeyondItsTenant(MethodDescriptor method) throws Exception {
    enable();
    owner("outsider");
    var victim = settle("victim", OTHER);
    tenantUser(victim, OTHER, "insider");
    create(root, "third");
    var intruder = settle("intruder", "third");
    tenantUser(intruder, "third", "boss");
    intruder.does(
        AUTH + "UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser("boss").setRole("root"));
    // A group records the time that a longer lease has used, which would change its digest.
    var grant = LeaseGrantRequest.newBuilder().setTTL(30);
    long lease =
        victim.get("etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()).getID();
    var session = victim.session(lease);
    victim.does("etcdserverpb.KV/Put", put(ExtremeRequest.KEY).setLease(lease));
    var request =
        new ExtremeRequest(
            method.getInputType(), new ExtremeRequest.Context(OTHER, lease, session, 2));
    var name = method.getService().getName() + "/" + method.getName();
    var fullName = method.getService().getFullName() + "/" + method.getName();
    var before = stateBeyond("third");

    for (var administrator : List.of("intruder", "boss@third")) {
      var credentials = new Credentials(null, administrator, "");
      if (!FOR_ADMINISTRATORS.contains(name)) {
        assertThat(isAllowed(credentials, method, request))
            .as("%s in the group of another tenant", administrator)
            .isEqualTo(OPEN.contains(name) || FOR_ANY_USER.contains(name));
      }
      var metadata = request.metadata().orElseThrow().with(credentials);
      for (var group : Arrays.asList(OTHER, DEFAULT, null)) {
        for (var variant : withNamesOfOthers(method, request)) {
          var call = new Client(0, metadata.in(group)).open(fullName, variant);
          assertThat(call.responses)
              .map(Bytes::toUtf8)
              .noneMatch(each -> NAMES_OF_OTHERS.stream().anyMatch(each::contains));
          if (Stream.of(
                  OPEN,
                  FOR_ANY_USER,
                  FOR_ADMINISTRATORS,
                  FOR_USERS_OF_THE_GROUP,
                  FOR_THE_OWNER,
                  IN_THE_HOME)
              .noneMatch(allowed -> allowed.contains(name))) {
            assertThat(call.outcome()).isEqualTo(DENIED);
          }
        }
      }
    }
    assertThat(stateBeyond("third")).isEqualTo(before);
  }

  /// The request itself, and copies that name a foreign user, role or group in its place.
  private static Set<Bytes> withNamesOfOthers(MethodDescriptor method, ExtremeRequest request)
      throws InvalidProtocolBufferException {
    var valid = DynamicMessage.parseFrom(method.getInputType(), request.encode().toArray());
    var variants = new LinkedHashSet<Bytes>();
    for (var name : NAMES_OF_OTHERS) {
      var variant = valid.toBuilder();
      method.getInputType().getFields().stream()
          .filter(field -> field.getJavaType() == JavaType.STRING && !field.isRepeated())
          .filter(field -> field.getName().matches("name|user|role|group"))
          .forEach(field -> variant.setField(field, name));
      variants.add(Bytes.of(variant.build().toByteArray()));
    }
    variants.add(request.encode());
    return variants;
  }

  /// The state of `other`, the keys and leases of `default`, the nodes and groups, and the users
  /// and roles outside a tenant.
  private List<Object> stateBeyond(String tenant) {
    var ofDefault = scenario.store(world.host(0));
    int home = ofDefault.groups().numberOf(tenant).orElseThrow();
    var policy = ofDefault.policy();
    return List.of(
        scenario.store(world.host(0), 2).digest(),
        ofDefault.revision(),
        ofDefault.directory(),
        ofDefault.groups(),
        policy.versionOf(2),
        policy.users().values().stream().filter(user -> user.home() != home).toList(),
        policy.roles().values().stream().filter(role -> role.home() != home).toList(),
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
