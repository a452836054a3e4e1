package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.KeyRange;
import io.quorate.client.Permission;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Node;
import io.quorate.system.WatchCall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores snapshots that the real etcd has written, and compares the result with that etcd.
class EtcdSnapshotIT {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final List<Long> LEASES = List.of(7L, -9L, Long.MAX_VALUE);
  private static final Permission READ_KEYS =
      new Permission(Permission.Access.READ, KeyRange.prefix("key/"));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredClusterAnswersAsEtcd(boolean isOld) throws Exception {
    var name = isOld ? "import-old" : "import-new";
    try (var etcd = new Etcd(name + "-etcd", isOld ? EtcdTools.etcdOfDebian() : EtcdTools.etcd());
        var cluster = Cluster.of(1, name);
        var original = Node.at(etcd.endpoint())) {
      var random = new Random(isOld ? 1 : 2);
      for (long lease : LEASES) {
        leases(original)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
      }
      write(original, random, 60);
      long compacted = revision(original) - 20;
      compact(original, compacted);
      write(original, random, 40);
      long newest = revision(original);
      addUsers(etcd);
      var file = save(etcd, cluster, "--user=root:secret");
      Cluster.run(EtcdTools.etcdctl(etcd.endpoint(), "--user=root:secret", "auth", "disable"))
          .success();

      var status =
          JsonParser.parseString(
                  quorate("snapshot", "status", file.toString(), "-o=json").success())
              .getAsJsonObject();
      assertThat(status.get("revision").getAsLong()).isEqualTo(newest);
      assertThat(status.get("compactRevision").getAsLong()).isEqualTo(compacted);
      restore(cluster, file).success();
      cluster.startAll();
      checkUsersAndDisableAuth(cluster.endpoint(1));

      try (var restored = Node.at(cluster.endpoint(1))) {
        // Patroni compares terms only within one cluster id.
        assertThat(restored.status().getHeader().getClusterId())
            .isNotEqualTo(original.status().getHeader().getClusterId());
        compare(original, restored, compacted);
        for (var node : List.of(original, restored)) {
          write(node, new Random(3), 30);
          leases(node).leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build());
          compact(node, newest - 20);
        }
        compare(original, restored, newest - 20);
      }
    }
  }

  @Test
  void copyOfTheDatabaseNeedsAFlagAndDamageIsRefused() throws Exception {
    try (var etcd = new Etcd("import-copy-etcd");
        var cluster = Cluster.of(1, "import-copy");
        var original = Node.at(etcd.endpoint())) {
      long revision = original.put("key", "value");
      var file = save(etcd, cluster); // makes etcd commit its writes
      var bytes = Files.readAllBytes(file);
      var bad = file.resolveSibling("bad.db");
      refuses(cluster, Files.write(bad, Arrays.copyOf(bytes, bytes.length / 2)), "incomplete");
      refuses(cluster, Files.write(bad, Arrays.copyOf(bytes, bytes.length - 1)), "incomplete");
      bytes[bytes.length - 40] ^= 1;
      refuses(cluster, Files.write(bad, bytes), "SHA-256 checksum does not match");
      etcd.kill();
      refuses(cluster, etcd.database(), "--skip-hash-check");

      restore(
              cluster,
              etcd.database(),
              "--skip-hash-check",
              "--bump-revision=100",
              "--mark-compacted")
          .success();
      try (var restored = Node.at(cluster.startAll().endpoint(1))) {
        assertThat(restored.get("key").getKvs(0).getModRevision()).isEqualTo(revision);
        assertThat(restored.put("key", "next")).isEqualTo(revision + 101);
        assertThatThrownBy(() -> at(restored, revision)).hasMessageContaining("compacted");
      }
    }
  }

  private static void addUsers(Etcd etcd) {
    try (var client = QuorateClient.connect(etcd.endpoint())) {
      var auth = client.auth();
      auth.addUser("root", "secret");
      auth.grantRole("root", "root");
      auth.addRole("reader");
      auth.grantPermission("reader", READ_KEYS.access(), READ_KEYS.range());
      auth.addUser("änn", "pässword");
      auth.grantRole("änn", "reader");
      auth.addUserWithoutPassword("certified");
      auth.enable();
    }
  }

  private static void checkUsersAndDisableAuth(String endpoint) {
    var builder = QuorateClient.builder().endpoints(endpoint);
    try (var nobody = builder.build();
        var reader = builder.user("änn", "pässword").build();
        var certified = builder.user("certified", "").build();
        var root = builder.user("root", "secret").build()) {
      assertThatThrownBy(() -> nobody.get("key/1")).hasMessageContaining("user name is empty");
      assertThatThrownBy(() -> certified.get("key/1")).hasMessageContaining("no password user");
      assertThat(reader.get(Query.of(READ_KEYS.range())).count()).isPositive();
      assertThatThrownBy(() -> reader.put("key/1", "")).hasMessageContaining("permission denied");
      assertThat(root.auth().users()).containsExactly("certified", "root", "änn");
      assertThat(root.auth().permissionsOf("reader")).containsExactly(READ_KEYS);
      root.auth().disable();
    }
  }

  private static void refuses(Cluster cluster, Path file, String reason) throws Exception {
    var ran = restore(cluster, file);
    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err()).hasLineCount(1).contains(reason);
    assertThat(cluster.data(1)).doesNotExist();
  }

  private static void compare(Node original, Node restored, long compacted) throws Exception {
    long newest = revision(original);
    assertThat(revision(restored)).isEqualTo(newest);
    for (long revision = compacted; revision <= newest; revision++) {
      assertThat(at(restored, revision)).as("at %s", revision).isEqualTo(at(original, revision));
    }
    assertThatThrownBy(() -> at(restored, compacted - 1)).hasMessageContaining("compacted");
    assertThat(events(restored, compacted + 1, newest))
        .isNotEmpty()
        .isEqualTo(events(original, compacted + 1, newest));
    for (long lease : LEASES) {
      var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
      var expected = leases(original).leaseTimeToLive(request);
      var actual = leases(restored).leaseTimeToLive(request);
      assertThat(actual.getGrantedTTL()).isEqualTo(expected.getGrantedTTL());
      assertThat(actual.getKeysList()).containsExactlyInAnyOrderElementsOf(expected.getKeysList());
    }
  }

  /// Puts, deletes and transactions. Some keys contain zeros, and some values fill many pages.
  private static void write(Node node, Random random, int count) {
    for (int i = 0; i < count; i++) {
      int first = random.nextInt(40);
      var txn = TxnRequest.newBuilder();
      if (random.nextInt(6) == 0) {
        var delete = DeleteRangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(first + 3));
        txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete));
        first += 3;
      }
      for (int more = random.nextInt(3); more >= 0; more--) {
        var value = new byte[random.nextInt(random.nextInt(30) == 0 ? 40_000 : 200)];
        random.nextBytes(value);
        var put =
            PutRequest.newBuilder().setKey(key(first + more)).setValue(ByteString.copyFrom(value));
        put.setLease(random.nextBoolean() ? 0 : LEASES.get(random.nextInt(LEASES.size())));
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      keys(node).txn(txn.build());
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key/" + (100 + number) + (number % 5 == 0 ? "\0é" : ""));
  }

  private static long revision(Node node) {
    return node.get("x").getHeader().getRevision();
  }

  private static List<KeyValue> at(Node node, long revision) {
    var request = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision);
    return keys(node).range(request.build()).getKvsList();
  }

  private static List<Event> events(Node node, long from, long to) throws InterruptedException {
    var events = new ArrayList<Event>();
    try (var watch = WatchCall.open(node)) {
      watch.create(WatchCall.prefix("key/").setStartRevision(from).setPrevKv(true));
      while (events.isEmpty() || events.getLast().getKv().getModRevision() < to) {
        events.addAll(watch.next().getEventsList());
      }
    }
    return events;
  }

  private static void compact(Node node, long revision) {
    keys(node)
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  private static KVGrpc.KVBlockingStub keys(Node node) {
    return KVGrpc.newBlockingStub(node.channel());
  }

  private static LeaseGrpc.LeaseBlockingStub leases(Node node) {
    return LeaseGrpc.newBlockingStub(node.channel());
  }

  private static Path save(Etcd etcd, Cluster cluster, String... more) throws Exception {
    var file = cluster.data(1).resolveSibling("etcd.db");
    var save = EtcdTools.etcdctl(etcd.endpoint(), "snapshot", "save", file.toString());
    save.command().addAll(List.of(more));
    Cluster.run(save).success();
    return file;
  }

  private static Cluster.Ran restore(Cluster cluster, Path file, String... more) throws Exception {
    var command = Cluster.quorate("snapshot", "restore", file.toString());
    cluster.flags(1).stream()
        .filter(flag -> flag.matches("--(name|data-dir|initial-).*"))
        .forEach(command::add);
    command.addAll(List.of(more));
    return Cluster.run(command);
  }

  private static Cluster.Ran quorate(String... arguments) throws Exception {
    return Cluster.run(Cluster.quorate(arguments));
  }
}
