package io.quorate.server.config;

import static java.util.Map.entry;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// etcd's flags that have no effect in Quorate (etcd-F3 to F9).
///
/// Most are accepted with a warning, so that configurations written for etcd work. Flags that users
/// rely on, such as those for discovery, are refused until the feature exists.
final class EtcdFlags {
  /// The values of an etcd flag which mean that its setting is not used.
  private static final Set<String> NOTHING =
      Set.of("", "false", "f", "no", "n", "off", "*", "simple", "0");

  private static final Set<String> SECTIONS =
      Set.of(
          "client-transport-security",
          "discovery-config",
          "peer-transport-security",
          "socket-options");

  private static final String DISCOVERY = "discovery; list the nodes in --initial-cluster";

  /// The keys that turn discovery on. Without them, the other keys of `discovery-config` have no
  /// effect.
  private static final Set<String> DISCOVERY_KEYS =
      Set.of(
          "discovery-config.token",
          "discovery-config.endpoints",
          "discovery-config.client.endpoints");

  private static final Map<String, String> NOT_OFFERED =
      Map.of(
          "discovery",
          DISCOVERY,
          "discovery-endpoints",
          DISCOVERY,
          "discovery-srv",
          DISCOVERY,
          "discovery-token",
          DISCOVERY,
          "proxy",
          "proxy mode");

  private static final Set<String> SWITCHES =
      Set.of(
          "debug",
          "discovery-insecure-skip-tls-verify",
          "discovery-insecure-transport",
          "enable-distributed-tracing",
          "enable-log-rotation",
          "enable-pprof",
          "enable-v2",
          "experimental-compact-hash-check-enabled",
          "experimental-initial-corrupt-check",
          "experimental-memory-mlock",
          "experimental-set-member-localaddr",
          "experimental-stop-grpc-service-on-defrag",
          "experimental-txn-mode-write-with-shared-buffer",
          "force",
          "initial-election-tick-advance",
          "memory-mlock",
          "pre-vote",
          "socket-reuse-address",
          "socket-reuse-port",
          "unsafe-no-fsync");

  private static final Set<String> VALUES =
      Set.of(
          "backend-batch-interval",
          "backend-batch-limit",
          "backend-bbolt-freelist-type",
          "bootstrap-defrag-threshold-megabytes",
          "ca-file",
          "client-cert-file",
          "client-key-file",
          "cluster-active-size",
          "cluster-remove-delay",
          "cluster-sync-interval",
          "compact-hash-check-time",
          "compaction-batch-limit",
          "compaction-sleep-interval",
          "config",
          "discovery",
          "discovery-cacert",
          "discovery-cert",
          "discovery-dial-timeout",
          "discovery-endpoints",
          "discovery-fallback",
          "discovery-keepalive-time",
          "discovery-keepalive-timeout",
          "discovery-key",
          "discovery-password",
          "discovery-proxy",
          "discovery-request-timeout",
          "discovery-srv",
          "discovery-srv-name",
          "discovery-token",
          "discovery-user",
          "distributed-tracing-address",
          "distributed-tracing-instance-id",
          "distributed-tracing-sampling-rate",
          "distributed-tracing-service-name",
          "downgrade-check-time",
          "experimental-enable-v2v3",
          "feature-gates",
          "grpc-additional-server-options",
          "log-output",
          "log-outputs",
          "log-package-levels",
          "log-rotation-config-json",
          "logger",
          "max-result-buffer",
          "max-retry-attempts",
          "max-snapshots",
          "max-wals",
          "peer-ca-file",
          "peer-election-timeout",
          "peer-heartbeat-interval",
          "proxy",
          "proxy-dial-timeout",
          "proxy-failure-wait",
          "proxy-read-timeout",
          "proxy-refresh-interval",
          "proxy-write-timeout",
          "raft-read-timeout",
          "raft-write-timeout",
          "retry-interval",
          "snapshot",
          "snapshot-catchup-entries",
          "snapshot-count",
          "v2-deprecation",
          "wal-dir");

  /// Maps each key in the section `client-transport-security` of a configuration file to its flag.
  private static final Map<String, String> TLS_KEYS =
      Map.ofEntries(
          entry("allowed-cn", "client-cert-allowed-cn"),
          entry("allowed-cns", "client-cert-allowed-cn"),
          entry("allowed-hostname", "client-cert-allowed-hostname"),
          entry("allowed-hostnames", "client-cert-allowed-hostname"),
          entry("auto-tls", "auto-tls"),
          entry("ca-file", "ca-file"),
          entry("cert-file", "cert-file"),
          entry("client-cert-auth", "client-cert-auth"),
          entry("client-cert-file", "client-cert-file"),
          entry("client-crl-file", "client-crl-file"),
          entry("client-key-file", "client-key-file"),
          entry("crl-file", "client-crl-file"),
          entry("key-file", "key-file"),
          entry("skip-client-san-verification", "skip-client-san-verification"),
          entry("trusted-ca-file", "trusted-ca-file"));

  /// Maps a client TLS flag to its peer flag where the peer flag's name is not simply the client
  /// flag's name with `peer-` in front.
  private static final Map<String, String> PEER_FLAGS =
      Map.of(
          "client-cert-allowed-cn", "peer-cert-allowed-cn",
          "client-cert-allowed-hostname", "peer-cert-allowed-hostname",
          "client-crl-file", "peer-crl-file");

  private static final String CLIENT_SECTION = "client-transport-security.";
  private static final String PEER_SECTION = "peer-transport-security.";
  private static final String EXPERIMENTAL = "experimental-";

  private EtcdFlags() {}

  /// Whether the flag takes no separate value argument.
  static boolean isSwitch(String name) {
    return SWITCHES.contains(name)
        || (name.startsWith(EXPERIMENTAL + "enable-") && !VALUES.contains(name));
  }

  static boolean isKnown(String name) {
    return isSwitch(name) || VALUES.contains(name) || name.startsWith(EXPERIMENTAL);
  }

  /// Whether the key is valid in a file: a flag, or a key in one of etcd's sections.
  static boolean isKnownKey(String key) {
    int dot = key.indexOf('.');
    if (dot < 0) {
      return isKnown(key) || isSection(key);
    }
    var section = key.substring(0, dot);
    return isSection(section)
        && (section.equals("discovery-config") || keysOf(section).contains(key.substring(dot + 1)));
  }

  private static boolean isSection(String name) {
    return SECTIONS.contains(name);
  }

  /// Returns all known names of etcd's flags and sections, to suggest one for a mistyped name.
  static List<String> names() {
    return Stream.of(SWITCHES, VALUES, SECTIONS).flatMap(Set::stream).toList();
  }

  /// Returns the valid keys of a section of the configuration file.
  static Set<String> keysOf(String section) {
    if (section.equals("socket-options")) {
      return Set.of("reuse-address", "reuse-port");
    }
    return section.endsWith("transport-security") ? TLS_KEYS.keySet() : Set.of();
  }

  /// Returns the name of the flag that a key of the configuration file stands for.
  static String flagOfKey(String key) {
    var flag = TLS_KEYS.get(key.substring(key.indexOf('.') + 1));
    if (flag != null && key.startsWith(PEER_SECTION)) {
      return PEER_FLAGS.getOrDefault(flag, "peer-" + flag);
    }
    return flag != null && key.startsWith(CLIENT_SECTION) ? flag : key;
  }

  /// Whether the value is one that templates write for a setting that is not used.
  static boolean requestsNothing(String value) {
    return NOTHING.contains(value.strip().toLowerCase(Locale.ROOT));
  }

  /// The unsupported feature that the flag or key requests.
  static Optional<String> unsupported(String name, String value) {
    if (requestsNothing(value)) {
      return Optional.empty();
    }
    if (name.endsWith("ca-file")) {
      return Optional.of("the CA file of etcd 2; write trusted-ca-file instead of ca-file");
    }
    if (DISCOVERY_KEYS.contains(name)) {
      return Optional.of(DISCOVERY);
    }
    return Optional.ofNullable(NOT_OFFERED.get(name));
  }

  /// What Quorate offers instead of an etcd flag, worded to follow a colon in a warning.
  static Optional<String> instead(String name) {
    return name.equals("snapshot-count")
        ? Optional.of("--snapshot-bytes controls when the store is flushed to disk")
        : Optional.empty();
  }

  /// Removes the prefix that a flag's name had while the flag was experimental in etcd.
  static String withoutExperimentalPrefix(String name) {
    return name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
  }
}
