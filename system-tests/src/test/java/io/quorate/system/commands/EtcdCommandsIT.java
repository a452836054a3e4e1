package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Etcd;
import io.quorate.system.EtcdTools;
import io.quorate.system.Follow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests commands with the real etcd: a restarted single server, and a snapshot that etcd's own
/// tool reads.
class EtcdCommandsIT {
  private final Etcd etcd = new Etcd("etcd-commands");

  EtcdCommandsIT() throws Exception {}

  @AfterEach
  void end() {
    etcd.close();
  }

  private List<String> command(String... arguments) {
    var all = new ArrayList<>(Arrays.asList(arguments));
    all.add("--endpoints=" + etcd.endpoint());
    return Cluster.quorate(all.toArray(String[]::new));
  }

  private Ran run(String... arguments) throws Exception {
    return Cluster.run(command(arguments));
  }

  private String out(String... arguments) throws Exception {
    var ran = run(arguments);
    assertThat(ran.exit()).as(ran.err()).isZero();
    return ran.out();
  }

  @Test
  void watchMissesNothingWhenTheServerIsKilled() throws Exception {
    try (var watch = new Follow(command("watch", "w/", "--prefix", "--prev-kv", "-o=json"));
        var deletions = new Follow(command("watch", "w/", "--prefix", "--filter=put"))) {
      watch.await("begin");
      deletions.await("watching from revision");
      out("put", "w/1", "one");
      watch.await("\"one\"");
      etcd.restart();
      out("put", "w/1", "uno");
      out("del", "w/1");
      watch.await("\"delete\"");
      deletions.await("DELETE");
      assertThat(watch.terminate()).isZero();
      var events =
          watch.lines().stream()
              .filter(line -> line.startsWith("{"))
              .map(line -> JsonParser.parseString(line).getAsJsonObject())
              .filter(each -> !each.get("type").getAsString().equals("begin"))
              .toList();
      assertThat(events)
          .extracting(each -> each.get("type").getAsString())
          .containsExactly("put", "put", "delete");
      assertThat(events.get(1).getAsJsonObject("previous").get("value").getAsString())
          .isEqualTo("one");
      assertThat(watch.lines()).anyMatch(line -> line.endsWith("; reconnecting"));
      assertThat(deletions.lines()).noneMatch(line -> line.startsWith("PUT"));
    }
  }

  @Test
  void alarmsAreListedWithoutGroups() throws Exception {
    assertThat(out("alarm", "list")).isEqualTo("no alarm is raised");
    assertThat(out("alarm", "disarm")).isEqualTo("no alarm was raised");
  }

  @Test
  void snapshotReplacesOnlyRegularFiles() throws Exception {
    var pipe = Path.of("target", "it", "pipe").toAbsolutePath();
    Files.deleteIfExists(pipe);
    assertThat(Cluster.run(List.of("mkfifo", pipe.toString())).exit()).isZero();
    for (var file : List.of(pipe.toString(), pipe.getParent().toString(), "")) {
      var refused = run("snapshot", "save", file);
      assertThat(refused.exit()).as(file).isEqualTo(2);
      assertThat(refused.err()).as(file).contains("FILE must be").hasLineCount(1);
    }
    assertThat(pipe).exists();
    assertThat(Files.isRegularFile(pipe)).isFalse();
    Files.delete(pipe);
  }

  @Test
  void closedInputIsEmpty() throws Exception {
    var words = new ArrayList<>(List.of("sh", "-c", "exec \"$0\" \"$@\" <&-"));
    words.addAll(command("put", "closed"));
    assertThat(Cluster.run(words).exit()).isZero();
    assertThat(out("get", "closed", "--raw")).isEmpty();
  }

  @Test
  void snapshotFileIsCompleteOrAbsent() throws Exception {
    out("put", "s", "1");
    var file = Path.of("target", "it", "saved.db").toAbsolutePath();
    Files.deleteIfExists(file);
    assertThat(out("snapshot", "save", file.toString())).contains("saved", "SHA-256");
    var etcdctl =
        new ProcessBuilder(EtcdTools.etcdctl().toString(), "snapshot", "status", file.toString());
    etcdctl.environment().put("ETCDCTL_API", "3");
    assertThat(Cluster.run(etcdctl).exit()).as("etcdctl reads it").isZero();
    assertThat(Files.getPosixFilePermissions(file))
        .as("it has all data")
        .containsOnly(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    var second =
        Cluster.quorate(
            "snapshot",
            "save",
            file.toString(),
            "--endpoints=127.0.0.1:%s,%s".formatted(FreePorts.next(), etcd.endpoint()));
    assertThat(Cluster.run(second).success()).contains("saved");
    var nowhere = run("snapshot", "save", "/nowhere/at/all");
    assertThat(nowhere.exit()).isEqualTo(2);
    assertThat(nowhere.err()).contains("directory /nowhere/at does not exist").hasLineCount(1);
    var dead =
        Cluster.run(Cluster.quorate("snapshot", "save", file + "2", "--endpoints=127.0.0.1:1"));
    assertThat(dead.exit()).isEqualTo(1);
    assertThat(file.resolveSibling("saved.db2")).doesNotExist();
    assertThat(file.resolveSibling("saved.db2.part")).doesNotExist();
  }
}
