package io.quorate.simulation.scenarios.users;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DefragmentRequest;
import io.quorate.api.HashKVRequest;
import io.quorate.api.HashRequest;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberListResponse;
import io.quorate.api.RangeResponse;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.api.WatchRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Client;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.ServedCall;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The owner of a group sees an etcd of its own, and its calls never reach another group.
class HomeTest extends AuthFixture {
  private static final int LAGGING = 2;
  private static final String KV = "etcdserverpb.KV/";
  private static final String MAINTENANCE = "etcdserverpb.Maintenance/";

  private static String errorOf(Failure failure) {
    return failure.code().number() + " " + failure.text();
  }

  private static GroupSettings.Builder ownedBy(String user) {
    return GroupSettings.newBuilder().setOwner(user);
  }

  private String create(String name, GroupSettings.Builder settings) {
    return root.tries(
        "quorate.v1.Groups/Create",
        CreateGroupRequest.newBuilder().setName(name).setSettings(settings));
  }

  private void delete(String name) {
    root.does("quorate.v1.Groups/Delete", DeleteGroupRequest.newBuilder().setName(name));
  }

  private static List<GroupStatus> groupsOf(Client client) {
    return client
        .get("quorate.v1.Groups/List", ListGroupsRequest.newBuilder(), ListGroupsResponse.parser())
        .getGroupsList();
  }

  private static long countOf(Client client, String key) {
    return client.get(KV + "Range", range(key, ""), RangeResponse.parser()).getCount();
  }

  private Client ann() {
    enable();
    return settle("ann", OTHER);
  }

  /// Stops or resumes the participation of the lagging node's replica of `default`. The node stays
  /// connected.
  private void withhold(boolean isWithheld) {
    var host = world.host(LAGGING);
    host.onLoop(() -> Scenario.nodeOf(host).group().replica().withhold(isWithheld));
    world.run(3 * SECOND);
  }

  @Test
  void callsGoToTheHomeByTokenAndByCertificate() {
    var byToken = ann();
    var byCertificate = new Client(1, Rpc.Metadata.NONE.with(new Credentials(null, "ann", "")));
    var watch = byCertificate.watch("a", "z");

    assertThat(
            List.of(
                byToken.puts("one"),
                byCertificate.puts("two"),
                byToken.in(DEFAULT).puts("three"),
                byToken.in(OTHER).puts("four")))
        .containsOnly(ALLOWED);
    assertThat(byToken.renews(byToken.lease())).isEqualTo(ALLOWED);

    assertThat(watch.eventKeys()).containsExactly("one", "two", "three", "four");
    assertThat(countOf(root.in(OTHER), "one")).isOne();
    assertThat(groupsOf(root)).extracting(GroupStatus::getRevision).containsExactly(1L, 5L);
    assertThat(groupsOf(byToken))
        .singleElement()
        .satisfies(home -> {
          assertThat(home.getName()).isEqualTo(OTHER);
          assertThat(home.getSettings().getOwner()).isEqualTo("ann");
          assertThat(home.getCallsPerSecond()).isPositive();
        });
    assertThat(
            byToken
                .get(MAINTENANCE + "Status", StatusRequest.newBuilder(), StatusResponse.parser())
                .getHeader()
                .getRevision())
        .isEqualTo(5);
  }

  @Test
  void ownerGetsTheStatusOfAPlacedHomeFromEachNode() {
    var ann = ann();
    ann.puts("key");
    root.does(
        "quorate.v1.Groups/Configure",
        ConfigureGroupRequest.newBuilder()
            .setName(OTHER)
            .setSettings(GroupSettings.newBuilder().setReplicas(1)));
    world.run(10 * SECOND);

    var status = StatusRequest.newBuilder();
    assertThat(List.of(0, 1, 2))
        .map(node -> ann.at(node).get(MAINTENANCE + "Status", status, StatusResponse.parser()))
        .allSatisfy(each -> assertThat(each.getHeader().getRevision()).isEqualTo(2));
    assertThat(List.of(0, 1, 2))
        .map(node -> root.in(OTHER).at(node).tries(MAINTENANCE + "Status", status))
        .containsOnlyOnce(ALLOWED);
  }

  @Test
  void onlyTheOwnerMaintainsItsHome() {
    enable();
    var writer = owner("bob").in(OTHER);
    var ann = settle("ann", OTHER);
    ann.puts("key");
    var alarm = AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE);
    var compact = CompactionRequest.newBuilder().setRevision(2);

    for (var client : List.of(writer, ann)) {
      assertThat(
              List.of(
                  client.tries(KV + "Compact", compact),
                  client.tries(MAINTENANCE + "Hash", HashRequest.newBuilder()),
                  client.tries(MAINTENANCE + "HashKV", HashKVRequest.newBuilder()),
                  client.tries(
                      MAINTENANCE + "Alarm", alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE)),
                  client.open(MAINTENANCE + "Snapshot", SnapshotRequest.newBuilder()).outcome()))
          .containsOnly(client.equals(ann) ? ALLOWED : DENIED);
    }
    assertThat(
            List.of(
                ann.tries(
                    MAINTENANCE + "Alarm", alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE)),
                ann.tries(MAINTENANCE + "Defragment", DefragmentRequest.newBuilder()),
                ann.tries(
                    "quorate.v1.Groups/Configure",
                    ConfigureGroupRequest.newBuilder().setName(OTHER))))
        .containsOnly(DENIED);
  }

  @Test
  void unfitOwnersAreRefusedAndLeaveNoGroup() {
    addUser("bob");
    assertThat(create("new", ownedBy("bob"))).isEqualTo(errorOf(Failure.HOME_WITHOUT_AUTH));
    ann();
    user("carl");

    assertThat(create("new", ownedBy("nobody"))).isEqualTo(errorOf(Failure.OWNER_NOT_FOUND));
    assertThat(create("new", ownedBy("carl"))).isEqualTo(errorOf(Failure.OWNER_WITH_ROLE));
    assertThat(create("new", ownedBy("ann"))).isEqualTo(errorOf(Failure.SECOND_HOME));
    assertThat(create(OTHER, ownedBy("bob"))).isEqualTo(errorOf(Failure.GROUP_EXISTS));
    assertThat(configure(DEFAULT, ownedBy("bob"))).isEqualTo(errorOf(Failure.DEFAULT_AS_HOME));
    assertThat(configure("new", ownedBy("bob"))).isEqualTo(errorOf(Failure.GROUP_NOT_FOUND));
    assertThat(
            root.tries(
                AUTH + "UserGrantRole",
                AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("carl")))
        .isEqualTo(errorOf(Failure.OWNER_WITH_ROLE));
    assertThat(groupsOf(root))
        .extracting(each -> each.getSettings().getOwner())
        .containsExactly("", "ann");
  }

  @Test
  void aDeletedHomeIsNotReplacedByAnotherGroup() {
    var ann = ann();
    var watch = ann.watch("a", "z");
    delete(OTHER);
    addUser("bob");
    assertThat(create(OTHER, ownedBy("bob"))).isEqualTo(ALLOWED);

    assertThat(List.of(ann.puts("key"), ann.reads("key", ""), ann.watch("a", "z").outcome()))
        .containsOnly(errorOf(Failure.HOME_LOST));
    assertThat(watch.outcome()).startsWith("5 ");
    assertThat(groupsOf(ann)).isEmpty();
    assertThat(root.tries(AUTH + "AuthDisable", AuthDisableRequest.newBuilder()))
        .isEqualTo(errorOf(Failure.OWNERS_NEED_AUTH));

    assertThat(create("new", ownedBy("ann"))).isEqualTo(ALLOWED);
    assertThat(ann.puts("key")).isEqualTo(ALLOWED);
    assertThat(countOf(root.in("new"), "key")).isOne();
  }

  @Test
  void aNewPasswordKeepsTheHome() {
    ann();
    root.does(
        AUTH + "UserChangePassword",
        AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("ann"));

    assertThat(logIn("ann").puts("key")).isEqualTo(ALLOWED);
    assertThat(countOf(root.in(OTHER), "key")).isOne();
  }

  @Test
  void aNodeThatHasNotHeardOfTheHomeDoesNotAnswerFromDefault() {
    enable();
    addUser("ann");
    var ann = logIn("ann").at(LAGGING);
    world.run(SECOND);
    withhold(true);
    configure(OTHER, ownedBy("ann"));

    var members =
        ann.begin(
            "etcdserverpb.Cluster/MemberList",
            MemberListRequest.newBuilder(),
            MemberListResponse.parser());
    var watch = ann.watch("a", "z");
    assertThat(members.isAnswered()).isFalse();
    withhold(false);
    ann.puts("key");
    world.run(SECOND);

    assertThat(done(members).getHeader().getGroup()).isEqualTo(2);
    assertThat(watch.eventKeys()).containsExactly("key");
  }

  @Test
  void aWatchDoesNotStayInAFormerHome() {
    var watch = ann().at(LAGGING).watch("a", "z");
    withhold(true);
    configure(OTHER, ownedBy(""));
    create("new", ownedBy("ann"));
    root.in(OTHER).puts("secret");
    // The node applies both changes in one turn, so it never sees the user without a home.
    withhold(false);

    assertThat(watch.eventKeys()).isEmpty();
    assertThat(watch.outcome()).isEqualTo(errorOf(Failure.HOME_CHANGED));
  }

  @Test
  void eachGroupHasItsOwnQuota() {
    var ann = ann();
    var large = put("key").setValue(copyFromUtf8("x".repeat(5_000)));
    configure(OTHER, GroupSettings.newBuilder().setQuotaBytes(4_000));

    assertThat(ann.tries(KV + "Put", large)).isEqualTo(errorOf(Failure.NO_SPACE));
    assertThat(root.tries(KV + "Put", large)).isEqualTo(ALLOWED);

    configure(OTHER, GroupSettings.newBuilder().setQuotaBytes(0));
    var raised = groupsOf(ann).getFirst().getAlarms(0);
    ann.does(
        MAINTENANCE + "Alarm",
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarm(raised.getAlarm())
            .setMemberID(raised.getMemberID()));
    assertThat(ann.tries(KV + "Put", large)).isEqualTo(ALLOWED);
  }

  @Test
  void eachGroupHasItsOwnRetention() {
    var ann = ann();
    configure(OTHER, GroupSettings.newBuilder().setRetentionMillis(1_000));
    var first = range("key", "").setRevision(2);
    for (int i = 0; i < 2; i++) {
      ann.puts("key");
      root.puts("key");
    }
    world.run(3 * SECOND);

    assertThat(ann.tries(KV + "Range", first)).isEqualTo(errorOf(Failure.COMPACTED));
    assertThat(root.tries(KV + "Range", first)).isEqualTo(ALLOWED);

    configure(OTHER, GroupSettings.newBuilder().setRetentionMillis(0));
    ann.puts("key");
    world.run(3 * SECOND);
    assertThat(ann.tries(KV + "Range", first.setRevision(3))).isEqualTo(ALLOWED);
  }

  @Test
  void anOwnersWatchesLeaveRoomForOthers() {
    var ann = ann();
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(copyFromUtf8("key"));
    var encoded = Bytes.of(request.build().toByteArray());
    var call = new ServedCall("etcdserverpb.Watch/Watch", ann.metadata, _ -> {}, _ -> {});
    for (int i = 0; i < 25_000; i++) {
      world.host(0).onLoop(() -> call.onRequest(scenario.services(world.host(0)), encoded));
    }
    world.run(12 * SECOND);

    assertThat(ann.watch("a", "z").cancelReasons())
        .singleElement()
        .asString()
        .contains("too much memory");
    assertThat(ann.at(1).watch("a", "z").cancelReasons()).isEmpty();
    assertThat(root.in(OTHER).watch("a", "z").cancelReasons()).isEmpty();
  }

  @Test
  void ownersAndLimitsSurviveARestart() {
    var ann = ann();
    configure(OTHER, GroupSettings.newBuilder().setQuotaBytes(1 << 20));
    configure(OTHER, GroupSettings.newBuilder().setRetentionRevisions(7));
    configure(DEFAULT, GroupSettings.newBuilder().setQuotaBytes(1 << 22));
    restartAll();

    assertThat(
            ann.get(MAINTENANCE + "Status", StatusRequest.newBuilder(), StatusResponse.parser())
                .getDbSizeQuota())
        .isEqualTo(1 << 20);
    assertThat(groupsOf(root))
        .extracting(GroupStatus::getSettings)
        .containsExactly(
            ownedBy("").setQuotaBytes(1 << 22).setRetentionMillis(0).build(),
            ownedBy("ann").setQuotaBytes(1 << 20).setRetentionRevisions(7).build());
  }

  @Test
  void ownerGetsNoTermOfDefault() {
    var ann = ann();
    var login = AuthenticateRequest.newBuilder().setName("ann").setPassword("ann");
    var list = ListGroupsRequest.newBuilder();

    assertThat(
            anonymous
                .get("etcdserverpb.Auth/Authenticate", login, AuthenticateResponse.parser())
                .getHeader()
                .getRaftTerm())
        .isZero();
    var header = ann.get("quorate.v1.Groups/List", list, ListGroupsResponse.parser()).getHeader();
    assertThat(header.getRaftTerm()).isZero();
    assertThat(header.getClusterId()).isNotZero();
    assertThat(
            root.get("quorate.v1.Groups/List", list, ListGroupsResponse.parser())
                .getHeader()
                .getRaftTerm())
        .isPositive();
  }
}
