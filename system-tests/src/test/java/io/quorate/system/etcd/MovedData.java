package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.quorate.system.Node;
import io.quorate.system.WatchCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Writes random data and users, and compares them after a move between etcd and Quorate.
final class MovedData {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  static final List<Long> LEASES = List.of(7L, -9L, Long.MAX_VALUE);
  private static final Permission READ_KEYS =
      new Permission(Permission.Access.READ, KeyRange.prefix("key/"));

  private MovedData() {}

  static void grantLeases(Node node) {
    for (long lease : LEASES) {
      leases(node).leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
    }
  }

  /// Grants the leases, and writes a history whose first part is compacted.
  ///
  /// @return the compacted revision
  static long fill(Node node, Random random) {
    grantLeases(node);
    write(node, random, 60);
    long compacted = revision(node) - 20;
    compact(node, compacted);
    write(node, random, 40);
    return compacted;
  }

  /// Compares two stores, and again after the same writes, revocation and compaction.
  static void compareAndContinue(Node original, Node restored, long compacted) throws Exception {
    compare(original, restored, compacted);
    long next = revision(original) - 20;
    for (var node : List.of(original, restored)) {
      write(node, new Random(3), 30);
      leases(node).leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build());
      compact(node, next);
    }
    compare(original, restored, next);
  }

  static void addUsers(String endpoint) {
    try (var client = QuorateClient.connect(endpoint)) {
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

  static void checkUsersAndDisableAuth(String endpoint) {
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

  static void compare(Node original, Node restored, long compacted) throws Exception {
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
  static void write(Node node, Random random, int count) {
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

  static long revision(Node node) {
    return node.get("x").getHeader().getRevision();
  }

  static List<KeyValue> at(Node node, long revision) {
    var request = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision);
    return keys(node).range(request.build()).getKvsList();
  }

  static List<Event> events(Node node, long from, long to) throws InterruptedException {
    var events = new ArrayList<Event>();
    try (var watch = WatchCall.open(node)) {
      watch.create(WatchCall.prefix("key/").setStartRevision(from).setPrevKv(true));
      while (events.isEmpty() || events.getLast().getKv().getModRevision() < to) {
        events.addAll(watch.next().getEventsList());
      }
    }
    return events;
  }

  static void compact(Node node, long revision) {
    keys(node)
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  static KVGrpc.KVBlockingStub keys(Node node) {
    return KVGrpc.newBlockingStub(node.channel());
  }

  static LeaseGrpc.LeaseBlockingStub leases(Node node) {
    return LeaseGrpc.newBlockingStub(node.channel());
  }
}
