package io.quorate.server.local;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.MaintenanceGrpc.MaintenanceBlockingStub;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// A cluster of processes that run one program, with a channel to each node. A signal that ends
/// this process closes the cluster.
public abstract class ConnectedCluster extends ProcessCluster {
  private static final int SECONDS = 60;
  private static final int POLL_MILLIS = 100;

  private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
  private final Thread atEnd = new Thread(this::end, "quorate-end");
  private final String name;
  private final List<String> program;
  private boolean hasEnded;

  /// Prepares a cluster without starting its nodes.
  ///
  /// @param name the cluster's name in messages
  /// @param program the command line of a node, without flags
  protected ConnectedCluster(
      String name, List<String> program, List<LocalMember> members, Path directory) {
    super(members, directory, "local");
    this.name = name;
    this.program = program;
  }

  /// Opens the channels, and starts all nodes.
  protected final void startAll(ChannelCredentials credentials) throws IOException {
    Runtime.getRuntime().addShutdownHook(atEnd);
    for (int node = 0; node < hosts().size(); node++) {
      var member = host(node).member();
      channels.add(
          Grpc.newChannelBuilderForAddress(member.host(), member.clientPort(), credentials)
              .build());
      start(node);
    }
  }

  /// Starts or restarts a node.
  ///
  /// @param more additional flags for this start
  public final synchronized void start(int node, String... more) throws IOException {
    if (hasEnded) {
      throw new IOException("the cluster is closed");
    }
    var flags = flags(node);
    flags.addAll(List.of(more));
    host(node).process().start(commandOf(node, program), flags);
  }

  /// The command line that runs the program of a node.
  protected List<String> commandOf(int node, List<String> program) {
    return program;
  }

  public final ManagedChannel channel(int node) {
    return channels.get(node);
  }

  /// Returns the gRPC stub with which [#status] calls a node.
  protected MaintenanceBlockingStub maintenance(int node) {
    return MaintenanceGrpc.newBlockingStub(channel(node)).withDeadlineAfter(2, TimeUnit.SECONDS);
  }

  public final StatusResponse status(int node) {
    return maintenance(node).status(StatusRequest.getDefaultInstance());
  }

  /// Waits for a leader, and returns it.
  public final int awaitLeader() throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (System.nanoTime() < end) {
      var leader = leader(this::status);
      if (leader.isPresent()) {
        return leader.getAsInt();
      }
      pause("it has no leader");
    }
    throw failure("it has no leader");
  }

  /// Waits until all nodes know a leader and have applied the same index.
  public final void awaitSync() throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (System.nanoTime() < end) {
      if (isInSync()) {
        return;
      }
      pause("it does not come up");
    }
    throw failure("it does not come up within %s s".formatted(SECONDS));
  }

  private boolean isInSync() {
    try {
      var applied =
          IntStream.range(0, channels.size())
              .mapToObj(this::status)
              .mapToLong(status -> status.getLeader() == 0 ? 0 : status.getRaftAppliedIndex())
              .summaryStatistics();
      return applied.getMin() == applied.getMax() && applied.getMin() > 0;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private void pause(String what) throws IOException, InterruptedException {
    for (var host : hosts()) {
      if (host.process().hasEndedByItself()) {
        throw failure("%s, and %s has ended".formatted(what, host.member().name()));
      }
    }
    // Without this reset, gRPC would wait a second or more after each failed attempt to reach a
    // node that is starting.
    channels.forEach(ManagedChannel::resetConnectBackoff);
    Thread.sleep(POLL_MILLIS);
  }

  /// An exception whose message includes the last line of each node's log.
  private IOException failure(String what) {
    var text = new StringBuilder("the %s cluster failed: %s".formatted(name, what));
    for (var host : hosts()) {
      var last = host.process().log().lines().reduce("no log", (_, line) -> line);
      text.append("%n  %s: %s".formatted(host.member().name(), last));
    }
    return new IOException(text.toString());
  }

  @Override
  public final void close() {
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(atEnd);
    } catch (IllegalStateException e) {
      // The process is already stopping, so the shutdown hook runs and cannot be removed.
    }
    channels.forEach(ManagedChannel::shutdownNow);
  }

  /// Kills the nodes for good.
  protected synchronized void end() {
    hasEnded = true;
    super.close();
  }
}
