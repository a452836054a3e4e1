package io.quorate.system.etcd;

import static io.quorate.system.etcd.MovedData.addUsers;
import static io.quorate.system.etcd.MovedData.at;
import static io.quorate.system.etcd.MovedData.checkUsersAndDisableAuth;
import static io.quorate.system.etcd.MovedData.compact;
import static io.quorate.system.etcd.MovedData.compareAndContinue;
import static io.quorate.system.etcd.MovedData.events;
import static io.quorate.system.etcd.MovedData.fill;
import static io.quorate.system.etcd.MovedData.grantLeases;
import static io.quorate.system.etcd.MovedData.keys;
import static io.quorate.system.etcd.MovedData.revision;
import static io.quorate.system.etcd.MovedData.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Homes;
import io.quorate.system.Node;
import io.quorate.system.SharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Saves snapshots in etcd's format, and starts the real etcd from them.
class EtcdExportIT {
  private static final String OPEN = "authentication is off in this file";

  @Test
  void dataAndUsersOfEtcdReturnToIt() throws Exception {
    try (var first = new Etcd("export-trip-first");
        var cluster = Cluster.of(1, "export-trip");
        var original = Node.at(first.endpoint())) {
      long compacted = fill(original, new Random(4));
      addUsers(first.endpoint());
      var file = cluster.data(1).resolveSibling("first.db");
      var root = "--user=root:secret";
      Cluster.run(EtcdTools.etcdctl(first.endpoint(), root, "snapshot", "save", file.toString()))
          .success();
      Cluster.run(EtcdTools.etcdctl(first.endpoint(), root, "auth", "disable")).success();
      cluster.restore(1, file, "--bump-revision=0").success();
      cluster.startAll();
      cluster.command("group", "create", "other", root).success();
      cluster
          .command("role", "grant-permission", "reader", "write", "key/1", "--group=other", root)
          .success();

      assertThat(save(cluster, root, "--group=default").err())
          .contains("left out: 1.")
          .doesNotContain(OPEN);
      try (var last = restore("export-trip-last", cluster);
          var restored = Node.at(last.endpoint())) {
        checkUsersAndDisableAuth(last.endpoint());
        compareAndContinue(original, restored, compacted);
      }

      save(cluster, root, "--group=other");
      assertThat(usersOfExport(cluster, "root:secret")).contains("root");
    }
  }

  @Test
  void homeIsExportedWithItsOwnerAndNobodyElse() throws Exception {
    try (var cluster = Cluster.of(1, "export-home").startAll()) {
      Homes.create(cluster, "ann", "bob");
      var ann = "ann:" + Homes.PASSWORD;
      var root = "root:" + Homes.PASSWORD;

      save(cluster, "--user=" + ann);
      assertThat(usersOfExport(cluster, ann)).containsExactly("ann", "root");
      save(cluster, "--user=" + root, "--group=home-ann");
      assertThat(usersOfExport(cluster, ann, root)).containsExactly("ann", "root");
    }
  }

  /// Starts etcd from the export, which must refuse strangers and some logins.
  private static List<String> usersOfExport(Cluster cluster, String login, String... refused)
      throws Exception {
    try (var etcd = restore("export-users", cluster)) {
      assertThat(Cluster.run(EtcdTools.etcdctl(etcd.endpoint(), "get", "key")).err())
          .contains("user name is empty");
      for (var other : refused) {
        var get = EtcdTools.etcdctl(etcd.endpoint(), "get", "key", "--user=" + other);
        assertThat(Cluster.run(get).exit()).isNotZero();
      }
      var list = EtcdTools.etcdctl(etcd.endpoint(), "user", "list", "--user=" + login);
      return Cluster.run(list).success().lines().toList();
    }
  }

  @Test
  void etcdAnswersAsTheGroup() throws Exception {
    var cluster = SharedCluster.take();
    try (var client = cluster.connect()) {
      client.put("key/of default", "stays behind");
      client.groups().create("shop");
      try (var original = Node.at(cluster.endpoint(1), "shop")) {
        for (int i = 0; i < 130; i++) { // The tree gets three levels.
          original.put("filler", "x".repeat(3_600));
        }
        grantLeases(original);
        write(original, new Random(5), 20);
        original.put("key/large", "x".repeat(1_400_000));
        keys(original).deleteRange(deletion("key/large"));
        compact(original, 2);

        var saved = JsonParser.parseString(save(cluster, "--group=shop", "-o=json").out());
        assertThat(saved.getAsJsonObject().get("bytes").getAsLong())
            .isEqualTo(Files.size(file(cluster)));
        assertThat(checkedRevision(cluster)).isEqualTo(revision(original));
        var restoreOld = EtcdTools.etcdctl("", "snapshot", "restore", file(cluster).toString());
        try (var old = Etcd.restored("export-old-etcd", EtcdTools.etcdOfDebian(), restoreOld);
            var restored = Node.at(old.endpoint())) {
          assertThat(restored.everything()).isEqualTo(original.everything());
          assertThat(restored.put("key", "next")).isEqualTo(revision(original) + 1);
        }
        try (var etcd = restore("export-group-etcd", cluster);
            var restored = Node.at(etcd.endpoint())) {
          compareAndContinue(original, restored, 2);
        }
      }
    }
  }

  @Test
  void revisionSurvivesWithoutAChangeAtIt() throws Exception {
    try (var cluster = Cluster.of(1, "export-revision").startAll()) {
      save(cluster);
      try (var etcd = restore("export-empty-etcd", cluster);
          var restored = Node.at(etcd.endpoint())) {
        assertThat(restored.put("key", "first")).isEqualTo(2);
      }

      try (var node = Node.at(cluster.endpoint(1))) {
        node.put("key/kept", "value");
        node.put("key/deleted", "value");
        keys(node).deleteRange(deletion("key/deleted"));
        compact(node, 4);
        save(cluster);
        try (var etcd = restore("export-compacted-etcd", cluster);
            var restored = Node.at(etcd.endpoint())) {
          assertThat(events(restored, 4, 4)).isEqualTo(events(node, 4, 4));
          assertIsCompactedAt(restored, 4);
        }
      }

      cluster.kill(1);
      cluster.wipe(1);
      cluster.restore(1, file(cluster), "--bump-revision=100", "--mark-compacted").success();
      save(cluster.startAll());
      assertThat(checkedRevision(cluster)).isEqualTo(104);
      try (var etcd = restore("export-bumped-etcd", cluster);
          var restored = Node.at(etcd.endpoint())) {
        assertIsCompactedAt(restored, 104);
      }
      var status = Cluster.quorate("snapshot", "status", file(cluster).toString(), "-o=json");
      assertThat(revisionIn(Cluster.run(status))).isEqualTo(104);

      cluster.kill(1);
      cluster.wipe(1);
      cluster.restore(1, file(cluster)).success();
      save(cluster.startAll());
      long floor = checkedRevision(cluster);
      assertThat(floor).isGreaterThan(1_000_000_000_000L);
      try (var etcd = restore("export-floor-etcd", cluster);
          var restored = Node.at(etcd.endpoint())) {
        assertIsCompactedAt(restored, floor);
      }
    }
  }

  private static void assertIsCompactedAt(Node node, long revision) {
    assertThat(revision(node)).isEqualTo(revision);
    assertThat(at(node, revision))
        .extracting(each -> each.getKey().toStringUtf8())
        .containsExactly("key/kept");
    assertThatThrownBy(() -> at(node, revision - 1)).hasMessageContaining("compacted");
    assertThat(node.put("key/next", "")).isEqualTo(revision + 1);
  }

  @Test
  void failureLeavesTheOldFileAndNothingElse(@TempDir Path directory) throws Exception {
    var file = Files.writeString(directory.resolve("etcd.db"), "old");
    try (var etcd = new Etcd("export-refused")) {
      var save = Cluster.quorate("snapshot", "save", file.toString(), "--format=etcd");
      save.add("--endpoints=" + etcd.endpoint());
      var ofEtcd = Cluster.run(save);
      assertThat(ofEtcd.exit()).isEqualTo(1);
      assertThat(ofEtcd.err()).hasLineCount(1).contains("without --format");

      save.add("--all-groups");
      var ofAll = Cluster.run(save);
      assertThat(ofAll.exit()).isEqualTo(2);
      assertThat(ofAll.err()).contains("holds one group");
    }
    assertThat(file).hasContent("old");
    assertThat(directory).isDirectoryNotContaining(each -> !each.equals(file));
  }

  private static DeleteRangeRequest deletion(String key) {
    return DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static Path file(Cluster cluster) {
    return cluster.data(1).resolveSibling("etcd.db");
  }

  private static Cluster.Ran save(Cluster cluster, String... more) throws Exception {
    var save = cluster.commandLine("snapshot", "save", file(cluster).toString(), "--format=etcd");
    save.addAll(List.of(more));
    var ran = Cluster.run(save);
    ran.success();
    return ran;
  }

  /// `etcdutl snapshot status` also checks all pages.
  private static long checkedRevision(Cluster cluster) throws Exception {
    return revisionIn(Cluster.run(etcdutl("status", cluster, "--write-out=json")));
  }

  private static long revisionIn(Cluster.Ran status) {
    return JsonParser.parseString(status.success()).getAsJsonObject().get("revision").getAsLong();
  }

  private static Etcd restore(String name, Cluster cluster) throws Exception {
    EtcdTools.requireCurrent();
    return Etcd.restored(name, EtcdTools.etcd(), etcdutl("restore", cluster));
  }

  private static ProcessBuilder etcdutl(String verb, Cluster cluster, String... more) {
    var command =
        new ProcessBuilder(
            EtcdTools.etcdutl().toString(), "snapshot", verb, file(cluster).toString());
    command.command().addAll(List.of(more));
    return command;
  }
}
