package io.quorate.server.config;

import io.quorate.journal.Identity;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The configuration of a node.
///
/// @param name the node's name, also in `cluster`
/// @param etcdDirs where etcd would keep data with the same flags, apart from `dataDir`
/// @param warmUp duration of the warm-up; zero for none, and empty for `--warm-up auto`
/// @param stopWait how long a stop may wait until the cluster can lose the node
public record ServerConfig(
    String name,
    Path dataDir,
    List<Path> etcdDirs,
    UrlConfig urls,
    ClusterConfig cluster,
    ConsensusConfig consensus,
    Calls calls,
    Storage storage,
    Optional<Duration> warmUp,
    Duration stopWait,
    TlsConfig tls,
    Auth auth,
    Gateway gateway,
    ZooKeeperConfig zooKeeper,
    Monitoring monitoring,
    List<String> warnings) {
  public static final String WARM_UP_DIRECTORY = "warm-up";

  /// The settings for the calls of clients.
  ///
  /// @param maxStreams maximum number of open calls per connection
  /// @param watchProgressNotifyInterval interval of progress notifications for idle watches
  /// @param loops the number of threads for connections; 0 if the node loop owns them
  public record Calls(
      int maxRequestBytes,
      int maxTxnOps,
      long maxStreams,
      Keepalive keepalive,
      Duration watchProgressNotifyInterval,
      int loops) {
    static Calls of(Flags flags, int nodesInProcess) {
      int cores = Runtime.getRuntime().availableProcessors() / nodesInProcess;
      return new Calls(
          flags.get(ServerFlags.MAX_REQUEST_BYTES),
          flags.get(ServerFlags.MAX_TXN_OPS),
          flags.get(ServerFlags.MAX_CONCURRENT_STREAMS),
          Keepalive.of(flags),
          flags.get(ServerFlags.WATCH_PROGRESS_NOTIFY_INTERVAL),
          flags.get(ServerFlags.CLIENT_LOOPS).orElse(loopsFor(cores)));
    }

    /// The default number of client loops. It is 0 with up to four cores, because the hand-offs
    /// between loops then cost more than they gain.
    static int loopsFor(int cores) {
      return cores <= 4 ? 0 : Math.min(cores / 3, 8);
    }
  }

  /// The keepalive settings for client connections (etcd-G5).
  ///
  /// @param minTime minimum interval of client pings; clients that ping more often are disconnected
  /// @param interval idle time after which the server pings a client; zero for never
  /// @param timeout time to wait for the answer
  public record Keepalive(Duration minTime, Duration interval, Duration timeout) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

    /// Reads the keepalive settings from the flags. As in etcd, a timeout of 0 also disables pings.
    static Keepalive of(Flags flags) {
      var minTime = flags.get(ServerFlags.GRPC_KEEPALIVE_MIN_TIME);
      var interval = flags.get(ServerFlags.GRPC_KEEPALIVE_INTERVAL);
      var timeout = flags.get(ServerFlags.GRPC_KEEPALIVE_TIMEOUT);
      return timeout.isZero()
          ? new Keepalive(minTime, Duration.ZERO, DEFAULT_TIMEOUT)
          : new Keepalive(minTime, interval, timeout);
    }
  }

  /// The settings for the journal and the stores.
  ///
  /// @param snapshotBytes journal size after which the store is flushed
  /// @param quotaBackendBytes the storage size at which a group begins to refuse puts; negative for
  ///   no limit
  /// @param corruptCheckTime the pause between two comparisons of all nodes' data; zero for never
  /// @param catchUpRate bytes per second that the node receives in snapshot transfers
  public record Storage(
      long snapshotBytes,
      long segmentBytes,
      long journalRetentionBytes,
      long quotaBackendBytes,
      MemoryPlan memory,
      AutoCompaction autoCompaction,
      Duration corruptCheckTime,
      long catchUpRate) {
    static Storage of(Flags flags, int nodesInProcess) {
      var mode = flags.get(ServerFlags.AUTO_COMPACTION_MODE);
      return new Storage(
          flags.get(ServerFlags.SNAPSHOT_BYTES),
          flags.get(ServerFlags.SEGMENT_BYTES),
          flags.get(ServerFlags.JOURNAL_RETENTION_BYTES),
          flags.get(ServerFlags.QUOTA_BACKEND_BYTES),
          MemoryPlan.of(flags, nodesInProcess),
          flags.get(
              ServerFlags.AUTO_COMPACTION_RETENTION, text -> AutoCompaction.parse(mode, text)),
          flags.get(ServerFlags.CORRUPT_CHECK_TIME),
          flags.get(ServerFlags.CATCH_UP_RATE));
    }
  }

  /// The settings for users and their tokens.
  ///
  /// @param token the text of `--auth-token`
  /// @param tokenTtl time after which an unused simple token expires
  /// @param auditLog the file of the audit log, if there is one
  public record Auth(
      String token,
      Duration tokenTtl,
      int bcryptCost,
      Optional<Path> auditLog,
      boolean auditsReads) {
    private static final int LEAST_COST = 4;
    private static final int DEFAULT_COST = 10;
    private static final int MOST_COST = 31;

    /// Reads the authentication settings from the flags. As in etcd, a bcrypt cost outside its
    /// valid range means the default cost.
    static Auth of(Flags flags) {
      var ttl = Duration.ofSeconds(flags.get(ServerFlags.AUTH_TOKEN_TTL));
      int cost = flags.get(ServerFlags.BCRYPT_COST);
      if (cost < LEAST_COST || cost > MOST_COST) {
        flags.warn(
            "--bcrypt-cost must be from %s to %s: using %s instead of %s"
                .formatted(LEAST_COST, MOST_COST, DEFAULT_COST, cost));
        cost = DEFAULT_COST;
      }
      return new Auth(
          flags.get(ServerFlags.AUTH_TOKEN),
          ttl,
          cost,
          flags.get(ServerFlags.AUDIT_LOG),
          flags.get(ServerFlags.AUDIT_LEVEL).equals("all"));
    }
  }

  /// The settings for HTTP clients.
  ///
  /// @param enabled whether the API is served as JSON
  /// @param cors the allowed origins as written; `*` stands for all
  /// @param hostWhitelist the allowed host names as written; `*` stands for all; empty if not set
  public record Gateway(boolean enabled, List<String> cors, List<String> hostWhitelist) {
    static Gateway of(Flags flags) {
      var cors = flags.get(ServerFlags.CORS);
      for (var origin : cors) {
        if (!origin.contains("://") && !origin.equals("*") && !origin.equals("null")) {
          flags.warn(
              "--cors: \"%s\" matches no web page: add the scheme, as in https://%s"
                  .formatted(origin, origin));
        }
      }
      return new Gateway(
          flags.get(ServerFlags.ENABLE_GRPC_GATEWAY), cors, flags.get(ServerFlags.HOST_WHITELIST));
    }
  }

  /// The settings for metrics and the log.
  ///
  /// @param extensiveMetrics whether to measure durations by method
  /// @param slowCall the duration above which a call is slow
  /// @param slowApply the threshold above which a call counts as slow for the time that it spends
  ///   reading the store or being applied
  public record Monitoring(
      boolean extensiveMetrics,
      String logLevel,
      String logFormat,
      Duration slowCall,
      Duration slowApply) {
    static Monitoring of(Flags flags) {
      return new Monitoring(
          flags.get(ServerFlags.METRICS).equals("extensive"),
          flags.get(ServerFlags.LOG_LEVEL),
          flags.get(ServerFlags.LOG_FORMAT),
          flags.get(ServerFlags.WARNING_UNARY_REQUEST_DURATION),
          flags.get(ServerFlags.WARNING_APPLY_DURATION));
    }
  }

  /// The help text of the flags.
  public static String help() {
    return ServerFlags.all().stream().map(Flag::describe).collect(Collectors.joining());
  }

  /// Reads flags, environment variables and the configuration file.
  ///
  /// @throws UsageException if a setting is not valid
  public static ServerConfig parse(List<String> arguments, Map<String, String> environment) {
    return parse(arguments, environment, 1);
  }

  /// Reads the configuration of one of several nodes in this process, which share its memory.
  public static ServerConfig parse(
      List<String> arguments, Map<String, String> environment, int nodesInProcess) {
    var flags = new Flags(ServerFlags.all());
    flags.read(arguments, environment);
    var name = flags.get(ServerFlags.NAME);
    if (name.isBlank()) {
      throw new UsageException("--name must not be empty; example: --name n1");
    }
    var urls = UrlConfig.of(flags);
    var consensus = ConsensusConfig.of(flags);
    var directory =
        flags.get(
            ServerFlags.DATA_DIR,
            text -> FilePath.parse("data-dir", text.isEmpty() ? name + ".quorate" : text));
    boolean hasBegun = Files.exists(directory.resolve(Identity.FILE));
    var config =
        new ServerConfig(
            name,
            directory,
            etcdDirs(flags, name),
            urls,
            ClusterConfig.of(flags, name, hasBegun),
            consensus,
            Calls.of(flags, nodesInProcess),
            Storage.of(flags, nodesInProcess),
            flags.get(ServerFlags.WARM_UP),
            flags.get(ServerFlags.STOP_WAIT),
            TlsConfig.of(flags),
            Auth.of(flags),
            Gateway.of(flags),
            ZooKeeperConfig.of(flags),
            Monitoring.of(flags),
            List.copyOf(flags.warnings()));
    if (!hasBegun && !config.cluster.existing()) {
      config.requirePossible();
    }
    return config;
  }

  private void requirePossible() {
    try {
      consensus.firstEra().requirePossible(cluster.members());
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  private static List<Path> etcdDirs(Flags flags, String name) {
    var texts = new ArrayList<>(flags.unused("wal-dir"));
    if (!flags.isGiven(ServerFlags.DATA_DIR) || flags.get(ServerFlags.DATA_DIR).isEmpty()) {
      texts.add(name + ".etcd");
    }
    var directories = new ArrayList<Path>();
    for (var text : texts) {
      try {
        if (!text.isEmpty()) {
          directories.add(Path.of(text));
        }
      } catch (InvalidPathException e) {
        // The text is not a valid path, so no such directory can exist.
      }
    }
    return List.copyOf(directories);
  }

  /// Whether other machines can reach a port for clients without TLS.
  public boolean isOpenToOthers() {
    return Stream.concat(urls.listenClient().stream(), zooKeeper.endpoints().stream())
        .anyMatch(endpoint -> !endpoint.isLoopback() && !endpoint.isTls());
  }

  /// The directory for the data of the temporary nodes that warm up the JVM.
  public Path warmUpDir() {
    return dataDir().resolve(WARM_UP_DIRECTORY);
  }

  /// Whether each node that connects to this one needs a certificate from the peers' CA.
  public boolean verifiesPeers() {
    return tls.peer().trusted().isPresent() && urls.hasOnlyTlsForPeers();
  }
}
