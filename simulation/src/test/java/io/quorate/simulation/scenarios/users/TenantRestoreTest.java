package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.HashKVRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.RestoreFixture;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionFloor;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The administrator of a tenant restores its own group, and reaches nothing else that way.
class TenantRestoreTest extends AuthFixture {
  private static final String GROUPS = "quorate.v1.Groups/";
  private static final String KV = "etcdserverpb.KV/";
  private static final String NOT_FOUND = "5 " + Failure.RESTORE_NOT_FOUND.text();
  private static final long PAUSE = 11 * SECOND;

  private Client ann() {
    create(0, "blog", "raft");
    enable();
    return settle("ann", OTHER);
  }

  private static BeginRestoreRequest.Builder replacing(String name) {
    var request = BeginRestoreRequest.newBuilder().setReplace(true);
    request.getGroupBuilder().setName(name);
    return request;
  }

  private static int begin(Client client, String name) {
    return client
        .get(GROUPS + "BeginRestore", replacing(name), BeginRestoreResponse.parser())
        .getId();
  }

  private static LoadPart.KeyChange created(long revision, Bytes key, Bytes value) {
    return new LoadPart.KeyChange(new Version(revision, 0, revision, 1, 0), key, value);
  }

  private static LoadPart.End endAt(long revision) {
    return new LoadPart.End(new Meta.Revisions(revision, -1), false);
  }

  private static LoadPart whole(String key) {
    return new LoadPart(0, List.of(), List.of(created(2, Bytes.utf8(key), Bytes.EMPTY)), endAt(2));
  }

  private static ContinueRestoreRequest.Builder request(int id, LoadPart part) {
    var bytes = ByteString.copyFrom(LoadPart.CODEC.encode(part).asByteBuffer());
    return ContinueRestoreRequest.newBuilder().setId(id).setPart(bytes);
  }

  private static String send(Client client, int id, LoadPart part) {
    return client.tries(GROUPS + "ContinueRestore", request(id, part));
  }

  private static String end(Client client, String how, int id) {
    return client.tries(GROUPS + how + "Restore", EndRestoreRequest.newBuilder().setId(id));
  }

  private static List<String> keysOf(Client client) {
    return client.get(KV + "Range", range("\0", "\0"), RangeResponse.parser()).getKvsList().stream()
        .map(each -> each.getKey().toStringUtf8())
        .toList();
  }

  @Test
  void restoreKeepsUsersAndPermissions() {
    var ann = ann();
    var monitor = user("monitor");
    grant("monitor", OTHER, Permission.Type.READ, "a", "z");
    ann.does(
        AUTH + "UserAdd",
        AuthUserAddRequest.newBuilder().setName("app").setPassword("app@" + OTHER));
    assertThat(ann.puts("later")).isEqualTo(ALLOWED);

    int id = begin(ann, OTHER);
    assertThat(send(ann.at(1), id, whole("saved"))).isEqualTo(ALLOWED);
    restartAll();
    assertThat(end(ann.at(2), "Finish", id)).isEqualTo(ALLOWED);
    assertThat(end(ann, "Finish", id)).as("a repetition").isEqualTo(ALLOWED);

    assertThat(keysOf(ann)).containsExactly("saved");
    assertThat(monitor.in(OTHER).reads("saved", "")).isEqualTo(ALLOWED);
    assertThat(logIn("app@" + OTHER).tries(GROUPS + "BeginRestore", replacing(OTHER)))
        .isEqualTo(DENIED);
  }

  @Test
  void tenantChoosesNeitherGroupNorSettings() {
    var ann = ann();
    var requests =
        new ArrayList<>(
            List.of(
                replacing("blog"),
                replacing("new"),
                replacing(OTHER).setReplace(false),
                replacing(OTHER).setRecoveredGroup(3)));
    for (var settings :
        List.of(
            GroupSettings.newBuilder().setOwner("root"),
            GroupSettings.newBuilder().setQuotaBytes(-1),
            GroupSettings.newBuilder().setReplicas(1))) {
      var request = replacing(OTHER);
      request.getGroupBuilder().setSettings(settings);
      requests.add(request);
    }

    assertThat(requests).map(each -> ann.tries(GROUPS + "BeginRestore", each)).containsOnly(DENIED);
    assertThat(ann.tries(GROUPS + "BeginRestore", replacing(DEFAULT))).isNotEqualTo(ALLOWED);
    assertThat(scenario.store(world.host(0)).groups().restores().pending()).isEmpty();
  }

  @Test
  void restoresOfOthersAreOutOfReach() {
    var ann = ann();
    var bob = settle("bob", "blog");
    int ofBob = begin(bob, "blog");
    int ofRoot = begin(root, OTHER);

    for (int id : List.of(ofBob, ofRoot, ofRoot + 1, 1)) {
      assertThat(
              List.of(send(ann, id, whole("ann")), end(ann, "Finish", id), end(ann, "Cancel", id)))
          .containsOnly(DENIED);
    }

    assertThat(List.of(send(bob, ofBob, whole("bob")), end(bob, "Finish", ofBob)))
        .containsOnly(ALLOWED);
    assertThat(keysOf(bob)).containsExactly("bob");
  }

  @Test
  void restoreReplacesNoSuccessorOfItsGroup() {
    var ann = ann();
    int late = begin(ann, OTHER);
    assertThat(send(ann, late, whole("ann"))).isEqualTo(ALLOWED);
    int ofRoot = begin(root, OTHER);
    assertThat(List.of(send(root, ofRoot, whole("root")), end(root, "Finish", ofRoot)))
        .containsOnly(ALLOWED);

    assertThat(List.of(end(ann, "Finish", late), end(root, "Finish", late)))
        .doesNotContain(ALLOWED);
    assertThat(keysOf(ann)).containsExactly("root");
  }

  @Test
  void tenantHasOneRestoreAtATime() {
    var ann = ann();
    int first = begin(ann, OTHER);
    assertThat(ann.tries(GROUPS + "BeginRestore", replacing(OTHER)))
        .contains("one restore in 10 seconds");
    world.run(PAUSE);

    int second = begin(ann, OTHER);

    assertThat(send(ann, first, whole("a"))).isEqualTo(NOT_FOUND);
    assertThat(scenario.store(world.host(0)).groups().restores().pending())
        .containsOnlyKeys(second);
  }

  @Test
  void partsThatAreSentTogetherStayWithinTheQuota() {
    var ann = ann();
    assertThat(configure(OTHER, GroupSettings.newBuilder().setQuotaBytes(1 << 20)))
        .isEqualTo(ALLOWED);
    int id = begin(ann, OTHER);
    var value = new byte[100 << 10];
    new Random(1).nextBytes(value);

    var calls =
        IntStream.range(0, 16)
            .mapToObj(i ->
                new LoadPart(
                    i,
                    List.of(),
                    List.of(created(2 + i, Bytes.utf8("key" + i), Bytes.of(value))),
                    null))
            .map(part -> ann.begin(GROUPS + "ContinueRestore", request(id, part), Empty.parser()))
            .toList();

    var outcomes = calls.stream().map(this::outcome).toList();
    assertThat(outcomes).filteredOn(ALLOWED::equals).hasSizeBetween(10, 11);
    assertThat(outcomes).anyMatch(each -> each.contains("exceeds the quota"));
  }

  @Test
  void leasesAreLimited() {
    var ann = ann();
    int id = begin(ann, OTHER);
    var outcome = ALLOWED;
    for (long index = 0; outcome.equals(ALLOWED) && index < 1000; index++) {
      var leases =
          LongStream.rangeClosed(1000 * index + 1, 1000 * index + 1000)
              .mapToObj(lease -> new LoadPart.Lease(lease, 5));
      outcome = send(ann, id, new LoadPart(index, leases.toList(), List.of(), null));
    }
    assertThat(outcome).contains("more leases");
  }

  @Test
  void treeNeedsRoot() {
    var ann = ann();
    var mark = created(2, GroupKind.TREE_MARK, GroupKind.TREE_MARK_VALUE);
    assertThat(send(ann, begin(ann, OTHER), new LoadPart(0, List.of(), List.of(mark), endAt(2))))
        .contains("only root can restore it");
  }

  @Test
  void tenantStaysNearTheClockOfTheNodes() {
    var ann = ann();
    var begun = ann.get(GROUPS + "BeginRestore", replacing(OTHER), BeginRestoreResponse.parser());
    int id = begun.getId();
    long floor = RevisionFloor.above(1, begun.getWallMillis());
    for (long revision : List.of(floor + 2_000_000_000L, LoadPart.MAX_REVISION - 3)) {
      var change = created(revision, Bytes.utf8("key"), Bytes.EMPTY);
      assertThat(
              List.of(
                  send(ann, id, new LoadPart(0, List.of(), List.of(), endAt(revision))),
                  send(ann, id, new LoadPart(0, List.of(), List.of(change), null))))
          .allMatch(each -> each.contains("ahead of the node's clock"));
    }

    var bumped = new LoadPart(0, List.of(), List.of(), endAt(floor + 1_000_000_000L));
    assertThat(List.of(send(ann, id, bumped), end(ann, "Finish", id))).containsOnly(ALLOWED);
  }

  @Test
  void keyHasNoMoreVersionsThanRevisions() {
    var ann = ann();
    var version = new Version(9, 0, 2, LoadPart.MAX_REVISION, 0);
    var change = new LoadPart.KeyChange(version, Bytes.utf8("key"), Bytes.EMPTY);
    assertThat(send(ann, begin(ann, OTHER), new LoadPart(0, List.of(), List.of(change), endAt(9))))
        .contains("inconsistent history");
  }

  @Test
  void keyCannotBeCreatedWhileItExists() {
    var ann = ann();
    int id = begin(ann, OTHER);
    var key = Bytes.utf8("key");
    var first = new LoadPart(0, List.of(), List.of(created(2, key, Bytes.EMPTY)), null);
    assertThat(List.of(send(ann, id, first), send(ann, id, first))).containsOnly(ALLOWED);
    assertThat(
            send(
                ann,
                id,
                new LoadPart(1, List.of(), List.of(created(3, key, Bytes.EMPTY)), endAt(3))))
        .contains("inconsistent history");
  }

  /// The histories have wrong versions, deletes of missing keys, and keys of missing leases. A
  /// backup of each accepted one can be restored.
  @Test
  @Tag("slow")
  void craftedSnapshotStopsNoNode() throws MalformedException {
    var ann = ann();
    var random = new Random(1);
    int accepted = 0;
    for (int round = 0; round < 80; round++) {
      var changes = history(random);
      long revision = changes.getLast().version().mod();
      var revisions = new Meta.Revisions(revision, random.nextLong(-1, revision + 1));
      var leases =
          List.of(
              new LoadPart.Lease(1, 1),
              new LoadPart.Lease(2, 600),
              new LoadPart.Lease(1 + random.nextInt(9), 0));
      int id = begin(ann, OTHER);
      if (send(ann, id, new LoadPart(0, leases, changes, new LoadPart.End(revisions, false)))
          .equals(ALLOWED)) {
        accepted++;
        assertThat(end(ann, "Finish", id)).isEqualTo(ALLOWED);
        var saved = RestoreFixture.snapshot(scenario, id);
        RestoreFixture.restore(saved, new HeapEngines(), GroupDirectory.EMPTY);
        use(ann, revisions, random);
      }
      world.run(PAUSE);
      assertThat(world.hosts()).allMatch(host -> host.isUp() && host.failure() == null);
    }
    assertThat(accepted).isBetween(20, 79);
  }

  /// The first version of each key is arbitrary, and so are a few later ones.
  private static List<LoadPart.KeyChange> history(Random random) {
    var changes = new ArrayList<LoadPart.KeyChange>();
    var newest = new TreeMap<Bytes, Version>();
    long mod = 1;
    for (int sub = 0; sub < 30; sub++) {
      mod += random.nextInt(3);
      var key = Bytes.utf8("k" + random.nextInt(5));
      var before = newest.get(key);
      long lease = random.nextInt(4);
      var version = Version.deleted(mod, sub);
      if (before == null || random.nextInt(40) == 0) {
        long number = random.nextInt(30) == 0 ? Long.MAX_VALUE : random.nextInt(4);
        version =
            number == 0 ? version : new Version(mod, sub, 1 + random.nextLong(mod), number, lease);
      } else if (before.isDelete()) {
        version = new Version(mod, sub, mod, 1, lease);
      } else if (random.nextInt(3) > 0) {
        version =
            new Version(
                mod, sub, before.create(), Math.max(before.version(), before.version() + 1), lease);
      }
      newest.put(key, version);
      changes.add(
          new LoadPart.KeyChange(
              version, key, Bytes.of(new byte[version.isDelete() ? 0 : random.nextInt(600)])));
    }
    return changes;
  }

  private void use(Client ann, Meta.Revisions revisions, Random random) {
    var k = ByteString.copyFromUtf8("k");
    var l = ByteString.copyFromUtf8("l");
    long first = Math.max(1, revisions.compacted());
    var watch = WatchRequest.newBuilder();
    watch
        .getCreateRequestBuilder()
        .setKey(k)
        .setRangeEnd(l)
        .setPrevKv(true)
        .setStartRevision(first);
    ann.open("etcdserverpb.Watch/Watch", watch);
    var lagging = world.host(2);
    lagging.crash(SimulatedDisk.Loss.EVERYTHING);
    world.run(3 * SECOND);
    for (long revision = first; revision <= revisions.newest(); revision += 3) {
      ann.does(KV + "Range", range("k", "l").setRevision(revision).setLimit(2));
    }
    ann.does(KV + "Put", put("k" + random.nextInt(5)).setPrevKv(true));
    ann.tries("etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(2));
    ann.tries(
        KV + "Compact",
        CompactionRequest.newBuilder().setRevision(random.nextLong(first, revisions.newest() + 1)));
    ann.does("etcdserverpb.Maintenance/HashKV", HashKVRequest.newBuilder());
    for (int i = 0; i < 3; i++) {
      ann.does(KV + "Put", put("big").setValue(ByteString.copyFrom(new byte[20_000])));
    }
    lagging.start();
    world.run(5 * SECOND);
    assertThat(keysOf(ann.at(2))).isEqualTo(keysOf(ann));
    ann.does(
        KV + "DeleteRange",
        DeleteRangeRequest.newBuilder().setKey(k).setRangeEnd(l).setPrevKv(true));
  }
}
