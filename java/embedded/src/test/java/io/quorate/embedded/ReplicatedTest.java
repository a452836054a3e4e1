package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.quorate.client.Codec;
import io.quorate.client.Consistency;
import io.quorate.client.KeyRange;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the public API of replicated state machines, with real threads and files.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ReplicatedTest {
  private final EmbeddedCluster cluster = EmbeddedCluster.start();
  private final QuorateClient client = cluster.connect();

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  /// A machine that keeps all its commands. It closes the streams that it gets, as libraries do.
  static final class Pile implements Machine<byte[], Integer>, AutoCloseable {
    static final MachineType<Pile, byte[], Integer> TYPE =
        MachineType.of("pile", Pile::new, Codec.BYTES);

    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    boolean isLoaded;
    volatile boolean isClosed;

    @Override
    public Integer apply(byte[] command, Context context) {
      bytes.writeBytes(command);
      return bytes.size();
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      try (out) {
        bytes.writeTo(out);
      }
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      try (in) {
        in.transferTo(bytes);
      }
      isLoaded = true;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  @Test
  void commandsOfAThreadKeepTheirOrderAndShareBundles() {
    try (var counter = client.replicate("order", Counter.TYPE)) {
      var answers = LongStream.range(0, 5_000).mapToObj(i -> counter.submit(1L)).toList();

      assertThat(answers.stream().map(CompletableFuture::join))
          .containsExactlyElementsOf(LongStream.rangeClosed(1, 5_000).boxed().toList());
      assertThat(counter.position()).isEqualTo(5_000);
      assertThat(client.inGroup("order").get("quorate/machine/log").orElseThrow().version())
          .isLessThan(2_500);
    }
  }

  @Test
  void aNewCopyLoadsASnapshotOfSeveralChunks() {
    var random = new Random(1);
    var expected = new ByteArrayOutputStream();
    try (var pile = client.replicate("pile", Pile.TYPE)) {
      for (int i = 0; i < 12; i++) {
        var command = new byte[500_000];
        random.nextBytes(command);
        expected.writeBytes(command);
        pile.apply(command);
      }
    }
    Pile loaded;
    try (var pile = client.replicate("pile", Pile.TYPE)) {
      loaded = pile.read(state -> state);
    }
    assertThat(loaded.isLoaded).isTrue();
    assertThat(loaded.isClosed).isTrue();
    assertThat(loaded.bytes.toByteArray()).isEqualTo(expected.toByteArray());
  }

  @Test
  void aLoadThatLeavesBytesUnreadStopsTheCopy() {
    class Forgetful implements Machine<byte[], Integer> {
      @Override
      public Integer apply(byte[] command, Context context) {
        return 0;
      }

      @Override
      public void save(DataOutputStream out) throws IOException {
        out.writeLong(1);
      }

      @Override
      public void load(DataInputStream in) throws IOException {
        in.readInt();
        in.close();
      }
    }
    var type = MachineType.of("forgetful", Forgetful::new, Codec.BYTES);
    try (var copy = client.replicate("unread", type)) {
      IntStream.range(0, 10).forEach(_ -> copy.apply(new byte[500_000]));
    }

    assertThatThrownBy(() -> client.replicate("unread", type))
        .hasMessageContaining("load has left 4 bytes unread");
  }

  @Test
  void closingWaitsForSubmittedCommands() {
    var counter = client.replicate("closing", Counter.TYPE);
    var answer = counter.submit(7L);
    counter.close();

    assertThat(answer.join()).isEqualTo(7);
    counter.ended().join();
    assertThatThrownBy(() -> counter.apply(1L))
        .isInstanceOf(QuorateException.Refused.class)
        .hasMessage("the copy is closed");
    assertThat(
            client
                .inGroup("closing")
                .get(Query.of(KeyRange.prefix("quorate/machine/copies/")))
                .count())
        .isZero();
  }

  @Test
  void theCopyEndsWithItsClient() {
    var own = cluster.connect();
    var counter = own.replicate("ending", Counter.TYPE);
    var answer = counter.submit(7L);
    own.close();

    assertThat(answer.join()).isEqualTo(7);
    counter.ended().join();
    assertThatThrownBy(() -> counter.read(state -> state.value))
        .isInstanceOf(QuorateException.Refused.class);
    counter.close();
  }

  @Test
  void anExceptionOfACommandStopsTheCopyAndOneOfAReadDoesNot() {
    try (var counter = client.replicate("throwing", Counter.TYPE)) {
      assertThatThrownBy(() -> counter.read(state -> 1 / state.value))
          .isInstanceOf(ArithmeticException.class);
      assertThatThrownBy(() -> counter.read(state -> counter.apply(1L)))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("must not wait for its own copy");
      counter.apply(1L);

      assertThatThrownBy(() -> counter.apply(Counter.POISON))
          .isInstanceOfSatisfying(
              QuorateException.Unknown.class, e -> assertThat(e.tookEffect()).isTrue())
          .hasMessageContaining("apply command 2")
          .hasCauseInstanceOf(ArithmeticException.class);
      assertThatThrownBy(counter.ended()::join).hasMessageContaining("apply command 2");
      assertThatThrownBy(() -> counter.reading(Consistency.eventual()).read(state -> state.value))
          .isInstanceOf(QuorateException.Refused.class);
    }
    assertThatThrownBy(() -> client.replicate("throwing", Counter.TYPE))
        .hasMessageContaining("apply command 2");
  }

  @Test
  void aCallbackMayWaitForTheCopy() {
    try (var counter = client.replicate("callback", Counter.TYPE)) {
      assertThat(counter.submit(1L).thenApply(counter::apply).join()).isEqualTo(2);
    }
  }

  @Test
  void unusableCommandsAreNotSent() {
    var unreadable = Codec.<Long>of(step -> new byte[step.intValue()], Codec.LONG::decode);
    try (var counter = client.replicate("codec", MachineType.of("c", Counter::new, unreadable))) {
      assertThatThrownBy(() -> counter.submit(7L)).hasMessageContaining("cannot decode it");
      assertThatThrownBy(() -> counter.apply(600_000L)).hasMessageContaining("limit is 524288");
      assertThat(counter.apply(8L)).isZero();
      assertThat(counter.position()).isEqualTo(1);
    }
  }

  @Test
  void aStartThatTimesOutSaysSo() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var client =
            QuorateClient.builder()
                .endpoints("127.0.0.1:" + silent.getLocalPort())
                .timeout(Duration.ofMillis(200))
                .build()) {
      assertThatThrownBy(() -> client.replicate("late", Pile.TYPE))
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessageContainingAll("the copy in group late has not started", "Replicate again");
    }
  }

  @Test
  void unfitGroupsAreRefused() {
    client.groups().create("keys");
    client.inGroup("keys").put("key", "value");
    client.replicate("typed", Pile.TYPE).close();

    assertThatThrownBy(() -> client.replicate("keys", Counter.TYPE))
        .hasMessageContaining("a group of its own");
    assertThatThrownBy(() -> client.replicate("default", Counter.TYPE))
        .hasMessageContaining("a group of its own");
    assertThatThrownBy(() -> client.replicate("typed", Counter.TYPE))
        .hasMessageContaining("type \"pile\", not \"counter\"");
    assertThatThrownBy(() -> client.replicate("new", "gossip", Counter.TYPE))
        .hasMessageContaining("raft");
    try (var inside = cluster.client().namespace("app/").build()) {
      assertThatThrownBy(() -> inside.replicate("new", Counter.TYPE))
          .hasMessageContaining("namespace");
    }
  }
}
