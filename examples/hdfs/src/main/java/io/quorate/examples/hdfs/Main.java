package io.quorate.examples.hdfs;

import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.FileUtil;

/// Runs HDFS with two name nodes on Quorate. Kills Quorate's leader, then the active name node.
public final class Main {
  private static final long PATIENCE_MILLIS = 90_000;

  private Main() {}

  /// Runs the HDFS example.
  ///
  /// @param arguments the path of the command `quorate`
  public static void main(String[] arguments) throws Exception {
    var directory = Files.createTempDirectory("quorate-hdfs-");
    var nodes = new Nodes(arguments.length == 0 ? "quorate" : arguments[0], directory);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              nodes.killAll();
              FileUtil.fullyDelete(directory.toFile());
            }));
    try {
      say("Starting three nodes of Quorate.");
      nodes.start();
      await("the group", () -> Optional.of(nodes.createGroup()).filter(done -> done));
      say("Starting HDFS with ha.zookeeper.quorum=%s", nodes.zooKeeper());
      show(nodes, new Hdfs(nodes.zooKeeper(), directory.resolve("hdfs"), Map.of()));
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1); // the threads of HDFS would keep the process alive
    }
    System.exit(0);
  }

  private static void show(Nodes nodes, Hdfs hdfs) throws Exception {
    var first = await("an active name node", hdfs::active);
    hdfs.write("/first", "written before the failures");
    say("The name node %s is active, and has stored /first.", first);

    var leader = await("a leader", nodes::leader);
    say("%nKilling Quorate's leader %s.", leader.name());
    nodes.kill(leader);
    say("Quorate's leader is %s now.", await("a new leader", nodes::leader).name());
    hdfs.write("/second", "written without " + leader.name());
    say("The name node %s is active, and has stored /second.", hdfs.active().orElseThrow());

    say("%nStopping the name node %s.", first);
    long stopped = System.currentTimeMillis();
    hdfs.stop(first);
    var second = await("the standby", hdfs::active);
    say(
        "The name node %s has taken over after %s ms.",
        second, System.currentTimeMillis() - stopped);
    for (var path : hdfs.list("/")) {
      say("  %s: %s", path, hdfs.read(path));
    }
  }

  private static <T> T await(String what, Callable<Optional<T>> look) throws Exception {
    for (long end = System.currentTimeMillis() + PATIENCE_MILLIS;
        System.currentTimeMillis() < end;
        Thread.sleep(100)) {
      var found = look.call();
      if (found.isPresent()) {
        return found.get();
      }
    }
    throw new IllegalStateException("waited in vain for " + what);
  }

  private static void say(String format, Object... details) {
    System.out.println(format.formatted(details));
  }
}
