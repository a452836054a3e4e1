package io.quorate.bench.systems;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.connection.Headers;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// An application with a connection of its own. In Quorate it owns a group, and in a shared etcd a
/// prefix. It uses the keys below its name in both.
public final class Tenant implements AutoCloseable {
  /// The number of objects that [#fill] puts.
  public static final int OBJECTS = 1_000;

  /// The value of each object that [#fill] puts.
  public static final ByteString OBJECT = random(3_000);

  private static final String ROOT = "root";
  private static final String PASSWORD = "secret";
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /// The event loop of the tenant's connection. Each tenant has its own thread, so that a quiet
  /// tenant does not wait for the responses to another's flood.
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("tenant", /* daemon= */ true), NioIoHandler.newFactory());

  private final String name;
  private final ManagedChannel connection;
  private Channel channel;

  /// Connects a tenant to a node, without logging in.
  public Tenant(String name, String address) {
    this.name = name;
    connection =
        NettyChannelBuilder.forTarget(address)
            .usePlaintext()
            .eventLoopGroup(loop)
            .channelType(NioSocketChannel.class)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .directExecutor()
            .build();
    channel = connection;
  }

  /// Turns authentication on, and adds the users with their groups or prefixes.
  public static void admit(Contender contender, List<String> names)
      throws IOException, InterruptedException {
    try (var root = new Tenant(ROOT, contender.addresses().get(contender.awaitLeader()))) {
      root.addUserWithRole(ROOT);
      AuthGrpc.newBlockingStub(root.channel).authEnable(AuthEnableRequest.getDefaultInstance());
      root.logIn();
      for (var name : names) {
        if (contender.system.isEtcd()) {
          root.grantPrefix(name);
        } else {
          root.grantGroup(name);
        }
      }
    }
  }

  private void addUser(String user) {
    AuthGrpc.newBlockingStub(channel)
        .userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build());
  }

  private void addUserWithRole(String user) {
    var auth = AuthGrpc.newBlockingStub(channel);
    addUser(user);
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
  }

  private void grantPrefix(String user) {
    addUserWithRole(user);
    var request = AuthRoleGrantPermissionRequest.newBuilder().setName(user);
    request
        .getPermBuilder()
        .setPermType(Permission.Type.READWRITE)
        .setKey(ByteString.copyFromUtf8(user + "/"))
        .setRangeEnd(ByteString.copyFromUtf8(user + "0"));
    AuthGrpc.newBlockingStub(channel).roleGrantPermission(request.build());
  }

  private void grantGroup(String user) {
    addUser(user);
    var request = CreateGroupRequest.newBuilder().setName(user);
    request.getSettingsBuilder().setOwner(user);
    GroupsGrpc.newBlockingStub(channel).create(request.build());
  }

  public CompletableFuture<AuthenticateResponse> authenticate() {
    return call(
        connection,
        AuthGrpc.getAuthenticateMethod(),
        AuthenticateRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
  }

  public Tenant logIn() {
    channel = with(connection, Headers.TOKEN, authenticate().join().getToken());
    return this;
  }

  private static Channel with(Channel channel, String key, String value) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static <Q, R> CompletableFuture<R> call(
      Channel through, MethodDescriptor<Q, R> method, Q request) {
    return call(through, method, request, PATIENCE);
  }

  private static <Q, R> CompletableFuture<R> call(
      Channel through, MethodDescriptor<Q, R> method, Q request, Duration deadline) {
    var answer = new CompletableFuture<R>();
    var options = CallOptions.DEFAULT.withDeadlineAfter(deadline);
    ClientCalls.asyncUnaryCall(
        through.newCall(method, options),
        request,
        observer(answer::complete, answer::completeExceptionally));
    return answer;
  }

  private static <R> StreamObserver<R> observer(
      Consumer<R> onResponse, Consumer<Throwable> onFailure) {
    return new StreamObserver<>() {
      @Override
      public void onNext(R response) {
        onResponse.accept(response);
      }

      @Override
      public void onError(Throwable why) {
        onFailure.accept(why);
      }

      @Override
      public void onCompleted() {}
    };
  }

  private ByteString key(Object suffix) {
    return ByteString.copyFromUtf8(name + "/" + suffix);
  }

  public CompletableFuture<PutResponse> put(Object suffix, ByteString value) {
    return call(
        channel,
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(key(suffix)).setValue(value).build());
  }

  /// Puts a value in a session that never acknowledges its answers, so that the store has to keep
  /// them. Each stored answer contains the previous value.
  public CompletableFuture<PutResponse> putNumbered(String session, int number, ByteString value) {
    var request = PutRequest.newBuilder().setKey(key("numbered")).setValue(value).setPrevKv(true);
    return call(
        with(channel, Headers.SESSION, session + "/" + number + "/0"),
        KVGrpc.getPutMethod(),
        request.build());
  }

  public CompletableFuture<OpenSessionResponse> openSession() {
    return grant(600)
        .thenCompose(lease ->
            call(
                channel,
                SessionsGrpc.getOpenMethod(),
                OpenSessionRequest.newBuilder().setLeaseId(lease.getID()).build()));
  }

  /// Revokes all leases of the tenant's group, which ends their sessions.
  public void revokeLeases() {
    var leases = LeaseGrpc.newBlockingStub(channel);
    for (var lease : leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      try {
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
          // A lease that is not found is ignored, because it may have expired meanwhile.
          throw e;
        }
      }
    }
  }

  public static ByteString random(int length) {
    var bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /// Puts the [#OBJECTS], and goes on putting and listing them for a time.
  public void fill(Duration warmUp) throws InterruptedException {
    var isWarming = Generator.during(warmUp);
    new Generator(64).run(number -> number < OBJECTS, number -> () -> put(number, OBJECT));
    new Generator(64)
        .run(
            isWarming,
            number -> () -> number % 2 == 0 ? put(number / 2 % OBJECTS, OBJECT) : list(10));
  }

  private RangeRequest.Builder first(int keys) {
    return RangeRequest.newBuilder()
        .setKey(key(""))
        .setRangeEnd(ByteString.copyFromUtf8(name + "0"))
        .setLimit(keys);
  }

  /// Lists the tenant's first keys. The result fails unless exactly `keys` keys are returned.
  public CompletableFuture<Void> list(int keys) {
    return list(keys, PATIENCE);
  }

  public CompletableFuture<Void> list(int keys, Duration deadline) {
    return call(channel, KVGrpc.getRangeMethod(), first(keys).build(), deadline)
        .thenAccept(list -> Dataset.expect("listed keys", keys, list.getKvsCount()));
  }

  /// Sends a transaction with the most operations that are allowed. For each of its reads, each
  /// replica has to sort a ninth of the keys. If each read sorted all keys, the transaction would
  /// not end within a call's timeout on a busy node.
  public CompletableFuture<TxnResponse> putWithSortedReads() {
    var request = TxnRequest.newBuilder();
    for (int i = 0; i < 127; i++) {
      request
          .addSuccessBuilder()
          .setRequestRange(
              first(1)
                  .setKey(key(1))
                  .setRangeEnd(key(2))
                  .setSortTarget(RangeRequest.SortTarget.VALUE));
    }
    request.addSuccessBuilder().getRequestPutBuilder().setKey(key("sorted"));
    return call(channel, KVGrpc.getTxnMethod(), request.build());
  }

  public CompletableFuture<LeaseGrantResponse> grant(int seconds) {
    return call(
        channel,
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(seconds).build());
  }

  /// Grants a lease, and returns an action that renews it once.
  ///
  /// @param onLoss runs if the lease has expired, or if its stream has failed
  public Runnable lease(int seconds, Runnable onLoss) {
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(grant(seconds).join().getID()).build();
    var stream =
        LeaseGrpc.newStub(channel)
            .leaseKeepAlive(
                observer(
                    response -> {
                      if (response.getTTL() <= 0) {
                        onLoss.run();
                      }
                    },
                    _ -> onLoss.run()));
    return () -> stream.onNext(renewal);
  }

  /// Creates watchers of one key, and waits until all exist. They end with the connection.
  public Watchers watch(Object suffix, int streams, int perStream) throws InterruptedException {
    var watchers = new Watchers();
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(key(suffix));
    for (int i = 0; i < streams; i++) {
      var stream = WatchGrpc.newStub(channel).watch(watchers);
      for (int j = 0; j < perStream; j++) {
        stream.onNext(request.build());
      }
    }
    watchers.awaitCreated(streams * perStream);
    return watchers;
  }

  @Override
  public void close() {
    connection.shutdownNow();
    var _ = loop.shutdownGracefully();
  }
}
