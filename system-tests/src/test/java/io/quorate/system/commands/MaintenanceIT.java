package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.api.DowngradeRequest;
import io.quorate.api.DowngradeRequest.DowngradeAction;
import io.quorate.api.HashRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupStatus;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.EtcdTools;
import io.quorate.system.Node;
import io.quorate.system.RestoreProgress;
import io.quorate.system.SharedCluster;
import io.quorate.system.SmallDisk;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests tasks of operators with `etcdctl` and `quorate`.
class MaintenanceIT {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final ByteString OF_SESSION = ByteString.copyFromUtf8("session");

  private static Ran etcdctl(String endpoint, String... arguments) throws Exception {
    return Cluster.run(EtcdTools.etcdctl(endpoint, arguments));
  }

  private static String out(Ran ran) {
    assertThat(ran.exit()).as(ran.err()).isZero();
    return ran.out();
  }

  // Snapshots

  private static void fill(Node node) {
    for (int i = 0; i < 500; i++) {
      node.put("key/%03d".formatted(i), ByteString.copyFrom(new byte[2_000]));
    }
    node.put("key/007", "again");
  }

  /// Puts a key that is attached to the lease of a session.
  private static void putInSession(Node node) {
    long lease =
        LeaseGrpc.newBlockingStub(node.channel())
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
            .getID();
    var sessions = SessionsGrpc.newBlockingStub(node.channel());
    var open = OpenSessionRequest.newBuilder().setLeaseId(lease).build();
    sessions.open(open);
    KVGrpc.newBlockingStub(node.channel())
        .put(PutRequest.newBuilder().setKey(OF_SESSION).setLease(lease).build());
  }

  @Test
  void snapshotStartsANewCluster() throws Exception {
    var file = Path.of("target", "it", "snapshot.db").toAbsolutePath();
    Files.deleteIfExists(file);
    try (var old = Cluster.of(3, "old").startAll();
        var restored = Cluster.of(3, "restored");
        var node = Node.at(old.endpoint(1))) {
      fill(node);
      var lease =
          out(etcdctl(old.endpoint(1), "lease", "grant", "600"))
              .replaceAll("lease ([0-9a-f]+) .*", "$1");
      out(etcdctl(old.endpoint(1), "put", "--lease=" + lease, "leased", "x"));
      putInSession(node);
      var everything = node.everything();
      out(etcdctl(old.endpoint(1), "alarm", "list"));
      out(etcdctl(old.endpoint(1), "snapshot", "save", file.toString()));
      long revision = node.status().getHeader().getRevision();
      var status =
          out(Cluster.run(Cluster.quorate("snapshot", "status", file.toString(), "-o", "json")));
      assertThat(status).contains("\"revision\":" + revision, "\"totalKey\":503");
      checkDamaged(file);

      assertThat(old.restore(1, file).err()).contains("would have the same id as the old one");
      refusesWhatCannotBe(restored, file);
      throughALink(restored, 1, file);
      whereAKilledProcessLeftSomething(restored, 2, file);
      assertThat(restored.restore(2, file).err()).contains("is not empty");
      refusesAMemberThatBeganEmpty(restored);

      assertThat(out(restored.restore(3, file, "-o", "json"))).contains("\"revision\":" + revision);
      restored.start(3);
      for (int i = 1; i <= 3; i++) {
        restored.awaitReady(i);
      }
      check(restored, revision, everything, lease);
    }
  }

  private static void refusesWhatCannotBe(Cluster restored, Path file) throws Exception {
    var most = Long.toString(Long.MAX_VALUE);
    var ran = restored.restore(1, file, "--bump-revision=" + most, "--mark-compacted");
    assertThat(ran.exit()).isEqualTo(2);
    assertThat(RestoreProgress.removeFrom(ran.err()))
        .hasLineCount(1)
        .contains("--bump-revision " + most + " is too large");
    var usual = restored.data(1);
    try (var small = SmallDisk.mount(usual.resolveSibling("too-small"), "1m")) {
      for (var place : List.of(small.directory(), small.directory().resolve("new"))) {
        restored.data(1, place);
        var full = restored.restore(1, file);
        assertThat(full.exit()).isEqualTo(2);
        assertThat(RestoreProgress.removeFrom(full.err()))
            .hasLineCount(1)
            .contains("No space left on device");
      }
      assertThat(small.directory().resolve("restoring")).doesNotExist();
      assertThat(small.directory().resolve("new")).doesNotExist();
    }
    restored.data(1, usual);
  }

  private static void throughALink(Cluster restored, int node, Path file) throws Exception {
    var real = restored.data(node).resolveSibling("real");
    Files.createDirectory(real);
    Files.createSymbolicLink(restored.data(node), real);
    var ran = restored.restore(node, file);
    out(ran);
    assertThat(ran.err()).contains("Restored the member", "to " + restored.data(node));
    assertThat(restored.data(node)).isSymbolicLink();
    assertThat(real.resolve("identity")).exists();
  }

  private static void whereAKilledProcessLeftSomething(Cluster restored, int node, Path file)
      throws Exception {
    for (var left : List.of("warm-up/warm0/journal", "restoring/store")) {
      Files.createDirectories(restored.data(node).resolve(left));
    }
    Files.createFile(restored.data(node).resolve("lock"));
    restored.start(node);
    restored.awaitLog(node, "did not finish: run quorate snapshot restore again");
    restored.kill(node);
    var old = out(Cluster.run(Cluster.quorate("snapshot", "status", file.toString())));
    var oldCluster = old.substring(old.lastIndexOf(' ') + 1);
    assertThat(oldCluster).matches("[0-9a-f]{8,16}");
    assertThat(out(restored.restore(node, file))).contains("CLUSTER").doesNotContain(oldCluster);
    try (var inside = Files.list(restored.data(node))) {
      assertThat(inside.map(path -> path.getFileName().toString()))
          .containsExactlyInAnyOrder("identity", "journal", "lock", "members", "restored", "store");
    }
  }

  private static void checkDamaged(Path file) throws Exception {
    var damaged = file.resolveSibling("damaged.db");
    var bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(damaged, bytes);
    var ran = Cluster.run(Cluster.quorate("snapshot", "status", damaged.toString()));
    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err()).contains("damaged.db is not usable");
  }

  private static void refusesAMemberThatBeganEmpty(Cluster restored) throws Exception {
    for (int i = 1; i <= 3; i++) {
      restored.start(i);
    }
    restored.awaitLog(3, "restore the same one on every node");
    assertThat(restored.log(1)).doesNotContain("ready to serve client requests");
    restored.kill(3);
    Directories.delete(restored.data(3));
  }

  private static void check(
      Cluster restored, long revision, List<KeyValue> everything, String lease) throws Exception {
    try (var first = Node.at(restored.endpoint(1));
        var third = Node.at(restored.endpoint(3))) {
      assertThat(third.get("key/007").getKvs(0).getValue().toStringUtf8()).isEqualTo("again");
      assertThat(third.everything()).isEqualTo(everything);
      assertThat(first.hash(revision)).isEqualTo(third.hash(revision));
      assertThat(out(etcdctl(restored.endpoint(2), "lease", "list"))).contains(lease);
      assertThat(out(etcdctl(restored.endpoint(2), "member", "list")).lines()).hasSize(3);
      long next = first.put("after", "x");
      assertThat(next).isGreaterThan(revision + 1_000_000_000);
      restored.kill(2);
      assertThat(third.put("after", "y")).isEqualTo(next + 1);
      restored.start(2);
      restored.awaitReady(2);
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void snapshotOfAllGroupsStartsANewCluster() throws Exception {
    var directory = Path.of("target", "it", "all-groups").toAbsolutePath();
    Directories.delete(directory);
    try (var old = Cluster.of(1, "old-groups").startAll();
        var restored = Cluster.of(3, "restored-groups");
        var quorate = QuorateClient.connect(old.endpoint(1))) {
      quorate.put("color", "red");
      for (var protocol : List.of("raft", "paxos", "zab")) {
        quorate.groups().create(protocol, protocol);
        quorate.inGroup(protocol).put("color", "blue");
        quorate.inGroup(protocol).put("color", protocol);
      }
      var leftOver = Files.createFile(Path.of(directory + ".db.part"));
      Files.setPosixFilePermissions(leftOver, PosixFilePermissions.fromString("rw-r--r--"));
      var one = run(old, "snapshot", "save", directory + ".db");
      assertThat(Files.getPosixFilePermissions(Path.of(directory + ".db")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      assertThat(one.err()).contains("and not the other 3", "--all-groups");
      assertThat(one.exit()).isEqualTo(3);
      out(run(old, "snapshot", "save", directory + ".db", "--group=default"));
      var save = run(old, "snapshot", "save", directory.toString(), "--all-groups");
      assertThat(out(save)).contains("default.db", "paxos.db", "raft.db", "zab.db");
      assertThat(run(old, "snapshot", "save", directory.toString(), "--all-groups").err())
          .contains("is not empty: choose a new directory");
      for (int i = 1; i <= 3; i++) {
        assertThat(out(restored.restore(i, directory)).lines()).hasSize(5);
      }
      restored.startAll();
      try (var client = QuorateClient.connect(restored.endpoints().split(","))) {
        assertThat(client.get("color").orElseThrow().value()).hasToString("red");
        for (var protocol : List.of("raft", "paxos", "zab")) {
          var found = client.inGroup(protocol).get("color").orElseThrow();
          assertThat(found.value()).hasToString(protocol);
          assertThat(found.version()).isEqualTo(2);
        }
        assertThat(client.groups().list())
            .extracting(GroupStatus::protocol)
            .containsExactly("raft", "raft", "paxos", "zab");
      }
      var zab = directory.resolve("zab.db");
      Files.copy(directory.resolve("raft.db"), zab, StandardCopyOption.REPLACE_EXISTING);
      assertThat(status(directory)).contains("zab.db is not the snapshot of the group zab");
      Files.delete(zab);
      assertThat(status(directory)).contains("zab.db does not exist");
      Files.delete(directory.resolve("groups.txt"));
      assertThat(status(directory)).contains("is not a complete snapshot of all groups");
      assertThat(run(old, "snapshot", "save", directory.toString(), "--all-groups").err())
          .as("the snapshots may not be from an unfinished save")
          .contains("is not empty: choose a new directory");
      Files.createFile(directory.resolve("groups.txt.part")); // as an interrupted save leaves it
      out(run(old, "snapshot", "save", directory.toString(), "--all-groups"));
      assertThat(status(directory)).isEmpty();
    }
  }

  @Test
  void groupsThatDifferOnlyInCaseGetDifferentFiles() throws Exception {
    var directory = Path.of("target", "it", "similar-groups").toAbsolutePath();
    Directories.delete(directory);
    var node = SharedCluster.take();
    try (var quorate = QuorateClient.connect(node.endpoint(1))) {
      for (var name : List.of("Orders", "orders", "Default")) {
        quorate.groups().create(name, "raft");
        quorate.inGroup(name).put("name", name);
      }
      assertThat(
              out(
                  run(
                      node,
                      "snapshot",
                      "save",
                      directory.toString(),
                      "--all-groups",
                      "-o",
                      "json")))
          .contains(
              "/default.db", "/Default~1.db", "/Orders.db", "/orders~0.db", "\"consistent\":true");
      assertThat(status(directory)).isEmpty();
      assertThat(run(node, "snapshot", "save", "-").err()).contains("cannot be written to stdout");
    }
  }

  @Test
  void nodeWithoutALeaderSavesOnlyOnRequest() throws Exception {
    var directory = Path.of("target", "it", "leaderless-backup").toAbsolutePath();
    Directories.delete(directory);
    try (var pair = Cluster.of(2, "leaderless").startAll();
        var quorate = QuorateClient.connect(pair.endpoint(1))) {
      quorate.groups().create("orders", "raft");
      quorate.inGroup("orders").put("k", "1");
      pair.kill(2);
      // Of two voters, the leader alone confirms a read until it steps down.
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> quorate.status().replicas().getFirst().leaderNodeId() == 0);
      var from = "--endpoints=" + pair.endpoint(1);
      var file = Files.writeString(Path.of(directory + ".db"), "earlier");
      var saveAll =
          Cluster.quorate("snapshot", "save", "" + directory, "--all-groups", "-o=json", from);
      var saveOne = Cluster.quorate("snapshot", "save", "" + file, "--group=orders", from);
      for (var save : List.of(saveAll, saveOne)) {
        var refused = Cluster.run(save);
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.err()).contains("the snapshot was not saved", "--allow-stale");
        save.add("--allow-stale");
      }
      assertThat(file).hasContent("earlier");
      assertThat(directory).doesNotExist();

      var all = Cluster.run(saveAll);
      assertThat(out(all)).contains("orders.db", "\"consistent\":false");
      assertThat(all.err()).contains("Warning", "did not reach a leader");
      assertThat(status(directory)).isEmpty();
      var one = Cluster.run(saveOne);
      assertThat(out(one)).contains("saved");
      assertThat(one.err()).contains("may lack recent writes");

      // A later endpoint that has a leader is preferred, even if stale data are allowed.
      var both = from + "," + SharedCluster.take().endpoint(1);
      var current =
          Cluster.run(
              Cluster.quorate(
                  "snapshot", "save", "" + file, "--group=default", "--allow-stale", both));
      assertThat(out(current)).contains("saved");
      assertThat(current.err()).doesNotContain("may lack");
    }
  }

  private static String status(Path snapshot) throws Exception {
    return Cluster.run(Cluster.quorate("snapshot", "status", snapshot.toString())).err();
  }

  // Quota and alarms

  /// With this flag, a full group needs the same steps as in etcd.
  private static final String KEEP_ALL = "--auto-compaction-retention=0";

  @Test
  void writesContinueAfterFreeingSpace() throws Exception {
    try (var cluster =
            Cluster.of(1, "quota", "--quota-backend-bytes=40000000", KEEP_ALL).startAll();
        var node = Node.at(cluster.endpoint(1))) {
      var endpoint = cluster.endpoint(1);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  var value = new byte[1_000_000];
                  new Random(i).nextBytes(value);
                  node.put("key/%03d".formatted(i), ByteString.copyFrom(value));
                }
              })
          .isInstanceOf(StatusRuntimeException.class)
          .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
      assertThat(out(etcdctl(endpoint, "alarm", "list"))).contains("alarm:NOSPACE");
      assertThat(node.status().getErrorsList()).anyMatch(error -> error.contains("NOSPACE"));
      assertThat(page(endpoint, "/health")).contains("ALARM NOSPACE");
      var status = Cluster.run(Cluster.quorate("status", "--endpoints=" + endpoint));
      assertThat(status.exit()).isEqualTo(1);
      assertThat(status.err())
          .contains("The group default takes", "the alarm NOSPACE refuses puts");
      out(etcdctl(endpoint, "del", "--prefix", "key/"));
      long revision = node.status().getHeader().getRevision();
      out(etcdctl(endpoint, "compact", "--physical", Long.toString(revision)));
      out(etcdctl(endpoint, "defrag"));
      assertThat(node.status().getDbSize()).isLessThan(20_000_000);
      assertThat(out(etcdctl(endpoint, "alarm", "disarm"))).contains("alarm:NOSPACE");
      node.put("key", "x");
      assertThat(page(endpoint, "/health")).contains("\"true\"");
    }
  }

  @Test
  void fullGroupIsShownWithoutNamingIt() throws Exception {
    try (var cluster =
            Cluster.of(1, "full-group", "--quota-backend-bytes=300000", KEEP_ALL).startAll();
        var quorate = QuorateClient.connect(cluster.endpoint(1));
        var big = quorate.inGroup("big")) {
      quorate.groups().create("big");
      assertThat(run(cluster, "status").exit()).isZero();
      var value = new byte[20_000];
      new Random(1).nextBytes(value);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  big.put(Put.of(ByteSequence.of("key" + i), ByteSequence.of(value)));
                }
              })
          .hasMessageContaining("database space exceeded");

      var advice = "run quorate compact REVISION --group big and quorate alarm disarm --group big";
      cluster.awaitLog(1, advice);
      assertThat(cluster.log(1)).contains("group big: storage takes up ");
      var status = run(cluster, "status");
      assertThat(status.exit()).isEqualTo(1);
      assertThat(status.err())
          .contains(
              "The group big takes ", "the alarm NOSPACE ", "quorate alarm disarm --group big");
      assertThat(run(cluster, "status", "--group=default").exit()).isZero();
      assertThat(run(cluster, "alarm", "list", "-o=json").out())
          .contains("\"type\":\"NOSPACE\",\"group\":\"big\"");
      assertThat(run(cluster, "put", "key", "value", "--group=big").err())
          .endsWith("database space exceeded. What to do: see quorate status.");
      assertThat(page(cluster.endpoint(1), "/health")).contains("\"true\"");
      assertThat(page(cluster.endpoint(1), "/metrics")).contains("\nquorate_groups_with_alarm 1.0");

      var disarm = run(cluster, "alarm", "disarm");
      assertThat(disarm.out()).isEqualTo("no alarm was raised");
      assertThat(disarm.err()).contains("quorate alarm disarm --group big");
      assertThat(run(cluster, "alarm", "disarm", "--group=big").out()).contains("NOSPACE");
      assertThat(run(cluster, "alarm", "list").out()).isEqualTo("no alarm is raised");
      assertThat(run(cluster, "status").exit()).isZero();
    }
  }

  private static Ran run(Cluster cluster, String... arguments) throws Exception {
    var all = new ArrayList<>(List.of(arguments));
    all.add("--endpoints=" + cluster.endpoint(1));
    return Cluster.run(Cluster.quorate(all.toArray(String[]::new)));
  }

  private static String page(String endpoint, String path)
      throws IOException, InterruptedException {
    return Cluster.run(List.of("curl", "-s", "http://" + endpoint + path)).out();
  }

  // Other tasks

  @Test
  void rangesStreamAndHashesSurviveARestart() throws Exception {
    try (var cluster = Cluster.of(1, "stream", "--auto-compaction-retention=2s").startAll();
        var node = Node.at(cluster.endpoint(1))) {
      fill(node);
      var range = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
      var kv = KVGrpc.newBlockingStub(node.channel());
      var merged = RangeResponse.newBuilder();
      int messages = 0;
      for (var parts = kv.rangeStream(range); parts.hasNext(); messages++) {
        merged.mergeFrom(parts.next().getRangeResponse());
      }
      var whole = kv.range(range);
      assertThat(merged.build()).isEqualTo(whole);
      assertThat(messages).isGreaterThan(4);
      var sorted = range.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build();
      assertThatThrownBy(() -> kv.rangeStream(sorted).hasNext())
          .hasMessage("UNIMPLEMENTED: RangeStream does not support custom sort orders");
      var maintenance = MaintenanceGrpc.newBlockingStub(node.channel());
      var downgrade =
          DowngradeRequest.newBuilder()
              .setAction(DowngradeAction.VALIDATE)
              .setVersion("3.6")
              .build();
      assertThatThrownBy(() -> maintenance.downgrade(downgrade))
          .hasMessage("INVALID_ARGUMENT: etcdserver: invalid downgrade target version");
      Awaitility.await().atMost(PATIENCE).until(() -> node.compacted() == 502);
      int hash = maintenance.hash(HashRequest.getDefaultInstance()).getHash();
      assertThat(hash).isNotZero();
      cluster.kill(1);
      cluster.start(1);
      cluster.awaitReady(1);
      try (var again = Node.at(cluster.endpoint(1))) {
        assertThat(
                MaintenanceGrpc.newBlockingStub(again.channel())
                    .hash(HashRequest.getDefaultInstance())
                    .getHash())
            .isEqualTo(hash);
      }
    }
  }
}
