package io.quorate.cli;

import io.quorate.cli.output.FileErrors;
import io.quorate.cli.process.CompilerPriority;
import io.quorate.cli.process.FirstFailure;
import io.quorate.cli.process.Logging;
import io.quorate.cli.process.ServiceManager;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.journal.DiskException;
import io.quorate.server.Claim;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.warmup.WarmUp;
import io.quorate.server.warmup.WarmUpTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// `quorate server`: a node, configured by etcd's flags.
@Command(
    name = "server",
    description = {
      "Runs a node of a cluster until it is stopped. It takes etcd's flags.",
      "A setting can also come from an environment variable (--name from QUORATE_NAME or"
          + " ETCD_NAME) or from the YAML file of --config-file (key: name). QUORATE_NAME takes"
          + " precedence over ETCD_NAME, and flags and variables over the file. The node does not"
          + " start if a setting has both a flag and a variable, or if a variable is misspelled.",
      "etcd's flags that are not listed below are accepted only for compatibility, and cause a"
          + " warning. Those that request a missing feature, such as discovery, are refused.",
      "QUORATE_JAVA_OPTS sets JVM options. QUORATE_COMPILER=quick saves CPU time in a new cluster"
          + " with a light load."
    },
    customSynopsis = "quorate server [--FLAG VALUE ...]",
    exitCodeList = {
      "0:stopped by a signal, or removed from the cluster",
      "1:could not start or had to stop; a restart may help",
      "2:wrong usage, or the data directory belongs to another process or node"
    },
    exitCodeListHeading = "Exit codes:%n")
final class ServerCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);
  private static final List<String> HELP = List.of("--help", "-help", "-h");
  private static final List<String> VERSION = List.of("--version", "-version", "-V");

  @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();
  @Unmatched List<String> flags = new ArrayList<>();

  /// Whether the command starts a node with these arguments, instead of printing a text.
  static boolean isStart(String... arguments) {
    return Stream.of(arguments).noneMatch(each -> HELP.contains(each) || VERSION.contains(each));
  }

  /// Runs a node until it is stopped.
  static int start(List<String> flags) throws IOException, InterruptedException {
    return run(ServerConfig.parse(flags, Map.copyOf(System.getenv())));
  }

  @Override
  public Integer call() throws Exception {
    if (flags.stream().anyMatch(HELP::contains)) {
      spec.commandLine().usage(spec.commandLine().getOut());
      spec.commandLine().getOut().println("Flags:");
      spec.commandLine().getOut().print(ServerConfig.help());
      return 0;
    }
    if (flags.stream().anyMatch(VERSION::contains)) {
      for (var line : new VersionLine().getVersion()) {
        spec.commandLine().getOut().println(line);
      }
      return 0;
    }
    return start(flags);
  }

  private static int run(ServerConfig config) throws IOException, InterruptedException {
    Logging.configure(config.monitoring().logLevel(), config.monitoring().logFormat());
    CompilerPriority.lower();
    config.warnings().forEach(LOG::warn);
    if (config.isOpenToOthers()) {
      LOG.warn(
          "clients on other machines are served without TLS: their traffic is readable, and unless"
              + " auth is enabled, anyone who can reach the port can read and write everything");
    }
    var end = new CountDownLatch(1);
    var failure = new FirstFailure(end);
    var starting = ShutdownHook.installForStart();
    Server server;
    try {
      prepare(config);
      server = Server.start(config, failure.of(config.name()));
    } catch (DiskException e) {
      // An exception without a cause means that the directory does not belong to this node. One
      // with a cause means that the disk has failed.
      if (e.getCause() == null) {
        throw new UsageException(String.valueOf(e.getMessage()));
      }
      throw new IOException(e.getMessage(), e);
    } finally {
      starting.remove();
    }
    var stopping =
        ShutdownHook.install(
            server::awaitTurnToStop,
            () -> {
              LOG.info("stopping");
              ServiceManager.report("STOPPING=1");
              server.stop();
            },
            server::isSafe);
    // Readiness is reported to the service manager on another thread than the node loop, which
    // completes the future, because the first call into the C library is slow.
    var _ = server.ready().thenRunAsync(() -> ServiceManager.report("READY=1"));
    var removed = server.removed();
    var _ = removed.thenRun(end::countDown);
    end.await();
    if (!removed.isDone()) {
      return failure.exit();
    }
    markRemoved(config);
    stopping.remove();
    LOG.info(
        "this node was removed from the cluster and has stopped; its data directory {} can be"
            + " deleted. If the member was replaced, start the node with an empty directory."
            + " Otherwise, to add it again, also run quorate member add",
        config.dataDir().toAbsolutePath());
    Logging.stop();
    return 0;
  }

  /// Creates the file `removed`, which tells a script that the node was removed and that its data
  /// may be deleted. The exit code cannot show that, because it is also 0 after a signal.
  private static void markRemoved(ServerConfig config) throws InterruptedException {
    var mark = config.dataDir().resolve("removed");
    // The file is written with a time limit, because the node may have been removed because its
    // disk hangs.
    if (!Thread.ofPlatform().daemon().start(() -> create(mark)).join(Duration.ofSeconds(5))) {
      LOG.warn("cannot create {}: the disk does not answer", mark);
    }
  }

  private static void create(Path mark) {
    try {
      Files.write(mark, new byte[0]);
    } catch (IOException e) {
      LOG.warn("cannot create {}: {}", mark, FileErrors.reason(mark, e));
    }
  }

  /// Runs the warm-up before the node starts. It holds the data directory and the addresses
  /// meanwhile, so that no other node uses them.
  private static void prepare(ServerConfig config) throws IOException, InterruptedException {
    try (var _ = Claim.take(config)) {
      var time = WarmUpTime.of(config);
      if (time.isZero()) {
        deleteRemains(config);
      } else {
        LOG.info(
            "warming up with {} ms of test load; --warm-up 0s turns that off", time.toMillis());
        warmUp(config, time);
      }
    }
  }

  private static void deleteRemains(ServerConfig config) {
    try {
      // deletes the files that a killed warm-up has left behind
      Directories.delete(config.warmUpDir());
    } catch (IOException e) {
      LOG.warn("cannot delete the temporary files of an earlier process: {}", e.toString());
    }
  }

  /// Warms up the JVM with test load. A failure is only logged, because the node can start without
  /// a warm-up.
  private static void warmUp(ServerConfig config, Duration time) throws InterruptedException {
    try {
      var result = runSilently(config, time);
      LOG.info("warmed up with {} calls in {} ms", result.calls(), result.took().toMillis());
    } catch (IOException | RuntimeException | LinkageError e) {
      LOG.warn("warm-up failed, so the first requests are slow: {}", e.toString());
    }
  }

  /// Runs the warm-up with logging turned off, to hide the log of its temporary nodes.
  private static WarmUp.Result runSilently(ServerConfig config, Duration time)
      throws IOException, InterruptedException {
    Logging.setLevel("off");
    try {
      return WarmUp.run(config, time);
    } finally {
      Logging.setLevel(config.monitoring().logLevel());
    }
  }
}
