package io.quorate.cli.local;

import io.quorate.api.quorate.DevNode;
import io.quorate.api.quorate.DevNode.State;
import io.quorate.api.quorate.DevNodes;
import io.quorate.cli.process.FirstFailure;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.Servers;
import io.quorate.services.dev.NodeControl;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes of `quorate dev`, which the console can stop and start. At least one node always runs,
/// because only a running node serves the console. Thread-safe.
final class DevCluster implements NodeControl {
  private static final Logger LOG = LoggerFactory.getLogger(DevCluster.class);

  /// The configuration and current state of one node.
  ///
  /// @param server the server from the node's latest start
  /// @param failure why its last start has failed, or empty
  private record Slot(ServerConfig config, Server server, State state, String failure) {
    Slot in(State next, String why) {
      return new Slot(config, server, next, why);
    }
  }

  private interface Change {
    void make(Slot slot) throws IOException, InterruptedException;
  }

  private final FirstFailure failure;
  private final Map<String, Slot> slots = new LinkedHashMap<>();

  /// The thread that stops and starts nodes. These tasks wait for a node's loop, so they cannot run
  /// on such a loop.
  private final ExecutorService changes =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("quorate-dev").daemon().factory());

  DevCluster(FirstFailure failure) {
    this.failure = failure;
  }

  /// Starts a node and returns when it listens. See [Server#start] for the exceptions.
  void launch(ServerConfig config) throws IOException, InterruptedException {
    var server = Server.startInDev(config, failure.of(config.name()), this);
    var slot = new Slot(config, server, State.RUNNING, "");
    put(slot);
    var _ = server.removed().thenRun(() -> put(slot.in(State.STOPPED, "it is no longer a member")));
  }

  private synchronized void put(Slot slot) {
    slots.put(slot.config.name(), slot);
  }

  private synchronized List<Slot> all() {
    return List.copyOf(slots.values());
  }

  /// Returns the server from the latest start of each node.
  List<Server> servers() {
    return all().stream().map(Slot::server).toList();
  }

  /// Returns a summary of one node's state.
  ///
  /// @param node the node's index, from 0
  Server.Summary summary(int node) throws InterruptedException {
    var slot = all().get(node);
    return slot.state == State.RUNNING
        ? slot.server.summary()
        : new Server.Summary(slot.config.name(), describe(slot.state), "", "", 0, 0);
  }

  private static String describe(State state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public DevNodes list() {
    var nodes = DevNodes.newBuilder();
    for (var slot : all()) {
      nodes.addNodes(
          DevNode.newBuilder()
              .setName(slot.config.name())
              .setState(slot.state)
              .setFailure(slot.failure));
    }
    return nodes.build();
  }

  @Override
  public synchronized Optional<String> stop(String name) {
    var running = all().stream().filter(slot -> slot.state == State.RUNNING);
    if (running.map(slot -> slot.config.name()).toList().equals(List.of(name))) {
      return Optional.of(
          name + " is the last running node: to stop it, press Ctrl-C in its terminal");
    }
    return begin(
        name,
        State.RUNNING,
        State.STOPPING,
        slot -> {
          slot.server.stopWithoutHandover();
          put(slot.in(State.STOPPED, ""));
        });
  }

  @Override
  public Optional<String> start(String name, boolean isReplaced) {
    return begin(
        name,
        State.STOPPED,
        State.STARTING,
        slot -> {
          if (isReplaced) {
            Directories.delete(slot.config.dataDir());
          }
          launch(slot.config);
        });
  }

  private synchronized Optional<String> begin(
      String name, State required, State during, Change change) {
    var slot = slots.get(name);
    if (slot == null) {
      return Optional.of("there is no such node: name one of " + String.join(", ", slots.keySet()));
    } else if (changes.isShutdown()) {
      return Optional.of("all nodes are stopping");
    } else if (slot.state != required) {
      return Optional.of("%s is %s".formatted(name, describe(slot.state)));
    }
    put(slot.in(during, ""));
    changes.execute(() -> {
      try {
        change.make(slot);
      } catch (IOException | InterruptedException | RuntimeException e) {
        LOG.warn("{} has failed while {}: {}", name, describe(during), e.getMessage());
        put(slot.in(State.STOPPED, String.valueOf(e.getMessage())));
      }
    });
    return Optional.empty();
  }

  /// Stops all nodes for good.
  void end() throws InterruptedException {
    synchronized (this) {
      changes.shutdown();
    }
    var _ = changes.awaitTermination(3, TimeUnit.SECONDS);
    Servers.stopAll(servers());
  }
}
