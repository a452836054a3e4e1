package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Homes;
import io.quorate.system.move.Move;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tenants manage their users with etcdctl, bring them from a real etcd, and take them back.
class TenantIT {
  private static final String QUICK_HASHES = "--bcrypt-cost=4";
  private static final String DENIED = "permission denied";

  private static final List<String> ADD_APP =
      List.of(
          "role add writer",
          "role grant-permission writer --prefix readwrite app/",
          "user add app:secret",
          "user grant-role app writer");

  private static final List<String> ADD_ROOT =
      List.of("user add root:secret", "user grant-role root root", "auth enable");

  @TempDir Path folder;

  /// A user at an etcd, or at Quorate.
  ///
  /// @param name empty for no login
  private record Login(String endpoint, String name) {
    Cluster.Ran run(String line) throws Exception {
      var command = EtcdTools.etcdctl(endpoint, line.split(" ", -1));
      if (!name.isEmpty()) {
        command.command().add("--user=" + name + ":" + Homes.PASSWORD);
      }
      return Cluster.run(command);
    }

    void runAll(List<String> lines) throws Exception {
      for (var line : lines) {
        run(line).success();
      }
    }

    List<String> lines(String line) throws Exception {
      return run(line).success().lines().toList();
    }

    void assertHasRightsOfApp() throws Exception {
      run("put app/key 1").success();
      assertThat(run("put other 1").err()).contains(DENIED);
      assertThat(run("user list").err()).contains(DENIED);
    }
  }

  private static Login at(Cluster cluster, String user) {
    return new Login(cluster.endpoint(1), user);
  }

  private static Cluster.Ran quorate(Cluster cluster, String user, String line) throws Exception {
    var command = cluster.commandLine(line.split(" ", -1));
    command.add("--user=" + user + ":" + Homes.PASSWORD);
    return Cluster.run(command);
  }

  private Path snapshotOfEtcd(String cost, List<String> lines) throws Exception {
    var file = folder.resolve("etcd.db");
    try (var etcd = new Etcd("tenant-source", EtcdTools.etcdOfDebian(), cost)) {
      new Login(etcd.endpoint(), "").runAll(lines);
      new Login(etcd.endpoint(), "").runAll(ADD_ROOT);
      new Login(etcd.endpoint(), "root").runAll(List.of("put app/old 1", "snapshot save " + file));
    }
    return file;
  }

  @Test
  void administratorsManageTheirUsersWithEtcdctl() throws Exception {
    var backup = folder.resolve("all");
    try (var cluster = Cluster.of(1, "tenants", QUICK_HASHES).startAll()) {
      Homes.create(cluster, "ann", "bob");
      var ann = at(cluster, "ann");
      ann.runAll(ADD_APP);
      ann.runAll(ADD_ROOT);
      at(cluster, "bob").run("user add app:secret").success();

      at(cluster, "app@home-ann").assertHasRightsOfApp();
      assertThat(at(cluster, "app@home-bob").run("get app/key").err()).contains(DENIED);
      assertThat(ann.lines("get app/key")).containsExactly("app/key", "1");
      assertThat(at(cluster, "root@home-ann").lines("user list"))
          .containsExactly("ann", "app", "root");
      assertThat(ann.lines("user get app --detail"))
          .anyMatch(line -> line.contains("[app/, app0)"));
      assertThat(ann.run("auth disable").err()).contains(DENIED);
      assertThat(at(cluster, "bob").lines("role list")).isEmpty();
      assertThat(quorate(cluster, "ann", "role get writer").success()).contains("app/");
      assertThat(at(cluster, "root").lines("user list"))
          .containsExactly("ann", "app@home-ann", "app@home-bob", "bob", "root", "root@home-ann");

      at(cluster, "root").run("user add carl:secret").success();
      assertThat(quorate(cluster, "root", "group set home-ann --owner=").err())
          .contains("needs an owner");
      assertThat(quorate(cluster, "root", "group set home-ann --owner=carl").err())
          .contains("keep their access: app@home-ann, root@home-ann.");
      quorate(cluster, "root", "snapshot save --all-groups " + backup).success();
    }

    try (var cluster = Cluster.of(1, "tenants-restored")) {
      cluster.restore(1, backup).success();
      cluster.startAll();
      at(cluster, "app@home-ann").assertHasRightsOfApp();
      assertThat(at(cluster, "carl").lines("user list")).containsExactly("app", "carl", "root");
    }
  }

  @Test
  void usersComeFromASnapshotOfEtcdAndGoBack() throws Exception {
    var file = snapshotOfEtcd(QUICK_HASHES, ADD_APP);
    try (var cluster = Cluster.of(1, "tenant-import", QUICK_HASHES).startAll()) {
      Homes.create(cluster, "bob");
      at(cluster, "root").run("user add ann:secret").success();
      at(cluster, "bob").run("user add stranger:secret").success();
      var restore = "group restore shop %s --with-users".formatted(file);
      assertThat(quorate(cluster, "root", restore).err()).contains("needs --owner");

      quorate(cluster, "root", restore + " --owner=ann").success();

      at(cluster, "app@shop").assertHasRightsOfApp();
      assertThat(at(cluster, "app@shop").lines("get app/old")).contains("1");
      at(cluster, "root@shop").runAll(List.of("user add later:secret", "role delete writer"));

      at(cluster, "ann").run("put kept 1").success();
      assertThat(quorate(cluster, "ann", restore + " --replace").err()).contains("role root");
      assertThat(at(cluster, "ann").lines("get kept")).contains("1");

      quorate(cluster, "root", restore + " --replace").success();

      at(cluster, "app@shop").assertHasRightsOfApp();
      for (var exporter : List.of("root", "ann", "root@shop")) {
        var export = folder.resolve(exporter + ".db");
        quorate(cluster, exporter, "snapshot save --format=etcd --group=shop " + export).success();
        var load = EtcdTools.etcdctl("unused:1", "snapshot", "restore", export.toString());
        try (var etcd = Etcd.restored("tenant-export", EtcdTools.etcdOfDebian(), load)) {
          new Login(etcd.endpoint(), "app").assertHasRightsOfApp();
          assertThat(new Login(etcd.endpoint(), "root").lines("user list"))
              .containsExactly("ann", "app", "later", "root");
          assertThat(new Login(etcd.endpoint(), "ann").run("role list").exit() == 0)
              .as("the export of %s has the owner's password", exporter)
              .isEqualTo(!exporter.equals("root@shop"));
        }
      }
    }
  }

  @Test
  void importLeavesOutCostlyHashes() throws Exception {
    var file = snapshotOfEtcd("--bcrypt-cost=13", ADD_APP);
    try (var cluster = Cluster.of(1, "tenant-costly", QUICK_HASHES).startAll()) {
      Homes.create(cluster, "ann");

      var ran = quorate(cluster, "root", "group restore home-ann --replace --with-users " + file);

      assertThat(ran.exit()).isOne();
      assertThat(ran.err()).contains("not imported: app@home-ann, root@home-ann.");
      assertThat(at(cluster, "app@home-ann").run("get app/old").err())
          .contains("authentication failed");
      assertThat(at(cluster, "ann").lines("user get app")).contains("Roles: writer");
    }
  }

  @Test
  void usersFollowALiveMigration() throws Exception {
    try (var move = new Move("tenant-move", "3.4", 1, "home-ann").start()) {
      Homes.create(move.cluster, "ann");
      var old = move.oldEndpoints();
      new Login(old, "").runAll(ADD_APP);
      new Login(old, "").runAll(ADD_ROOT);
      var asRoot = "--user=root:" + Homes.PASSWORD;
      move.follow(asRoot).close();
      assertThat(move.cutOver(asRoot).err()).contains("must log in as NAME@home-ann: app, root");

      // The program changes to its full name while etcd still serves.
      new Login(old, "root")
          .runAll(
              List.of(
                  "user add app@home-ann:secret",
                  "user grant-role app@home-ann writer",
                  "user revoke-role app writer"));
      new Login(old, "app@home-ann").assertHasRightsOfApp();
      assertThat(move.cutOver(asRoot, "--accept=other-users").err()).contains("have changed");
      move.follow(asRoot).close();
      move.cutOver(asRoot, "--accept=other-users").success();

      new Login(old, "app@home-ann").assertHasRightsOfApp();
      assertThat(new Login(old, "root@home-ann").lines("user list"))
          .containsExactly("ann", "app", "root");
    }
  }
}
