package io.quorate.simulation.workloads.users;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client that loses its rights and keeps calling. It checks the invariants of users and roles
/// (U1 to U3). In each group, it uses the keys that begin with its name.
final class AuthSubject {
  private static final long MILLISECOND = 1_000_000;

  /// The group that holds this client's lease and session, and that coordinates its transactions.
  private static final String HOME = "a";

  private final String name;
  private final @Nullable String token;
  private final SimulatedCluster cluster;
  private final AuthCalls calls;
  private final Draw draw;

  /// The revision of each group at the moment when the revocation of the client's right was
  /// answered.
  private final Map<String, Long> limits = new TreeMap<>();

  /// The numbers of this client's transactions that each group had prepared at that moment.
  private final Map<String, Set<String>> prepared = new TreeMap<>();

  private boolean mayBeDenied;
  private long lease;
  private @Nullable SessionId session;
  private long commits;

  /// Creates a client with the given user name.
  ///
  /// @param token the client's token, or null for a client of a cluster without authentication
  AuthSubject(
      String name, @Nullable String token, SimulatedCluster cluster, AuthCalls calls, Draw draw) {
    this.name = name;
    this.token = token;
    this.cluster = cluster;
    this.calls = calls;
    this.draw = draw;
  }

  static ByteString key(String name, String suffix) {
    return ByteString.copyFromUtf8(name + suffix);
  }

  /// Returns the key that root writes after this client has lost its right, and that the client
  /// must therefore never see.
  ByteString secret() {
    return key(name, "/secret");
  }

  /// Makes random calls up to the time `until`.
  void begin(long until) {
    SimulatedCluster.GROUPS.forEach(
        group -> cluster.world.hosts().forEach(host -> watch(host, group)));
    takeLease();
    var timeline = cluster.world.timeline();
    timeline.repeat(timeline.now(), until, () -> draw.delay(30 * MILLISECOND), this::act);
  }

  /// Notes that root has begun to revoke this client's rights, so that its calls may be denied from
  /// now on.
  void onThreat() {
    mayBeDenied = true;
  }

  /// Notes that the revocation of this client's right in a group has been answered, and records the
  /// group's revision at that moment.
  void onForbidden(String group) {
    long newest = 0;
    var numbers = new TreeSet<String>();
    for (var host : cluster.world.hosts()) {
      var store = cluster.machines.all(host).get(cluster.numberOf(group));
      if (store != null) {
        newest = Math.max(newest, store.revision());
        store.transactions().holding().stream()
            .filter(held -> session != null && held.id().session() == session.number())
            .forEach(held -> numbers.add(String.valueOf(held.id().number())));
      }
    }
    prepared.put(group, numbers);
    limits.put(group, newest);
    cluster.world.coverage().record("right lost");
  }

  private void act() {
    var group = draw.pick(SimulatedCluster.GROUPS);
    switch (draw.below(8)) {
      case 0, 1, 2 -> call("etcdserverpb.KV/Put", group, put("/put"), _ -> {});
      case 3, 4 -> read(group);
      case 5 -> commit();
      case 6 -> renew();
      default -> watch(draw.pick(cluster.world.hosts()), group);
    }
  }

  private PutRequest.Builder put(String suffix) {
    return PutRequest.newBuilder().setKey(key(name, suffix));
  }

  private void call(
      String method, String group, MessageLite.Builder request, Consumer<AuthCalls.Answer> done) {
    call(method, AuthCalls.metadata(token, group, null), request, done);
  }

  private void call(
      String method,
      Rpc.Metadata metadata,
      MessageLite.Builder request,
      Consumer<AuthCalls.Answer> done) {
    calls.attempt(
        method,
        metadata,
        request,
        answer -> {
          check(
              mayBeDenied || !answer.isDenied(),
              "U3",
              "%s of %s is denied: %s",
              method,
              name,
              answer.error());
          if (answer.code() == 0) {
            done.accept(answer);
          }
        });
  }

  private void read(String group) {
    var range =
        RangeRequest.newBuilder()
            .setKey(key(name, "/"))
            .setRangeEnd(key(name, "0"))
            .setSerializable(draw.chance(0.7));
    call(
        "etcdserverpb.KV/Range",
        group,
        range,
        answer ->
            answer.as(RangeResponse.parser()).getKvsList().forEach(kv -> see(group, kv.getKey())));
  }

  private void see(String group, ByteString key) {
    check(
        !key.equals(secret()),
        "U2",
        "%s sees a write in group %s from after the loss of its right",
        name,
        group);
  }

  private void watch(SimulatedHost host, String group) {
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(key(name, "/s")).setRangeEnd(key(name, "0"));
    stream(
        host,
        "etcdserverpb.Watch/Watch",
        group,
        request,
        answer ->
            answer
                .as(WatchResponse.parser())
                .getEventsList()
                .forEach(event -> see(group, event.getKv().getKey())));
  }

  private void takeLease() {
    call(
        "etcdserverpb.Lease/LeaseGrant",
        HOME,
        LeaseGrantRequest.newBuilder().setTTL(600),
        granted -> {
          long id = granted.as(LeaseGrantResponse.parser()).getID();
          call("etcdserverpb.KV/Put", HOME, put("/leased").setLease(id), _ -> lease = id);
          call(
              "quorate.v1.Sessions/Open",
              HOME,
              OpenSessionRequest.newBuilder().setLeaseId(id),
              opened ->
                  session = SessionId.parse(opened.as(OpenSessionResponse.parser()).getSession()));
        });
  }

  private void renew() {
    boolean isForbidden = limits.containsKey(HOME);
    if (lease != 0) {
      stream(
          draw.pick(cluster.world.hosts()),
          "etcdserverpb.Lease/LeaseKeepAlive",
          HOME,
          LeaseKeepAliveRequest.newBuilder().setID(lease),
          _ -> check(!isForbidden, "U1", "%s renews a lease after the loss of its right", name));
    }
  }

  /// Commits a transaction across two groups. It writes its number, because a transaction that a
  /// group has prepared may still finish there after the right is lost.
  private void commit() {
    if (session != null) {
      var request = CommitRequest.newBuilder();
      commits++;
      var put = put("/committed").setValue(ByteString.copyFromUtf8(String.valueOf(commits)));
      request.addPartsBuilder().setGroup(HOME).addWritesBuilder().setRequestPut(put);
      request.addPartsBuilder().setGroup("b").addWritesBuilder().setRequestPut(put);
      var sequence = SessionId.Sequence.of(session, commits, Math.max(0, commits - 100));
      call(
          "quorate.v1.Transactions/Commit",
          AuthCalls.metadata(token, HOME, sequence),
          request,
          _ -> {});
    }
  }

  private void stream(
      SimulatedHost host,
      String method,
      String group,
      MessageLite.Builder first,
      Consumer<AuthCalls.Answer> onResponse) {
    calls.stream(host, method, AuthCalls.metadata(token, group, null), first, onResponse);
  }

  /// Checks that no write of this client has taken effect after the client lost its right.
  ///
  /// @param content all keys at the end, by group
  void verify(Map<String, RangeResponse> content) {
    var checked =
        Stream.of("/put", "/leased", "/committed").map(suffix -> key(name, suffix)).toList();
    limits.forEach((group, limit) -> {
      for (var kv : requireNonNull(content.get(group)).getKvsList()) {
        check(
            !checked.contains(kv.getKey())
                || kv.getModRevision() <= limit
                || requireNonNull(prepared.get(group)).contains(kv.getValue().toStringUtf8()),
            "U1",
            "%s was written in group %s at revision %s, but the right was lost at %s",
            kv.getKey().toStringUtf8(),
            group,
            kv.getModRevision(),
            limit);
      }
    });
  }
}
