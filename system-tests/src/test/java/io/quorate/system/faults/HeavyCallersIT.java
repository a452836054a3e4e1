package io.quorate.system.faults;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.auth.Permission;
import io.quorate.base.Bytes;
import io.quorate.server.gateway.Routes;
import io.quorate.server.rpc.BytesMarshaller;
import io.quorate.simulation.workloads.HeavyRequest;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// No caller stops a node with a heap of 128 MiB, through gRPC or JSON. Authentication is on.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HeavyCallersIT {
  private static final String NO_USER = "";
  private static final String AUTH = "etcdserverpb.Auth/";
  private static final String TXN = "etcdserverpb.KV/Txn";

  /// @param response the first one; empty after an error
  private record Answer(Status status, Bytes response) {}

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Cluster cluster = Cluster.of(1, "heavy-callers");
  private final Node node = Node.at(cluster.endpoint(1));
  private String user = NO_USER;

  HeavyCallersIT() throws Exception {}

  @BeforeAll
  void start() throws Exception {
    var program = new ArrayList<>(List.of("env", "QUORATE_JAVA_OPTS=-Xmx128m"));
    program.addAll(Cluster.quorate("server"));
    cluster.useProgram(1, program);
    cluster.startAll();
    for (var name : List.of("root", "user")) {
      does(
          NO_USER,
          AUTH + "UserAdd",
          AuthUserAddRequest.newBuilder().setName(name).setPassword(name));
      does(NO_USER, AUTH + "RoleAdd", AuthRoleAddRequest.newBuilder().setName(name));
      does(
          NO_USER,
          AUTH + "UserGrantRole",
          AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name));
    }
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("user");
    grant
        .getPermBuilder()
        .setPermType(Permission.Type.READWRITE)
        .setKey(copyFromUtf8(HeavyRequest.PREFIX))
        .setRangeEnd(copyFromUtf8("user0"));
    does(NO_USER, AUTH + "RoleGrantPermission", grant);
    does(NO_USER, AUTH + "AuthEnable", AuthEnableRequest.newBuilder());
    var login = AuthenticateRequest.newBuilder().setName("user").setPassword("user");
    user =
        AuthenticateResponse.parseFrom(does(NO_USER, AUTH + "Authenticate", login).asByteBuffer())
            .getToken();
  }

  @AfterEach
  void nodeStillServes() throws Exception {
    assertThat(cluster.isUp(1)).as(cluster.log(1)).isTrue();
    does(user, "etcdserverpb.KV/Put", PutRequest.newBuilder().setKey(copyFromUtf8("user/probe")));
  }

  @AfterAll
  void stop() {
    http.shutdownNow();
    node.close();
    cluster.close();
  }

  private Bytes does(String token, String method, MessageLite.Builder request) throws Exception {
    var answer = call(token, method, Bytes.of(request.build().toByteArray())).get();
    assertThat(answer.status().isOk()).as("%s", answer).isTrue();
    return answer.response();
  }

  /// Makes a call, and cancels it after its first response.
  private CompletableFuture<Answer> call(String token, String method, Bytes request) {
    var descriptor =
        MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
            .setFullMethodName(method)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    var call =
        node.channel()
            .newCall(descriptor, CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, SECONDS));
    var headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    var answer = new CompletableFuture<Answer>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Bytes response) {
            answer.complete(new Answer(Status.OK, response));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            answer.complete(new Answer(status, Bytes.EMPTY));
          }
        },
        headers);
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
    return answer.whenComplete((_, _) -> call.cancel("answered", null));
  }

  private HttpResponse<InputStream> post(String token, String method, String json)
      throws Exception {
    var post =
        HttpRequest.newBuilder(
                URI.create("http://" + cluster.endpoint(1) + Routes.of(method).getFirst()))
            .timeout(PATIENCE)
            .POST(HttpRequest.BodyPublishers.ofString(json));
    if (!token.isEmpty()) {
      post.header("Authorization", token);
    }
    return http.send(post.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  private static String json(MessageOrBuilder message) throws InvalidProtocolBufferException {
    return JsonFormat.printer().omittingInsignificantWhitespace().print(message);
  }

  /// Returns the request as JSON, or empty if it cannot be sent as JSON.
  private static Optional<String> json(HeavyRequest request) {
    try {
      return request.shape().equals("unknown groups") || Routes.of(request.methodName()).isEmpty()
          ? Optional.empty()
          : Optional.of(
              json(
                  DynamicMessage.parseFrom(
                      request.method().getInputType(), request.encoded().toArray())));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // it is nested too deeply
    }
  }

  @Test
  void eachHeavyRequestIsAnswered() throws Exception {
    for (var request : (Iterable<HeavyRequest>) HeavyRequest.all()::iterator) {
      var json = json(request);
      for (var token : List.of(NO_USER, user)) {
        assertThat(call(token, request.methodName(), request.encoded()).get().status().getCode())
            .as("%s", request)
            .isNotIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
      }
      if (json.isPresent()) {
        var response = post(user, request.methodName(), json.get());
        response.body().close();
        assertThat(response.statusCode()).as("%s", request).isNotIn(503, 504);
      }
    }
  }

  /// The login requests are together larger than the heap, and each waits for its password to be
  /// checked. The test is repeated because read buffers that the node failed to count would exhaust
  /// the direct memory, but seldom in the first round.
  @RepeatedTest(4)
  void largeLoginsAreRefused() {
    var login = AuthenticateRequest.newBuilder().setName("user").setPassword("x".repeat(1_000_000));
    var request = Bytes.of(login.build().toByteArray());
    var calls =
        IntStream.range(0, 150)
            .mapToObj(_ -> call(NO_USER, AUTH + "Authenticate", request))
            .toList();
    var expected = List.of(Status.Code.INVALID_ARGUMENT, Status.Code.RESOURCE_EXHAUSTED);
    assertThat(calls.stream().map(call -> call.join().status()))
        .filteredOn(status -> !expected.contains(status.getCode()))
        .isEmpty();
  }

  /// The events have 23 MB, just below the limit. 12.4 MB of them are previous values.
  @Test
  void jsonWatchesGetALargeDeleteWithItsPreviousValues() throws Exception {
    for (int i = 0; i < 100; i++) {
      var txn = TxnRequest.newBuilder();
      for (int k = 0; k < 100; k++) {
        var key = "user/data/" + "x".repeat(500) + i + "/" + k;
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(copyFromUtf8(key))
            .setValue(copyFromUtf8("v".repeat(1_240)));
      }
      does(user, TXN, txn);
    }
    var delete =
        DeleteRangeRequest.newBuilder()
            .setKey(copyFromUtf8("user/data/"))
            .setRangeEnd(copyFromUtf8("user/data0"));
    var watch = WatchRequest.newBuilder();
    watch
        .getCreateRequestBuilder()
        .setKey(delete.getKey())
        .setRangeEnd(delete.getRangeEnd())
        .setPrevKv(true);
    var counts = new ArrayList<CompletableFuture<Integer>>();
    for (int i = 0; i < 4; i++) {
      var body = post(user, "etcdserverpb.Watch/Watch", json(watch)).body();
      var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8)).lines();
      counts.add(
          CompletableFuture.supplyAsync(
              () -> lines.skip(1).findFirst().orElse("").split("prev_kv", -1).length - 1,
              Thread::startVirtualThread));
    }
    does(user, "etcdserverpb.KV/DeleteRange", delete);
    for (var count : counts) {
      assertThat(count.get(PATIENCE_SECONDS, SECONDS)).isEqualTo(10_000);
    }
  }
}
