package io.quorate.simulation.scenarios.backups;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeResponse;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.SnapshotResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SnapshotFiles;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.MachineHead;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A group is restored from a snapshot while the cluster runs.
class GroupRestoreTest extends AuthFixture {
  private static final String GROUPS = "quorate.v1.Groups/";
  private static final String KV = "etcdserverpb.KV/";
  private static final String COPY = "copy";
  private static final int LAGGING = 2;

  /// A size of the parts of a restore that is so small that one revision spans several parts.
  private static final PartWriter.Size SIZE = new PartWriter.Size(2, 100);

  private static String errorOf(Failure failure) {
    return failure.code().number() + " " + failure.text();
  }

  /// Saves the group `other`, and cuts the file into parts.
  private List<Bytes> save(long bump) throws Exception {
    return save(found -> LoadPart.End.bumped(found, bump));
  }

  private List<Bytes> save(Function<Meta.Revisions, LoadPart.End> end) throws Exception {
    var file = new WireWriter();
    var stream =
        root.in(OTHER).open("etcdserverpb.Maintenance/Snapshot", SnapshotRequest.newBuilder());
    for (var response : stream.responses) {
      file.raw(
          Bytes.of(SnapshotResponse.parseFrom(response.asByteBuffer()).getBlob().toByteArray()));
    }
    var parts = new ArrayList<Bytes>();
    var writer = new PartWriter(SIZE, parts::add);
    var reader = writer.reader();
    SnapshotFiles.read(file.toBytes(), reader);
    writer.finish(end.apply(reader.summary().revisions()));
    return parts;
  }

  /// Saves a history of the keys `a` to `e`, whose newest revision is 8.
  private List<Bytes> saveHistory() throws Exception {
    var other = root.in(OTHER);
    List.of("a", "b", "c", "d", "e").forEach(other::puts);
    other.does(
        KV + "DeleteRange",
        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a")).setRangeEnd(copyFromUtf8("d")));
    other.puts("a");
    return save(0);
  }

  private static BeginRestoreRequest.Builder restoreOf(String name) {
    return BeginRestoreRequest.newBuilder().setGroup(CreateGroupRequest.newBuilder().setName(name));
  }

  private static BeginRestoreRequest.Builder restoreOf(String name, String owner) {
    var request = restoreOf(name);
    request.getGroupBuilder().getSettingsBuilder().setOwner(owner);
    return request;
  }

  private int start(BeginRestoreRequest.Builder request) {
    return root.get(GROUPS + "BeginRestore", request, BeginRestoreResponse.parser()).getId();
  }

  private String send(int id, Bytes part) {
    return root.tries(
        GROUPS + "ContinueRestore",
        ContinueRestoreRequest.newBuilder().setId(id).setPart(ByteString.copyFrom(part.toArray())));
  }

  private int upload(BeginRestoreRequest.Builder request, List<Bytes> parts) {
    int id = start(request);
    parts.forEach(part -> assertThat(send(id, part)).isEqualTo(ALLOWED));
    return id;
  }

  private String finish(int id) {
    return root.tries(GROUPS + "FinishRestore", EndRestoreRequest.newBuilder().setId(id));
  }

  private void cancel(int id) {
    root.does(GROUPS + "CancelRestore", EndRestoreRequest.newBuilder().setId(id));
  }

  private int restore(BeginRestoreRequest.Builder request, List<Bytes> parts) {
    int id = upload(request, parts);
    assertThat(finish(id)).isEqualTo(ALLOWED);
    return id;
  }

  private static RangeResponse all(Client client, long revision) {
    return client.get(KV + "Range", range("a", "z").setRevision(revision), RangeResponse.parser());
  }

  private static List<String> keys(Client client) {
    return all(client, 0).getKvsList().stream().map(each -> each.getKey().toStringUtf8()).toList();
  }

  private List<GroupStatus> groups() {
    return root.get(GROUPS + "List", ListGroupsRequest.newBuilder(), ListGroupsResponse.parser())
        .getGroupsList();
  }

  private void assertNoRemains(int group) {
    world.run(SECOND);
    for (var host : world.hosts()) {
      assertThat(scenario.hasData(host, group)).isFalse();
    }
  }

  @Test
  void theCopyHasTheHistoryAndTheLeasesAtEachNode() throws Exception {
    var other = root.in(OTHER);
    saveHistory();
    long lease = other.lease();
    other.does(KV + "Put", put("leased").setLease(lease).setValue(copyFromUtf8("x".repeat(300))));
    other.does(KV + "Compact", CompactionRequest.newBuilder().setRevision(7));

    restore(restoreOf(COPY), save(0));

    for (int node = 0; node < 3; node++) {
      var copy = root.in(COPY).at(node);
      for (long revision = 7; revision <= 9; revision++) {
        assertThat(all(copy, revision).getKvsList()).isEqualTo(all(other, revision).getKvsList());
      }
      assertThat(all(copy, 0).getHeader().getRevision()).isEqualTo(9);
      assertThat(copy.tries(KV + "Range", range("a", "").setRevision(6)))
          .isEqualTo(errorOf(Failure.COMPACTED));
    }
    root.in(COPY)
        .does("etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease));
    assertThat(keys(root.in(COPY))).containsExactly("a", "d", "e");
  }

  @Test
  void sessionsEndButTheirLeasesRunOut() throws Exception {
    var other = root.in(OTHER);
    long lease = other.lease();
    other.session(lease);
    for (var key : List.of("detached", "lock")) {
      other.does(KV + "Put", put(key).setLease(lease));
    }
    other.puts("detached");

    int id = restore(restoreOf(COPY), save(0));

    var store = scenario.store(world.host(0), id);
    assertThat(keys(root.in(COPY))).containsExactly("detached", "lock");
    assertThat(store.subject(Sessions.class).ofLease(lease)).isEmpty();
    world.run((requireNonNull(store.leases().ttls().get(lease)) + 2) * SECOND);
    assertThat(keys(root.in(COPY))).containsExactly("detached");
  }

  @Test
  void logOfAMachineJumpsWithoutAGap() throws Exception {
    root.in(OTHER).puts(MachineHead.KEY.toUtf8());

    int id =
        restore(restoreOf(COPY), save(found -> new LoadPart.End(found.continuedAt(100), false)));

    assertThat(all(root.in(COPY), 3).getHeader().getRevision()).isEqualTo(100);
    assertThat(scenario.store(world.host(0), id).compacted()).isNegative();
  }

  @Test
  void aLeaseBeginsToExpireWhenTheGroupHasItsName() throws Exception {
    var other = root.in(OTHER);
    other.does("etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(7).setTTL(5));
    other.does(KV + "Put", put("leased").setLease(7));
    int id = upload(restoreOf(COPY), save(0));
    world.run(10 * SECOND);

    finish(id);

    world.run(4 * SECOND);
    assertThat(keys(root.in(COPY))).containsExactly("leased");
    world.run(3 * SECOND);
    assertThat(keys(root.in(COPY))).isEmpty();
  }

  @Test
  void markCompactedSparesTheLogOfAMachine() throws Exception {
    saveHistory();
    restore(restoreOf(COPY), save(100));
    root.in(OTHER).puts(MachineHead.KEY.toUtf8());
    restore(restoreOf("machine"), save(100));

    assertThat(all(root.in(COPY), 108).getCount()).isEqualTo(3);
    assertThat(root.in(COPY).tries(KV + "Range", range("a", "").setRevision(107)))
        .isEqualTo(errorOf(Failure.COMPACTED));
    assertThat(all(root.in("machine"), 2).getCount()).isOne();
    assertThat(all(root.in("machine"), 2).getHeader().getRevision()).isEqualTo(109);
  }

  @Test
  void nobodySeesAGroupThatLacksAPart() throws Exception {
    var parts = saveHistory();
    int id = upload(restoreOf(COPY), parts.subList(0, parts.size() - 2));

    assertThat(send(id, parts.getLast())).isEqualTo(errorOf(Failure.PART_OUT_OF_ORDER));
    var next = parts.get(parts.size() - 2);
    assertThat(send(id, next.slice(0, next.length() - 1)))
        .isEqualTo(errorOf(Failure.MALFORMED_REQUEST));
    assertThat(finish(id)).isEqualTo(errorOf(Failure.PARTS_MISSING));
    assertThat(root.in(COPY).reads("a", "")).startsWith("5 ");
    assertThat(groups()).extracting(GroupStatus::getName).containsExactly(DEFAULT, OTHER);

    cancel(id);
    assertThat(finish(id)).isEqualTo(errorOf(Failure.RESTORE_NOT_FOUND));
    assertNoRemains(id);
  }

  @Test
  void leaderOfAnIdleNamelessGroupMoves() throws Exception {
    int id = upload(restoreOf(COPY), saveHistory().subList(0, 1));
    for (var host : world.hosts()) {
      world.run(6 * SECOND);
      assertThat(requireNonNull(Scenario.nodeOf(host).table().get(id)).replica().isAsleep())
          .isTrue();
      scenario.lead(host, id);
    }
  }

  @Test
  void aReplicaThatLagsServesNothing() throws Exception {
    var parts = saveHistory();
    int id = upload(restoreOf(COPY), parts.subList(0, 1));
    scenario.lead(world.host(0), id);
    var host = world.host(LAGGING);
    var replica = requireNonNull(Scenario.nodeOf(host).table().get(id)).replica();
    host.onLoop(() -> replica.withhold(true));
    parts.forEach(part -> send(id, part));
    assertThat(finish(id)).isEqualTo(ALLOWED);
    world.run(SECOND);
    var lagging = root.in(COPY).at(LAGGING);
    var local = range("a", "z").setSerializable(true);

    assertThat(scenario.store(host, id).revision()).isBetween(2L, 7L);
    assertThat(lagging.tries(KV + "Range", local)).startsWith("14 ");

    var waiting = lagging.begin(KV + "Range", local, RangeResponse.parser());
    host.onLoop(() -> replica.withhold(false));
    assertThat(done(waiting).getHeader().getRevision()).isEqualTo(8);
  }

  @Test
  void aNewLeaderDoesNotKeepAnAbandonedRestore() throws Exception {
    int id = upload(restoreOf(COPY), saveHistory());
    world.run(20 * SECOND);
    var leader =
        world.hosts().stream()
            .filter(host -> requireNonNull(Scenario.nodeOf(host).table().get(id)).isLeader())
            .findFirst()
            .orElseThrow();
    leader.switchOff();
    world.run(15 * SECOND);
    leader.switchOn();
    world.run(SECOND);
    scenario.serve();
    world.run(3 * SECOND);

    assertNoRemains(id);
  }

  @Test
  void lateRepetitionsChangeNothing() throws Exception {
    var parts = saveHistory();
    int id =
        upload(restoreOf(COPY), parts.stream().flatMap(part -> Stream.of(part, part)).toList());
    finish(id);
    root.in(COPY).puts("new");

    parts.forEach(part -> decide(2, GroupLoader.LOAD_PART, part));
    cancel(id);
    world.run(40 * SECOND);

    assertThat(finish(id)).isEqualTo(ALLOWED);
    assertThat(keys(root.in(COPY))).containsExactly("a", "d", "e", "new");
  }

  @Test
  void aSlowUploadIsNotCancelled() throws Exception {
    var parts = saveHistory();
    int id = start(restoreOf(COPY));
    for (var part : parts) {
      world.run(20 * SECOND);
      send(id, part);
    }

    assertThat(finish(id)).isEqualTo(ALLOWED);
  }

  @Test
  void nameAndOwnerAreCheckedAtTheBeginningAndAtTheEnd() throws Exception {
    var parts = saveHistory();
    enable();
    settle("ann", OTHER);
    addUser("bob");
    assertThat(
            Stream.of(restoreOf(OTHER), restoreOf(DEFAULT).setReplace(true), restoreOf(COPY, "ann"))
                .map(request -> root.tries(GROUPS + "BeginRestore", request)))
        .containsExactly(
            errorOf(Failure.GROUP_EXISTS),
            errorOf(Failure.GROUP_EXISTS),
            errorOf(Failure.SECOND_HOME));
    int sameName = upload(restoreOf(COPY), parts);
    int sameOwner = upload(restoreOf("second", "bob"), parts);

    restore(restoreOf(COPY, "bob"), parts);

    assertThat(finish(sameName)).isEqualTo(errorOf(Failure.GROUP_EXISTS));
    assertThat(finish(sameOwner)).isEqualTo(errorOf(Failure.SECOND_HOME));
    assertThat(keys(logIn("bob"))).containsExactly("a", "d", "e");
  }

  @Test
  void aReplacementKeepsProtocolOwnerAndLimits() throws Exception {
    var parts = saveHistory();
    enable();
    var ann = settle("ann", OTHER);
    configure(OTHER, GroupSettings.newBuilder().setQuotaBytes(1 << 20));
    var before = groups().getLast();
    var watch = ann.watch("a", "z");
    int id = upload(restoreOf(OTHER).setReplace(true), parts);
    assertThat(ann.puts("later")).isEqualTo(ALLOWED);

    finish(id);

    assertThat(keys(ann)).containsExactly("a", "d", "e");
    assertThat(watch.outcome()).isNotEqualTo(ALLOWED);
    assertThat(groups().getLast().getSettings()).isEqualTo(before.getSettings());
    assertThat(groups().getLast().getProtocol()).isEqualTo("paxos");
    assertNoRemains(Scenario.FIRST_GROUP);
  }

  @Test
  void aReplacementKeepsTheCurrentUsersOfATenant() throws Exception {
    enable();
    var ann = settle("ann", OTHER);
    var kept = tenantUser(ann, OTHER, "kept");
    var revoked = tenantUser(ann, OTHER, "revoked");
    var parts = saveHistory();
    ann.does(AUTH + "RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole("revoked"));

    restore(restoreOf(OTHER).setReplace(true), parts);

    assertThat(List.of(kept.puts("kept/key"), kept.puts("a"), revoked.puts("revoked/key")))
        .containsExactly(ALLOWED, DENIED, DENIED);
    assertThat(keys(ann)).containsExactly("a", "d", "e", "kept/key");
  }

  private static long termOf(Client client) {
    return client
        .get("etcdserverpb.KV/Put", put("term"), PutResponse.parser())
        .getHeader()
        .getRaftTerm();
  }

  @Test
  void termOfAHomeNeverFalls() throws Exception {
    var parts = saveHistory();
    enable();
    var ann = settle("ann", OTHER);
    root.does(GROUPS + "Switch", SwitchGroupRequest.newBuilder().setName(OTHER).setProtocol("zab"));
    var terms = new ArrayList<>(List.of(termOf(ann)));

    for (int i = 0; i < 2; i++) {
      restore(restoreOf(OTHER).setReplace(true), parts);
      terms.add(termOf(ann));
    }

    assertThat(terms).isSorted().doesNotHaveDuplicates();
  }
}
