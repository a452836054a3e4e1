package io.quorate.system;

import io.quorate.server.disk.Trees;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.NodeProcess;
import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;

/// A real etcd server with data below `target/`. Closing it ends the process.
public final class Etcd implements AutoCloseable {
  private final LocalMember member =
      new LocalMember("etcd", "127.0.0.1", FreePorts.next(), FreePorts.next());
  private final List<String> more;
  private final Path directory;
  private final Path program;
  private final NodeProcess process;

  /// @param name the name of its directory below `target/`
  /// @param more additional flags
  public Etcd(String name, String... more) throws IOException {
    this(name, EtcdTools.etcd(), more);
  }

  public Etcd(String name, Path program, String... more) throws IOException {
    this.more = List.of(more);
    this.program = program;
    directory = Path.of("target", "it", name).toAbsolutePath();
    Trees.delete(directory);
    Files.createDirectories(directory);
    process = new NodeProcess(directory.resolve("log"));
    start();
  }

  private void start() throws IOException {
    var flags = member.flags(List.of(member), "etcd-cluster", directory.resolve("data"));
    flags.addAll(more);
    process.start(List.of(program.toString()), flags);
    Awaitility.await().atMost(Cluster.PATIENCE).ignoreExceptions().until(this::answers);
  }

  private boolean answers() {
    try (var node = Node.at(endpoint())) {
      return node.get("x").getHeader().getRevision() > 0;
    }
  }

  public String endpoint() {
    return member.endpoint();
  }

  /// The file in which the server keeps its data.
  public Path database() {
    return directory.resolve("data/member/snap/db");
  }

  /// Kills and restarts the server.
  public void restart() throws IOException {
    close();
    start();
  }

  public void kill() {
    process.kill();
  }

  @Override
  public void close() {
    kill();
  }
}
