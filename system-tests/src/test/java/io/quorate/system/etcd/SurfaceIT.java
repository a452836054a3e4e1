package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionRequest;
import io.grpc.reflection.v1alpha.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.RangeRequest;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.base.Bytes;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.gateway.Routes;
import io.quorate.server.rpc.BytesMarshaller;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Suite;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the other services of the client port: health, reflection and pages. Checks that no method
/// is missing.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Suite.DOOR)
class SurfaceIT {
  private @Nullable Cluster cluster;
  private @Nullable Node node;

  @BeforeAll
  void start() throws Exception {
    cluster = Cluster.of(1, "surface", Suite.CLIENT_LOOPS).startAll();
    node = Node.at(cluster.endpoint(1));
  }

  @AfterAll
  void end() {
    if (node != null) {
      node.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void healthIsServing() {
    var health = HealthGrpc.newBlockingStub(requireNonNull(node).channel());
    assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
        .isEqualTo(ServingStatus.SERVING);
  }

  @Test
  void reflectionNamesTheServices() throws Exception {
    var answer = new CompletableFuture<ServerReflectionResponse>();
    var requests =
        ServerReflectionGrpc.newStub(requireNonNull(node).channel())
            .serverReflectionInfo(
                new StreamObserver<>() {
                  @Override
                  public void onNext(ServerReflectionResponse response) {
                    answer.complete(response);
                  }

                  @Override
                  public void onError(Throwable e) {
                    answer.completeExceptionally(e);
                  }

                  @Override
                  public void onCompleted() {}
                });
    requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
    assertThat(
            answer
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .getListServicesResponse()
                .getServiceList())
        .extracting(service -> service.getName())
        .contains("etcdserverpb.KV", "etcdserverpb.Cluster", "etcdserverpb.Maintenance");
    requests.onCompleted();
  }

  /// The methods of etcd 3.7, as its protobuf files declare them.
  static Stream<Descriptors.MethodDescriptor> methodsOfEtcd() {
    return Stream.of(
            RangeRequest.getDescriptor(),
            LockRequest.getDescriptor(),
            LeaderRequest.getDescriptor())
        .flatMap(type -> type.getFile().getServices().stream())
        .flatMap(service -> service.getMethods().stream());
  }

  /// Each method gets an empty request, on a node of its own because some change the node.
  @Test
  void noMethodOfEtcdIsUnimplemented() throws Exception {
    assertThat(methodsOfEtcd()).hasSize(49);
    try (var own = EmbeddedCluster.start();
        var client = Node.at(own.addresses().getFirst());
        var http = HttpClient.newHttpClient()) {
      for (var method : methodsOfEtcd().toList()) {
        var name = method.getService().getFullName() + "/" + method.getName();
        assertThat(codeOf(client, name)).as(name).isNotEqualTo(Status.Code.UNIMPLEMENTED);
        var paths = Routes.of(name);
        assertThat(paths.isEmpty()).as(name).isEqualTo(method.getName().equals("RangeStream"));
        for (var path : paths) {
          var request =
              HttpRequest.newBuilder(URI.create("http://" + own.addresses().getFirst() + path))
                  .header("Grpc-Timeout", "200m")
                  .POST(HttpRequest.BodyPublishers.ofString("{}"));
          var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
          assertThat(response.statusCode()).as(path).isNotEqualTo(501);
          assertThat(response.body()).as(path).startsWith("{").doesNotContain("Not Found");
        }
      }
      assertThat(codeOf(client, "etcdserverpb.KV/Other")).isEqualTo(Status.Code.UNIMPLEMENTED);
    }
  }

  private static Status.Code codeOf(Node client, String name) {
    var method =
        MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName(name)
            .build();
    var options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS);
    try {
      ClientCalls.blockingServerStreamingCall(client.channel(), method, options, Bytes.EMPTY)
          .forEachRemaining(response -> {});
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  @Test
  void stopEndsAJsonWatchWithAnError() throws Exception {
    try (var own = EmbeddedCluster.start();
        var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + own.addresses().getFirst() + "/v3/watch"))
              .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"YQ==\"}}"));
      try (var lines = http.send(request.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
        own.stop(1);
        assertThat(lines.toList().getLast()).startsWith("{\"error\":{\"code\":14,");
      }
    }
  }

  @Test
  void ownServicesAreServedAsJson() throws Exception {
    assertThat(http("POST", "/quorate/v1/Groups/List").body()).contains("\"name\":\"default\"");
    assertThat(http("GET", "/metrics").body())
        .containsPattern("grpc_server_started_total\\{[^}]*\"List\"[^}]*Groups[^}]*\\} 1");
  }

  private HttpResponse<String> http(String method, String path) throws Exception {
    try (var client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://" + requireNonNull(cluster).endpoint(1) + path))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .version(HttpClient.Version.HTTP_1_1)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void httpPagesWork() throws Exception {
    assertThat(http("GET", "/health").body()).contains("\"health\":\"true\"");
    for (var path : List.of("/livez", "/readyz", "/version")) {
      assertThat(http("GET", path).statusCode()).as(path).isEqualTo(200);
    }
    assertThat(http("GET", "/version").body()).contains("3.7.0");
    assertThat(http("GET", "/metrics").body()).contains("etcd_server_has_leader 1");
    assertThat(http("GET", "/nothing").statusCode()).isEqualTo(404);
    assertThat(http("POST", "/version").statusCode()).isEqualTo(405);
  }
}
