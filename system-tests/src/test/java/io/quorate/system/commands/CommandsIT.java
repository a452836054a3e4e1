package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Etcd;
import io.quorate.system.Follow;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests client commands with the real etcd, to verify their use of the API, and with a Quorate
/// cluster.
@ParameterizedClass
@EnumSource
class CommandsIT {
  enum Whose {
    ETCDS,
    OURS
  }

  @Parameter Whose whose = Whose.ETCDS;

  private static @Nullable AutoCloseable servers;
  private static String endpoint = "";
  private static String all = "";

  @BeforeParameterizedClassInvocation
  static void start(Whose whose) throws Exception {
    if (whose == Whose.ETCDS) {
      var etcd = new Etcd("commands-etcd");
      servers = etcd;
      endpoint = etcd.endpoint();
      all = endpoint;
    } else {
      var cluster = EmbeddedCluster.builder().nodes(3).start();
      servers = cluster;
      endpoint = cluster.addresses().getFirst();
      all = String.join(",", cluster.addresses());
    }
  }

  @AfterParameterizedClassInvocation
  static void end() throws Exception {
    if (servers != null) {
      servers.close();
    }
  }

  private static List<String> command(String... arguments) {
    var all = new ArrayList<>(Arrays.asList(arguments));
    all.add("--endpoints=" + endpoint);
    return Cluster.quorate(all.toArray(String[]::new));
  }

  private static Ran run(String... arguments) throws Exception {
    return Cluster.run(command(arguments));
  }

  private static String out(String... arguments) throws Exception {
    var ran = run(arguments);
    assertThat(ran.exit()).as(ran.err()).isZero();
    return ran.out();
  }

  private static JsonObject json(String... arguments) throws Exception {
    var all = Arrays.copyOf(arguments, arguments.length + 1);
    all[arguments.length] = "-o=json";
    return JsonParser.parseString(out(all)).getAsJsonObject();
  }

  @Test
  void valuesPassByteForByte() throws Exception {
    var value = new byte[1 << 20];
    new Random(1).nextBytes(value);
    var file = Files.write(Files.createTempFile("quorate", "value"), value);
    var back = Files.createTempFile("quorate", "back");
    var put = new ProcessBuilder(command("put", "binary")).redirectInput(file.toFile());
    assertThat(Cluster.run(put).out()).startsWith("OK, revision ");
    var get = new ProcessBuilder(command("get", "binary", "--raw")).redirectOutput(back.toFile());
    assertThat(get.start().waitFor()).isZero();
    assertThat(Files.readAllBytes(back)).isEqualTo(value);
    Files.delete(file);
    Files.delete(back);
  }

  @Test
  void operatorsNeedNoEtcdctl() throws Exception {
    assertThat(out("endpoint", "health")).contains("healthy", endpoint);
    assertThat(out("defrag")).contains("defragmented", endpoint);
    assertThat(out("alarm", "list")).isEqualTo("no alarm is raised");
    assertThat(out("alarm", "disarm")).isEqualTo("no alarm was raised");
    var members = json("member", "list").getAsJsonArray("members");
    assertThat(members).hasSize(whose == Whose.ETCDS ? 1 : 3);
    if (whose == Whose.OURS) {
      for (var member : members) {
        var name = member.getAsJsonObject().get("name").getAsString();
        var moved = Cluster.quorate("move-leader", name, "--endpoints=" + all);
        assertThat(Cluster.run(moved).out()).isEqualTo(name + " leads");
      }
      assertThat(run("move-leader", "nobody").exit()).isEqualTo(2);
    }
  }

  @Test
  @Tag(Suite.DOOR)
  void putsGetsAndDeletes() throws Exception {
    assertThat(out("put", "kv/1", "one")).startsWith("OK, revision ");
    assertThat(out("put", "kv/1", "uno", "--prev-kv")).contains("KEY", "kv/1", "one");
    out("put", "kv/2", "duo");
    assertThat(out("get", "kv/1")).isEqualTo("uno");
    assertThat(out("get", "kv/", "--prefix", "--order=descend", "--keys-only"))
        .isEqualTo("kv/2\nkv/1");
    assertThat(out("get", "kv/", "--prefix", "--sort-by=value", "--keys-only"))
        .isEqualTo("kv/2\nkv/1");
    assertThat(out("get", "kv/", "--prefix", "--count-only")).isEqualTo("2");
    var first = json("get", "kv/1", "kv/3", "--limit=1");
    assertThat(first.get("count").getAsInt()).isEqualTo(2);
    assertThat(first.get("more").getAsBoolean()).isTrue();
    var kv = first.getAsJsonArray("keyValues").get(0).getAsJsonObject();
    assertThat(kv.get("value").getAsString()).isEqualTo("uno");
    assertThat(kv.get("version").getAsInt()).isEqualTo(2);
    assertThat(out("get", "kv/1", "--rev=" + kv.get("createRevision"))).isEqualTo("one");
    var keysOnly = json("get", "kv/1", "--keys-only").getAsJsonArray("keyValues");
    assertThat(keysOnly.get(0).getAsJsonObject().keySet())
        .contains("key", "version")
        .doesNotContain("value");
    var deleted = json("del", "kv/", "--prefix", "--prev-kv");
    assertThat(deleted.get("deleted").getAsInt()).isEqualTo(2);
    assertThat(deleted.getAsJsonArray("previous")).hasSize(2);
    assertThat(run("get", "kv/1").exit()).isEqualTo(1);
  }

  @Test
  void valueKeepsItsBytesInAFile() throws Exception {
    out("txn", "--then=put bytes \"\\xff\\x00a\"");
    var file = Files.createTempFile(Path.of("target"), "value", null);
    var shell = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" > " + file, "sh"));
    shell.addAll(command("get", "bytes"));
    assertThat(Cluster.run(shell).exit()).isZero();
    assertThat(Files.readAllBytes(file)).containsExactly(0xff, 0, 'a', '\n');
  }

  /// Runs the command without a locale, as cron and systemd do, both with and without the launcher.
  @Test
  void keysKeepTheirBytesWithoutALocale() throws Exception {
    var umlauts = List.of("$(printf 'umlaut/k\\303\\244se')", "$(printf 'umlaut/k\\303\\266se')");
    for (var quorate : List.of(Cluster.quorate(), Cluster.withoutLauncher())) {
      for (var key : umlauts) {
        assertThat(inLocaleC(quorate, "put \"%s\" \"of %s\"".formatted(key, key)).exit()).isZero();
      }
      assertThat(inLocaleC(quorate, "get \"%s\"".formatted(umlauts.getFirst())).out())
          .isEqualTo("of umlaut/k\u00e4se");
    }
    assertThat(out("del", "umlaut/", "--prefix")).isEqualTo("2");
  }

  private static Ran inLocaleC(List<String> quorate, String arguments) throws Exception {
    var shell =
        new ArrayList<>(
            List.of(
                "sh", "-c", "exec \"$@\" %s --endpoints=%s".formatted(arguments, endpoint), "sh"));
    shell.addAll(quorate);
    var builder = new ProcessBuilder(shell);
    builder.environment().put("LC_ALL", "C");
    return Cluster.run(builder);
  }

  @Test
  void runsTransactionsFromArgumentsAndStdin() throws Exception {
    var condition = "version(\"txn\") = \"0\"";
    var first = json("txn", "--if", condition, "--then=put txn \"a b\"", "--else=get txn");
    assertThat(first.get("succeeded").getAsBoolean()).isTrue();
    assertThat(out("txn", "--if", condition, "--then=put txn x", "--else=get txn"))
        .contains("FAILURE", "get", "1 found", "a b");
    var script = Files.createTempFile(Path.of("target"), "txn", null);
    Files.writeString(script, "value(\"txn\") = \"a b\"\n\ndel txn --prev-kv\n\n\n");
    var shell = List.of("sh", "-c", "exec \"$@\" < " + script, "sh");
    var piped = new ArrayList<>(shell);
    piped.addAll(command("txn"));
    assertThat(Cluster.run(piped).out()).contains("SUCCESS", "1 deleted", "a b");
    var empty = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" < /dev/null", "sh"));
    empty.addAll(command("txn"));
    assertThat(Cluster.run(empty).exit()).isEqualTo(2);
    assertThat(run("txn", "--else=put txn x").err()).contains("--else never run").hasLineCount(1);
    var wrong = run("txn", "--if", "nonsense");
    assertThat(wrong.exit()).isEqualTo(2);
    assertThat(wrong.err()).contains("\"nonsense\" is not a comparison").hasLineCount(1);
  }

  @Test
  void leasesAreGrantedAndRevoked() throws Exception {
    assertThat(out("lease", "grant", "60", "--id=7b")).contains("LEASE", "7b", "60");
    out("put", "leased", "x", "--lease=7b");
    assertThat(json("get", "leased").toString()).contains("\"lease\":\"7b\"");
    assertThat(out("lease", "list").lines()).contains("7b");
    var status = json("lease", "timetolive", "7b", "--keys");
    assertThat(status.get("ttl").getAsInt()).isEqualTo(60);
    assertThat(status.get("keys")).hasToString("[{\"key\":\"leased\"}]");
    assertThat(out("lease", "keep-alive", "7b", "--once")).isEqualTo("lease 7b kept alive, TTL 60");
    out("lease", "revoke", "7b");
    assertThat(run("get", "leased").exit()).isEqualTo(1);
    for (var each : List.of("timetolive", "revoke", "keep-alive")) {
      var gone = run("lease", each, "7b");
      assertThat(gone.exit()).as(each).isEqualTo(1);
      assertThat(gone.err())
          .hasLineCount(1)
          .containsPattern("lease 7b does not exist|lease not found");
    }
  }

  @Test
  void keepAliveRenewsUntilInterrupted() throws Exception {
    out("lease", "grant", "9", "--id=7c");
    try (var keepAlive = new Follow(command("lease", "keep-alive", "7c"))) {
      // Four renewals at a third of the TTL take longer than the TTL.
      Awaitility.await().atMost(PATIENCE).until(() -> keepAlive.lines().size() >= 4);
      assertThat(keepAlive.terminate()).isZero();
      assertThat(keepAlive.lines()).allMatch(line -> line.startsWith("lease 7c kept alive"));
    }
    out("lease", "timetolive", "7c");
  }

  @Test
  void watchOfACompactedRevisionFails() throws Exception {
    out("put", "c", "1");
    long revision = json("put", "c", "2").get("revision").getAsLong();
    assertThat(out("compact", String.valueOf(revision), "--physical"))
        .isEqualTo("compacted revision " + revision);
    var watch = run("watch", "c", "--rev=1");
    assertThat(watch.exit()).isEqualTo(1);
    assertThat(watch.err()).contains("compacted; revision " + revision + " is the oldest");
    var again = run("compact", "1");
    assertThat(again.exit()).isEqualTo(1);
    assertThat(again.err()).contains("has been compacted");
  }

  @Test
  void hashkvComparesNodes() throws Exception {
    out("put", "h", "1");
    var twice = endpoint + "," + endpoint;
    var ran = Cluster.run(Cluster.quorate("hashkv", "--endpoints=" + twice));
    assertThat(ran.exit()).isZero();
    assertThat(ran.out()).contains("HASH", "all agree").hasLineCount(4);
    var dead = Cluster.run(Cluster.quorate("hashkv", "--endpoints=127.0.0.1:1,127.0.0.1:2"));
    assertThat(dead.exit()).isEqualTo(1);
    assertThat(dead.err()).contains("cannot connect to 127.0.0.1:1: connection refused");
  }

  /// Commands that show all nodes by default need the addresses of all members from a single
  /// endpoint.
  @Test
  void memberAddressesAreFoundThroughOneNode() {
    try (var client = QuorateClient.connect(List.of(endpoint))) {
      assertThat(client.memberAddresses().stream().map(url -> url.replaceFirst("^http://", "")))
          .containsExactlyInAnyOrder(all.split(","));
    }
  }
}
