package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.Seconds;
import io.quorate.cli.options.TypedText;
import io.quorate.cli.output.Json;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.cli.process.Supervisor;
import io.quorate.client.HeldLock;
import io.quorate.client.LockListener;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lock",
    description = {
      "Waits for a lock, and holds it while COMMAND runs, or until interrupted.",
      "COMMAND finds the name and the fencing token in QUORATE_LOCK and QUORATE_LOCK_TOKEN. It is"
          + " stopped with all its descendants if the lock is lost. If a signal ends it, its"
          + " descendants are stopped before the lock is released."
    },
    exitCodeList = {
      "0:interrupted, if there is no COMMAND",
      "1:failed, the lock was lost, or not free within --wait",
      "2:wrong usage",
      "otherwise:the exit code of COMMAND"
    })
public final class LockCommand extends ClusterCommand {

  @Parameters(index = "0", paramLabel = "NAME")
  String name = "";

  @Parameters(index = "1..*", paramLabel = "COMMAND", description = "Put -- before it.")
  List<String> command = List.of();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Longest time to wait for the lock (default: without limit).")
  @Nullable Double wait;

  @Mixin LockLease lease = new LockLease();

  @Override
  public Integer call() throws Exception {
    var duration = lease.duration();
    if (wait != null) {
      Seconds.check("--wait", wait, 0);
    }
    TypedText.requireValid("NAME", name);
    command.forEach(word -> TypedText.requireValid("each argument of COMMAND", word));
    if (command.isEmpty()) {
      var lost = new CountDownLatch(1);
      var listener =
          new LockListener() {
            @Override
            public void onLost() {
              lost.countDown();
            }
          };
      return withLock(duration, listener, lock -> hold(lock, lost));
    }
    var supervisor = new Supervisor(subject(), duration, output::note);
    return withLock(
        duration,
        supervisor,
        lock -> supervisor.run(command, name, lock.token(), lock::timeLeft, lock::close));
  }

  private interface Work {
    /// Does the command's work while the lock is held, and returns the exit code.
    int run(HeldLock lock) throws IOException, InterruptedException;
  }

  private int withLock(Duration duration, LockListener listener, Work work)
      throws IOException, InterruptedException {
    try (var client = cluster.connect()) {
      var held = acquire(client, duration, listener);
      if (held.isEmpty()) {
        output.note("quorate: %s was not free within --wait".formatted(subject()));
        return 1;
      }
      try (var lock = held.get()) {
        return work.run(lock);
      }
    }
  }

  /// Waits for the lock. A signal closes the client meanwhile, because the command's place in the
  /// queue would otherwise block the next waiters until it expires.
  private Optional<HeldLock> acquire(QuorateClient client, Duration duration, LockListener listener)
      throws InterruptedException {
    var lock = client.lock(name, duration, listener);
    var leave = new Thread(client::close, "quorate-leave-queue");
    Runtime.getRuntime().addShutdownHook(leave);
    try {
      return wait == null
          ? Optional.of(lock.acquire())
          : lock.tryAcquire(Duration.ofMillis((long) (wait * 1000)));
    } finally {
      ShutdownHook.remove(leave);
      if (leave.getState() != Thread.State.NEW) {
        Thread.sleep(Long.MAX_VALUE); // the signal ends the process, without an error message
      }
    }
  }

  private int hold(HeldLock lock, CountDownLatch lost) throws InterruptedException {
    output.result(
        Json.object("name", name, "token", lock.token()),
        "holding lock %s with token %s".formatted(name, lock.token()));
    var hook = ShutdownHook.install(lock::close);
    lost.await();
    hook.remove();
    output.note(Supervisor.lost(subject()));
    return 1;
  }

  private String subject() {
    return "lock \"%s\"".formatted(name);
  }
}
