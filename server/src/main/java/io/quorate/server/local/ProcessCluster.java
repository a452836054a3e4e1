package io.quorate.server.local;

import io.grpc.StatusRuntimeException;
import io.quorate.api.StatusResponse;
import io.quorate.server.disk.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;

/// Nodes of Quorate or etcd as child processes, numbered from 0. Closing the cluster kills them.
public class ProcessCluster implements AutoCloseable {
  /// A node, with its data directory.
  public record Host(LocalMember member, Path data, NodeProcess process) {}

  private final List<Host> hosts = new CopyOnWriteArrayList<>();
  private final Path directory;
  private final String token;
  private final int founders;

  /// Prepares the nodes without starting them.
  ///
  /// @param directory an existing directory for their data and logs
  public ProcessCluster(List<LocalMember> founders, Path directory, String token) {
    this.directory = directory;
    this.token = token;
    this.founders = founders.size();
    founders.forEach(this::add);
  }

  /// Prepares one more node, whose flags let it join.
  public final void add(LocalMember member) {
    var process = new NodeProcess(directory.resolve(member.name() + ".log"));
    hosts.add(new Host(member, directory.resolve(member.name()), process));
  }

  /// Gives a node other addresses or another data directory from its next start.
  public final void move(int node, LocalMember member, Path data) {
    hosts.set(node, new Host(member, data, host(node).process));
  }

  public final Path directory() {
    return directory;
  }

  public final List<Host> hosts() {
    return List.copyOf(hosts);
  }

  public final Host host(int node) {
    return hosts.get(node);
  }

  /// The client addresses of all nodes.
  public final List<String> addresses() {
    return hosts.stream().map(each -> each.member.endpoint()).toList();
  }

  /// The flags that start a node. The caller may add to the list.
  public List<String> flags(int node) {
    var host = host(node);
    var members = hosts.stream().limit(Math.max(founders, node + 1)).map(Host::member).toList();
    return node < founders
        ? host.member.flags(members, token, host.data)
        : host.member.joinFlags(members, token, host.data);
  }

  public final boolean isAlive(int node) {
    return host(node).process.isAlive();
  }

  /// Kills a node with SIGKILL.
  public final void kill(int node) {
    host(node).process.kill();
  }

  /// Kills a node, and deletes its data.
  public final void wipe(int node) throws IOException {
    kill(node);
    Directories.delete(host(node).data);
  }

  /// The first running node that considers itself the leader.
  ///
  /// @param statusOf asks a node for its status
  public final OptionalInt leader(IntFunction<StatusResponse> statusOf) {
    for (int node = 0; node < hosts.size(); node++) {
      try {
        if (isAlive(node) && leads(statusOf.apply(node))) {
          return OptionalInt.of(node);
        }
      } catch (StatusRuntimeException e) {
        // The node does not answer because it is starting or stopping, so it is skipped.
      }
    }
    return OptionalInt.empty();
  }

  private static boolean leads(StatusResponse status) {
    return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
  }

  @Override
  public void close() {
    hosts.forEach(each -> each.process.kill());
  }
}
