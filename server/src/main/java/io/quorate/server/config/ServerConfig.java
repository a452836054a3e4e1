package io.quorate.server.config;

import io.quorate.consensus.Era;
import io.quorate.journal.Identity;
import io.quorate.node.FirstEra;
import io.quorate.node.Members;
import io.quorate.node.Network;
import io.quorate.node.Protocols;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The configuration of a node.
///
/// @param name the node's name, also in `cluster`
/// @param etcdDirs where etcd would keep data with the same flags, apart from `dataDir`
/// @param advertiseClient URLs under which clients reach the node
/// @param cluster the peer URLs of the initial members by name
/// @param saysMembers whether the members were configured; otherwise a node with data uses the
///   stored ones
/// @param hasInitialCluster whether `--initial-cluster` was given
/// @param token distinguishes clusters whose nodes have the same addresses
/// @param existing whether the cluster exists already, so that a node without data joins it
/// @param autoJoin whether this node adds or replaces a node without data that asks to join
/// @param forceNewCluster whether the node makes a new cluster from its own data
/// @param protocol the consensus protocol, if configured
/// @param options the consensus options, if configured
/// @param heartbeatMillis heartbeat interval of the leader
/// @param electionMillis time without a heartbeat after which a new leader is elected
/// @param snapshotBytes journal size after which the store is flushed
/// @param listenHttp separate URLs for HTTP clients; empty if they share the client URLs
/// @param listenMetrics additional URLs for health and metrics
/// @param maxStreams maximum number of open calls per connection
/// @param quotaBackendBytes storage size of a group from which puts are refused; negative for no
///   limit
/// @param corruptCheckTime interval of the comparison of all nodes' data; zero for never
/// @param watchProgressNotifyInterval interval of progress notifications for idle watches; at least
///   100 ms
/// @param maxLearners maximum number of learners
/// @param catchUpRate bytes per second that the node receives as images
/// @param warmUp duration of the warm-up; zero for none
/// @param extensiveMetrics whether to measure durations by method
public record ServerConfig(
    String name,
    Path dataDir,
    List<Path> etcdDirs,
    List<Endpoint> listenClient,
    List<Endpoint> advertiseClient,
    List<Endpoint> listenPeer,
    Map<String, List<String>> cluster,
    boolean saysMembers,
    boolean hasInitialCluster,
    String token,
    boolean existing,
    boolean autoJoin,
    boolean forceNewCluster,
    Optional<String> protocol,
    Optional<Era.Options> options,
    long heartbeatMillis,
    long electionMillis,
    int maxRequestBytes,
    int maxTxnOps,
    long snapshotBytes,
    long segmentBytes,
    List<Endpoint> listenHttp,
    List<Endpoint> listenMetrics,
    Keepalive keepalive,
    long maxStreams,
    long quotaBackendBytes,
    CacheSizes caches,
    AutoCompaction autoCompaction,
    Duration corruptCheckTime,
    Duration watchProgressNotifyInterval,
    int maxLearners,
    long catchUpRate,
    Duration warmUp,
    TlsConfig tls,
    Auth auth,
    Gateway gateway,
    boolean extensiveMetrics,
    String logLevel,
    String logFormat,
    List<String> warnings) {

  static final String DEFAULT_PROTOCOL = "raft";

  private static final long DEFAULT_QUOTA = 2L << 30;
  private static final int MOST_ELECTION_MILLIS = 50_000;
  private static final Duration DEFAULT_KEEPALIVE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration DEFAULT_NOTIFY = Duration.ofMinutes(10);
  private static final Duration LEAST_NOTIFY = Duration.ofMillis(100);
  private static final Duration LEAST_CORRUPT_CHECK = Duration.ofSeconds(1);
  private static final Duration MOST_WARM_UP = Duration.ofMinutes(1);
  private static final Duration DEFAULT_TOKEN_TTL = Duration.ofMinutes(5);
  private static final int LEAST_BCRYPT_COST = 4;
  private static final int DEFAULT_BCRYPT_COST = 10;
  private static final int MOST_BCRYPT_COST = 31;

  /// The keepalive settings for client connections (etcd-G5).
  ///
  /// @param minTime minimum interval of client pings; clients that ping more often are disconnected
  /// @param interval idle time after which the server pings a client; zero for never
  /// @param timeout time to wait for the answer
  public record Keepalive(Duration minTime, Duration interval, Duration timeout) {}

  /// The settings for users and their tokens.
  ///
  /// @param token the text of `--auth-token`
  /// @param tokenTtl time after which an unused simple token expires
  /// @param auditLog the file of the audit log, if there is one
  public record Auth(String token, Duration tokenTtl, int bcryptCost, Optional<Path> auditLog) {}

  /// The settings for HTTP clients.
  ///
  /// @param enabled whether the API is served as JSON
  /// @param cors the allowed origins as written; `*` stands for all
  /// @param hostWhitelist the allowed host names as written; `*` stands for all; empty if not set
  public record Gateway(boolean enabled, List<String> cors, List<String> hostWhitelist) {}

  /// As in etcd, a TTL of 0 and a cost outside of its range mean the default.
  private static Auth auth(Flags flags) {
    long ttl = flags.number("auth-token-ttl", 0, Integer.MAX_VALUE);
    long cost = flags.number("bcrypt-cost", 0, Integer.MAX_VALUE);
    if (cost < LEAST_BCRYPT_COST || cost > MOST_BCRYPT_COST) {
      flags.warn(
          "--bcrypt-cost must be from %s to %s: using %s instead of %s"
              .formatted(LEAST_BCRYPT_COST, MOST_BCRYPT_COST, DEFAULT_BCRYPT_COST, cost));
      cost = DEFAULT_BCRYPT_COST;
    }
    return new Auth(
        flags.text("auth-token"),
        ttl == 0 ? DEFAULT_TOKEN_TTL : Duration.ofSeconds(ttl),
        (int) cost,
        flags.file("audit-log"));
  }

  private static Gateway gateway(Flags flags) {
    for (var origin : flags.list("cors")) {
      if (!origin.contains("://") && !origin.equals("*") && !origin.equals("null")) {
        flags.warn(
            "--cors: \"%s\" matches no web page: add the scheme, as in https://%s"
                .formatted(origin, origin));
      }
    }
    return new Gateway(
        flags.isTrue("enable-grpc-gateway"), flags.list("cors"), flags.list("host-whitelist"));
  }

  private static Optional<String> protocol(Flags flags) {
    return flags.isGiven("protocol")
        ? Optional.of(flags.oneOf("protocol", Protocols.names()))
        : Optional.empty();
  }

  private static Optional<Era.Options> options(Flags flags) {
    int lease = (int) flags.number("leader-lease", 0, Integer.MAX_VALUE);
    int drift = (int) flags.number("clock-drift", 1, Integer.MAX_VALUE);
    try {
      var options =
          new Era.Options(
              (int) flags.number("electing-quorum", 0, Integer.MAX_VALUE),
              (int) flags.number("deciding-quorum", 0, Integer.MAX_VALUE),
              lease,
              lease == 0 ? 0 : drift,
              flags.isTrue("leaderless-reads"));
      return options.equals(Era.Options.DEFAULT) ? Optional.empty() : Optional.of(options);
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// etcd's `console` format is `text`.
  private static String logFormat(Flags flags) {
    var format = flags.oneOf("log-format", List.of("text", "json", "console"));
    return format.equals("console") ? "text" : format;
  }

  /// The first era of a new cluster.
  public FirstEra firstEra() {
    return new FirstEra(
        protocol.orElse(DEFAULT_PROTOCOL), List.of(), options.orElse(Era.Options.DEFAULT));
  }

  private void requirePossible() {
    try {
      firstEra().requirePossible(Members.of(token, cluster));
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// The help text of the flags.
  public static String help() {
    return Flags.help(ServerFlags.ALL);
  }

  /// Reads flags, environment variables and the configuration file.
  ///
  /// @throws UsageException if a setting is not valid
  public static ServerConfig parse(List<String> arguments, Map<String, String> environment) {
    return parse(arguments, environment, 1);
  }

  /// The same for one of several nodes in this process, which share its memory.
  public static ServerConfig parse(
      List<String> arguments, Map<String, String> environment, int nodesInProcess) {
    var flags = new Flags(ServerFlags.ALL);
    flags.read(arguments, environment);
    var name = flags.text("name");
    if (name.isBlank()) {
      throw new UsageException("--name must not be empty; example: --name n1");
    }
    var advertisePeer = flags.as("initial-advertise-peer-urls", Endpoint::list);
    var listenClient = flags.as("listen-client-urls", Endpoint::listToBind);
    var listenHttp = flags.as("listen-client-http-urls", ServerConfig::listOrNothing);
    if (flags.isGiven("listen-client-urls") && !flags.isGiven("advertise-client-urls")) {
      throw new UsageException(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly");
    }
    requireApart(listenClient, listenHttp);
    long heartbeat = flags.number("heartbeat-interval", 1, MOST_ELECTION_MILLIS);
    long election = flags.number("election-timeout", 1, Integer.MAX_VALUE);
    requireElectable(heartbeat, election);
    if (!flags.isTrue("strict-reconfig-check")) {
      flags.warn(
          "--strict-reconfig-check=false has no effect here: a change of members that would lose"
              + " the quorum is always refused");
    }
    var dataDir = flags.text("data-dir");
    var directory =
        flags.as("data-dir", (_, _) -> dataDir(dataDir.isEmpty() ? name + ".quorate" : dataDir));
    boolean hasBegun = Files.exists(directory.resolve(Identity.FILE));
    boolean existing =
        flags.oneOf("initial-cluster-state", List.of("new", "existing")).equals("existing");
    boolean autoJoin = flags.isTrue("auto-join");
    var cluster =
        flags.as(
            "initial-cluster",
            (_, text) ->
                InitialCluster.parse(text, name, advertisePeer, hasBegun, existing || autoJoin));
    var config =
        new ServerConfig(
            name,
            directory,
            etcdDirs(flags, name),
            listenClient,
            flags.as("advertise-client-urls", Endpoint::list),
            flags.as("listen-peer-urls", Endpoint::listToBind),
            cluster.nodes(),
            flags.isChanged("initial-cluster") || flags.isChanged("initial-advertise-peer-urls"),
            !flags.text("initial-cluster").isBlank(),
            flags.text("initial-cluster-token"),
            existing || (autoJoin && cluster.omitsSelf()),
            autoJoin,
            flags.isTrue("force-new-cluster"),
            protocol(flags),
            options(flags),
            heartbeat,
            election,
            (int) flags.bytes("max-request-bytes", 1 << 10, Network.MAX_COMMAND_BYTES),
            (int) flags.number("max-txn-ops", 1, 1 << 20),
            flags.bytes("snapshot-bytes", 1 << 20, 1L << 40),
            flags.bytes("segment-bytes", 1 << 20, 1 << 30),
            listenHttp,
            flags.as("listen-metrics-urls", ServerConfig::listOrNothing),
            keepalive(flags),
            flags.number("max-concurrent-streams", 1, (1L << 32) - 1),
            quota(flags),
            CacheSizes.of(flags, Runtime.getRuntime().maxMemory(), nodesInProcess),
            autoCompaction(flags),
            corruptCheckTime(flags),
            flags.duration("watch-progress-notify-interval", LEAST_NOTIFY, DEFAULT_NOTIFY),
            (int) flags.number("max-learners", 0, 1_000),
            flags.bytes("catch-up-rate", 4 << 20, 1L << 40),
            warmUp(flags),
            TlsConfig.of(flags),
            auth(flags),
            gateway(flags),
            flags.oneOf("metrics", List.of("basic", "extensive")).equals("extensive"),
            logLevel(flags),
            logFormat(flags),
            List.copyOf(flags.warnings()));
    if (!hasBegun && !config.existing) {
      config.requirePossible();
    }
    return config;
  }

  private static List<Path> etcdDirs(Flags flags, String name) {
    var texts = new ArrayList<>(flags.unused("wal-dir"));
    if (!flags.isGiven("data-dir") || flags.text("data-dir").isEmpty()) {
      texts.add(name + ".etcd");
    }
    var directories = new ArrayList<Path>();
    for (var text : texts) {
      try {
        if (!text.isEmpty()) {
          directories.add(Path.of(text));
        }
      } catch (InvalidPathException e) {
        // No such directory can exist.
      }
    }
    return List.copyOf(directories);
  }

  private static Path dataDir(String text) {
    try {
      return FilePath.parse(text);
    } catch (UsageException e) {
      throw new UsageException("--data-dir: " + e.getMessage());
    }
  }

  /// As in etcd, a timeout of 0 also disables pings (etcd-G5).
  private static Keepalive keepalive(Flags flags) {
    var minTime = flags.duration("grpc-keepalive-min-time", Duration.ZERO);
    var interval = flags.duration("grpc-keepalive-interval", Duration.ZERO);
    var timeout = flags.duration("grpc-keepalive-timeout", Duration.ZERO);
    return timeout.isZero()
        ? new Keepalive(minTime, Duration.ZERO, DEFAULT_KEEPALIVE_TIMEOUT)
        : new Keepalive(minTime, interval, timeout);
  }

  /// Accepts etcd's names of log levels, too.
  private static String logLevel(Flags flags) {
    return switch (flags.text("log-level").toLowerCase(Locale.ROOT)) {
      case "warning" -> "warn";
      case "dpanic", "panic", "fatal" -> "error";
      default -> flags.oneOf("log-level", List.of("debug", "info", "warn", "error"));
    };
  }

  private static List<Endpoint> listOrNothing(String flag, String text) {
    return text.isBlank() ? List.of() : Endpoint.listToBind(flag, text);
  }

  /// One URL cannot serve only gRPC and only HTTP (etcd-G10).
  private static void requireApart(List<Endpoint> grpc, List<Endpoint> http) {
    for (var endpoint : http) {
      if (grpc.stream()
          .anyMatch(
              other -> other.port() != 0 && other.bindAddress().equals(endpoint.bindAddress()))) {
        throw new UsageException(
            "--listen-client-urls and --listen-client-http-urls must differ, but both contain "
                + endpoint);
      }
    }
  }

  /// See etcd-F10.
  private static void requireElectable(long heartbeat, long election) {
    if (5 * heartbeat > election) {
      throw new UsageException(
          "--election-timeout (%s ms) must be at least five times --heartbeat-interval (%s ms)"
              .formatted(election, heartbeat));
    }
    if (election > MOST_ELECTION_MILLIS) {
      throw new UsageException(
          "--election-timeout (%s ms) must be at most %s ms"
              .formatted(election, MOST_ELECTION_MILLIS));
    }
  }

  private static AutoCompaction autoCompaction(Flags flags) {
    var mode = flags.as("auto-compaction-mode", (_, text) -> AutoCompaction.Mode.parse(text));
    return flags.as("auto-compaction-retention", (_, text) -> AutoCompaction.parse(mode, text));
  }

  private static Duration corruptCheckTime(Flags flags) {
    var time = flags.duration("corrupt-check-time", Duration.ZERO);
    return time.isZero() ? time : flags.duration("corrupt-check-time", LEAST_CORRUPT_CHECK);
  }

  private static Duration warmUp(Flags flags) {
    var time = flags.duration("warm-up", Duration.ZERO);
    return flags.as(
        "warm-up",
        (flag, text) -> {
          if (time.compareTo(MOST_WARM_UP) > 0) {
            throw new UsageException("--%s must be at most 1m, not \"%s\"".formatted(flag, text));
          }
          return time;
        });
  }

  private static long quota(Flags flags) {
    long bytes = flags.bytes("quota-backend-bytes", Long.MIN_VALUE, Long.MAX_VALUE);
    return bytes == 0 ? DEFAULT_QUOTA : bytes;
  }

  /// Whether other machines can reach a client port without TLS.
  public boolean isOpenToOthers() {
    return listenClient.stream().anyMatch(endpoint -> !endpoint.isLoopback() && !endpoint.isTls());
  }
}
