package io.quorate.bench.systems;

import io.grpc.InsecureChannelCredentials;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.ConnectedCluster;
import io.quorate.server.local.LocalMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// Nodes of Quorate that serve ZooKeeper's clients.
public final class TreeNodes implements Ensemble {
  private static final String GROUP = "tree";
  private static final int FIRST_PORT = 26_890;

  private final ConnectedCluster nodes;

  private static final class Nodes extends ConnectedCluster {
    Nodes(List<String> program, Path directory, int count) throws IOException {
      super(GROUP, program, LocalMember.onFreePorts(count), directory);
      startAll(InsecureChannelCredentials.create());
    }

    @Override
    public List<String> flags(int node) {
      var flags = super.flags(node);
      flags.add("--listen-zookeeper-urls=tcp://%s/%s".formatted(address(node), GROUP));
      return flags;
    }
  }

  /// Starts the nodes on an empty directory, and returns once the tree has a leader.
  public TreeNodes(List<String> program, Path parent, int count)
      throws IOException, InterruptedException {
    nodes = new Nodes(program, Directories.recreate(parent.resolve(GROUP)), count);
    nodes.awaitSync();
    try (var client = QuorateClient.builder().endpoints(nodes.addresses()).build()) {
      client.groups().create(GROUP);
    }
    awaitLeader();
  }

  private static String address(int node) {
    return "127.0.0.1:" + (FIRST_PORT + node);
  }

  @Override
  public List<String> addresses() {
    return IntStream.range(0, nodes.hosts().size()).mapToObj(TreeNodes::address).toList();
  }

  /// The ports for etcd's clients.
  public List<String> clientAddresses() {
    return nodes.addresses();
  }

  @Override
  public Path directory() {
    return nodes.directory();
  }

  @Override
  public long[] pids() {
    return nodes.hosts().stream().mapToLong(each -> each.process().process().pid()).toArray();
  }

  @Override
  public void kill(int node) {
    nodes.kill(node);
  }

  @Override
  public void restart(int node) throws IOException {
    nodes.start(node);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
