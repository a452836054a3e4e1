package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.LocalViewListener;
import io.quorate.client.Put;
import io.quorate.client.QuorateException;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests the public API of a local view. `ClientLocalViewTest` has the scenarios with faults.
class LocalViewIT {
  @AutoClose private static final EmbeddedCluster CLUSTER = EmbeddedCluster.start();

  @Test
  void viewOfANamespaceHasAllItsPages() {
    try (var outside = CLUSTER.connect();
        var quorate = CLUSTER.client().namespace("pages/").build()) {
      outside.put("pages0", "not in the namespace");
      for (int i = 100; i < 230; i++) {
        quorate.put("k" + i, "x".repeat(i < 200 ? 1 : 1_000_000));
      }
      try (var view = quorate.localView("")) {
        assertThat(view.size()).isEqualTo(130);
        assertThat(view.keyValues().getLast().key()).hasToString("k229");
        quorate.delete("k100");
        view.sync();
        assertThat(view.get("k100")).isEmpty();
        assertThat(view.get("k101").orElseThrow().value()).hasToString("x");
      }
    }
  }

  @Test
  void readerNeverSeesAPartOfATransaction() {
    try (var quorate = CLUSTER.connect();
        var view = quorate.localView("pair/")) {
      var writer =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 200; i++) {
              quorate.txn().then(Put.of("pair/a", "" + i), Put.of("pair/b", "" + i)).commit();
            }
          });
      while (!writer.isDone()) {
        var pair = view.keyValues();
        assertThat(pair.isEmpty() || pair.get(0).value().equals(pair.get(1).value())).isTrue();
      }
      writer.join();
      view.sync();
      assertThat(view.get("pair/b").orElseThrow().value()).hasToString("199");
    }
  }

  @Test
  void viewContinuesAfterItsListenerThrowsAndEndsWhenClosed() {
    List<String> heard = new CopyOnWriteArrayList<>();
    var uncaught = new AtomicInteger();
    LocalViewListener listener =
        changes -> {
          // Awaitility would report the exception to any test that waits at this moment.
          Thread.currentThread().setUncaughtExceptionHandler((_, _) -> uncaught.incrementAndGet());
          changes.forEach(each -> heard.add(each.kind() + " " + each.keyValue().key()));
          throw new IllegalStateException("the listener of this test throws");
        };
    try (var quorate = CLUSTER.connect()) {
      quorate.put("flags/a", "1");
      var view = quorate.localView(KeyRange.prefix("flags/"), Duration.ofSeconds(5), listener);
      quorate.delete("flags/a");
      quorate.put("flags/b", "1");
      await()
          .atMost(PATIENCE)
          .until(() -> heard.size() == 3 && uncaught.get() > 0 && view.isCurrent());
      assertThat(heard).containsExactly("PUT flags/a", "DELETE flags/a", "PUT flags/b");
      assertThatThrownBy(() -> view.get("b")).hasMessageContaining("with its prefix");
      view.close();
      assertThat(view.isCurrent()).isFalse();
      assertThat(view.get("flags/b")).isPresent();
      assertThatThrownBy(view::sync).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void viewInTheBackgroundBeginsEmptyWhileTheClusterIsDown() {
    try (var cluster = EmbeddedCluster.start();
        var quorate = cluster.connect()) {
      quorate.put("flags/a", "1");
      cluster.stop(1);
      try (var view = quorate.localViewInBackground("flags/")) {
        assertThatThrownBy(view::sync).isInstanceOf(QuorateException.Refused.class);
        for (var read : List.<Runnable>of(() -> view.get("flags/a"), view::keyValues, view::size)) {
          assertThatThrownBy(read::run)
              .isInstanceOf(QuorateException.Refused.class)
              .hasMessageContaining("has not loaded");
        }
        assertThat(view.isLoaded()).isFalse();
        assertThat(view.isCurrent()).isFalse();
        cluster.restart(1);
        await().atMost(PATIENCE).until(view::isCurrent);
        assertThat(view.isLoaded()).isTrue();
        assertThat(view.get("flags/a").orElseThrow().value()).hasToString("1");
      }
    }
  }

  @Test
  void viewThatCannotLoadThrows() {
    var quorate = CLUSTER.connect();
    assertThatThrownBy(() -> quorate.inGroup("missing").localView("a"))
        .isInstanceOf(QuorateException.Refused.class)
        .hasMessageContaining("missing");
    assertThatThrownBy(() -> quorate.localView(KeyRange.prefix("a"), Duration.ZERO, changes -> {}))
        .hasMessageContaining("at least 100 ms");
    var empty = KeyRange.between(ByteSequence.of("b"), ByteSequence.of("a"));
    assertThatThrownBy(() -> quorate.localView(empty, Duration.ofSeconds(1), changes -> {}))
        .hasMessageContaining("is empty");
    quorate.close();
    assertThatThrownBy(() -> quorate.localView("a")).hasMessage("the client is closed");
    assertThatThrownBy(() -> quorate.localViewInBackground("a")).hasMessage("the client is closed");
  }
}
