package io.quorate.simulation.scenarios.users;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.ReadVersionRequest;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.world.SimulatedAuth;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a right covers. It includes the checks that etcd once lacked.
class RightsTest extends AuthFixture {
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String COMMIT = "quorate.v1.Transactions/Commit";
  private static final String TXN = "etcdserverpb.KV/Txn";
  private static final String LEASE = "etcdserverpb.Lease/";

  @BeforeEach
  void turnOn() {
    enable();
  }

  @Test
  void rangeMustLieWithinTheUnionOfThePermissions() {
    var ann = user("ann");
    grant("ann", DEFAULT, Permission.Type.READ, "a", "c");
    grant("ann", DEFAULT, Permission.Type.READWRITE, "c", "e");
    grant("ann", DEFAULT, Permission.Type.READ, "f", "g");
    assertThat(ann.reads("a", "e")).isEqualTo(ALLOWED);
    assertThat(ann.reads("a", "g")).isEqualTo(DENIED);
    assertThat(ann.reads("z", "a")).as("an empty range").isEqualTo(DENIED);
    assertThat(ann.puts("b")).isEqualTo(DENIED);
    assertThat(ann.puts("c")).isEqualTo(ALLOWED);
    assertThat(ann.in(OTHER).puts("c")).isEqualTo(DENIED);
    assertThat(ann.in("missing").puts("c")).isEqualTo(DENIED);
  }

  /// Rights are checked for all parts of a transaction (etcd's CVE-2026-33343 and CVE-2026-44283).
  @Test
  void allPartsOfATransactionAreChecked() {
    var ann = owner("ann");
    grant("ann", DEFAULT, Permission.Type.WRITE, "drop", "");
    long foreign = root.lease();
    root.does(PUT, put("secret").setLease(foreign));
    var forbidden =
        List.of(
            RequestOp.newBuilder().setRequestRange(range("secret", "")),
            RequestOp.newBuilder().setRequestPut(put("secret")),
            RequestOp.newBuilder().setRequestPut(put("drop").setPrevKv(true)),
            RequestOp.newBuilder().setRequestPut(put("ann/key").setLease(foreign)),
            RequestOp.newBuilder()
                .setRequestDeleteRange(
                    DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("drop")).setPrevKv(true)),
            RequestOp.newBuilder()
                .setRequestTxn(
                    TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(copyFromUtf8("secret")))));
    for (var op : forbidden) {
      var untaken = TxnRequest.newBuilder().addFailure(op);
      assertThat(ann.tries(TXN, untaken)).as("%s", op).isEqualTo(DENIED);
      assertThat(
              ann.tries(
                  TXN,
                  TxnRequest.newBuilder()
                      .addSuccess(RequestOp.newBuilder().setRequestTxn(untaken))))
          .as("nested %s", op)
          .isEqualTo(DENIED);
    }
    assertThat(ann.puts("drop")).isEqualTo(ALLOWED);
  }

  /// A user may use or inspect a lease only with rights to all its keys (etcd's CVE-2023-32082).
  @Test
  void leaseServesThoseWhoHaveAllOfItsKeys() {
    var ann = owner("ann").in(OTHER).at(1);
    long lease = ann.lease();
    ann.does(PUT, put("ann/key").setLease(lease));
    var keys = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true);
    ann.does(LEASE + "LeaseTimeToLive", keys);
    ann.does(LEASE + "LeaseLeases", LeaseLeasesRequest.newBuilder());
    root.in(OTHER).does(PUT, put("secret").setLease(lease));

    for (int node = 0; node < 3; node++) {
      assertThat(ann.at(node).renews(lease)).isEqualTo(DENIED);
    }
    assertThat(ann.tries(LEASE + "LeaseTimeToLive", keys)).isEqualTo(DENIED);
    assertThat(ann.tries(LEASE + "LeaseLeases", LeaseLeasesRequest.newBuilder())).isEqualTo(DENIED);
    assertThat(ann.tries(LEASE + "LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease)))
        .isEqualTo(DENIED);
    assertThat(ann.tries(PUT, put("ann/more").setLease(lease))).isEqualTo(DENIED);

    root.in(OTHER).does(PUT, put("secret"));
    for (int node = 0; node < 3; node++) {
      assertThat(
              ann.at(node)
                  .open(LEASE + "LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(lease))
                  .responses)
          .hasSize(1);
    }
    ann.does(LEASE + "LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease));
  }

  /// The right to one key does not allow a watch of all keys from that key on (etcd's
  /// GHSA-xg4h-6gfc-h4m8).
  @Test
  void rightToOneKeyAllowsNoOpenEndedWatch() {
    var ann = user("ann");
    grant("ann", DEFAULT, Permission.Type.READ, "key", "");
    var single = ann.watch("key", "");
    var open = ann.watch("key", "\0");
    root.puts("key");
    root.puts("later");
    assertThat(single.eventKeys()).containsExactly("key");
    assertThat(open.eventKeys()).isEmpty();
    assertThat(open.cancelReasons())
        .containsExactly("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
    assertThat(open.outcome()).as("the stream stays open").isEqualTo(ALLOWED);
  }

  @Test
  void watchesAndWaitingCallsEndWithTheirRight() {
    var ann = owner("ann");
    var bob = owner("bob");
    var lock = LockRequest.newBuilder().setName(copyFromUtf8("ann"));
    root.does("v3lockpb.Lock/Lock", lock);
    var waiting = ann.begin("v3lockpb.Lock/Lock", lock, Empty.parser());
    var observing =
        ann.open(
            "v3electionpb.Election/Observe",
            LeaderRequest.newBuilder().setName(copyFromUtf8("ann")));
    var lost = ann.watch("ann/", "ann0");
    var kept = bob.watch("bob/", "bob0");

    deleteRole("ann");
    root.puts("bob/key");
    world.run(SECOND);
    assertThat(waiting.error()).isEqualTo("2 etcdserver: permission denied");
    assertThat(observing.outcome()).isEqualTo("2 etcdserver: permission denied");
    assertThat(lost.cancelReasons()).singleElement().asString().endsWith("permission denied");
    assertThat(kept.eventKeys()).containsExactly("bob/key");
    assertThat(
            root.get("etcdserverpb.KV/Range", range("ann/", "ann0"), RangeResponse.parser())
                .getCount())
        .as("the waiter has left the queue")
        .isEqualTo(1);
  }

  @Test
  void sessionAndItsLeaseServeOnlyTheirOwner() {
    var ann = owner("ann");
    var bob = user("bob");
    grant("bob", DEFAULT, Permission.Type.READWRITE, "\0", "\0");
    long lease = ann.lease();
    var session = ann.session(lease);
    assertThat(bob.numbered(session, 1).puts("ann/key")).isEqualTo(DENIED);
    assertThat(bob.renews(lease)).isEqualTo(DENIED);
    assertThat(ann.numbered(session, 1).puts("ann/key"))
        .as("the number is still free")
        .isEqualTo(ALLOWED);

    root.does(AUTH + "UserDelete", AuthUserDeleteRequest.newBuilder().setName("ann"));
    addUser("ann");
    root.does(
        AUTH + "UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("ann"));
    assertThat(logIn("ann").numbered(session, 1).puts("ann/key"))
        .as("a namesake")
        .isEqualTo(DENIED);
  }

  @Test
  void enablingEndsSessionsWithoutAnOwner() {
    root.does(AUTH + "AuthDisable", AuthDisableRequest.newBuilder());
    var sessions = new TreeMap<String, String>();
    for (var group : List.of(DEFAULT, OTHER)) {
      sessions.put(group, anonymous.in(group).session(anonymous.in(group).lease()));
    }
    enable();
    sessions.forEach((group, session) ->
        assertThat(root.in(group).numbered(session, 1).puts("key"))
            .isEqualTo("5 quorate: the session has ended"));
  }

  @Test
  void readVersionNeedsARightToReadInEachGroup() {
    var ann = user("ann");
    grant("ann", DEFAULT, Permission.Type.READ, "key", "");
    grant("ann", OTHER, Permission.Type.WRITE, "key", "");
    var method = "quorate.v1.Transactions/ReadVersion";
    var request = ReadVersionRequest.newBuilder().addGroups(DEFAULT);
    ann.does(method, request);
    assertThat(ann.tries(method, request.addGroups(OTHER))).isEqualTo(DENIED);
    grant("ann", OTHER, Permission.Type.READ, "other", "");
    ann.does(method, request);
  }

  @Test
  void additionNeedsTheRightToRead() {
    var ann = user("ann");
    grant("ann", DEFAULT, Permission.Type.WRITE, "key", "");
    var session = ann.session(ann.lease());
    var commit = CommitRequest.newBuilder();
    var addition = put("key").setValue(copyFromUtf8("2")).setIgnoreValue(true);
    commit.addPartsBuilder().setGroup(DEFAULT).addWritesBuilder().setRequestPut(addition);
    assertThat(ann.numbered(session, 1).tries(COMMIT, commit)).isEqualTo(DENIED);
    grant("ann", DEFAULT, Permission.Type.READWRITE, "key", "");
    assertThat(ann.numbered(session, 2).get(COMMIT, commit, CommitResponse.parser()).getSumsList())
        .containsExactly(2L);
  }

  @Test
  void conflictNamesOnlyAKeyThatItsUserMayRead() {
    var ann = user("ann");
    var session = ann.session(ann.lease());
    var held = root.session(root.lease());
    var reserve = ReserveRequest.newBuilder();
    reserve.addPartsBuilder().setGroup(DEFAULT).addRangesBuilder().setKey(copyFromUtf8("key"));
    var commit = CommitRequest.newBuilder();
    commit.addPartsBuilder().setGroup(DEFAULT).addWritesBuilder().setRequestPut(put("key"));
    var named = new ArrayList<String>();
    for (var type : List.of(Permission.Type.WRITE, Permission.Type.READWRITE)) {
      grant("ann", DEFAULT, type, "key", "");
      root.numbered(held, named.size() + 1).does("quorate.v1.Transactions/Reserve", reserve);
      var place =
          ann.numbered(session, named.size() + 1)
              .get(COMMIT, commit, CommitResponse.parser())
              .getConflict();
      named.add(place.getGroup() + ":" + place.getKey().toStringUtf8());
    }
    assertThat(named).containsExactly("default:", "default:key");
  }

  @Test
  void readerReservesNothing() {
    var ann = user("ann");
    grant("ann", DEFAULT, Permission.Type.READ, "key", "");
    var reserve = ReserveRequest.newBuilder();
    reserve.addPartsBuilder().setGroup(DEFAULT).addRangesBuilder().setKey(copyFromUtf8("key"));
    ann.numbered(ann.session(ann.lease()), 1).does("quorate.v1.Transactions/Reserve", reserve);
    var write = root.begin(PUT, put("key"), Empty.parser());
    world.run(SECOND / 10);
    assertThat(write.isAnswered()).isTrue();
  }

  @Test
  void groupWithAReusedNameInheritsNothing() {
    var ann = owner("ann");
    assertThat(groupsOf(ann)).containsExactly(DEFAULT, OTHER);
    root.does("quorate.v1.Groups/Delete", DeleteGroupRequest.newBuilder().setName(OTHER));
    root.does(
        "quorate.v1.Groups/Create",
        CreateGroupRequest.newBuilder().setName(OTHER).setProtocol("zab"));
    assertThat(ann.in(OTHER).puts("ann/key")).isEqualTo(DENIED);
    assertThat(groupsOf(ann)).containsExactly(DEFAULT);
  }

  private static List<String> groupsOf(Client client) {
    return client
        .get("quorate.v1.Groups/List", ListGroupsRequest.newBuilder(), ListGroupsResponse.parser())
        .getGroupsList()
        .stream()
        .map(GroupStatus::getName)
        .toList();
  }

  @Test
  void tokenSurvivesRestartsAndEndsWithItsPassword() {
    var ann = owner("ann");
    for (var host : world.hosts()) {
      host.crash(SimulatedDisk.Loss.EVERYTHING);
    }
    scenario.begin();
    scenario.serve();
    assertThat(anonymous.at(1).puts("key")).isEqualTo("3 etcdserver: user name is empty");
    assertThat(ann.at(2).puts("ann/key")).isEqualTo(ALLOWED);

    var watch = ann.watch("ann/", "ann0");
    root.does(
        AUTH + "UserChangePassword",
        AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("new"));
    assertThat(ann.puts("ann/key")).isEqualTo(INVALID_TOKEN);
    assertThat(watch.outcome()).isEqualTo(INVALID_TOKEN);
  }

  @Test
  void passwordOfAUserWithoutOneIsRefusedInsteadOfIgnored() {
    var options = UserAddOptions.newBuilder().setNoPassword(true);
    root.does(AUTH + "UserAdd", AuthUserAddRequest.newBuilder().setName("ann").setOptions(options));
    var change = AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("ann");
    for (int node = 0; node < 3; node++) {
      assertThat(root.at(node).tries(AUTH + "UserChangePassword", change))
          .endsWith(Failure.NO_PASSWORD_TO_CHANGE.text());
    }
  }

  @Test
  void useExtendsATokenAndExpiryEndsNoStream() {
    long ttl = SimulatedAuth.TOKEN_TTL_MILLIS * SECOND / 1_000;
    var idle = owner("ann");
    var watch = idle.watch("ann/", "ann0");
    for (int i = 0; i < 2; i++) {
      world.run(ttl * 2 / 3);
      assertThat(root.at(i).puts("ann/" + i)).isEqualTo(ALLOWED);
    }
    assertThat(idle.puts("ann/key")).isEqualTo(INVALID_TOKEN);
    addUser("bob");
    root.puts("ann/last");
    assertThat(watch.eventKeys()).containsExactly("ann/0", "ann/1", "ann/last");
  }

  @Test
  void concurrentChangesDoNotHoldEachOtherUp() {
    var calls =
        IntStream.range(0, 60)
            .mapToObj(i ->
                root.at(i % 3)
                    .begin(
                        AUTH + "RoleAdd",
                        AuthRoleAddRequest.newBuilder().setName("role" + i),
                        Empty.parser()))
            .toList();
    assertThat(calls).allSatisfy(call -> assertThat(outcome(call)).isEqualTo(ALLOWED));
  }

  @Test
  void floodOfLoginsDelaysOnlyItsOwnAddress() {
    var wrong = AuthenticateRequest.newBuilder().setName("root").setPassword("guess");
    var flooder = new Client(0, Rpc.Metadata.NONE.from("192.0.2.1", null));
    var flood =
        IntStream.range(0, 300)
            .mapToObj(_ -> flooder.begin(AUTH + "Authenticate", wrong, Empty.parser()))
            .toList();
    var other = anonymous.begin(AUTH + "Authenticate", wrong, Empty.parser());
    var waiting = new ArrayList<Long>();
    other.whenAnswered(
        () -> waiting.add(flood.stream().filter(call -> !call.isAnswered()).count()));
    assertThat(flood.stream().map(this::outcome).distinct())
        .containsExactly(
            "3 etcdserver: authentication failed, invalid user ID or password",
            "8 etcdserver: too many requests");
    assertThat(waiting.getFirst()).isGreaterThan(200);
  }
}
