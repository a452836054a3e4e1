package io.quorate.cli.local;

import io.grpc.InsecureChannelCredentials;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.ConnectedCluster;
import io.quorate.server.local.LocalMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Three nodes as separate processes on loopback, with a temporary directory. Closing the cluster,
/// or a signal that ends this process, kills the nodes and deletes the directory.
public final class LocalCluster extends ConnectedCluster {
  public static final int NODES = 3;

  private final String protocol;

  /// Starts three nodes on an empty directory below `parent`, and returns once one of them leads.
  ///
  /// @param program the command line of `quorate server`, without flags
  public LocalCluster(List<String> program, String protocol, Path parent)
      throws IOException, InterruptedException {
    super(
        protocol,
        program,
        LocalMember.onFreePorts(NODES),
        Files.createTempDirectory(parent, "quorate-"));
    this.protocol = protocol;
    try {
      startAll(InsecureChannelCredentials.create());
      awaitSync();
    } catch (IOException | InterruptedException | RuntimeException e) {
      close(); // closes the cluster here, because the caller gets no object that it could close
      throw e;
    }
  }

  /// The command that runs a node of this build, without flags. The launcher gives the node the
  /// same JVM options and class archive as any other.
  public static List<String> ofThisBuild() {
    var launcher = System.getProperty("quorate.launcher");
    if (launcher != null) {
      var jar = Path.of(System.getProperty("java.class.path")).toAbsolutePath();
      return List.of("/usr/bin/env", "QUORATE_LIB=" + jar.getParent(), launcher, "server");
    }
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseG1GC",
        "-XX:+UseCompactObjectHeaders",
        "-Xmx256m",
        "--sun-misc-unsafe-memory-access=allow",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        "io.quorate.cli.Main",
        "server");
  }

  @Override
  public List<String> flags(int node) {
    var flags = super.flags(node);
    flags.add("--protocol=" + protocol);
    // the nodes skip their own warm-up, because the load generator warms them up
    flags.add("--warm-up=0s");
    return flags;
  }

  @Override
  protected synchronized void end() {
    super.end();
    try {
      Directories.delete(directory());
    } catch (IOException e) {
      // Files that cannot be deleted stay in the temporary directory.
    }
  }
}
