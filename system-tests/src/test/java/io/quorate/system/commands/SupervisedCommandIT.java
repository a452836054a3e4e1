package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Relay;
import io.quorate.system.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how `lock` and `elect` stop the command that they run.
@ParameterizedClass
@ValueSource(strings = {"lock job", "elect job me"})
class SupervisedCommandIT {
  /// Starts a child and a daemon that ignore SIGTERM. The script itself ends on SIGTERM.
  private static final String STUBBORN =
      """
      (trap '' TERM; setsid env -i sleep 600 & echo pid $!)
      sh -c 'trap "" TERM; echo pid $$; echo started; exec sleep 600'
      echo next step
      """;

  private final EmbeddedCluster cluster = EmbeddedCluster.start();
  private final QuorateClient client = cluster.connect();
  private final String endpoint = cluster.addresses().getFirst();
  private final List<ProcessHandle> processes = new ArrayList<>();
  private final String holder;

  SupervisedCommandIT(String holder) {
    this.holder = holder;
  }

  @AfterEach
  void stop() {
    processes.forEach(ProcessHandle::destroyForcibly);
    client.close();
    cluster.close();
  }

  private Follow launch(String address, int ttl, String script) throws IOException {
    var words = Cluster.quorate(holder.split(" "));
    words.addAll(List.of("--endpoints=" + address, "--ttl=" + ttl, "--", "sh", "-c", script));
    return new Follow(words);
  }

  /// Waits until the script prints `started`, and notes the processes that it has named.
  private Follow start(String address, int ttl, String script) throws IOException {
    var command = launch(address, ttl, script);
    command.await("started");
    for (var line : command.lines()) {
      if (line.startsWith("pid ")) {
        processes.add(ProcessHandle.of(Long.parseLong(line.substring(4))).orElseThrow());
      }
    }
    return command;
  }

  private void awaitFree() {
    Awaitility.await().atMost(PATIENCE).until(this::isFree);
  }

  private boolean isFree() {
    return client.locks().isEmpty() && client.election("job").leader().isEmpty();
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag(Suite.TIMING)
  void lossEndsAllDescendants() throws Exception {
    try (var command = start(endpoint, 10, STUBBORN)) {
      client.delete(Delete.of(KeyRange.prefix(ByteSequence.EMPTY)));
      assertThat(command.exit()).isEqualTo(1);
      assertThat(processes).hasSize(2).noneMatch(ProcessHandle::isAlive);
      assertThat(String.join("\n", command.lines()))
          .contains("\"job\" was lost", "killed the command")
          .doesNotContain("next step");
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag(Suite.TIMING)
  void cutOffCommandEndsBeforeTheLeaseExpires() throws Exception {
    try (var relay = new Relay(endpoint);
        var command = start(relay.endpoint(), 10, STUBBORN)) {
      relay.cut();
      awaitFree();
      assertThat(processes).hasSize(2).noneMatch(ProcessHandle::isAlive);
      assertThat(command.exit()).isEqualTo(1);
      command.await("no node renewed its lease in time");
    }
  }

  /// The command takes longer to end than the lease lasts, so renewals must continue.
  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag(Suite.TIMING)
  void signalEndsAllDescendantsBeforeTheRelease() throws Exception {
    try (var command = start(endpoint, 8, STUBBORN)) {
      ProcessHandle.of(command.pid()).orElseThrow().destroy();
      awaitFree();
      assertThat(processes).hasSize(2).noneMatch(ProcessHandle::isAlive);
      assertThat(command.exit()).isEqualTo(143);
      assertThat(command.lines()).noneMatch(line -> line.contains("lost"));
    }
  }

  /// A shell signals the whole process group of a command. The daemon has left that group.
  @ParameterizedTest
  @CsvSource({"KILL, '', 6", "STOP, '', 6", "KILL, -, 6", "STOP, -, 6", "STOP, '', 2"})
  @Tag(Suite.TIMING)
  void jobEndsBeforeTheLeaseIfItsCommandCannotAct(String signal, String ofGroup, int ttl)
      throws Exception {
    var words = new ArrayList<>(List.of("setsid"));
    words.addAll(Cluster.quorate(holder.split(" ")));
    var script = "trap '' TERM; setsid sleep 600 & echo pid $!; sleep 2; echo started; wait";
    words.addAll(List.of("--endpoints=" + endpoint, "--ttl=" + ttl, "--", "sh", "-c", script));

    try (var command = new Follow(words)) {
      command.await("started");
      var line = command.lines().stream().filter(each -> each.startsWith("pid ")).findFirst();
      var daemon = ProcessHandle.of(Long.parseLong(line.orElseThrow().substring(4))).orElseThrow();
      var supervisor = ProcessHandle.of(command.pid()).orElseThrow();
      processes.addAll(supervisor.descendants().toList());
      processes.add(supervisor);

      Cluster.run(
              List.of("bash", "-c", "kill -%s -- %s%s".formatted(signal, ofGroup, command.pid())))
          .success();
      awaitFree();
      // A stopped parent leaves a zombie, which has no command any more.
      assertThat(daemon.info().command()).isEmpty();
      supervisor.destroyForcibly();
    }
  }

  @Test
  void interruptedWaiterLeavesTheQueue() throws Exception {
    var keys = Query.of(KeyRange.prefix(ByteSequence.EMPTY));
    try (var first = start(endpoint, 600, "echo started; sleep 600");
        var waiter = launch(endpoint, 600, "echo started")) {
      Awaitility.await().atMost(PATIENCE).until(() -> client.get(keys).count() == 2);
      waiter.terminate();
      first.terminate();
      // A lease is revoked shortly after its process has ended, long before its expiry.
      Awaitility.await().atMost(PATIENCE).until(() -> client.get(keys).count() == 0);
    }
  }

  @Test
  void finishedCommandKeepsItsExitCodeAndItsDaemon() throws Exception {
    try (var command = start(endpoint, 30, "sleep 600 & echo pid $!; echo started; exit 7")) {
      assertThat(command.exit()).isEqualTo(7);
      assertThat(isFree()).isTrue();
      assertThat(processes).hasSize(1).allMatch(ProcessHandle::isAlive);
    }
  }

  @Test
  void endedOrphanLeavesNoZombie() throws Exception {
    try (var command = start(endpoint, 30, "(sleep 600 & echo pid $!); echo started; sleep 600")) {
      processes.getFirst().destroy();
      Awaitility.await().until(() -> !processes.getFirst().isAlive());
      command.terminate();
    }
  }
}
