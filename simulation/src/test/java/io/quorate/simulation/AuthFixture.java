package io.quorate.simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.simulation.Scenario.SECOND;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.auth.Permission;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.workloads.AuthCalls;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/// Three nodes with the groups `default` and `other`, and with authentication.
abstract class AuthFixture extends GroupFixture {
  static final String DEFAULT = GroupEntry.DEFAULT;
  static final String OTHER = ExtremeRequest.GROUP;
  static final String ALLOWED = "allowed";
  static final String DENIED = "7 etcdserver: permission denied";
  static final String INVALID_TOKEN = "16 etcdserver: invalid auth token";
  static final String AUTH = "etcdserverpb.Auth/";

  /// A client at one node, in one group.
  final class Client {
    final int node;
    final Rpc.Metadata metadata;

    Client(int node, Rpc.Metadata metadata) {
      this.node = node;
      this.metadata = metadata;
    }

    Client at(int other) {
      return new Client(other, metadata);
    }

    Client in(String group) {
      return new Client(node, metadata.in(group));
    }

    Client numbered(String session, long number) {
      var sequence = SessionId.Sequence.of(SessionId.parse(session), number, 0);
      return new Client(
          node,
          new Rpc.Metadata(false, null, sequence, metadata.group()).with(metadata.credentials()));
    }

    <T> PendingCall<T> begin(String method, MessageLite.Builder request, Parser<T> parser) {
      return PendingCall.of(scenario, world.host(node), method, metadata, request.build(), parser);
    }

    <T> T get(String method, MessageLite.Builder request, Parser<T> parser) {
      return done(begin(method, request, parser));
    }

    /// The error of a call, or [#ALLOWED].
    String tries(String method, MessageLite.Builder request) {
      return outcome(begin(method, request, Empty.parser()));
    }

    void does(String method, MessageLite.Builder request) {
      assertThat(tries(method, request)).isEqualTo(ALLOWED);
    }

    String puts(String key) {
      return tries("etcdserverpb.KV/Put", put(key));
    }

    String reads(String key, String end) {
      return tries("etcdserverpb.KV/Range", range(key, end));
    }

    long lease() {
      return get(
              "etcdserverpb.Lease/LeaseGrant",
              LeaseGrantRequest.newBuilder().setTTL(600),
              LeaseGrantResponse.parser())
          .getID();
    }

    String session(long lease) {
      return get(
              "quorate.v1.Sessions/Open",
              OpenSessionRequest.newBuilder().setLeaseId(lease),
              OpenSessionResponse.parser())
          .getSession();
    }

    OpenStream open(String method, Bytes first) {
      var stream = new OpenStream();
      var call =
          new ServedCall(method, metadata, stream.responses::add, status -> stream.end = status);
      world.host(node).onLoop(() -> call.onRequest(scenario.services(world.host(node)), first));
      world.run(SECOND / 4);
      return stream;
    }

    OpenStream open(String method, MessageLite.Builder first) {
      return open(method, Bytes.of(first.build().toByteArray()));
    }

    OpenStream watch(String key, String end) {
      var request = WatchRequest.newBuilder();
      request.getCreateRequestBuilder().setKey(copyFromUtf8(key)).setRangeEnd(copyFromUtf8(end));
      return open("etcdserverpb.Watch/Watch", request);
    }

    String renews(long lease) {
      return open(
              "etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(lease))
          .outcome();
    }
  }

  static final class OpenStream {
    final List<Bytes> responses = new ArrayList<>();
    @Nullable Status end;

    /// The error that has ended it, or [#ALLOWED].
    String outcome() {
      return end == null || end.isOk()
          ? ALLOWED
          : end.getCode().value() + " " + end.getDescription();
    }

    private Stream<WatchResponse> ofWatch() {
      return responses.stream()
          .map(each -> new AuthCalls.Answer(0, "", each).as(WatchResponse.parser()));
    }

    List<String> eventKeys() {
      return ofWatch()
          .flatMap(each -> each.getEventsList().stream())
          .map(event -> event.getKv().getKey().toStringUtf8())
          .toList();
    }

    List<String> cancelReasons() {
      return ofWatch()
          .filter(WatchResponse::getCanceled)
          .map(WatchResponse::getCancelReason)
          .toList();
    }
  }

  final Client anonymous = new Client(0, Rpc.Metadata.NONE);
  Client root = anonymous;

  AuthFixture() {
    this(Scenario.ofThree(Raft.PROTOCOL));
  }

  AuthFixture(Scenario scenario) {
    super(scenario);
  }

  @BeforeEach
  void addRoot() {
    create(0, OTHER, "paxos");
    addUser("root");
    root.does(
        AUTH + "UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root"));
  }

  void enable() {
    root.does(AUTH + "AuthEnable", AuthEnableRequest.newBuilder());
    root = logIn("root");
  }

  String outcome(PendingCall<?> call) {
    world.runUntil(call::isAnswered, SECOND / 200, 20 * SECOND);
    assertThat(call.isAnswered()).as("answered").isTrue();
    return requireNonNullElse(call.error(), ALLOWED);
  }

  /// The password is the name.
  void addUser(String name) {
    root.does(AUTH + "UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(name));
  }

  /// Adds a user and a role of the same name without permissions, and logs in.
  Client user(String name) {
    addUser(name);
    root.does(AUTH + "RoleAdd", AuthRoleAddRequest.newBuilder().setName(name));
    root.does(
        AUTH + "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name));
    return logIn(name);
  }

  /// A user who may read and write the keys under `NAME/` in both groups.
  Client owner(String name) {
    var client = user(name);
    grant(name, DEFAULT, Permission.Type.READWRITE, name + "/", name + "0");
    grant(name, OTHER, Permission.Type.READWRITE, name + "/", name + "0");
    return client;
  }

  /// Adds a user whose home is a group that exists, and logs in.
  Client settle(String name, String group) {
    addUser(name);
    assertThat(configure(group, GroupSettings.newBuilder().setOwner(name))).isEqualTo(ALLOWED);
    return logIn(name);
  }

  String configure(String group, GroupSettings.Builder settings) {
    return root.tries(
        "quorate.v1.Groups/Configure",
        ConfigureGroupRequest.newBuilder().setName(group).setSettings(settings));
  }

  Client logIn(String name) {
    var request = AuthenticateRequest.newBuilder().setName(name).setPassword(name);
    var token =
        anonymous.get(AUTH + "Authenticate", request, AuthenticateResponse.parser()).getToken();
    return new Client(0, Rpc.Metadata.NONE.with(new Credentials(token, null, "")));
  }

  void grant(String role, String group, Permission.Type type, String key, String end) {
    var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role);
    request
        .getPermBuilder()
        .setPermType(type)
        .setKey(copyFromUtf8(key))
        .setRangeEnd(copyFromUtf8(end));
    root.in(group).does(AUTH + "RoleGrantPermission", request);
  }

  void deleteRole(String name) {
    root.does(AUTH + "RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole(name));
  }

  static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key));
  }

  static RangeRequest.Builder range(String key, String end) {
    return RangeRequest.newBuilder().setKey(copyFromUtf8(key)).setRangeEnd(copyFromUtf8(end));
  }
}
