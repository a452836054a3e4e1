package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LockCommandIT {
  private static EmbeddedCluster cluster;
  private static QuorateClient client;

  @BeforeAll
  static void start() throws Exception {
    cluster = EmbeddedCluster.start();
    client = QuorateClient.connect(cluster.addresses().getFirst());
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static List<String> command(String... arguments) {
    var all = new ArrayList<>(List.of(arguments));
    all.add(1, "--endpoints=" + cluster.addresses().getFirst());
    return Cluster.quorate(all.toArray(String[]::new));
  }

  @Test
  void commandRunsWithTheLock() throws Exception {
    var script = "echo $QUORATE_LOCK $QUORATE_LOCK_TOKEN; exit 7";
    var ran = Cluster.run(command("lock", "a/b", "--", "sh", "-c", script));
    assertThat(ran.exit()).isEqualTo(7);
    assertThat(ran.out()).matches("a/b \\d+");
    assertThat(client.locks()).isEmpty();
  }

  @Test
  void heldLockIsListedAndCanBeBroken() throws Exception {
    try (var held = client.lock("a%b").acquire()) {
      var busy = Cluster.run(command("lock", "a%b", "--wait=0"));
      assertThat(busy.exit()).isEqualTo(1);
      assertThat(busy.err()).contains("lock \"a%b\" was not free within --wait");
      var listed = JsonParser.parseString(Cluster.run(command("locks", "-o", "json")).out());
      var lock = listed.getAsJsonObject().getAsJsonArray("locks").get(0).getAsJsonObject();
      assertThat(lock.get("name").getAsString()).isEqualTo("a%b");
      assertThat(lock.get("token").getAsLong()).isEqualTo(held.token());
      assertThat(Cluster.run(command("locks", "--break", "a%b")).out()).startsWith("took lock a%b");
      Awaitility.await().until(() -> !held.isHeld());
    }
    assertThat(Cluster.run(command("locks", "--break", "a%b")).exit()).isEqualTo(1);
  }

  /// The lock must not be free while the command still runs.
  @Test
  void signalEndsTheCommandBeforeTheLockIsReleased(@TempDir Path directory) throws Exception {
    var file = directory.resolve("ended");
    var script = "trap 'sleep 1; echo ended >" + file + "; exit' TERM; echo up; sleep 100 & wait";
    var locked = command("lock", "signal", "--", "sh", "-c", script);
    var process = new ProcessBuilder(locked).start();
    try (var out = process.inputReader()) {
      assertThat(out.readLine()).isEqualTo("up");
      process.destroy();
      try (var held = client.lock("signal").acquire()) {
        assertThat(held.isHeld()).isTrue();
        assertThat(file).exists();
      }
      process.waitFor();
    } finally {
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock queue", "lock queue -- true", "elect queue v -- true"})
  void signalTakesAWaiterOutOfTheQueue(String line) throws Exception {
    var words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.add(1, "--ttl=3600");
    var keys =
        Query.of(
            KeyRange.prefix(
                words.getFirst().equals("lock")
                    ? "quorate/lock/queue/"
                    : "quorate/election/queue/"));
    var first = new ProcessBuilder(command(words.getFirst(), "--ttl=3600", "queue")).start();
    try {
      Awaitility.await().until(() -> client.get(keys).count() == 1);
      var waiter = new ProcessBuilder(command(words.toArray(String[]::new))).start();
      try {
        Awaitility.await().until(() -> client.get(keys).count() == 2);
        waiter.toHandle().destroy();
        assertThat(waiter.errorReader().lines()).allMatch(note -> note.startsWith("waiting for"));
        Awaitility.await().until(() -> client.get(keys).count() == 1);
      } finally {
        waiter.destroyForcibly();
      }
      first.destroy();
      Awaitility.await().until(() -> client.get(keys).count() == 0);
    } finally {
      first.destroyForcibly();
    }
  }

  @Test
  void signalEndsTheCommandOfALeaderWithoutAKill() throws Exception {
    var script = "trap 'sleep 3; exit' TERM; sleep 100 & echo up; wait";
    var process = new ProcessBuilder(command("elect", "e", "v", "--", "sh", "-c", script)).start();
    try {
      assertThat(process.inputReader().readLine()).isEqualTo("up");
      process.toHandle().destroy();
      assertThat(process.errorReader().lines()).isEmpty();
      assertThat(client.election("e").leader()).isEmpty();
    } finally {
      process.destroyForcibly();
    }
  }

  /// Both workers ignore SIGTERM. One is a daemon, and the other has dropped its environment.
  @ParameterizedTest
  @CsvSource({"lock, KILL", "lock, STOP", "elect, KILL"})
  void jobEndsBeforeTheLeaseOfADeadSupervisor(String holder, String signal, @TempDir Path directory)
      throws Exception {
    var file = directory.resolve("work");
    var worker = "sh -c \"trap '' TERM; while echo >>%s; do sleep 0.02; done\"".formatted(file);
    var script = "(setsid %s &); env -i %s & sleep 1; echo up; wait".formatted(worker, worker);
    var words = new ArrayList<>(command(holder, "orphan", "--ttl=6"));
    words.addAll(holder.equals("elect") ? List.of("first", "--") : List.of("--"));
    words.addAll(List.of("sh", "-c", script));
    var process = new ProcessBuilder(words).start();
    try (var out = process.inputReader()) {
      assertThat(out.readLine()).isEqualTo("up");
      Cluster.signalProcess(process.pid(), signal);
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> client.locks().isEmpty() && client.election("orphan").leader().isEmpty());
      long steps = Files.size(file);
      Thread.sleep(500);
      assertThat(file).hasSize(steps);
      if (signal.equals("STOP")) {
        Cluster.signalProcess(process.pid(), "CONT");
        assertThat(process.waitFor()).isEqualTo(1);
      }
    } finally {
      process.destroyForcibly();
    }
  }

  /// The worker takes a while to end. In the second script, a shell reports its child's signal.
  @ParameterizedTest
  @CsvSource({"lock, kill -9 $$, 137", "elect, sh -c \"kill \\$\\$\"; exit $?, 143"})
  void workerOfAKilledScriptEndsFirst(String holder, String end, int exit, @TempDir Path directory)
      throws Exception {
    var worker = "trap 'sleep 1; echo >ended; exit' TERM; sleep 100 & echo >up; wait";
    var script =
        "cd %s; (%s) >/dev/null 2>&1 & until [ -e up ]; do sleep 0.1; done; %s"
            .formatted(directory, worker, end);
    var words = new ArrayList<>(command(holder, "killed"));
    words.addAll(holder.equals("elect") ? List.of("first", "--") : List.of("--"));
    words.addAll(List.of("sh", "-c", script));

    assertThat(Cluster.run(words).exit()).isEqualTo(exit);
    assertThat(directory.resolve("ended")).exists();
  }

  /// The command runs as root without the right to signal the processes of other users.
  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void lockIsKeptForAProcessThatCannotBeKilled() throws Exception {
    var words = new ArrayList<>(List.of("setpriv", "--bounding-set=-kill"));
    var worker = "setpriv --reuid=65534 sh -c 'echo $$; exec sleep 3600' & wait";
    words.addAll(command("lock", "survivor", "--", "sh", "-c", worker));
    var process = new ProcessBuilder(words).start();
    var survivor = ProcessHandle.of(Long.parseLong(process.inputReader().readLine())).orElseThrow();
    try {
      process.toHandle().destroy();
      assertThat(process.errorReader().readLine()).contains("cannot kill", "is kept");
      Thread.sleep(500);
      assertThat(client.locks()).hasSize(1);

      survivor.destroyForcibly();
      process.waitFor();
      assertThat(client.locks()).isEmpty();
    } finally {
      survivor.destroyForcibly();
      process.destroyForcibly();
    }
  }

  private static Optional<ProcessHandle> watchdogOf(Process supervisor) {
    return supervisor
        .children()
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .findAny();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobStaysGuardedIfItsWatchdogDies(boolean keepsDying) throws Exception {
    var script = "echo $$; exec sleep 3600";
    var process =
        new ProcessBuilder(command("lock", "guarded" + keepsDying, "--", "sh", "-c", script))
            .start();
    try (var out = process.inputReader()) {
      var job = ProcessHandle.of(Long.parseLong(out.readLine())).orElseThrow();
      var first = Awaitility.await().until(() -> watchdogOf(process), Optional::isPresent).get();
      first.destroyForcibly();
      Awaitility.await()
          .until(() -> watchdogOf(process).filter(next -> !next.equals(first)).isPresent());
      assertThat(job.isAlive()).isTrue();
      if (keepsDying) {
        Awaitility.await()
            .until(() -> {
              watchdogOf(process).ifPresent(ProcessHandle::destroyForcibly);
              return !process.isAlive();
            });
        assertThat(process.exitValue()).isEqualTo(1);
        assertThat(process.getErrorStream()).asString(UTF_8).contains("watchdog");
      } else {
        process.destroyForcibly();
      }
      Awaitility.await().until(() -> job.info().command().isEmpty());
    } finally {
      process.destroyForcibly();
      client.locks().forEach(client::breakLock);
    }
  }

  /// Descriptor 3 shares its offset with the caller.
  @Test
  void commandGetsTheDescriptorsOfTheCallerAndNoOthers(@TempDir Path directory) throws Exception {
    var file = directory.resolve("file");
    var caller =
        "exec 3>%s 11</dev/null; echo a >&3; \"$@\" <(echo piped); echo c >&3".formatted(file);
    var words = new ArrayList<>(List.of("bash", "-c", caller, "bash"));
    var script = "cat $0; echo b >&3; ls -v /proc/$$/fd; :";
    words.addAll(command("lock", "descriptors", "--", "sh", "-c", script));

    assertThat(Cluster.run(words).success().lines())
        .containsExactly("piped", "0", "1", "2", "3", "11", "63");
    assertThat(file).hasContent("a\nb\nc");
  }

  @Test
  void commandStartsAsFromAShell(@TempDir Path directory) throws Exception {
    var script = "printf %s \"$RAW\" | od -An -to1; exec grep SigBlk /proc/self/status";
    var file = Files.writeString(directory.resolve("without-shebang"), script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    var words = new ArrayList<>(List.of("sh", "-c", "RAW=$(printf '\\366') exec \"$0\" \"$@\""));
    words.addAll(command("lock", "start", "--", file.toString()));
    assertThat(Cluster.run(words).success()).matches("\\s*366\nSigBlk:\\s+0+");

    var missing = Cluster.run(command("lock", "start", "--", "no-such-program"));
    assertThat(missing.exit()).isEqualTo(1);
    assertThat(missing.err()).contains("no-such-program", "No such file");
    assertThat(client.locks()).isEmpty();
  }

  @Test
  void backgroundProcessOutlivesAFinishedCommand(@TempDir Path directory) throws Exception {
    var file = directory.resolve("later");
    var script = "(sleep 3; echo >%s) >/dev/null 2>&1 &".formatted(file);
    Cluster.run(command("lock", "background", "--", "sh", "-c", script)).success();
    Awaitility.await().atMost(PATIENCE).until(() -> Files.exists(file));
  }

  @Test
  void signalReleasesALockWithoutACommand() throws Exception {
    for (var holder : List.of("lock", "elect")) {
      var process = new ProcessBuilder(command(holder, "held")).start();
      try (var out = process.inputReader()) {
        assertThat(out.readLine()).contains("held with token");
        Thread.sleep(1_000); // a younger lock was always released
        process.destroy();
        assertThat(process.waitFor()).isEqualTo(0);
        assertThat(client.locks()).as(holder).isEmpty();
        assertThat(client.election("held").leader()).as(holder).isEmpty();
      } finally {
        process.destroyForcibly();
      }
    }
  }

  @Test
  void commandGetsTheEnvironmentOfTheCaller() throws Exception {
    var builder = new ProcessBuilder(command("lock", "environment", "--", "env"));
    builder.environment().put("LC_ALL", "C");
    builder.environment().put("QUORATE_JAVA_OPTS", "-Dx=y");
    var process = builder.start();
    try (var out = process.inputReader()) {
      assertThat(out.lines())
          .contains("LC_ALL=C", "QUORATE_JAVA_OPTS=-Dx=y", "QUORATE_LOCK=environment")
          .noneMatch(line -> line.startsWith("QUORATE_CALLER") || line.startsWith("QUORATE_LIB"));
    }
  }

  @Test
  void closedStreamsAreEmpty() throws Exception {
    var words = new ArrayList<>(List.of("sh", "-c", "exec \"$0\" \"$@\" <&- 2>&-"));
    words.addAll(
        command("lock", "streams", "--", "readlink", "/proc/self/fd/0", "/proc/self/fd/2"));
    assertThat(Cluster.run(words).out().lines()).containsExactly("/dev/null", "/dev/null");
  }

  /// `\366` is a byte that is not valid in UTF-8.
  @Test
  void invalidTextIsRefused() throws Exception {
    var script = "b=$(printf '\\366'); ";
    for (var rest : List.of("lock x cat \"$b\"", "lock \"$b\" true", "elect x \"$b\"")) {
      var words = new ArrayList<>(List.of("sh", "-c", script + "exec \"$0\" \"$@\" " + rest));
      words.addAll(Cluster.quorate());
      var ran = Cluster.run(words);
      assertThat(ran.exit()).as(rest).isEqualTo(2);
      assertThat(ran.err()).as(rest).contains("must be valid UTF-8");
    }
  }
}
