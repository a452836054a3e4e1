package io.quorate.system.etcd;

import static io.quorate.system.etcd.MovedData.addUsers;
import static io.quorate.system.etcd.MovedData.at;
import static io.quorate.system.etcd.MovedData.checkUsersAndDisableAuth;
import static io.quorate.system.etcd.MovedData.compareAndContinue;
import static io.quorate.system.etcd.MovedData.fill;
import static io.quorate.system.etcd.MovedData.revision;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Homes;
import io.quorate.system.Node;
import io.quorate.system.RestoreProgress;
import io.quorate.system.SharedCluster;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores snapshots that the real etcd has written, and compares the result with that etcd.
class EtcdSnapshotIT {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredClusterAnswersAsEtcd(boolean isOld) throws Exception {
    var name = isOld ? "import-old" : "import-new";
    try (var etcd = new Etcd(name + "-etcd", isOld ? EtcdTools.etcdOfDebian() : EtcdTools.etcd());
        var cluster = Cluster.of(1, name);
        var original = Node.at(etcd.endpoint())) {
      long compacted = fill(original, new Random(isOld ? 1 : 2));
      long newest = revision(original);
      addUsers(etcd.endpoint());
      var file = save(etcd, cluster, "--user=root:secret");
      Cluster.run(EtcdTools.etcdctl(etcd.endpoint(), "--user=root:secret", "auth", "disable"))
          .success();

      var status =
          JsonParser.parseString(
                  quorate("snapshot", "status", file.toString(), "-o=json").success())
              .getAsJsonObject();
      assertThat(status.get("revision").getAsLong()).isEqualTo(newest);
      assertThat(status.get("compactRevision").getAsLong()).isEqualTo(compacted);
      restore(cluster, file, "--bump-revision=0").success();
      cluster.startAll();
      checkUsersAndDisableAuth(cluster.endpoint(1));

      try (var restored = Node.at(cluster.endpoint(1))) {
        // Patroni compares terms only within one cluster id.
        assertThat(restored.status().getHeader().getClusterId())
            .isNotEqualTo(original.status().getHeader().getClusterId());
        compareAndContinue(original, restored, compacted);
      }
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void groupRestoredOnARunningClusterAnswersAsEtcd() throws Exception {
    var cluster = SharedCluster.take();
    try (var etcd = new Etcd("import-group-etcd");
        var original = Node.at(etcd.endpoint())) {
      long compacted = fill(original, new Random(4));

      var file = save(etcd, cluster).toString();
      cluster.command("group", "restore", "moved", file, "--bump-revision=0").success();

      try (var restored = Node.at(cluster.endpoint(2), "moved")) {
        compareAndContinue(original, restored, compacted);
      }
    }
  }

  @Test
  void groupDropsUsersAndAuthenticationOnlyOnRequest() throws Exception {
    try (var etcd = new Etcd("import-users-etcd");
        var cluster = Cluster.of(1, "import-dropped-users").startAll()) {
      for (var step : List.of("user add root:secret", "auth enable")) {
        Cluster.run(EtcdTools.etcdctl(etcd.endpoint(), step.split(" ", -1))).success();
      }
      var file = save(etcd, cluster, "--user=root:secret").toString();
      var root = "--user=root:" + Homes.PASSWORD;

      var open = cluster.command("group", "restore", "a", file, "--accept=other-users");
      assertThat(open.err()).contains("--accept open-access");
      assertThat(open.exit()).isEqualTo(2);
      cluster.command("group", "restore", "a", file, "--accept=open-access").success();

      Homes.create(cluster);
      assertThat(cluster.command("group", "restore", "b", file, root).err())
          .contains("--accept other-users");
      cluster.command("group", "restore", "b", file, root, "--accept=other-users").success();

      cluster.command("snapshot", "save", file, "--group=default", root).success();
      cluster.command("auth", "disable", root).success();
      assertThat(cluster.command("group", "restore", "c", file).err())
          .contains("--accept open-access");
    }
  }

  @Test
  void copyOfTheDatabaseNeedsAFlagAndDamageIsRefused() throws Exception {
    try (var etcd = new Etcd("import-copy-etcd");
        var cluster = Cluster.of(1, "import-copy");
        var original = Node.at(etcd.endpoint())) {
      long revision = original.put("key", "value");
      var file = save(etcd, cluster); // makes etcd commit its writes
      var bytes = Files.readAllBytes(file);
      var bad = file.resolveSibling("bad.db");
      refuses(cluster, Files.write(bad, Arrays.copyOf(bytes, bytes.length / 2)), "incomplete");
      refuses(cluster, Files.write(bad, Arrays.copyOf(bytes, bytes.length - 1)), "incomplete");
      bytes[bytes.length - 40] ^= 1;
      refuses(cluster, Files.write(bad, bytes), "SHA-256 checksum does not match");
      etcd.kill();
      refuses(cluster, etcd.database(), "--skip-hash-check");

      restore(
              cluster,
              etcd.database(),
              "--skip-hash-check",
              "--bump-revision=100",
              "--mark-compacted")
          .success();
      try (var restored = Node.at(cluster.startAll().endpoint(1))) {
        assertThat(restored.get("key").getKvs(0).getModRevision()).isEqualTo(revision);
        assertThat(restored.put("key", "next")).isEqualTo(revision + 101);
        assertThatThrownBy(() -> at(restored, revision)).hasMessageContaining("compacted");
      }
    }
  }

  private static void refuses(Cluster cluster, Path file, String reason) throws Exception {
    var ran = restore(cluster, file);
    assertThat(ran.exit()).isEqualTo(2);
    assertThat(RestoreProgress.removeFrom(ran.err())).hasLineCount(1).contains(reason);
    assertThat(cluster.data(1)).doesNotExist();
  }

  private static Path save(Etcd etcd, Cluster cluster, String... more) throws Exception {
    var file = cluster.data(1).resolveSibling("etcd.db");
    var save = EtcdTools.etcdctl(etcd.endpoint(), "snapshot", "save", file.toString());
    save.command().addAll(List.of(more));
    Cluster.run(save).success();
    return file;
  }

  private static Cluster.Ran restore(Cluster cluster, Path file, String... more) throws Exception {
    var command = Cluster.quorate("snapshot", "restore", file.toString());
    cluster.flags(1).stream()
        .filter(flag -> flag.matches("--(name|data-dir|initial-).*"))
        .forEach(command::add);
    command.addAll(List.of(more));
    return Cluster.run(command);
  }

  private static Cluster.Ran quorate(String... arguments) throws Exception {
    return Cluster.run(Cluster.quorate(arguments));
  }
}
