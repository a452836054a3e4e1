package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `quorate user`, `role` and `auth`, and other commands as a user without the role `root`.
class UserCommandsIT {
  private static Cluster.Ran as(String user, Cluster cluster, String arguments) throws Exception {
    var command = new ProcessBuilder(cluster.commandLine(arguments.split(" ", -1)));
    command.environment().put("ETCDCTL_USER", user);
    return Cluster.run(command);
  }

  private static String root(Cluster cluster, String arguments) throws Exception {
    return as("root:secret", cluster, arguments).success();
  }

  private static Cluster.Ran ann(Cluster cluster, String arguments) throws Exception {
    return as("ann:a:b c", cluster, arguments);
  }

  private static void assertJson(String actual, String expected) {
    assertThat(JsonParser.parseString(actual)).isEqualTo(JsonParser.parseString(expected));
  }

  @Test
  @Tag(Suite.SAFETY)
  void rightsApplyToOneGroup() throws Exception {
    try (var cluster = Cluster.of(1, "user-commands", "--bcrypt-cost=4").startAll()) {
      root(cluster, "group create orders");
      root(cluster, "user add root:secret");
      assertJson(root(cluster, "auth enable -o=json"), "{enabled: true}");
      var password =
          Files.writeString(cluster.data(1).resolveSibling("password"), "\uFEFFa:b c\r\n");
      var add =
          cluster.commandLine(
              "--user",
              "root",
              "--password",
              "secret",
              "user",
              "add",
              "ann",
              "--interactive=false");
      Cluster.run(new ProcessBuilder(add).redirectInput(password.toFile())).success();
      root(cluster, "role add app");
      root(cluster, "role grant-permission app readwrite app/ --prefix --group=orders");
      root(cluster, "role grant-permission app read a c");
      root(cluster, "user grant-role ann app");

      ann(cluster, "put app/1 x --group=orders").success();
      assertThat(ann(cluster, "put app/1 x").err()).hasLineCount(1).contains("permission denied");
      assertThat(as("", cluster, "get a").err()).hasLineCount(1).contains("log in with --user");
      assertJson(
          ann(cluster, "user get ann --detail --group=orders -o=json").success(),
          """
          {user: ann, roles: [app], permissions:
            [{role: app, group: orders, key: 'app/', rangeEnd: app0, access: readwrite}]}
          """);
      assertJson(
          ann(cluster, "user get ann --detail -o=json").success(),
          """
          {user: ann, roles: [app], permissions:
            [{role: app, group: default, key: a, rangeEnd: c, access: read},
             {role: app, group: orders, key: 'app/', rangeEnd: app0, access: readwrite}]}
          """);
      assertThat(root(cluster, "user get root --detail"))
          .containsPattern("root +\\* +readwrite +all keys");
      assertThat(ann(cluster, "user get root --detail").err()).contains("permission denied");
      assertThat(ann(cluster, "role get app").success()).contains("keys from a to before c");
      for (var command : List.of("status", "endpoint health", "group list", "alarm list")) {
        assertThat(ann(cluster, command).exit()).as(command).isZero();
      }
      assertThat(ann(cluster, "user list").exit()).isEqualTo(1);
      assertThat(as("root:secret", cluster, "user delete root").err())
          .contains("auth disable first");

      root(cluster, "role revoke-permission app app/ --prefix --group=orders");
      assertThat(ann(cluster, "get app/1 --group=orders").err()).contains("permission denied");
      root(cluster, "user passwd ann --new-user-password=new");
      assertThat(ann(cluster, "get a").err()).contains("authentication failed");
      root(cluster, "user revoke-role ann app");
      root(cluster, "user delete ann");
      root(cluster, "role delete app");
      assertJson(root(cluster, "user list -o=json"), "{users: [root]}");
      root(cluster, "auth disable");
      assertThat(as("", cluster, "auth status").success()).contains("is off");
    }
  }

  @Test
  void statusShowsTheRunningNodesIfTheLoginLacksAQuorum() throws Exception {
    try (var cluster = Cluster.of(2, "login-without-quorum", "--bcrypt-cost=4").startAll()) {
      root(cluster, "user add root:secret");
      root(cluster, "auth enable");
      var status = Cluster.quorate("status", "--timeout=2", "--endpoints=" + cluster.endpoints());
      var wrong = new ProcessBuilder(status);
      wrong.environment().put("ETCDCTL_USER", "root:wrong");
      assertThat(Cluster.run(wrong).out()).isEmpty();
      assertWatchRepeats(cluster, "PROTOCOL");

      cluster.kill(2);
      var right = new ProcessBuilder(status);
      right.environment().put("ETCDCTL_USER", "root:secret");
      Awaitility.await("the node refuses calls for lack of a leader")
          .atMost(PATIENCE)
          .until(() -> Cluster.run(right).out().contains("knows no leader"));
      var ran = Cluster.run(right);
      assertThat(ran.exit()).isEqualTo(1);
      assertThat(ran.out())
          .containsPattern(cluster.clientPort(1) + " +running")
          .containsPattern(cluster.clientPort(2) + " +unreachable")
          .contains("client certificate");
      right.command().add("--output=json");
      assertThat(Cluster.run(right).out())
          .containsPattern(cluster.clientPort(1) + "\",\"state\":\"running")
          .contains(cluster.clientPort(2) + "\",\"state\":\"unreachable\"")
          .contains("\"withoutLogin\":", "client certificate");
      assertThat(as("root:secret", cluster, "group recover orders --timeout=2").err())
          .contains("A recovery needs a quorum of the group default");
      assertWatchRepeats(cluster, "knows no leader");
    }
  }

  /// Reads `status --watch` until two lines have the text. The command must then notice that its
  /// reader has gone.
  private static void assertWatchRepeats(Cluster cluster, String text) throws Exception {
    var command =
        Cluster.quorate(
            "status",
            "--watch",
            "--timeout=2",
            "--user=root:secret",
            "--endpoints=" + cluster.endpoints());
    var watch = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      try (var out = watch.inputReader()) {
        assertThat(out.lines().filter(line -> line.contains(text)).limit(2)).hasSize(2);
      }
      assertThat(watch.waitFor(PATIENCE)).as("the command has ended").isTrue();
      assertThat(watch.exitValue()).isZero();
    } finally {
      watch.destroyForcibly();
    }
  }
}
