package io.quorate.server.config;

import static io.quorate.server.config.FlagType.DURATION;
import static io.quorate.server.config.FlagType.FILE;
import static io.quorate.server.config.FlagType.LISTEN_URLS;
import static io.quorate.server.config.FlagType.SWITCH;
import static io.quorate.server.config.FlagType.URLS;
import static io.quorate.server.config.FlagType.autoOrCount;
import static io.quorate.server.config.FlagType.bytes;
import static io.quorate.server.config.FlagType.count;
import static io.quorate.server.config.FlagType.duration;
import static io.quorate.server.config.FlagType.list;
import static io.quorate.server.config.FlagType.millis;
import static io.quorate.server.config.FlagType.number;
import static io.quorate.server.config.FlagType.oneOf;
import static io.quorate.server.config.FlagType.text;

import io.quorate.node.peers.Network;
import io.quorate.node.settings.Protocols;
import io.quorate.server.config.FlagType.Notation;
import io.quorate.store.cluster.directory.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The flags of a server, in the order of the help: etcd's names and defaults where etcd has them
/// (etcd-F3, F4, F6, F7).
final class ServerFlags {
  private static final List<Flag<?>> ALL = new ArrayList<>();

  private static final FlagType<List<Endpoint>> MORE_URLS =
      LISTEN_URLS.or(String::isBlank, List.of());
  private static final FlagType<List<Endpoint>> CLIENT_URLS =
      URLS.parsedBy((flag, text) -> Endpoint.listWithGroups(flag, text, Endpoint::listToBind));
  private static final FlagType<Boolean> TLS_SWITCH = SWITCH.or(EtcdFlags::requestsNothing, false);
  private static final FlagType<List<String>> TLS_NAMES =
      list("NAME").or(EtcdFlags::requestsNothing, List.of());
  private static final FlagType<String> TLS_VERSION =
      oneOf(List.of("tls1.2", "tls1.3")).shownAs("TLS1.2|TLS1.3");

  static final Flag<String> CONFIG_FILE =
      flag("config-file", text("FILE"))
          .help("YAML file with these names as keys; flags and environment variables override it");
  static final Flag<String> NAME =
      flag("name", text("NAME")).byDefault("default").help("name of this node");
  static final Flag<String> DATA_DIR =
      flag("data-dir", text("DIR")).help("data directory (default NAME.quorate)");
  static final Flag<List<Endpoint>> LISTEN_CLIENT_URLS =
      flag("listen-client-urls", CLIENT_URLS)
          .byDefault("http://localhost:2379")
          .help(
              "listen URLs for clients; one that ends with /GROUP serves that group; port 0 "
                  + "selects a free port, which the node logs; needs --advertise-client-urls");
  static final Flag<List<Endpoint>> ADVERTISE_CLIENT_URLS =
      flag(
              "advertise-client-urls",
              URLS.parsedBy((flag, text) -> Endpoint.listWithGroups(flag, text, Endpoint::list)))
          .byDefault("http://localhost:2379")
          .help("URLs at which clients reach this node, each with the /GROUP of its listen URL");
  static final Flag<List<Endpoint>> TAKE_OVER_CLIENT_URLS =
      flag("take-over-client-urls", CLIENT_URLS.or(String::isBlank, List.of()))
          .help(
              "listen URLs that etcd still holds; the node binds them during quorate move"
                  + " cut-over");
  static final Flag<List<Endpoint>> LISTEN_CLIENT_HTTP_URLS =
      flag("listen-client-http-urls", MORE_URLS)
          .help(
              "separate listen URLs for HTTP clients; --listen-client-urls then serves only gRPC");
  static final Flag<List<Endpoint>> LISTEN_METRICS_URLS =
      flag("listen-metrics-urls", MORE_URLS)
          .help("additional listen URLs for /metrics, /health, /livez and /readyz");
  static final Flag<List<ZooKeeperConfig.Url>> LISTEN_ZOOKEEPER_URLS =
      flag("listen-zookeeper-urls", URLS.parsedBy(ZooKeeperConfig::urls))
          .help(
              "listen URLs for ZooKeeper's clients, each with its group, as in"
                  + " tcp://0.0.0.0:2181/solr; tls://0.0.0.0:2281 serves the tenant of each"
                  + " certificate's user");
  static final Flag<List<Endpoint>> LISTEN_PEER_URLS =
      flag("listen-peer-urls", LISTEN_URLS)
          .byDefault("http://localhost:2380")
          .help("listen URLs for other nodes");
  static final Flag<List<Endpoint>> INITIAL_ADVERTISE_PEER_URLS =
      flag("initial-advertise-peer-urls", URLS)
          .byDefault("http://localhost:2380")
          .help(
              "URLs at which other nodes reach this node; in a new cluster, they must match "
                  + "its entry in --initial-cluster");
  static final Flag<String> INITIAL_CLUSTER =
      flag("initial-cluster", text("NAME=URL,…", Notation.LIST))
          .help(
              "initial members of the cluster; a node with data uses them only to detect "
                  + "changed addresses (default: only this node)");
  static final Flag<String> INITIAL_CLUSTER_STATE =
      flag("initial-cluster-state", oneOf(List.of("new", "existing")))
          .byDefault("new")
          .help(
              "existing: a node without data joins the cluster at the addresses of"
                  + " --initial-cluster, which then need not name this node");
  static final Flag<String> INITIAL_CLUSTER_TOKEN =
      flag("initial-cluster-token", text("TEXT"))
          .byDefault("etcd-cluster")
          .help("distinguishes clusters whose nodes have the same addresses");
  static final Flag<Boolean> AUTO_JOIN =
      flag("auto-join", SWITCH)
          .byDefault("false")
          .help(
              "whether the running nodes admit a node without data that asks to join, as a "
                  + "new member or as a replacement; with authentication or --trusted-ca-file, only"
                  + " if peers need a certificate. A node that --initial-cluster does not list then"
                  + " asks to join, so all nodes can have the same flags");
  static final Flag<Boolean> AUTO_JOIN_UNVERIFIED =
      flag("auto-join-unverified", SWITCH)
          .byDefault("false")
          .help(
              "whether --auto-join admits nodes without a certificate although clients need a"
                  + " login or a certificate; this gives all data to every host that reaches the "
                  + "peer port");
  static final Flag<String> ZONE =
      flag("zone", text("NAME").parsedBy(ServerFlags::zone))
          .help(
              "the rack or data centre of this node; a group's replicas are spread over the zones");
  static final Flag<Duration> REPLACE_DEAD_AFTER =
      flag("replace-dead-after", duration(Duration.ofSeconds(5), Duration.ofNanos(Long.MAX_VALUE)))
          .byDefault("10m")
          .help(
              "how long a node may be down before the replicas of placed groups are moved off"
                  + " it; 0: never");
  static final Flag<Boolean> SERVE_WITHOUT_DEFAULT =
      flag("serve-without-default", SWITCH)
          .byDefault("false")
          .help(
              "for a site that must start while it is cut off: serves placed groups before the node"
                  + " has reached the quorum of the group default; loses their writes if they were"
                  + " recovered elsewhere");
  static final Flag<Boolean> FORCE_NEW_CLUSTER =
      flag("force-new-cluster", SWITCH)
          .byDefault("false")
          .help(
              "after a quorum is lost for good: makes a new cluster of only this node from its"
                  + " data, which may lack acknowledged writes; acts once until a start without"
                  + " it");
  static final Flag<String> PROTOCOL =
      flag("protocol", oneOf(Protocols.names()))
          .help(
              "consensus protocol of a new cluster, the same on all nodes; "
                  + ConsensusConfig.DEFAULT_PROTOCOL
                  + " if not set");
  static final Flag<Integer> ELECTING_QUORUM =
      flag("electing-quorum", count(0, Integer.MAX_VALUE))
          .byDefault("0")
          .help(
              "votes needed to elect a leader in a new cluster; 0: a majority. Must overlap every"
                  + " deciding quorum; for raft and zab at least a majority");
  static final Flag<Integer> DECIDING_QUORUM =
      flag("deciding-quorum", count(0, Integer.MAX_VALUE))
          .byDefault("0")
          .help("nodes needed to commit a write in a new cluster; 0: a majority");
  static final Flag<Integer> LEADER_LEASE =
      flag("leader-lease", millis(0, Integer.MAX_VALUE).map(Math::toIntExact))
          .byDefault("0")
          .help(
              "duration of the leader lease in a new cluster in ms, during which the leader "
                  + "serves reads without asking the other nodes; 0: none (raft only, and not for "
                  + "hosts that suspend)");
  static final Flag<Integer> CLOCK_DRIFT =
      flag("clock-drift", count(1, Integer.MAX_VALUE).shownAs("PPM"))
          .byDefault("10000")
          .help("maximum clock drift assumed by leader leases, in ppm");
  static final Flag<Boolean> LEADERLESS_READS =
      flag("leaderless-reads", SWITCH)
          .byDefault("false")
          .help(
              "whether a node of a new cluster confirms reads with the nearest quorum if the "
                  + "leader is far away or does not respond (paxos only)");
  static final Flag<Long> HEARTBEAT_INTERVAL =
      flag("heartbeat-interval", millis(1, ConsensusConfig.MOST_ELECTION_MILLIS))
          .byDefault("100")
          .help("heartbeat interval of the leader in ms");
  static final Flag<Long> ELECTION_TIMEOUT =
      flag("election-timeout", millis(1, Integer.MAX_VALUE))
          .byDefault("1000")
          .help("time without a heartbeat after which a new leader is elected, in ms");
  static final Flag<Integer> MAX_LEARNERS =
      flag("max-learners", count(0, 1_000)).byDefault("1").help("maximum number of learners");
  static final Flag<Boolean> STRICT_RECONFIG_CHECK =
      flag("strict-reconfig-check", SWITCH)
          .byDefault("true")
          .help(
              "accepted only for compatibility: a change of members that would lose the quorum is"
                  + " always refused, and false causes a warning");
  static final Flag<Long> CATCH_UP_RATE =
      flag("catch-up-rate", bytes(4 << 20, 1L << 40))
          .byDefault("268435456")
          .help(
              "maximum rate at which this node receives snapshot transfers, in bytes per "
                  + "second; at least 4MiB");
  static final Flag<Integer> MAX_REQUEST_BYTES =
      flag("max-request-bytes", bytes(1 << 10, Network.MAX_COMMAND_BYTES).map(Math::toIntExact))
          .byDefault("1572864")
          .help("maximum size of a request");
  static final Flag<Integer> MAX_TXN_OPS =
      flag("max-txn-ops", count(1, 1 << 20))
          .byDefault("128")
          .help("maximum number of operations in a transaction");
  static final Flag<Long> MAX_CONCURRENT_STREAMS =
      flag("max-concurrent-streams", number(1, (1L << 32) - 1))
          .byDefault("4294967295")
          .help("maximum number of open calls per connection");
  static final Flag<Optional<Integer>> CLIENT_LOOPS =
      flag("client-loops", autoOrCount(0, 64))
          .byDefault("auto")
          .help(
              "threads for the connections of clients, up to 64; 0: the node loop serves the "
                  + "connections; auto: 0 with up to 4 cores, otherwise a third of the cores, up to"
                  + " 8");
  static final Flag<Duration> GRPC_KEEPALIVE_MIN_TIME =
      flag("grpc-keepalive-min-time", DURATION)
          .byDefault("5s")
          .help("minimum interval of client pings; clients that ping more often are disconnected");
  static final Flag<Duration> GRPC_KEEPALIVE_INTERVAL =
      flag("grpc-keepalive-interval", DURATION)
          .byDefault("2h")
          .help(
              "idle time after which the server pings a connection; less than 10s counts as 10s;"
                  + " 0: never");
  static final Flag<Duration> GRPC_KEEPALIVE_TIMEOUT =
      flag("grpc-keepalive-timeout", DURATION)
          .byDefault("20s")
          .help("time to wait for the answer to a ping; 0: no pings");
  static final Flag<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL =
      flag(
              "watch-progress-notify-interval",
              duration(Duration.ofMillis(100), Duration.ofMinutes(10)))
          .byDefault("10m")
          .help(
              "interval of progress notifications for idle watches that request them; 0: the"
                  + " default");
  static final Flag<Long> QUOTA_BACKEND_BYTES =
      flag(
              "quota-backend-bytes",
              bytes(Long.MIN_VALUE, Long.MAX_VALUE).map(size -> size == 0 ? 2L << 30 : size))
          .byDefault("0")
          .help(
              "storage size at which a group begins to reject puts; 0: 2147483648, negative: "
                  + "no limit");
  static final Flag<Long> CACHE_SIZE =
      flag("cache-size", CacheSizes.BUDGET)
          .byDefault("auto")
          .help(
              "memory for the caches of this node, from 32MiB to the memory of the host or "
                  + "container; auto or 0: a sixteenth of the JVM's maximum heap, from 96MiB to "
                  + "2GiB");
  static final Flag<AutoCompaction.Mode> AUTO_COMPACTION_MODE =
      flag("auto-compaction-mode", text("periodic|revision").map(AutoCompaction.Mode::parse))
          .byDefault("periodic")
          .help("whether the retention is a time or a number of revisions");
  static final Flag<String> AUTO_COMPACTION_RETENTION =
      flag("auto-compaction-retention", text("TIME|N", Notation.NUMBER))
          .byDefault("auto")
          .help(
              "history to keep: a duration such as 30m, a number of hours, or a number of"
                  + " revisions; 0: everything until a client compacts; auto: what fits into the"
                  + " quota, but everything in groups from etcd or from before 0.10.0");
  static final Flag<Duration> CORRUPT_CHECK_TIME =
      flag("corrupt-check-time", DURATION.parsedBy(ServerFlags::neverOrSeconds))
          .byDefault("1h")
          .help("pause between two comparisons of all nodes' data; 0: never");
  static final Flag<Long> SNAPSHOT_BYTES =
      flag("snapshot-bytes", bytes(1 << 20, 1L << 40))
          .byDefault("67108864")
          .help(
              "journal size after which the store is flushed to disk; takes the place of "
                  + "etcd's --snapshot-count");
  static final Flag<Long> SEGMENT_BYTES =
      flag("segment-bytes", bytes(1 << 20, 1 << 30))
          .byDefault("67108864")
          .help("size of a journal file, at least 1048576");
  static final Flag<Long> JOURNAL_RETENTION_BYTES =
      flag("journal-retention-bytes", bytes(0, 8L << 30))
          .byDefault("0")
          .help(
              "journal to keep for a continuous backup that lags, unless the disk is short of room;"
                  + " 0: one file");
  static final Flag<Optional<Duration>> WARM_UP =
      flag("warm-up", DURATION.parsedBy(ServerFlags::upToAMinute).orAuto())
          .byDefault("auto")
          .help(
              "warm-up of the JVM before the start, at most 1m; 0s: none; auto: 1500ms at a restart"
                  + " while all other nodes run");
  static final Flag<Duration> STOP_WAIT =
      flag("stop-wait", DURATION)
          .byDefault("0s")
          .help(
              "after SIGTERM, keep serving for at most this time, until the cluster can lose "
                  + "this node or all hosts of --initial-cluster have left DNS; nodes that get the "
                  + "signal together then stop one at a time");
  static final Flag<Optional<Path>> CERT_FILE =
      flag("cert-file", FILE)
          .help("certificate for https client and metrics URLs, followed by its chain");
  static final Flag<Optional<Path>> KEY_FILE =
      flag("key-file", FILE).help("private key of --cert-file");
  static final Flag<Optional<Path>> TRUSTED_CA_FILE =
      flag("trusted-ca-file", FILE)
          .help("CA certificates; clients then need a certificate that one of them signed");
  static final Flag<Boolean> CLIENT_CERT_AUTH =
      flag("client-cert-auth", TLS_SWITCH)
          .byDefault("false")
          .help(
              "whether the common name in a client's certificate identifies the user; needs "
                  + "--trusted-ca-file");
  static final Flag<Optional<Path>> CLIENT_CRL_FILE =
      flag("client-crl-file", FILE)
          .help(
              "revocation lists for certificates of clients (default: ca.crl beside a "
                  + "--trusted-ca-file called ca.crt)");
  static final Flag<List<String>> CLIENT_CERT_ALLOWED_CN =
      flag("client-cert-allowed-cn", TLS_NAMES)
          .help("allowed common names of clients' certificates");
  static final Flag<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME =
      flag("client-cert-allowed-hostname", TLS_NAMES.shownAs("HOST,…"))
          .help("allowed hosts of clients' certificates; one must match");
  static final Flag<Boolean> AUTO_TLS =
      flag("auto-tls", TLS_SWITCH)
          .byDefault("false")
          .help("whether a self-signed certificate is used if there is no --cert-file");
  static final Flag<Optional<Path>> PEER_CERT_FILE =
      flag("peer-cert-file", FILE).help("certificate for https peer URLs, followed by its chain");
  static final Flag<Optional<Path>> PEER_KEY_FILE =
      flag("peer-key-file", FILE).help("private key of --peer-cert-file");
  static final Flag<Optional<Path>> PEER_CLIENT_CERT_FILE =
      flag("peer-client-cert-file", FILE)
          .help("certificate for connections to other nodes (default: --peer-cert-file)");
  static final Flag<Optional<Path>> PEER_CLIENT_KEY_FILE =
      flag("peer-client-key-file", FILE).help("private key of --peer-client-cert-file");
  static final Flag<Optional<Path>> PEER_TRUSTED_CA_FILE =
      flag("peer-trusted-ca-file", FILE)
          .help("CA certificates; other nodes then need a certificate that one of them signed");
  static final Flag<Boolean> PEER_CLIENT_CERT_AUTH =
      flag("peer-client-cert-auth", TLS_SWITCH)
          .byDefault("false")
          .help(
              "accepted only for compatibility: --peer-trusted-ca-file decides whether other nodes"
                  + " need a certificate, and true is refused without it or --peer-auto-tls");
  static final Flag<Optional<Path>> PEER_CRL_FILE =
      flag("peer-crl-file", FILE)
          .help(
              "revocation lists for certificates of other nodes (default: ca.crl beside a "
                  + "--peer-trusted-ca-file called ca.crt)");
  static final Flag<List<String>> PEER_CERT_ALLOWED_CN =
      flag("peer-cert-allowed-cn", TLS_NAMES)
          .help("allowed common names of other nodes' certificates");
  static final Flag<List<String>> PEER_CERT_ALLOWED_HOSTNAME =
      flag("peer-cert-allowed-hostname", TLS_NAMES.shownAs("HOST,…"))
          .help("allowed hosts of other nodes' certificates; one must match");
  static final Flag<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION =
      flag("peer-skip-client-san-verification", TLS_SWITCH)
          .byDefault("false")
          .help("whether a connecting node's certificate may lack the host of its peer URLs");
  static final Flag<Boolean> PEER_AUTO_TLS =
      flag("peer-auto-tls", TLS_SWITCH)
          .byDefault("false")
          .help(
              "whether a self-signed certificate is used if there is no --peer-cert-file; other"
                  + " nodes are then not verified");
  static final Flag<Integer> SELF_SIGNED_CERT_VALIDITY =
      flag("self-signed-cert-validity", count(1, 1_000).shownAs("YEARS"))
          .byDefault("1")
          .help("validity of self-signed certificates");
  static final Flag<List<String>> CIPHER_SUITES =
      flag("cipher-suites", list("NAME"))
          .help("cipher suites of TLS 1.2 (default: ECDHE with AES-GCM or ChaCha20)");
  static final Flag<String> TLS_MIN_VERSION =
      flag("tls-min-version", TLS_VERSION.or(String::isBlank, "tls1.2"))
          .byDefault("TLS1.2")
          .help("oldest version of TLS");
  static final Flag<String> TLS_MAX_VERSION =
      flag("tls-max-version", TLS_VERSION.or(String::isBlank, "tls1.3"))
          .byDefault("TLS1.3")
          .help("newest version of TLS");
  static final Flag<String> TLS_ENGINE =
      flag("tls-engine", oneOf(List.of("auto", "boringssl", "jdk")))
          .byDefault("auto")
          .help(
              "implementation of TLS; auto: BoringSSL, unless it is missing or a certificate has an"
                  + " Ed25519 or P-521 key");
  static final Flag<String> AUTH_TOKEN =
      flag("auth-token", text("simple|jwt,OPTIONS"))
          .byDefault("simple")
          .help(
              "type of tokens; OPTIONS:"
                  + " sign-method=M[+M],priv-key=FILE,pub-key=FILE,ttl=DURATION,issuer=NAME,audience=NAME,user-claim=NAME");
  static final Flag<Integer> AUTH_TOKEN_TTL =
      flag(
              "auth-token-ttl",
              count(0, Integer.MAX_VALUE).shownAs("SECONDS").map(ttl -> ttl == 0 ? 300 : ttl))
          .byDefault("300")
          .help("time after which an unused simple token expires");
  static final Flag<Integer> BCRYPT_COST =
      flag("bcrypt-cost", count(0, Integer.MAX_VALUE))
          .byDefault("10")
          .help("cost of hashing a password, from 4 to 31");
  static final Flag<Optional<Path>> AUDIT_LOG =
      flag("audit-log", FILE).help("file to which a JSON line is appended for each checked call");
  static final Flag<String> AUDIT_LEVEL =
      flag("audit-level", oneOf(List.of("all", "writes")))
          .byDefault("all")
          .help("with writes, the audit log leaves out the reads and renewals that are allowed");
  static final Flag<Duration> ZOOKEEPER_MAX_SESSION_TIMEOUT =
      flag("zookeeper-max-session-timeout", DURATION.parsedBy(ZooKeeperConfig::sessionTimeout))
          .byDefault("40s")
          .help("longest session timeout that a ZooKeeper client is granted");
  static final Flag<String> ZOOKEEPER_SUPER_DIGEST =
      flag("zookeeper-super-digest", text("USER:HASH").parsedBy(ZooKeeperConfig::digest))
          .help("digest of the ZooKeeper client that bypasses all ACLs");
  static final Flag<Duration> ZOOKEEPER_SWEEP_INTERVAL =
      flag("zookeeper-sweep-interval", duration(Duration.ofMillis(100), Duration.ofMinutes(1)))
          .byDefault("1m")
          .help("interval at which empty containers and expired znodes are deleted");
  static final Flag<Integer> ZOOKEEPER_MAX_REQUEST_BYTES =
      flag(
              "zookeeper-max-request-bytes",
              bytes(1 << 10, Network.MAX_COMMAND_BYTES)
                  .map(Math::toIntExact)
                  .or(String::isBlank, 0))
          .help(
              "maximum size of a request from ZooKeeper's clients, if it should be lower than"
                  + " --max-request-bytes; like jute.maxbuffer");
  static final Flag<Integer> ZOOKEEPER_MAX_CLIENT_CONNECTIONS =
      flag("zookeeper-max-client-connections", count(0, Integer.MAX_VALUE))
          .byDefault("0")
          .help(
              "maximum number of connections from one address to one port, like "
                  + "maxClientCnxns; 0: no limit");
  static final Flag<Optional<Path>> ZOOKEEPER_JAAS_FILE =
      flag("zookeeper-jaas-file", FILE)
          .help("ZooKeeper's JAAS file, with a keytab or with passwords; turns SASL on");
  static final Flag<String> ZOOKEEPER_JAAS_SECTION =
      flag("zookeeper-jaas-section", text("NAME"))
          .byDefault("Server")
          .help("section of the JAAS file");
  static final Flag<Optional<Path>> ZOOKEEPER_KRB5_CONF =
      flag("zookeeper-krb5-conf", FILE).help("configuration of Kerberos (default /etc/krb5.conf)");
  static final Flag<String> ZOOKEEPER_AUTH_TO_LOCAL =
      flag("zookeeper-auth-to-local", text("RULES"))
          .byDefault("DEFAULT")
          .help("rules that shorten the name of a Kerberos principal");
  static final Flag<Boolean> ZOOKEEPER_REMOVE_HOST =
      flag("zookeeper-remove-host-from-principal", SWITCH)
          .byDefault("false")
          .help("whether a sasl identity leaves out the principal's host");
  static final Flag<Boolean> ZOOKEEPER_REMOVE_REALM =
      flag("zookeeper-remove-realm-from-principal", SWITCH)
          .byDefault("false")
          .help("whether a sasl identity leaves out the principal's realm");
  static final Flag<List<String>> ZOOKEEPER_SASL_SUPER_USERS =
      flag("zookeeper-sasl-super-users", list("NAME")).help("sasl identities that bypass all ACLs");
  static final Flag<String> ZOOKEEPER_X509_SUPER_USER =
      flag("zookeeper-x509-super-user", text("SUBJECT").parsedBy(ZooKeeperConfig::subject))
          .help("subject of the certificate that bypasses all ACLs");
  static final Flag<Boolean> ZOOKEEPER_REQUIRE_SASL =
      flag("zookeeper-require-sasl", SWITCH)
          .byDefault("false")
          .help("whether ZooKeeper's clients must log in with SASL");
  static final Flag<Boolean> ZOOKEEPER_ALLOW_FAILED_SASL =
      flag("zookeeper-allow-failed-sasl", SWITCH)
          .byDefault("false")
          .help(
              "whether a client stays connected, without an identity, after its SASL login "
                  + "has failed");
  static final Flag<Boolean> ZOOKEEPER_PASSWORDS_WITH_KEYTAB =
      flag("zookeeper-passwords-with-keytab", SWITCH)
          .byDefault("false")
          .help("whether the passwords of a JAAS section with a keytab are valid too");
  static final Flag<Boolean> ZOOKEEPER_ALLOW_ACL_BYPASS =
      flag("zookeeper-allow-acl-bypass", SWITCH)
          .byDefault("false")
          .help(
              "whether any host may use trees with ACLs at the client port while authentication is"
                  + " off");
  static final Flag<Boolean> ENABLE_GRPC_GATEWAY =
      flag("enable-grpc-gateway", SWITCH)
          .byDefault("true")
          .help("whether the API is also served as JSON over HTTP, with the console");
  static final Flag<List<String>> CORS =
      flag("cors", list("ORIGIN")).help("origins of web pages that may use this node; *: all");
  static final Flag<List<String>> HOST_WHITELIST =
      flag("host-whitelist", list("HOST"))
          .help("host names that HTTP requests without TLS may use; *: all");
  static final Flag<String> METRICS =
      flag("metrics", oneOf(List.of("basic", "extensive")))
          .byDefault("basic")
          .help("extensive adds call durations by method to /metrics");
  static final Flag<String> LOG_LEVEL =
      flag("log-level", text("LEVEL").parsedBy(ServerFlags::logLevel))
          .byDefault("info")
          .help("debug, info, warn or error");
  static final Flag<String> LOG_FORMAT =
      flag(
              "log-format",
              oneOf(List.of("text", "json", "console"))
                  .shownAs("text|json")
                  .map(format -> format.equals("console") ? "text" : format))
          .byDefault("text")
          .help("format of the log on stderr; etcd's console format is text");
  static final Flag<Duration> WARNING_UNARY_REQUEST_DURATION =
      flag("warning-unary-request-duration", duration(Duration.ZERO, Duration.ofMillis(300)))
          .byDefault("300ms")
          .help("a call that takes longer is logged as slow; 0: the default");
  static final Flag<Duration> WARNING_APPLY_DURATION =
      flag("warning-apply-duration", duration(Duration.ZERO, Duration.ofMillis(100)))
          .byDefault("100ms")
          .help("a call that reads or applies for longer is logged as slow; 0: the default");

  private ServerFlags() {}

  static List<Flag<?>> all() {
    return List.copyOf(ALL);
  }

  private static <T> Draft<T> flag(String name, FlagType<T> type) {
    return new Draft<>(name, type, "");
  }

  /// A flag that is being declared and still lacks its help text.
  private record Draft<T>(String name, FlagType<T> type, String fallback) {
    Draft<T> byDefault(String text) {
      return new Draft<>(name, type, text);
    }

    /// Completes the flag with its help text, and adds it to the list of all flags.
    Flag<T> help(String text) {
      var flag = new Flag<>(name, type, fallback, text);
      ALL.add(flag);
      return flag;
    }
  }

  private static Duration neverOrSeconds(String flag, String text) {
    var time = DURATION.parse(flag, text);
    return time.isZero() ? time : duration(Duration.ofSeconds(1), Duration.ZERO).parse(flag, text);
  }

  private static Duration upToAMinute(String flag, String text) {
    Duration time;
    try {
      time = DURATION.parse(flag, text);
    } catch (UsageException e) {
      throw text.strip().endsWith("ns")
          ? e
          : UsageException.mustBe(flag, "auto, or a duration such as 0s or 3s", text);
    }
    if (time.compareTo(Duration.ofMinutes(1)) > 0) {
      throw UsageException.mustBe(flag, "at most 1m", text);
    }
    return time;
  }

  /// Parses a log level. etcd's names of log levels are accepted too.
  private static String logLevel(String flag, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "warning" -> "warn";
      case "dpanic", "panic", "fatal" -> "error";
      default -> oneOf(List.of("debug", "info", "warn", "error")).parse(flag, text);
    };
  }

  private static String zone(String flag, String text) {
    var name = text.strip();
    if (!Topology.isZone(name)) {
      throw new UsageException(
          "--%s must be a name of at most 63 characters, without control characters"
              .formatted(flag));
    }
    return name;
  }
}
