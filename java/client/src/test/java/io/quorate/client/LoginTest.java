package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.SnapshotResponse;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.client.core.Call;
import io.quorate.client.core.View;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the login against a server that fails as each test says.
class LoginTest {
  private static final Context.Key<String> TOKEN = Context.key("token");
  private static final Status INVALID_TOKEN =
      Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
  private static final Status DENIED =
      Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

  private record Opened(String token, long start, StreamObserver<WatchResponse> out) {}

  private final AtomicInteger logins = new AtomicInteger();
  private final Queue<Status> loginFailures = new ConcurrentLinkedQueue<>();
  private final Queue<Status> failures = new ConcurrentLinkedQueue<>();
  private final List<String> tokens = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Opened> watches = new LinkedBlockingQueue<>();
  private volatile String revoked = "none";
  private volatile boolean isLoginSilent;

  private final Server server;
  private final QuorateClient client;

  LoginTest() throws IOException {
    server =
        ServerBuilder.forPort(0)
            .addService(new Logins())
            .addService(new Puts())
            .addService(new Watches())
            .addService(new Snapshots())
            .intercept(new Tokens())
            .build()
            .start();
    client = QuorateClient.builder().endpoints(address()).user("ann", "secret").build();
  }

  private String address() {
    return "127.0.0.1:" + server.getPort();
  }

  @AfterEach
  void close() {
    client.close();
    server.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"invalid auth token", "revision of auth store is old", "user name is empty"})
  void refusedWriteIsRepeatedWithANewToken(String error) {
    client.put("a", "1");
    failures.add(Status.INVALID_ARGUMENT.withDescription("etcdserver: " + error));
    client.put("a", "2");
    client.put("a", "3");
    assertThat(tokens).containsExactly("t1", "t1", "t2", "t2");
  }

  @Test
  void concurrentCallsShareOneLogin() {
    for (int expected = 1; expected <= 2; expected++) {
      var puts = new ArrayList<CompletableFuture<?>>();
      for (int i = 0; i < 50; i++) {
        puts.add(client.async().put(Put.of(ByteSequence.of("a"), ByteSequence.EMPTY)));
      }
      puts.forEach(CompletableFuture::join);
      assertThat(logins).hasValue(expected);
      revoked = "t" + expected;
    }
  }

  @Test
  void clientWorksWithoutATokenUntilAuthIsOn() {
    loginFailures.add(
        Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled"));
    client.put("a", "1");
    client.put("a", "2");
    failures.add(DENIED); // the node has taken the name in a certificate as the user
    client.put("a", "3");
    assertThat(tokens).containsExactly("", "", "", "t1");
  }

  @Test
  void wrongPasswordAndDenialAreFinal() {
    loginFailures.add(Status.INVALID_ARGUMENT.withDescription("etcdserver: authentication failed"));
    assertThatThrownBy(() -> client.put("a", "1"))
        .isInstanceOf(QuorateException.Refused.class)
        .hasMessageContaining("authentication failed");
    failures.add(DENIED);
    assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(QuorateException.Refused.class);
    assertThat(tokens).containsExactly("t1");
  }

  @Test
  void waitingCallOutlastsManyTokens() {
    failures.addAll(Collections.nCopies(12, INVALID_TOKEN));
    failures.add(DENIED);
    assertThatThrownBy(() -> client.maintenance().snapshot((piece, rest) -> {}))
        .hasMessageContaining("permission denied");
    assertThat(logins).hasValue(13);
  }

  @Test
  void loginWithoutAnswerLeavesAWriteWithoutEffect() {
    loginFailures.add(Status.UNAVAILABLE);
    assertThatThrownBy(() -> client.writingPlainly().put("a", "1"))
        .isInstanceOf(QuorateException.Refused.class);
    assertThat(tokens).isEmpty();
  }

  @Test
  void silentLoginIsNamedAsTheCause() {
    client.put("a", "1");
    revoked = "t1";
    isLoginSilent = true;
    assertThatThrownBy(() -> client.within(Duration.ofSeconds(2)).put("a", "2"))
        .isInstanceOf(QuorateException.Refused.class)
        .hasMessageContaining("the login did not finish");
  }

  @Test
  void nodeThatRefusesEveryTokenEndsTheCall() {
    for (int i = 0; i < 100; i++) {
      failures.add(INVALID_TOKEN);
    }
    assertThatThrownBy(() -> client.put("a", "1")).hasMessageContaining("invalid auth token");
    assertThat(logins.get()).isBetween(2, 10);
  }

  @Test
  void deniedRepetitionOfAnUnansweredWriteIsUnknown() {
    var shell = new Shell(List.of(address()), null, true, address -> Optional.empty());
    try {
      shell.useCredentials("ann", "secret");
      var calls = new Calls(shell, View.DEFAULT);
      failures.addAll(List.of(Status.UNAVAILABLE, INVALID_TOKEN, DENIED));
      assertThatThrownBy(() ->
              calls.run(task ->
                  task.persistent()
                      .call(
                          Call.Kind.IDEMPOTENT_WRITE,
                          KVGrpc.getPutMethod(),
                          PutRequest.getDefaultInstance())
                      .start()))
          .isInstanceOf(QuorateException.Unknown.class)
          .hasMessageContaining("permission denied");
    } finally {
      shell.close();
    }
  }

  @Test
  void watchContinuesWithANewTokenUntilItLosesItsRight() throws Exception {
    var end = new CompletableFuture<QuorateException>();
    var begun =
        CompletableFuture.supplyAsync(() ->
            client.watch(
                Watch.of(KeyRange.single("a")),
                new WatchListener() {
                  @Override
                  public void onEvents(List<Event> events) {}

                  @Override
                  public void onEnd(QuorateException failure) {
                    end.complete(failure);
                  }
                }));
    nextWatch("t1", 0).onNext(cancelled("Unauthenticated", INVALID_TOKEN).setCreated(true).build());
    var second = nextWatch("t2", 0);
    second.onNext(created());
    begun.get(Fake.SECONDS, TimeUnit.SECONDS);
    second.onError(INVALID_TOKEN.asException());
    var third = nextWatch("t3", 8);
    third.onNext(created());
    third.onNext(cancelled("Unauthenticated", INVALID_TOKEN).build());
    var fourth = nextWatch("t4", 8);
    fourth.onNext(created());
    fourth.onNext(cancelled("PermissionDenied", DENIED).build());
    var failure = end.get(Fake.SECONDS, TimeUnit.SECONDS);
    assertThat(failure).hasMessage("etcdserver: permission denied");
    assertThat(failure.code()).isEqualTo("PERMISSION_DENIED");
  }

  private QuorateClient supplied(Supplier<String> supplier) {
    return QuorateClient.builder().endpoints(address()).tokenSupplier(supplier).build();
  }

  @Test
  void supplierThatFailsOrBlocksEndsOnlyTheCallsThatNeedIt() {
    var next = new CompletableFuture<String>();
    Queue<Supplier<String>> answers = new ConcurrentLinkedQueue<>();
    answers.add(() -> {
      throw new IllegalStateException("the issuer is down");
    });
    answers.add(() -> "line\nbreak");
    answers.add(next::join);
    answers.add(() -> "second\n");
    try (var own = supplied(() -> answers.remove().get())) {
      assertThatThrownBy(() -> own.get("a")).hasMessageContaining("the issuer is down");
      assertThatThrownBy(() -> own.get("a")).hasMessageContaining("printable ASCII");
      assertThatThrownBy(() -> own.within(Duration.ofSeconds(2)).writingPlainly().put("a", "1"))
          .isInstanceOf(QuorateException.Refused.class);
      next.complete("first");
      own.put("a", "1");
      revoked = "first";
      own.put("a", "2");
      assertThat(tokens).containsExactly("first", "first", "second");
    }
  }

  @Test
  void jwtIsRenewedBeforeItExpiresAndCallsDoNotWaitForThat() throws Exception {
    var isAsked = new CompletableFuture<Boolean>();
    var next = new CompletableFuture<String>();
    var asked = new AtomicInteger();
    Supplier<String> supplier =
        () -> {
          if (asked.incrementAndGet() > 1) {
            isAsked.complete(true);
            return next.join();
          }
          var claims = "{\"exp\": %s}".formatted(System.currentTimeMillis() / 1_000 + 4);
          return "h."
              + Base64.getUrlEncoder()
                  .withoutPadding()
                  .encodeToString(claims.getBytes(StandardCharsets.UTF_8))
              + ".s";
        };
    try (var own = supplied(supplier)) {
      own.put("a", "1");
      isAsked.get(Fake.SECONDS, TimeUnit.SECONDS);
      own.put("a", "2");
      assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
      next.complete("renewed");
      while (!tokens.contains("renewed")) {
        own.put("a", "3");
      }
    }
  }

  @Test
  void watchOutlastsASupplierThatHasNoNewTokenYet() throws Exception {
    var current = new AtomicReference<>("old");
    try (var own = supplied(current::get)) {
      var begun = CompletableFuture.supplyAsync(() -> own.watch(KeyRange.single("a"), event -> {}));
      var first = nextWatch("old", 0);
      first.onNext(created());
      begun.get(Fake.SECONDS, TimeUnit.SECONDS);
      first.onError(INVALID_TOKEN.asException());
      for (int refusals = 0; refusals < 6; refusals++) {
        nextWatch("old", 8).onError(INVALID_TOKEN.asException());
      }
      var last = nextWatch("old", 8);
      current.set("new");
      last.onError(INVALID_TOKEN.asException());
      nextWatch("new", 8);
    }
  }

  private StreamObserver<WatchResponse> nextWatch(String token, long start)
      throws InterruptedException {
    var opened = Objects.requireNonNull(watches.poll(Fake.SECONDS, TimeUnit.SECONDS));
    assertThat(opened.token).isEqualTo(token);
    assertThat(opened.start).isEqualTo(start);
    return opened.out;
  }

  private static WatchResponse created() {
    var response = WatchResponse.newBuilder().setCreated(true);
    response.getHeaderBuilder().setRevision(7);
    return response.build();
  }

  private static WatchResponse.Builder cancelled(String code, Status why) {
    return WatchResponse.newBuilder()
        .setCanceled(true)
        .setCancelReason("rpc error: code = %s desc = %s".formatted(code, why.getDescription()));
  }

  private static final class Tokens implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      var token = headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER));
      var context = Context.current().withValue(TOKEN, token == null ? "" : token);
      return Contexts.interceptCall(context, call, headers, next);
    }
  }

  private final class Logins extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
      if (isLoginSilent) {
        return;
      }
      var failure = loginFailures.poll();
      if (failure != null) {
        out.onError(failure.asException());
        return;
      }
      out.onNext(
          AuthenticateResponse.newBuilder().setToken("t" + logins.incrementAndGet()).build());
      out.onCompleted();
    }
  }

  private final class Puts extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
      tokens.add(TOKEN.get());
      var failure = revoked.equals(TOKEN.get()) ? INVALID_TOKEN : failures.poll();
      if (failure != null) {
        out.onError(failure.asException());
        return;
      }
      out.onNext(PutResponse.getDefaultInstance());
      out.onCompleted();
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
      var token = TOKEN.get();
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.hasCreateRequest()) {
            watches.add(new Opened(token, request.getCreateRequest().getStartRevision(), out));
          }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private final class Snapshots extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> out) {
      out.onError(failures.remove().asException());
    }
  }
}
