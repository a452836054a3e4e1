package io.quorate.simulation.workloads.users;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.node.Node;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.function.Consumer;

/// Simulates a user who owns a group, and calls like an unmodified etcd client, whose calls go to
/// that group by default. Sometimes the user names a group that belongs to others. The class checks
/// that each answer comes from the user's own group (U5).
final class OwnerSubject {
  static final ByteString KEY = ByteString.copyFromUtf8("owned/key");

  /// The key that root writes into a group after the user has lost that group.
  static final ByteString SECRET = ByteString.copyFromUtf8("owned/secret");

  private static final long MILLISECOND = 1_000_000;
  static final ByteString FROM = ByteString.copyFromUtf8("owned/");
  static final ByteString TO = ByteString.copyFromUtf8("owned0");

  private final String name;
  private final Credentials credentials;
  private final List<String> otherGroups;
  private final SimulatedCluster cluster;
  private final AuthCalls calls;
  private final Draw draw;

  /// Creates the client of one user.
  ///
  /// @param name the name of the group's owner, even if this client logs in as another user of the
  ///   same tenant
  OwnerSubject(
      String name,
      Credentials credentials,
      List<String> otherGroups,
      SimulatedCluster cluster,
      AuthCalls calls,
      Draw draw) {
    this.name = name;
    this.credentials = credentials;
    this.otherGroups = otherGroups;
    this.cluster = cluster;
    this.calls = calls;
    this.draw = draw;
  }

  /// Returns the name of a group that the user is given to own.
  static String homeOf(String user, int number) {
    return user + "-" + number;
  }

  /// Makes random calls up to the time `until`.
  void begin(long until) {
    var timeline = cluster.world.timeline();
    cluster.world.hosts().forEach(this::act);
    timeline.repeat(
        timeline.now(),
        until,
        () -> draw.delay(30 * MILLISECOND),
        () -> act(draw.pick(cluster.world.hosts())));
  }

  private void act(SimulatedHost host) {
    var group = draw.chance(0.8) ? null : draw.pick(otherGroups);
    var metadata = Rpc.Metadata.NONE.in(group).with(credentials);
    // Local reads go only to a node that knows that authentication is on, because any other node
    // serves its old data to anybody.
    var directory = cluster.machines.all(host).get(Node.DEFAULT_GROUP);
    boolean mayReadLocally = directory != null && directory.policy().isEnabled();
    switch (draw.below(mayReadLocally ? 6 : 3)) {
      case 0 ->
          call(
              host,
              "KV/Put",
              metadata,
              PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(name)),
              PutResponse.parser(),
              put -> checkOrigin(put.getHeader()));
      case 1 ->
          call(
              host,
              "Lease/LeaseGrant",
              metadata,
              LeaseGrantRequest.newBuilder().setTTL(2),
              LeaseGrantResponse.parser(),
              lease -> checkOrigin(lease.getHeader()));
      case 2 -> read(host, metadata, false);
      case 3, 4 -> read(host, metadata, true);
      default -> watch(host, metadata);
    }
  }

  private <T> void call(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite.Builder request,
      Parser<T> parser,
      Consumer<T> then) {
    calls.attemptAt(
        host,
        "etcdserverpb." + method,
        metadata,
        request,
        answer -> {
          if (answer.code() == 0) {
            then.accept(answer.as(parser));
          } else if (answer.error().equals(Failure.HOME_LOST.text())) {
            cluster.world.coverage().record("call for a lost home");
          }
        });
  }

  private void read(SimulatedHost host, Rpc.Metadata metadata, boolean isSerializable) {
    var range =
        RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setSerializable(isSerializable);
    call(
        host,
        "KV/Range",
        metadata,
        range,
        RangeResponse.parser(),
        response -> {
          checkOrigin(response.getHeader());
          response.getKvsList().forEach(this::see);
        });
  }

  private void watch(SimulatedHost host, Rpc.Metadata metadata) {
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(FROM).setRangeEnd(TO);
    calls.stream(
        host,
        "etcdserverpb.Watch/Watch",
        metadata,
        request,
        answer -> {
          var response = answer.as(WatchResponse.parser());
          checkOrigin(response.getHeader());
          response.getEventsList().forEach(event -> see(event.getKv()));
        });
  }

  /// Checks that an answer comes from one of the groups that this user has been given. An answer
  /// from a deleted group passes the check, because that group's name is no longer known.
  private void checkOrigin(ResponseHeader header) {
    int number = header.getGroup() == 0 ? Node.DEFAULT_GROUP : header.getGroup();
    for (var store : cluster.stores(GroupEntry.DEFAULT)) {
      var group = store.groups().nameOf(number);
      check(
          group == null || group.startsWith(name + "-"),
          "U5",
          "the group %s answers a call of %s",
          group,
          name);
    }
    cluster.world.coverage().record("call of an owner");
  }

  private void see(KeyValue kv) {
    check(
        !kv.getKey().equals(SECRET),
        "U2",
        "%s sees a write from after the loss of its right",
        name);
    check(
        kv.getValue().toStringUtf8().equals(name),
        "U5",
        "%s sees a write of %s",
        name,
        kv.getValue().toStringUtf8());
  }
}
