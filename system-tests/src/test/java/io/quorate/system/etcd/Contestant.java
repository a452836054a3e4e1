package io.quorate.system.etcd;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AuthStatusResponse;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.LeaseStatus;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.system.Node;
import io.quorate.system.WatchCall;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One of the compared servers. Its responses are converted to text without the details that may
/// differ.
final class Contestant implements AutoCloseable {
  /// Callers that are no user: one sends no token, and one a token that no server has issued.
  static final String NOBODY = "nobody";

  static final String FORGER = "forger";

  private static final int SECONDS = 10;
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Node node;
  private final JsonClient json;
  private final Map<String, String> tokens = new HashMap<>();
  private String suffix = "";

  Contestant(String endpoint) {
    node = Node.at(endpoint);
    json = new JsonClient(endpoint);
  }

  Node node() {
    return node;
  }

  JsonClient json() {
    return json;
  }

  /// Logs in, and makes the calls of [#NOBODY] as this user from now on.
  void actAs(String user, String password) throws Exception {
    ask(
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build(),
        NOBODY,
        false);
    tokens.put(NOBODY, requireNonNull(tokens.get(user)));
  }

  /// The token of the calls that name no caller; null if there is none.
  @Nullable String token() {
    return tokens.get(NOBODY);
  }

  WatchCall watch() {
    return WatchCall.open(node, headersWith(token()));
  }

  private static Metadata headersWith(@Nullable String token) {
    var headers = new Metadata();
    if (token != null) {
      headers.put(TOKEN, token);
    }
    return headers;
  }

  /// From now on, users log in with their full names in a tenant. Earlier tokens are forgotten.
  void enter(String group) {
    tokens.clear();
    suffix = "@" + group;
  }

  /// Whether a user has logged in, and its token has not been refused since.
  boolean hasToken(String user) {
    return tokens.containsKey(user);
  }

  /// The response without member id, term, remaining time and token, which may differ.
  String ask(Message request, String caller, boolean asJson) throws Exception {
    var method = methodOf(request);
    var token = caller.equals(FORGER) ? "forged.1" : tokens.get(caller);
    try {
      var sent =
          request instanceof AuthenticateRequest login
              ? login.toBuilder().setName(login.getName() + suffix).build()
              : request;
      var answer = asJson ? overJson(method, sent, token) : overGrpc(method, sent, token);
      if (request instanceof AuthenticateRequest login) {
        tokens.put(login.getName(), ((AuthenticateResponse) answer).getToken());
      }
      return words(answer);
    } catch (StatusRuntimeException e) {
      var status = e.getStatus();
      if (status.getCode() == Status.Code.UNAUTHENTICATED) {
        tokens.remove(caller);
      }
      return status.getCode() + ": " + status.getDescription();
    }
  }

  /// The method that takes this request. If there are two, it is the unary one.
  private static MethodDescriptor<?, ?> methodOf(Message request) {
    return EtcdServices.SERVICES.stream()
        .flatMap(service -> service.getMethods().stream())
        .filter(method ->
            method.getRequestMarshaller() instanceof MethodDescriptor.ReflectableMarshaller<?> type
                && type.getMessageClass().isInstance(request))
        .min(Comparator.comparing(method -> method.getType() != MethodDescriptor.MethodType.UNARY))
        .orElseThrow();
  }

  private Message overJson(MethodDescriptor<?, ?> method, Message request, @Nullable String token)
      throws Exception {
    var answer = json.call(method, request, token, SECONDS);
    if (!answer.status().isOk()) {
      throw answer.status().asRuntimeException();
    }
    assertThat(answer.messages()).hasSize(1);
    return answer.messages().getFirst();
  }

  private <Q> Message overGrpc(
      MethodDescriptor<Q, ?> method, Message request, @Nullable String token) {
    return (Message)
        ClientCalls.blockingUnaryCall(
            ClientInterceptors.intercept(
                node.channel(), MetadataUtils.newAttachHeadersInterceptor(headersWith(token))),
            method,
            CallOptions.DEFAULT.withDeadlineAfter(SECONDS, TimeUnit.SECONDS),
            method.parseRequest(request.toByteString().newInput()));
  }

  private static String words(Message answer) {
    var header = answer.getDescriptorForType().findFieldByName("header");
    var original = (ResponseHeader) answer.getField(header);
    var plain =
        answer.toBuilder()
            .setField(
                header, ResponseHeader.newBuilder().setRevision(original.getRevision()).build())
            .build();
    return switch (plain) {
      case LeaseTimeToLiveResponse time -> time(time).toString();
      case LeaseLeasesResponse leases -> inOrder(leases).toString();
      case AuthenticateResponse login -> login.toBuilder().clearToken().toString();
      case AuthStatusResponse status -> status.toBuilder().clearAuthRevision().toString();
      default -> plain.toString();
    };
  }

  /// Replaces the remaining time by whether it is positive.
  private static Message time(LeaseTimeToLiveResponse answer) {
    var sorted = answer.toBuilder().clearKeys().setTTL(Long.signum(answer.getTTL()));
    answer.getKeysList().stream()
        .sorted(ByteString.unsignedLexicographicalComparator())
        .forEach(sorted::addKeys);
    return sorted.build();
  }

  private static Message inOrder(LeaseLeasesResponse answer) {
    var sorted = answer.toBuilder().clearLeases();
    answer.getLeasesList().stream()
        .sorted(Comparator.comparingLong(LeaseStatus::getID))
        .forEach(sorted::addLeases);
    return sorted.build();
  }

  @Override
  public void close() {
    node.close();
    json.close();
  }
}
