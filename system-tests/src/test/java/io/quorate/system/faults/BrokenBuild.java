package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.Directories;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// This build with one deliberate bug, which the judge must notice.
enum BrokenBuild {
  /// A prepare does not lock what its transaction has read.
  NO_SHARED_LOCKS(
      "core/store/src/main/java/io/quorate/store/etcd/commit/KeyLocks.java",
      "addReads(SeenRange.keysOf(prepared.part().reads()), by.id());"),

  /// A read version, and so a batch of a feed, may fall between the groups of a transaction.
  NO_CONFIRMATION(
      "core/services/src/main/java/io/quorate/services/cut/RevisionCut.java",
      "isQuiet(noted, now)",
      "true"),

  /// A replica applies its entries at once, although the group has local reads.
  NO_DELAY(
      "core/replica/src/main/java/io/quorate/replica/apply/ApplyDelay.java",
      "holds.addLast(new Hold(from, clock.getAsLong() + delayNanos));");

  private final String file;
  private final String removed;
  private final String replacement;

  BrokenBuild(String file, String removed) {
    this(file, removed, "");
  }

  BrokenBuild(String file, String removed, String replacement) {
    this.replacement = replacement;
    this.file = file;
    this.removed = removed;
  }

  /// Returns the source file with the bug. Fails if the statement to remove is no longer there.
  String source() throws IOException {
    var source = Files.readString(Built.ROOT.resolve(file));
    assertThat(source).as("the source for %s", this).containsOnlyOnce(removed);
    return source.replace(removed, replacement);
  }

  /// Compiles the changed class, and lets these nodes run with it from their next start.
  void install(Cluster cluster, int... nodes) throws IOException, InterruptedException {
    var classes = Directories.recreate(cluster.data(1).resolveSibling("broken-build"));
    var source = Files.writeString(classes.resolve(Path.of(file).getFileName()), source());
    var classPath = classes + ":" + Built.jar("cli/target/lib", "cli");
    Cluster.run(
            List.of(
                tool("javac"),
                "-proc:none",
                "-cp",
                classPath,
                "-d",
                classes.toString(),
                source.toString()))
        .success();
    var server =
        List.of(
            tool("java"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            classPath,
            "io.quorate.cli.Main",
            "server");
    for (int node : nodes) {
      cluster.useProgram(node, server);
    }
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }
}
