package io.quorate.system.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Clients with the tokens of another service.
@Tag(Suite.SAFETY)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SignOnIT {
  /// How long a node accepts a token after its `exp`.
  private static final int TOLERANCE_SECONDS = 10;

  private final KeyPair key = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
  private final KeyPair retired = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
  private final Path keys =
      Files.createTempFile(Path.of("target").toAbsolutePath(), "keys", ".pem");
  private final Cluster cluster;
  private final QuorateClient root;
  private final ManagedChannel channel;

  SignOnIT() throws GeneralSecurityException, IOException {
    Files.writeString(keys, pem(retired) + pem(key));
    var flag = "--auth-token=jwt,sign-method=EdDSA,issuer=sso,audience=store,pub-key=" + keys;
    cluster = Cluster.of(1, "sign-on", flag).startAll();
    channel =
        Grpc.newChannelBuilder(cluster.endpoint(1), InsecureChannelCredentials.create()).build();
    root =
        QuorateClient.builder()
            .endpoints(cluster.endpoint(1))
            .timeout(PATIENCE)
            .token(token("root"))
            .build();
    addRoot("root");
    root.auth().enable();
  }

  @AfterAll
  void close() {
    channel.shutdownNow();
    root.close();
    cluster.close();
  }

  private void addRoot(String name) {
    root.auth().addUserWithoutPassword(name);
    root.auth().grantRole(name, "root");
  }

  private static String pem(KeyPair pair) {
    return "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
        .formatted(Base64.getEncoder().encodeToString(pair.getPublic().getEncoded()));
  }

  private static String encoded(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private String token(String user) {
    return token(key, user, 3_600);
  }

  /// A token that the node accepts for this many seconds.
  private static String token(KeyPair by, String user, int seconds) {
    long now = Instant.now().getEpochSecond();
    var claims =
        "{'iss':'sso','aud':'store','username':'%s','jti':'%s','iat':%s,'exp':%s}"
            .formatted(user, UUID.randomUUID(), now, now + seconds - TOLERANCE_SECONDS);
    var text =
        encoded("{\"alg\":\"EdDSA\"}".getBytes(UTF_8))
            + "."
            + encoded(claims.replace('\'', '"').getBytes(UTF_8));
    try {
      var signature = Signature.getInstance("Ed25519");
      signature.initSign(by.getPrivate());
      signature.update(text.getBytes(UTF_8));
      return text + "." + encoded(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Channel as(String token) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private void reads(String token) {
    var _ =
        KVGrpc.newBlockingStub(as(token))
            .range(RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build());
  }

  private static final class Responses<T> implements StreamObserver<T> {
    final CompletableFuture<T> first = new CompletableFuture<>();
    final CompletableFuture<String> end = new CompletableFuture<>();

    @Override
    public void onNext(T response) {
      first.complete(response);
    }

    @Override
    public void onError(Throwable failure) {
      first.completeExceptionally(failure);
      end.complete(failure.getMessage());
    }

    @Override
    public void onCompleted() {
      end.complete("completed");
    }
  }

  /// Opens a watch, a stream of renewals, an observation of an election, and a wait for a lock.
  private List<Responses<?>> openStreams(String token, String name) throws Exception {
    var leases = LeaseGrpc.newBlockingStub(as(token("root")));
    var grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
    long holder = leases.leaseGrant(grant).getID();
    long waiter = leases.leaseGrant(grant).getID();
    var lock = LockRequest.newBuilder().setName(copyFromUtf8(name));
    var _ = LockGrpc.newBlockingStub(as(token("root"))).lock(lock.setLease(holder).build());

    var watch = new Responses<WatchResponse>();
    var create = WatchRequest.newBuilder();
    create.getCreateRequestBuilder().setKey(copyFromUtf8(name));
    WatchGrpc.newStub(as(token)).watch(watch).onNext(create.build());
    var renewals = new Responses<LeaseKeepAliveResponse>();
    LeaseGrpc.newStub(as(token))
        .leaseKeepAlive(renewals)
        .onNext(LeaseKeepAliveRequest.newBuilder().setID(waiter).build());
    var leaders = new Responses<LeaderResponse>();
    ElectionGrpc.newStub(as(token))
        .observe(LeaderRequest.newBuilder().setName(copyFromUtf8(name)).build(), leaders);
    var wait = new Responses<LockResponse>();
    LockGrpc.newStub(as(token)).lock(lock.setLease(waiter).build(), wait);

    assertThat(watch.first.get(PATIENCE_SECONDS, SECONDS).getCanceled()).isFalse();
    renewals.first.get(PATIENCE_SECONDS, SECONDS);
    leaders.first.get(PATIENCE_SECONDS, SECONDS);
    Awaitility.await()
        .atMost(PATIENCE)
        .until(() -> root.get(Query.of(KeyRange.prefix(name + "/"))).count() == 2);
    return List.of(watch, renewals, leaders, wait);
  }

  private static void assertEnded(List<Responses<?>> streams) throws Exception {
    for (var each : streams) {
      assertThat(each.end.get(PATIENCE_SECONDS, SECONDS)).contains("invalid auth token");
    }
  }

  @Test
  void streamsEndWithTheirKeyOrTheirLogout() throws Exception {
    var ofRetired = openStreams(token(retired, "root", 3_600), "retired");
    var kept = token("root");
    var ofKept = openStreams(kept, "kept");

    Files.writeString(keys, pem(key));
    assertEnded(ofRetired);
    reads(kept);
    assertThat(ofKept).noneMatch(each -> each.end.isDone());

    try (var leaving =
        QuorateClient.builder()
            .endpoints(cluster.endpoint(1))
            .timeout(PATIENCE)
            .token(kept)
            .build()) {
      leaving.auth().logOut();
    }
    assertEnded(ofKept);
  }

  @Test
  void clientKeepsItsLockItsPlaceAndItsWatchThroughExpiries() throws Exception {
    var issued = new AtomicInteger();
    var seen = new CopyOnWriteArrayList<Long>();
    var written = new CopyOnWriteArrayList<Long>();
    var builder = QuorateClient.builder().endpoints(cluster.endpoint(1)).timeout(PATIENCE);
    try (var holder = builder.tokenSupplier(() -> token(key, "root", 3)).build();
        var watcher =
            builder
                .tokenSupplier(() -> {
                  issued.incrementAndGet();
                  return token(key, "root", 3);
                })
                .build();
        var _ =
            watcher.watch(
                KeyRange.single("counter"), event -> seen.add(event.keyValue().modRevision()))) {
      var held = holder.lock("job").acquire();
      var waiting = new FutureTask<>(() -> holder.lock("job").acquire().token());
      Thread.startVirtualThread(waiting);
      // The watcher makes no calls, so only the end of its stream makes it ask for a token.
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> {
            written.add(holder.put("counter", "1").revision());
            return issued.get() >= 3;
          });
      assertThat(held.isHeld()).isTrue();
      assertThat(waiting).isNotDone();
      held.close();
      assertThat(waiting.get(PATIENCE_SECONDS, SECONDS))
          .as("the place in the queue")
          .isLessThan(written.getLast());
      Awaitility.await().atMost(PATIENCE).until(() -> seen.contains(written.getLast()));
      assertThat(seen).isEqualTo(written);
    }
  }

  @Test
  void tokenOfADeletedUserIsNotValidForItsSuccessor() {
    var early = token("ann");
    addRoot("ann");
    reads(early);

    root.auth().deleteUser("ann");
    addRoot("ann");
    assertThatThrownBy(() -> reads(early)).hasMessageContaining("invalid auth token");
    reads(token("ann"));
  }

  @Test
  void tokenOfATenantsUserEndsWithTheGroup() {
    root.auth().addUserWithoutPassword("owner");
    Runnable create =
        () -> {
          root.groups().create("shop", "raft", GroupOptions.NONE.owner("owner"));
          root.auth().addUserWithoutPassword("app@shop");
          root.auth().grantRole("app@shop", "root@shop");
        };
    create.run();
    var early = token("app@shop");
    reads(early);

    root.groups().delete("shop");
    create.run();
    assertThatThrownBy(() -> reads(early)).hasMessageContaining("invalid auth token");
    reads(token("app@shop"));
  }

  @Test
  void commandsTakeATokenFile() throws Exception {
    var file = Files.writeString(Path.of(keys + ".token"), token("root") + "\n");
    cluster.command("put", "by-file", "1", "--token-file=" + file).success();
    assertThat(root.get("by-file")).isPresent();
  }
}
