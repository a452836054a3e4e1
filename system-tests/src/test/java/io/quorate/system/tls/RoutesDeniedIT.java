package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.server.gateway.Routes;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each method and each route of a real node denies callers without the right. The methods come
/// from the descriptors. `DenialTest` also shows that callers with the right are allowed.
@Tag(Suite.SAFETY)
class RoutesDeniedIT {
  private static final String GROUP = "shop";
  private static final String PASSWORD = "a-password-that-no-file-may-have";
  private static final String SECRET = "secret-key";
  private static final String NO_CONNECTION = "no connection";

  private static final Set<String> OPEN = Set.of("Auth/Authenticate", "Auth/AuthStatus");

  /// The methods that any user may call. The test's requests to them name no key, and no lease,
  /// session or transaction that exists.
  private static final Set<String> FOR_ANY_USER =
      Set.of(
          "Groups/List",
          "Groups/Overview",
          "Groups/Activity",
          "Groups/Health",
          "Transactions/Resolve");

  /// The methods for a tenant's administrator. They concern the caller's own tenant, whichever
  /// group the call names.
  private static final String FOR_ADMINISTRATORS =
      "Auth/(AuthEnable|User.*|RoleAdd|RoleList|RoleDelete)|Users/Permissions";

  private static final Set<String> FOR_USERS_OF_THE_GROUP =
      Set.of(
          "Cluster/MemberList",
          "Maintenance/Status",
          "Maintenance/Alarm",
          "Inspect/Status",
          "Lease/LeaseGrant",
          "Lease/LeaseRevoke",
          "Lease/LeaseKeepAlive",
          "Lease/LeaseTimeToLive",
          "Lease/LeaseLeases",
          "Sessions/Open",
          "Sessions/Settle",
          "Sessions/Acknowledge",
          "Transactions/ReadVersion",
          "Transactions/Reserve");

  @TempDir Path folder;

  @Test
  void callersWithoutTheRightAreDeniedEverywhere() throws Exception {
    var pki = Pki.create("denied");
    pki.files().addNode("n1", List.of(), Pki.inDays(365));
    var audit = folder.resolve("audit.log");
    var tokens = new ArrayList<String>();
    try (var cluster = Cluster.of(1, "denied", Suite.CLIENT_LOOPS)) {
      pki.start(cluster, 1, "n1", "--bcrypt-cost=4", "--audit-log=" + audit);
      cluster.awaitReady(1);
      addUsers(cluster, pki);
      var endpoint = cluster.endpoint(1);
      try (var uncertified = new Connection(endpoint, pki, null);
          var foreign = new Connection(endpoint, pki, Pki.create("denied-foreign"));
          var certified = new Connection(endpoint, pki, pki)) {
        for (var user : List.of("root", "roleless", "elsewhere", "neighbour", "owner")) {
          tokens.add(certified.logIn(user));
        }
        for (var method :
            EtcdServices.SERVICES.stream().flatMap(each -> each.getMethods().stream()).toList()) {
          var name =
              method.getFullMethodName().substring(method.getFullMethodName().lastIndexOf('.') + 1);
          assertThat(uncertified.outcomes(method, tokens.getFirst()))
              .as(name)
              .containsOnly(NO_CONNECTION);
          assertThat(foreign.outcomes(method, tokens.getFirst()))
              .as(name)
              .containsOnly(NO_CONNECTION);
          boolean isOpen = OPEN.contains(name);
          boolean isForAnyUser = isOpen || FOR_ANY_USER.contains(name);
          expect(certified.outcomes(method, null), name, isOpen, "user name is empty");
          if (name.equals("Users/LogOut")) {
            continue; // any user may call it, and it would end the tokens
          }
          expect(
              certified.outcomes(method, tokens.get(1)), name, isForAnyUser, "permission denied");
          expect(
              certified.outcomes(method, tokens.get(2)), name, isForAnyUser, "permission denied");
          expect(
              certified.outcomes(method, tokens.get(4)),
              name,
              isForAnyUser || name.matches(FOR_ADMINISTRATORS),
              "permission denied");
          expect(
              certified.outcomes(method, tokens.get(3)),
              name,
              isForAnyUser || FOR_USERS_OF_THE_GROUP.contains(name),
              "permission denied");
        }
      }
      cluster.terminate(1);
      var lines = Files.readString(audit);
      assertThat(lines)
          .contains(
              """
              "user":"neighbour","address":"127.0.0.1","group":"shop","call":"etcdserverpb.KV/Put","outcome":"PERMISSION_DENIED"}\
              """,
              """
              "call":"etcdserverpb.Auth/UserGrantRole","target":"root root","outcome":"OK"}\
              """);
      tokens.add(PASSWORD);
      assertThat(lines + cluster.log(1) + contentOf(cluster.data(1)))
          .as("CVE-2021-28235")
          .contains("neighbour")
          .doesNotContain(tokens);
    }
  }

  private static void expect(
      List<String> outcomes, String method, boolean isAllowed, String denial) {
    assertThat(outcomes)
        .as(method)
        .doesNotContain(NO_CONNECTION)
        .allMatch(outcome -> outcome.contains(denial) != isAllowed);
  }

  /// The texts in all files of a directory.
  private static String contentOf(Path directory) throws IOException {
    var content = new StringBuilder();
    try (var files = Files.walk(directory)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        content.append(new String(Files.readAllBytes(file), UTF_8).replace("\0", ""));
      }
    }
    return content.toString();
  }

  private static void addUsers(Cluster cluster, Pki pki) throws Exception {
    for (var user : List.of("root", "roleless", "elsewhere", "neighbour", "owner")) {
      pki.etcdctl(cluster, 1, "user", "add", user + ":" + PASSWORD);
    }
    for (var user : List.of("root", "elsewhere", "neighbour")) {
      pki.etcdctl(cluster, 1, "role", "add", user);
      pki.etcdctl(cluster, 1, "user", "grant-role", user, user);
    }
    pki.etcdctl(cluster, 1, "role", "grant-permission", "elsewhere", "readwrite", "", "--prefix");
    quorate(cluster, pki, "group", "create", GROUP);
    quorate(
        cluster,
        pki,
        "role",
        "grant-permission",
        "neighbour",
        "readwrite",
        "own/",
        "--prefix",
        "--group",
        GROUP);
    pki.etcdctl(cluster, 1, "auth", "enable");
    quorate(cluster, pki, "group", "create", "home", "--owner=owner", "--user=root:" + PASSWORD);
  }

  private static void quorate(Cluster cluster, Pki pki, String... arguments) throws Exception {
    var command = new ArrayList<>(Cluster.quorate(arguments));
    command.add("--endpoints=https://" + cluster.endpoint(1));
    command.addAll(pki.clientFlags("root"));
    Cluster.run(command).success();
  }

  /// A request that names the secret key wherever it has a key or a name.
  private static Message requestOf(Descriptor type) {
    var request = DynamicMessage.newBuilder(type);
    for (var field : type.getFields()) {
      var oneof = field.getRealContainingOneof();
      Object value =
          switch (field.getJavaType()) {
            case BYTE_STRING ->
                field.getName().equals("range_end") ? null : ByteString.copyFromUtf8(SECRET);
            case STRING -> field.getName().matches("groups?") ? GROUP : SECRET;
            case MESSAGE ->
                oneof == null || oneof.getField(0).equals(field)
                    ? requestOf(field.getMessageType())
                    : null;
            default -> null;
          };
      if (value != null) {
        request.setField(field, field.isRepeated() ? List.of(value) : value);
      }
    }
    return request.build();
  }

  /// A client of gRPC and of the JSON gateway.
  private static final class Connection implements AutoCloseable {
    private final String endpoint;
    private final ManagedChannel channel;
    private final HttpClient http;

    /// @param issuer has the client's certificate; null for none
    Connection(String endpoint, Pki trusted, @Nullable Pki issuer) throws IOException {
      this.endpoint = endpoint;
      var tls = TlsChannelCredentials.newBuilder().trustManager(trusted.ca().toFile());
      if (issuer != null) {
        tls.keyManager(
            issuer.files().certificate("root").toFile(), issuer.files().key("root").toFile());
      }
      channel = Grpc.newChannelBuilder(endpoint, tls.build()).build();
      http =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(trusted.client(issuer == null ? null : issuer.pair("root")))
              .build();
    }

    String logIn(String user) {
      return AuthGrpc.newBlockingStub(channel)
          .authenticate(
              AuthenticateRequest.newBuilder().setName(user).setPassword(PASSWORD).build())
          .getToken();
    }

    /// The first response or the error, over gRPC and on each route.
    List<String> outcomes(MethodDescriptor<?, ?> method, @Nullable String token) throws Exception {
      var described =
          ((ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor()))
              .getMethodDescriptor();
      var request = requestOf(described.getInputType());
      var outcomes = new ArrayList<String>();
      outcomes.add(
          call(
              method.toBuilder(
                      ProtoUtils.marshaller(request),
                      ProtoUtils.<Message>marshaller(
                          DynamicMessage.getDefaultInstance(described.getOutputType())))
                  .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                  .build(),
              request,
              token));
      for (var path : Routes.of(method.getFullMethodName())) {
        outcomes.add(post(path, request, token));
      }
      return outcomes;
    }

    private String call(
        MethodDescriptor<Message, Message> method, Message request, @Nullable String token) {
      var headers = new Metadata();
      headers.put(Metadata.Key.of("quorate-group", Metadata.ASCII_STRING_MARSHALLER), GROUP);
      if (token != null) {
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      }
      var call =
          ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers))
              .newCall(
                  method,
                  CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS));
      try {
        return ClientCalls.blockingServerStreamingCall(call, request).next().toString();
      } catch (StatusRuntimeException e) {
        return e.getStatus().getCode() == Status.Code.UNAVAILABLE ? NO_CONNECTION : e.toString();
      } finally {
        call.cancel("the first response is enough", null);
      }
    }

    private String post(String path, Message request, @Nullable String token) throws Exception {
      var post =
          HttpRequest.newBuilder(URI.create("https://" + endpoint + path))
              .timeout(PATIENCE)
              .header("Grpc-Metadata-quorate-group", GROUP)
              .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request)));
      if (token != null) {
        post.header("Authorization", token);
      }
      try (var lines = http.send(post.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
        return lines.findFirst().orElseThrow();
      } catch (IOException e) {
        return NO_CONNECTION;
      }
    }

    @Override
    public void close() {
      channel.shutdownNow();
      http.shutdownNow();
    }
  }
}
