package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthRoleListResponse;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserListResponse;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.CompactionRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Two tenants manage users and roles of their own: `ann` owns `other`, and `bob` owns `blog`.
class TenantTest extends AuthFixture {
  private static final String BLOG = "blog";
  private static final String KV = "etcdserverpb.KV/";
  private static final int LAGGING = 2;

  // The places of the groups in a node's list
  private static final int OF_DEFAULT = 0;
  private static final int OF_OTHER = 1;
  private static final int OF_BLOG = 2;

  private Client ann = anonymous;
  private Client bob = anonymous;

  @BeforeEach
  void addTenants() {
    create(0, BLOG, "raft");
    enable();
    ann = settle("ann", OTHER);
    bob = settle("bob", BLOG);
  }

  private static String errorOf(Failure failure) {
    return failure.code().number() + " " + failure.text();
  }

  private static String addsUser(Client by, String name) {
    return by.tries(
        AUTH + "UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(name));
  }

  private static String addsRole(Client by, String name) {
    return by.tries(AUTH + "RoleAdd", AuthRoleAddRequest.newBuilder().setName(name));
  }

  private static String grants(Client by, String user, String role) {
    return by.tries(
        AUTH + "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
  }

  private static String revokes(Client by, String user, String role) {
    return by.tries(
        AUTH + "UserRevokeRole",
        AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role));
  }

  private static String deletes(Client by, String user) {
    return by.tries(AUTH + "UserDelete", AuthUserDeleteRequest.newBuilder().setName(user));
  }

  private static String setsPassword(Client by, String user) {
    return by.tries(
        AUTH + "UserChangePassword",
        AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(user));
  }

  private static List<String> usersOf(Client client) {
    return client
        .get(AUTH + "UserList", AuthUserListRequest.newBuilder(), AuthUserListResponse.parser())
        .getUsersList();
  }

  private static List<String> rolesOf(Client client) {
    return client
        .get(AUTH + "RoleList", AuthRoleListRequest.newBuilder(), AuthRoleListResponse.parser())
        .getRolesList();
  }

  @Test
  void changeOfATenantTakesEffectOnceInASessionThatNoOtherTenantCanUse() {
    var session = ann.adminSession("");

    assertThat(addsUser(ann.numbered(session, 1), "app")).isEqualTo(ALLOWED);
    assertThat(deletes(ann, "app")).isEqualTo(ALLOWED);
    assertThat(addsUser(ann.numbered(session, 1).at(1), "app")).isEqualTo(ALLOWED);
    assertThat(addsUser(bob.numbered(session, 2), "app")).isEqualTo(DENIED);
    assertThat(bob.settles("", session, 2)).isEqualTo(DENIED);
    assertThat(ann.settles("", session, 2)).isEqualTo(ALLOWED);
    assertThat(addsUser(ann.numbered(session, 2), "app")).isEqualTo(errorOf(Failure.GIVEN_UP));

    assertThat(usersOf(ann)).doesNotContain("app");
    assertThat(addsUser(ann.numbered(ann.adminSession(DEFAULT), 1), "app"))
        .contains("another group");
    assertThat(addsUser(root.numbered(root.session(root.lease()), 1), "app"))
        .isEqualTo(errorOf(Failure.NOT_AN_ADMIN_SESSION));
  }

  private Client administrator(String name) {
    assertThat(List.of(addsUser(ann, name), grants(ann, name, "root"))).containsOnly(ALLOWED);
    return logIn(name);
  }

  /// Controls whether a node's replica takes part in its group. The node stays connected.
  private void withhold(int node, int place, boolean isWithheld) {
    var host = world.host(node);
    host.onLoop(() -> Scenario.nodeOf(host).groups().get(place).replica().withhold(isWithheld));
    world.run(3 * SECOND);
  }

  @Test
  void aUserLandsInItsTenantWithTheRightsOfItsRoles() {
    var app = tenantUser(ann, OTHER, "app");
    var namesake = tenantUser(bob, BLOG, "app");

    assertThat(app.puts("app/key")).isEqualTo(ALLOWED);

    assertThat(List.of(root.in(OTHER), app, namesake, root))
        .map(each -> each.get(KV + "Range", range("app/key", ""), RangeResponse.parser()))
        .map(RangeResponse::getCount)
        .containsExactly(1L, 1L, 0L, 0L);
    assertThat(app.tries(AUTH + "UserGet", AuthUserGetRequest.newBuilder().setName("app")))
        .isEqualTo(ALLOWED);
    assertThat(
            List.of(
                app.puts("key"),
                app.in(BLOG).puts("app/key"),
                app.tries(KV + "Compact", CompactionRequest.newBuilder().setRevision(2)),
                app.open("etcdserverpb.Maintenance/Snapshot", SnapshotRequest.newBuilder())
                    .outcome(),
                addsUser(app, "more"),
                grants(app, "app", "root")))
        .containsOnly(DENIED);
  }

  @Test
  void eachTenantSeesOnlyItsOwnNames() {
    tenantUser(ann, OTHER, "app");
    user("outsider");

    assertThat(usersOf(ann)).containsExactly("ann", "app");
    assertThat(rolesOf(ann)).containsExactly("app");
    assertThat(usersOf(bob)).containsExactly("bob");
    assertThat(rolesOf(bob)).isEmpty();
    assertThat(usersOf(root)).containsExactly("ann", "app@other", "bob", "outsider", "root");
    assertThat(List.of("app@other", "ann", "outsider", "root", "missing"))
        .flatMap(name -> List.of(deletes(bob, name), setsPassword(bob, name)))
        .containsOnly(errorOf(Failure.USER_NOT_FOUND));
  }

  @Test
  void onlyTheClustersRootChangesTheOwner() {
    var boss = administrator("boss@other");

    assertThat(List.of(deletes(boss, "ann"), setsPassword(boss, "ann"), deletes(ann, "ann")))
        .containsOnly(DENIED);
    assertThat(setsPassword(ann, "ann")).isEqualTo(ALLOWED);
    assertThat(deletes(root, "ann")).isEqualTo(ALLOWED);
    assertThat(boss.puts("key")).isEqualTo(ALLOWED);
    assertThat(boss.tries(AUTH + "AuthEnable", AuthEnableRequest.newBuilder())).isEqualTo(ALLOWED);
    assertThat(boss.tries(AUTH + "AuthDisable", AuthDisableRequest.newBuilder())).isEqualTo(DENIED);
  }

  @Test
  void notEvenRootGrantsAcrossTenants() {
    tenantUser(ann, OTHER, "app");
    tenantUser(bob, BLOG, "app");
    user("outsider");

    assertThat(
            List.of(
                grants(root, "app@other", "app@blog"),
                grants(root, "app@other", "outsider"),
                grants(root, "app@other", "root"),
                grants(root, "outsider", "app@other"),
                root.in(BLOG).tries(AUTH + "RoleGrantPermission", prefixOf("app@other", "app"))))
        .containsOnly(errorOf(Failure.ACROSS_TENANTS));
    assertThat(configure(BLOG, GroupSettings.newBuilder().setOwner("app@other")))
        .isEqualTo(errorOf(Failure.TENANT_USER_AS_OWNER));
  }

  @Test
  void anEarlierUserWithSuchANameStaysInTheCluster() {
    var earlier = user("old@shop");
    grant("old@shop", DEFAULT, Permission.Type.READWRITE, "a", "b");
    root.does("quorate.v1.Groups/Create", CreateGroupRequest.newBuilder().setName("shop"));
    var carl = settle("carl", "shop");

    assertThat(usersOf(carl)).containsExactly("carl");
    assertThat(
            List.of(
                deletes(carl, "old"),
                setsPassword(carl, "old"),
                grants(carl, "old", "root"),
                carl.tries(AUTH + "RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole("old"))))
        .containsOnly(DENIED);
    assertThat(earlier.puts("a")).isEqualTo(ALLOWED);
    assertThat(earlier.in("shop").puts("a")).isEqualTo(DENIED);
  }

  @Test
  void aTenantsChangeNeedsNoQuorumOfAnotherTenant() {
    withhold(1, OF_BLOG, true);
    withhold(2, OF_BLOG, true);

    assertThat(tenantUser(ann, OTHER, "app").puts("app/key")).isEqualTo(ALLOWED);
    assertThat(addsRole(root, "more@other")).isEqualTo(ALLOWED);
    assertThat(addsRole(root, "more")).contains("the group blog has not confirmed it");
  }

  @Test
  void aTenantsChangeNeedsTheQuorumOfItsHome() {
    withhold(1, OF_OTHER, true);
    withhold(2, OF_OTHER, true);

    assertThat(addsRole(ann, "app")).contains("the group other has not confirmed it");
  }

  @Test
  void aTenantsChangeDisturbsNoNeighbour() {
    var neighbour = tenantUser(bob, BLOG, "app").at(LAGGING);
    var watch = neighbour.watch("app/", "app0");
    long before = scenario.store(world.host(0), 1 + OF_BLOG).authorizer().minVersion();
    withhold(LAGGING, OF_DEFAULT, true);

    tenantUser(ann, OTHER, "app");
    assertThat(List.of(setsPassword(ann, "app"), deletes(ann, "app"))).containsOnly(ALLOWED);

    assertThat(neighbour.puts("app/key")).isEqualTo(ALLOWED);
    assertThat(neighbour.tries(KV + "Range", range("app/key", "").setSerializable(true)))
        .isEqualTo(ALLOWED);
    world.run(SECOND);
    assertThat(watch.eventKeys()).containsExactly("app/key");
    assertThat(scenario.store(world.host(0), 1 + OF_BLOG).authorizer().minVersion())
        .isEqualTo(before);
  }

  @Test
  void aRevocationIsInForceAtALaggingNode() {
    var app = tenantUser(ann, OTHER, "app").at(LAGGING);
    var watch = app.watch("app/", "app0");
    withhold(LAGGING, OF_DEFAULT, true);

    assertThat(revokes(ann, "app", "app")).isEqualTo(ALLOWED);
    ann.puts("app/secret");
    world.run(SECOND);

    assertThat(
            List.of(
                app.puts("app/late"),
                app.tries(KV + "Range", range("app/", "app0").setSerializable(true))))
        .doesNotContain(ALLOWED);
    assertThat(watch.eventKeys()).isEmpty();
  }

  @Test
  void aFormerAdministratorFinishesNoChange() {
    var boss = administrator("boss@other").at(LAGGING);
    world.run(SECOND);
    withhold(LAGGING, OF_DEFAULT, true);
    assertThat(revokes(ann, "boss", "root")).isEqualTo(ALLOWED);

    var late =
        boss.begin(
            AUTH + "RoleAdd", AuthRoleAddRequest.newBuilder().setName("late"), Empty.parser());
    withhold(LAGGING, OF_DEFAULT, false);

    assertThat(outcome(late)).isEqualTo(DENIED);
    assertThat(rolesOf(ann)).isEmpty();
  }

  @Test
  void aTenantFillsOnlyItsOwnRoom() {
    var name = "x".repeat(10_000);

    assertThat(IntStream.range(0, 14).mapToObj(i -> addsRole(ann, i + name)).toList())
        .startsWith(ALLOWED)
        .endsWith(errorOf(Failure.TENANT_TOO_LARGE));
    assertThat(List.of(addsRole(bob, name), addsRole(root, name))).containsOnly(ALLOWED);
    assertThat(addsRole(bob, "a\nroot")).isEqualTo(errorOf(Failure.CONTROL_CHARACTER_IN_NAME));
  }

  @Test
  void aNewOwnerInheritsTheUsers() {
    var app = tenantUser(ann, OTHER, "app");
    assertThat(configure(OTHER, GroupSettings.newBuilder().setOwner("")))
        .isEqualTo(errorOf(Failure.TENANT_NEEDS_OWNER));

    var carl = settle("carl", OTHER);

    assertThat(usersOf(carl)).containsExactly("app", "carl");
    assertThat(app.puts("app/key")).isEqualTo(ALLOWED);
    assertThat(deletes(ann, "app")).isEqualTo(DENIED);
  }

  @Test
  void aDeletedGroupTakesItsUsersAlong() {
    var app = tenantUser(ann, OTHER, "app");

    root.does("quorate.v1.Groups/Delete", DeleteGroupRequest.newBuilder().setName(OTHER));

    assertThat(app.puts("app/key")).isEqualTo(INVALID_TOKEN);
    assertThat(usersOf(root)).containsExactly("ann", "bob", "root");
    assertThat(rolesOf(root)).isEmpty();
  }

  @Test
  void tenantsSurviveARestart() {
    var app = tenantUser(ann, OTHER, "app");
    world.run(SECOND);
    long digest = scenario.store(world.host(0)).digest();

    restartAll();

    assertThat(usersOf(ann)).containsExactly("ann", "app");
    assertThat(scenario.store(world.host(0)).digest()).isEqualTo(digest);
    assertThat(List.of(app.puts("app/key"), app.puts("key"))).containsExactly(ALLOWED, DENIED);
  }

  @Test
  void aUserOfOtherGroupsGrantsNoLeaseInDefault() {
    var outsider = user("outsider");
    var lease = LeaseGrantRequest.newBuilder().setTTL(60);
    assertThat(outsider.tries("etcdserverpb.Lease/LeaseGrant", lease)).isEqualTo(ALLOWED);

    grant("outsider", BLOG, Permission.Type.READ, "a", "b");

    assertThat(List.of(outsider, outsider.in(BLOG)))
        .map(each -> each.tries("etcdserverpb.Lease/LeaseGrant", lease))
        .containsExactly(DENIED, ALLOWED);
  }
}
