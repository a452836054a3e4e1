package io.quorate.server.warmup;

import io.quorate.server.Server;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs the node's code before the start, so that the JVM compiles it. A put takes ten times as
/// long on a cold node.
///
/// Two nodes of a temporary cluster serve clients for a while, in this process and on loopback, so
/// that the code of both leaders and followers gets compiled. Their data are in a subdirectory of
/// the data directory, which is deleted afterwards.
public final class WarmUp {

  private static final int NODES = 2;
  private static final int PORTS_TO_TRY = 100;
  private static final int START_SECONDS = 10;

  /// The result of a warm-up.
  ///
  /// @param calls number of answered calls
  public record Result(long calls, Duration took) {}

  private final Path directory;
  private final ServerConfig config;
  private final Duration time;
  private final List<Server> servers = new ArrayList<>();

  private WarmUp(ServerConfig config, Duration time) {
    this.directory = config.warmUpDir();
    this.config = config;
    this.time = time;
  }

  /// Runs a warm-up. The given time is the duration of the load. It does not include the start of
  /// the temporary nodes, which could use all of it on a busy host. No one else may use the data
  /// directory meanwhile.
  ///
  /// @param config the configuration of the node that will start afterwards
  /// @throws IOException if the warm-up failed; the node can start without it
  public static Result run(ServerConfig config, Duration time)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    var warmUp = new WarmUp(config, time);
    long calls;
    try {
      calls = warmUp.run();
    } catch (RuntimeException | LinkageError e) {
      throw new IOException(e.toString(), e);
    } finally {
      warmUp.stop();
    }
    // Without a collection, the garbage of the warm-up would enlarge the node's heap permanently.
    System.gc();
    return new Result(calls, Duration.ofNanos(System.nanoTime() - start));
  }

  private long run() throws IOException, InterruptedException {
    Directories.delete(directory);
    var ports = freePorts();
    var clients = ports.subList(0, NODES);
    var peers = ports.subList(NODES, 2 * NODES);
    for (int node = 0; node < NODES; node++) {
      servers.add(Server.start(config(node, clients, peers), failure -> {}));
    }
    try {
      for (var server : servers) {
        server.ready().get(START_SECONDS, TimeUnit.SECONDS);
      }
    } catch (TimeoutException e) {
      throw new IOException("its nodes were not ready within %s s".formatted(START_SECONDS), e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
    try (var load = new WarmUpLoad(clients)) {
      return load.run(System.nanoTime() + time.toNanos());
    }
  }

  /// Finds free ports for the temporary nodes. It avoids the ports of the node's own cluster, whose
  /// other nodes may be starting on this machine.
  private List<Integer> freePorts() throws IOException {
    var spoken = portsOf(config);
    var ports = new ArrayList<Integer>();
    var taken = new ArrayList<ServerSocket>();
    try {
      for (int attempt = 0; ports.size() < 2 * NODES; attempt++) {
        if (attempt == PORTS_TO_TRY) {
          throw new IOException("found no free ports");
        }
        var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        taken.add(socket);
        if (!spoken.contains(socket.getLocalPort())) {
          ports.add(socket.getLocalPort());
        }
      }
    } finally {
      for (var socket : taken) {
        socket.close();
      }
    }
    return ports;
  }

  /// The ports of all URLs in the configuration.
  static Set<Integer> portsOf(ServerConfig config) {
    var own =
        Stream.of(
                config.urls().listenClient(),
                config.urls().advertiseClient(),
                config.urls().takeOver(),
                config.urls().listenPeer(),
                config.urls().listenHttp(),
                config.urls().listenMetrics(),
                config.zooKeeper().endpoints())
            .flatMap(List::stream);
    var cluster =
        config.cluster().nodes().values().stream()
            .flatMap(List::stream)
            .map(url -> Endpoint.parse("initial-cluster", url));
    return Stream.concat(own, cluster).map(Endpoint::port).collect(Collectors.toSet());
  }

  private ServerConfig config(int node, List<Integer> clients, List<Integer> peers) {
    var members =
        IntStream.range(0, NODES)
            .mapToObj(i -> new LocalMember("warm" + i, "127.0.0.1", clients.get(i), peers.get(i)))
            .toList();
    var member = members.get(node);
    var flags =
        member.flags(members, ServerConfig.WARM_UP_DIRECTORY, directory.resolve(member.name()));
    flags.add("--protocol=" + config.consensus().firstEra().protocol());
    flags.addAll(
        List.of("--heartbeat-interval=20", "--election-timeout=100", "--segment-bytes=8388608"));
    return ServerConfig.parse(flags, Map.of(), NODES);
  }

  /// Stops all temporary nodes, even if stopping one of them fails, and deletes their data.
  private void stop() throws IOException, InterruptedException {
    try {
      Throwable failure = null;
      for (var server : servers) {
        try {
          server.stop();
        } catch (RuntimeException | LinkageError e) {
          failure = e;
        }
      }
      if (failure != null) {
        throw new IOException(failure.toString(), failure);
      }
    } finally {
      Directories.delete(directory);
    }
  }
}
