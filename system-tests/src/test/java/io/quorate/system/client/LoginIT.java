package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ConnectionListener;
import io.quorate.client.Event;
import io.quorate.client.Feed;
import io.quorate.client.FeedListener;
import io.quorate.client.KeyRange;
import io.quorate.client.LockListener;
import io.quorate.client.Permission;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.tls.CertificateDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Java client logs in by itself, and keeps what it holds.
class LoginIT {
  private static final Duration LEASE = Duration.ofSeconds(6);

  private static final class Events implements WatchListener {
    final List<Long> revisions = new CopyOnWriteArrayList<>();
    final CompletableFuture<QuorateException> end = new CompletableFuture<>();

    @Override
    public void onEvents(List<Event> events) {
      events.forEach(each -> revisions.add(each.keyValue().modRevision()));
    }

    @Override
    public void onEnd(QuorateException failure) {
      end.complete(failure);
    }
  }

  @Test
  void locksWatchesAndSessionsOutlastTheirTokens() throws Exception {
    try (var cluster = EmbeddedCluster.start();
        var root = cluster.client().user("root", "secret").build();
        var holder = cluster.client().user("ann", "pw").namespace("app/").writingOnce().build();
        var waiter = cluster.client().user("ann", "pw").namespace("app/").build()) {
      var auth = root.auth();
      auth.addUser("root", "secret");
      auth.grantRole("root", "root");
      auth.addUser("ann", "pw");
      auth.addRole("app");
      auth.grantPermission("app", Permission.Access.READWRITE, KeyRange.prefix("app/"));
      auth.grantRole("ann", "app");

      var events = new Events();
      waiter.watch(Watch.of(KeyRange.single("count")), events);
      var held = holder.lock("job", LEASE, new LockListener() {}).acquire();
      var next =
          CompletableFuture.supplyAsync(() -> {
            try {
              return waiter.lock("job").acquire();
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          });
      var written = new ArrayList<>(List.of(holder.put("count", "0").revision()));
      auth.enable();
      long end = System.nanoTime() + LEASE.toNanos();
      while (System.nanoTime() < end) {
        written.add(holder.put("count", "more").revision());
        Thread.sleep(500);
        auth.changePassword("ann", "pw"); // ends her tokens
      }

      assertThat(held.isHeld()).isTrue();
      assertThat(next).isNotDone();
      held.close();
      assertThat(next).succeedsWithin(PATIENCE);
      Awaitility.await().atMost(PATIENCE).until(() -> events.revisions.equals(written));
      assertThat(root.get("app/count").orElseThrow().version()).isEqualTo(written.size());

      var connected = new CompletableFuture<Boolean>();
      waiter.watchConnection(
          new ConnectionListener() {
            @Override
            public void onConnected() {
              connected.complete(true);
            }

            @Override
            public void onDisconnected(QuorateException failure) {
              connected.completeExceptionally(failure);
            }
          });
      auth.revokeRole("ann", "app");
      assertThat(connected).succeedsWithin(PATIENCE);
      assertThat(events.end).succeedsWithin(PATIENCE);
      assertThat(events.end.get().code()).isEqualTo("PERMISSION_DENIED");
      assertThatThrownBy(() -> holder.put("count", "denied"))
          .isInstanceOf(QuorateException.Refused.class);
    }
  }

  @Test
  void feedWithoutTheRightToReadEndsBeforeAnyChange() throws Exception {
    try (var cluster = EmbeddedCluster.builder().rootPassword("secret").start();
        var root = cluster.connect();
        var ann = cluster.client().user("ann", "pw").build()) {
      root.auth().addUser("ann", "pw");
      root.auth().addRole("app");
      root.auth().grantPermission("app", Permission.Access.READ, KeyRange.prefix("app/"));
      root.auth().grantRole("ann", "app");
      var end = new CompletableFuture<String>();

      ann.feed(
          Feed.of(KeyRange.prefix(""), ann.readVersion()),
          new FeedListener() {
            @Override
            public void onEvents(String group, List<Event> events) {}

            @Override
            public void onBatchEnd(ReadVersion version) {}

            @Override
            public void onEnd(QuorateException failure) {
              end.complete(failure.code());
            }
          });

      assertThat(end).succeedsWithin(PATIENCE).isEqualTo("PERMISSION_DENIED");
    }
  }

  @Test
  void embeddedClusterKeepsTlsAndUsers(@TempDir Path directory) throws Exception {
    var files = CertificateDirectory.open(directory.resolve("certs"));
    files.addNode("node", List.of("127.0.0.1"), Instant.now().plus(Duration.ofDays(90)));
    var builder = EmbeddedCluster.builder().directory(directory.resolve("data"));
    builder.tls(files.certificate("ca"), files.certificate("node"), files.key("node"));
    builder.rootPassword("secret");
    try (var cluster = builder.start();
        var root = cluster.connect()) {
      root.put("a", "1");
      cluster.add();
    }
    try (var cluster = builder.start();
        var root = cluster.client().followingMembers().build();
        var wrong = cluster.client().user("root", "guess").build()) {
      assertThat(root.get("a")).isPresent();
      assertThat(root.currentAddresses()).hasSize(2).allMatch(each -> each.startsWith("https://"));
      assertThatThrownBy(() -> wrong.get("a")).hasMessageContaining("authentication failed");
    }
    assertThatThrownBy(EmbeddedCluster.builder().directory(directory.resolve("data"))::start)
        .hasMessageContaining("holds a cluster with TLS");
  }
}
