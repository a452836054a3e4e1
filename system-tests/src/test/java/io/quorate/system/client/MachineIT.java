package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.quorate.client.Codec;
import io.quorate.client.KeyRange;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.Permission;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Replicated;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A machine on real processes, through the operations that a cluster sees in its life.
class MachineIT {
  /// Counts commands, and sums up their bytes. Its commands are large, so it soon has snapshots.
  static final class Tally implements Machine<byte[], Long> {
    static final MachineType<Tally, byte[], Long> TYPE =
        MachineType.of("tally", Tally::new, Codec.BYTES);

    long commands;
    long hash;

    @Override
    public Long apply(byte[] command, Context context) {
      hash = 31 * hash + Arrays.hashCode(command);
      return ++commands;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(commands);
      out.writeLong(hash);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      commands = in.readLong();
      hash = in.readLong();
    }

    List<Long> state() {
      return List.of(commands, hash);
    }
  }

  @TempDir Path directory;

  /// Each command is answered, and none is applied twice.
  private static void applyDuring(Replicated<Tally, byte[], Long> tally, Callable<?> operation)
      throws Exception {
    var running = new FutureTask<>(operation);
    Thread.ofPlatform().start(running);
    long count = tally.read(state -> state.commands);
    for (int after = 0; after < 20; after += running.isDone() ? 1 : 0) {
      assertThat(tally.apply(new byte[] {(byte) count})).isEqualTo(++count);
    }
    running.get();
  }

  private static List<Long> stateOfANewCopy(Cluster cluster) {
    try (var client = cluster.connect();
        var tally = client.replicate("tally", Tally.TYPE)) {
      return tally.read(Tally::state);
    }
  }

  @Test
  void survivesAKillASwitchAReplacementAndARestore() throws Exception {
    var backup = directory.resolve("backup");
    List<Long> saved;
    try (var cluster = Cluster.of(3, "machine", "--auto-compaction-retention=1s").startAll();
        var client = cluster.connect();
        var tally = client.replicate("tally", "zab", Tally.TYPE)) {
      applyDuring(tally, () -> client.groups().switchProtocol("tally", "paxos"));
      for (int i = 0; i < 20; i++) {
        tally.apply(new byte[500_000]);
      }
      applyDuring(
          tally,
          () -> {
            cluster.wipe(1);
            cluster.command("member", "replace", "n1", "--no-wait").success();
            cluster.start(1, "--initial-cluster-state=existing");
            cluster.awaitMembers("n1", "n2", "n3");
            return true;
          });
      var inGroup = client.inGroup("tally");
      assertThatThrownBy(() -> inGroup.get(Query.of(KeyRange.single("any")).at(5)))
          .hasMessageContaining("compacted");
      long revision = inGroup.get(Query.of(KeyRange.single("any"))).revision();
      assertThat(cluster.command("compact", "" + revision, "--group=tally").err())
          .contains("the log of a machine");
      saved = tally.read(Tally::state);
      assertThat(stateOfANewCopy(cluster)).isEqualTo(saved);
      Cluster.run(
              Cluster.quorate(
                  "snapshot",
                  "save",
                  backup.toString(),
                  "--all-groups",
                  "--endpoints=" + cluster.endpoint(1)))
          .success();
    }
    try (var restored = Cluster.of(1, "machine-restored")) {
      restored.restore(1, backup, "--bump-revision=1000", "--mark-compacted").success();
      restored.startAll();
      assertThat(stateOfANewCopy(restored)).isEqualTo(saved);

      try (var client = restored.connect();
          var ahead = client.replicate("tally", Tally.TYPE)) {
        assertThat(ahead.apply(new byte[1])).isEqualTo(saved.getFirst() + 1);
        restored.wipe(1);
        restored.restore(1, backup).success();
        restored.start(1);
        assertThatThrownBy(() -> ahead.ended().get(PATIENCE_SECONDS, TimeUnit.SECONDS))
            .hasCauseInstanceOf(QuorateException.Refused.class);
      }
      assertThat(stateOfANewCopy(restored)).isEqualTo(saved);
    }
  }

  @Test
  void aUserNeedsOnlyTheKeysOfTheGroup() {
    try (var cluster = EmbeddedCluster.builder().rootPassword("secret").start();
        var root = cluster.connect();
        var ann = cluster.client().user("ann", "password").build()) {
      root.auth().addUser("ann", "password");
      assertThatThrownBy(() -> ann.replicate("tally", Tally.TYPE))
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessageContaining("permission denied");
      root.groups().create("tally");
      root.auth().addRole("tally");
      root.inGroup("tally")
          .auth()
          .grantPermission("tally", Permission.Access.READWRITE, KeyRange.prefix(""));
      root.auth().grantRole("ann", "tally");

      try (var tally = ann.replicate("tally", Tally.TYPE)) {
        assertThat(tally.apply(new byte[1])).isEqualTo(1);
      }
    }
  }

  @Test
  void etcdIsRefused() throws IOException {
    try (var etcd = new Etcd("machine-etcd");
        var client = QuorateClient.connect(etcd.endpoint())) {
      assertThatThrownBy(() -> client.replicate("tally", Tally.TYPE))
          .hasMessageContaining("etcd cannot protect their log");
      assertThat(client.get(Query.of(KeyRange.prefix("quorate/"))).count()).isZero();
    }
  }

  /// Each copy has a heap of only 1.25 times its state.
  @Test
  void aLargeStateNeedsLittleMoreMemory() throws Exception {
    try (var cluster = Cluster.of(3, "machine-large").startAll()) {
      var other = new FutureTask<>(() -> LargeMachine.run("go-on", cluster.endpoints()));
      Thread.ofPlatform().start(other);
      var saved = LargeMachine.run("save", cluster.endpoints());
      var loaded = LargeMachine.run("load", cluster.endpoints());
      System.out.printf("%s%n%s%n%s%n", saved, other.get(), loaded);

      assertThat(loaded.lines().findFirst()).isEqualTo(saved.lines().findFirst());
      assertThat(loaded).contains("loaded a snapshot: true");
      assertThat(other.get()).containsPattern("answers meanwhile: [1-9]\\d+");
    }
  }
}
