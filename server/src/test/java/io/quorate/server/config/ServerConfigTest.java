package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.consensus.Era;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigTest {
  private static final String PEER = "http://10.0.0.1:2380";
  private static final String DIGEST = "ann:" + "A".repeat(27) + "=";

  private static ServerConfig parse(String... arguments) {
    return ServerConfig.parse(List.of(arguments), Map.of());
  }

  private static void refused(String sentence, String... arguments) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(UsageException.class)
        .hasMessage(sentence);
  }

  /// A flag, a value (with further flags that it requires), and the parsed result.
  private record Example(List<String> arguments, Function<ServerConfig, Object> part, Object is) {
    static Example of(String argument, Function<ServerConfig, Object> part, Object is) {
      return new Example(List.of(argument), part, is);
    }

    static Example ofSasl(String argument, Function<SaslConfig, Object> part, Object is) {
      var arguments = Stream.of(argument, "--zookeeper-jaas-file=x").distinct().toList();
      return new Example(
          arguments, config -> part.apply(config.zooKeeper().sasl().orElseThrow()), is);
    }

    String flag() {
      return arguments.getFirst().replaceAll("^--|=.*", "");
    }
  }

  private static final List<Example> EXAMPLES =
      List.of(
          Example.of("--config-file=", ServerConfig::warnings, List.of()),
          Example.of("--name=n1", ServerConfig::name, "n1"),
          Example.of("--data-dir=/d", ServerConfig::dataDir, Path.of("/d")),
          new Example(
              List.of(
                  "--listen-client-urls=http://127.0.0.1:1,http://[::1]:2",
                  "--advertise-client-urls=http://127.0.0.1:1"),
              config -> config.urls().listenClient().stream().map(Endpoint::port).toList(),
              List.of(1, 2)),
          Example.of(
              "--advertise-client-urls=http://n1:1",
              config -> config.urls().advertiseClient(),
              List.of(new Endpoint("http://n1:1", "n1", 1))),
          Example.of(
              "--take-over-client-urls=http://127.0.0.1:1/events",
              config -> config.urls().takeOver().getFirst().group(),
              Optional.of("events")),
          Example.of(
              "--listen-client-http-urls=http://127.0.0.1:1",
              config -> config.urls().listenHttp().stream().map(Endpoint::port).toList(),
              List.of(1)),
          Example.of(
              "--listen-metrics-urls=http://127.0.0.1:1",
              config -> config.urls().listenMetrics().stream().map(Endpoint::port).toList(),
              List.of(1)),
          Example.of(
              "--listen-zookeeper-urls=tcp://127.0.0.1:2181/solr",
              config -> config.zooKeeper().listen().getFirst().group(),
              "solr"),
          Example.of(
              "--listen-peer-urls=http://0.0.0.0:1",
              config -> config.urls().listenPeer(),
              List.of(new Endpoint("http://0.0.0.0:1", "0.0.0.0", 1))),
          Example.of(
              "--initial-advertise-peer-urls=" + PEER,
              config -> config.cluster().nodes(),
              Map.of("default", List.of(PEER))),
          Example.of(
              "--initial-cluster=default=http://localhost:2380,b=http://b:1",
              config -> config.cluster().nodes(),
              Map.of("default", List.of("http://localhost:2380"), "b", List.of("http://b:1"))),
          Example.of(
              "--initial-cluster-state=existing", config -> config.cluster().existing(), true),
          Example.of("--initial-cluster-token=t", config -> config.cluster().token(), "t"),
          Example.of("--auto-join=true", config -> config.cluster().autoJoin(), true),
          Example.of(
              "--auto-join-unverified=true", config -> config.cluster().autoJoinUnverified(), true),
          Example.of("--zone=eu-1a", config -> config.cluster().zone(), "eu-1a"),
          Example.of(
              "--replace-dead-after=1h",
              config -> config.cluster().replaceDeadAfter(),
              Duration.ofHours(1)),
          Example.of(
              "--serve-without-default=true",
              config -> config.cluster().serveWithoutDefault(),
              true),
          Example.of(
              "--force-new-cluster=true", config -> config.cluster().forceNewCluster(), true),
          Example.of(
              "--protocol=raft", config -> config.consensus().protocol(), Optional.of("raft")),
          new Example(
              List.of("--electing-quorum=1", "--deciding-quorum=1"),
              config -> config.consensus().options().map(Era.Options::electing),
              Optional.of(1)),
          new Example(
              List.of("--deciding-quorum=1", "--electing-quorum=1"),
              config -> config.consensus().options().map(Era.Options::deciding),
              Optional.of(1)),
          Example.of(
              "--leader-lease=500",
              config -> config.consensus().firstEra().options().describe(),
              "leases of 500 ms with clocks within 10000 ppm"),
          new Example(
              List.of("--clock-drift=300", "--leader-lease=500"),
              config -> config.consensus().options().map(Era.Options::leaseDriftPpm),
              Optional.of(300)),
          new Example(
              List.of("--leaderless-reads=true", "--protocol=paxos"),
              config -> config.consensus().options().map(Era.Options::leaderlessReads),
              Optional.of(true)),
          Example.of(
              "--heartbeat-interval=200", config -> config.consensus().heartbeatMillis(), 200L),
          Example.of(
              "--election-timeout=50000", config -> config.consensus().electionMillis(), 50_000L),
          Example.of("--max-learners=2", config -> config.cluster().maxLearners(), 2),
          Example.of("--strict-reconfig-check=false", config -> config.warnings().size(), 1),
          Example.of("--catch-up-rate=4MiB", config -> config.storage().catchUpRate(), 4L << 20),
          Example.of("--max-request-bytes=1024", config -> config.calls().maxRequestBytes(), 1024),
          Example.of("--max-txn-ops=1", config -> config.calls().maxTxnOps(), 1),
          Example.of("--max-concurrent-streams=7", config -> config.calls().maxStreams(), 7L),
          Example.of("--client-loops=11", config -> config.calls().loops(), 11),
          Example.of(
              "--grpc-keepalive-min-time=1s",
              config -> config.calls().keepalive().minTime(),
              Duration.ofSeconds(1)),
          Example.of(
              "--grpc-keepalive-interval=90m",
              config -> config.calls().keepalive().interval(),
              Duration.ofMinutes(90)),
          Example.of(
              "--grpc-keepalive-timeout=1.5s",
              config -> config.calls().keepalive().timeout(),
              Duration.ofMillis(1_500)),
          Example.of(
              "--watch-progress-notify-interval=100ms",
              config -> config.calls().watchProgressNotifyInterval(),
              Duration.ofMillis(100)),
          Example.of(
              "--quota-backend-bytes=-1", config -> config.storage().quotaBackendBytes(), -1L),
          Example.of(
              "--cache-size=64MiB",
              config -> config.storage().memory().caches().total(),
              64L << 20),
          new Example(
              List.of("--auto-compaction-mode=Revision", "--auto-compaction-retention=5"),
              config -> config.storage().autoCompaction(),
              new AutoCompaction.Revisions(5)),
          Example.of(
              "--auto-compaction-retention=30m",
              config -> config.storage().autoCompaction(),
              new AutoCompaction.Periodic(Duration.ofMinutes(30))),
          Example.of(
              "--corrupt-check-time=5m",
              config -> config.storage().corruptCheckTime(),
              Duration.ofMinutes(5)),
          Example.of(
              "--snapshot-bytes=1048576", config -> config.storage().snapshotBytes(), 1L << 20),
          Example.of(
              "--segment-bytes=1073741824", config -> config.storage().segmentBytes(), 1L << 30),
          Example.of(
              "--journal-retention-bytes=1GiB",
              config -> config.storage().journalRetentionBytes(),
              1L << 30),
          Example.of("--warm-up=1m", ServerConfig::warmUp, Optional.of(Duration.ofMinutes(1))),
          Example.of("--stop-wait=90s", ServerConfig::stopWait, Duration.ofSeconds(90)),
          new Example(
              List.of("--cert-file=c", "--key-file=k"),
              config -> config.tls().client().serving(),
              keyFiles("")),
          new Example(
              List.of("--key-file=k", "--cert-file=c"),
              config -> config.tls().client().serving(),
              keyFiles("")),
          Example.of(
              "--trusted-ca-file=x",
              config -> config.tls().client().trusted(),
              Optional.of(new TlsConfig.File("trusted-ca-file", Path.of("x")))),
          new Example(
              List.of("--client-cert-auth=true", "--trusted-ca-file=a"),
              config -> config.tls().client().certAuth(),
              true),
          new Example(
              List.of("--client-crl-file=x", "--trusted-ca-file=a"),
              config -> config.tls().client().revoked(),
              Optional.of(new TlsConfig.File("client-crl-file", Path.of("x")))),
          new Example(
              List.of("--client-cert-allowed-cn=a,b", "--trusted-ca-file=a"),
              config -> config.tls().client().allowedNames(),
              List.of("a", "b")),
          new Example(
              List.of("--client-cert-allowed-hostname=a,b", "--trusted-ca-file=a"),
              config -> config.tls().client().allowedHosts(),
              List.of("a", "b")),
          Example.of("--auto-tls=true", config -> config.tls().client().selfSigned(), true),
          new Example(
              List.of("--peer-cert-file=c", "--peer-key-file=k"),
              config -> config.tls().peer().serving(),
              keyFiles("peer-")),
          new Example(
              List.of("--peer-key-file=k", "--peer-cert-file=c"),
              config -> config.tls().peer().serving(),
              keyFiles("peer-")),
          new Example(
              List.of("--peer-client-cert-file=c", "--peer-client-key-file=k"),
              config -> config.tls().peer().dialing(),
              keyFiles("peer-client-")),
          new Example(
              List.of("--peer-client-key-file=k", "--peer-client-cert-file=c"),
              config -> config.tls().peer().dialing(),
              keyFiles("peer-client-")),
          Example.of(
              "--peer-trusted-ca-file=x",
              config -> config.tls().peer().trusted(),
              Optional.of(new TlsConfig.File("peer-trusted-ca-file", Path.of("x")))),
          new Example(
              List.of("--peer-client-cert-auth=true", "--peer-trusted-ca-file=a"),
              config -> config.tls().peer().certAuth(),
              true),
          new Example(
              List.of("--peer-crl-file=x", "--peer-trusted-ca-file=a"),
              config -> config.tls().peer().revoked(),
              Optional.of(new TlsConfig.File("peer-crl-file", Path.of("x")))),
          new Example(
              List.of("--peer-cert-allowed-cn=a,b", "--peer-trusted-ca-file=a"),
              config -> config.tls().peer().allowedNames(),
              List.of("a", "b")),
          new Example(
              List.of("--peer-cert-allowed-hostname=a,b", "--peer-trusted-ca-file=a"),
              config -> config.tls().peer().allowedHosts(),
              List.of("a", "b")),
          Example.of(
              "--peer-skip-client-san-verification=true",
              config -> config.tls().peer().skipsHostCheck(),
              true),
          Example.of("--peer-auto-tls=true", config -> config.tls().peer().selfSigned(), true),
          Example.of("--self-signed-cert-validity=3", config -> config.tls().selfSignedYears(), 3),
          Example.of(
              "--cipher-suites=a,b", config -> config.tls().cipherSuites(), List.of("a", "b")),
          Example.of(
              "--tls-min-version=TLS1.3", config -> config.tls().protocols(), List.of("TLSv1.3")),
          Example.of(
              "--tls-max-version=TLS1.2", config -> config.tls().protocols(), List.of("TLSv1.2")),
          Example.of("--tls-engine=jdk", config -> config.tls().engine(), TlsConfig.Engine.JDK),
          Example.of("--auth-token=jwt,ttl=1m", config -> config.auth().token(), "jwt,ttl=1m"),
          Example.of(
              "--auth-token-ttl=60", config -> config.auth().tokenTtl(), Duration.ofMinutes(1)),
          Example.of("--bcrypt-cost=4", config -> config.auth().bcryptCost(), 4),
          Example.of(
              "--audit-log=x", config -> config.auth().auditLog(), Optional.of(Path.of("x"))),
          Example.of("--audit-level=writes", config -> config.auth().auditsReads(), false),
          Example.of(
              "--zookeeper-max-session-timeout=2m",
              config -> config.zooKeeper().maxSessionTimeout(),
              Duration.ofMinutes(2)),
          Example.of(
              "--zookeeper-super-digest=" + DIGEST,
              config -> config.zooKeeper().superDigest(),
              DIGEST),
          Example.of(
              "--zookeeper-sweep-interval=5s",
              config -> config.zooKeeper().sweepInterval(),
              Duration.ofSeconds(5)),
          Example.of(
              "--zookeeper-max-request-bytes=1MiB",
              config -> config.zooKeeper().maxRequestBytes(),
              1 << 20),
          Example.of(
              "--zookeeper-max-client-connections=60",
              config -> config.zooKeeper().maxClientConnections(),
              60),
          Example.ofSasl("--zookeeper-jaas-file=x", SaslConfig::jaasFile, Path.of("x")),
          Example.ofSasl("--zookeeper-jaas-section=Other", SaslConfig::section, "Other"),
          Example.ofSasl(
              "--zookeeper-krb5-conf=y", SaslConfig::krb5Conf, Optional.of(Path.of("y"))),
          Example.ofSasl(
              "--zookeeper-auth-to-local=RULE:[1:b]",
              sasl -> sasl.names().nameOf("a@R", "R"),
              "b@R"),
          Example.ofSasl(
              "--zookeeper-remove-host-from-principal",
              sasl -> sasl.names().nameOf("a/h@R", "R"),
              "a@R"),
          Example.ofSasl(
              "--zookeeper-remove-realm-from-principal",
              sasl -> sasl.names().nameOf("a/h@R", "R"),
              "a/h"),
          Example.ofSasl(
              "--zookeeper-sasl-super-users=a,b", SaslConfig::superUsers, List.of("a", "b")),
          Example.of(
              "--zookeeper-x509-super-user=cn=a, o=b",
              config -> config.zooKeeper().superSubject(),
              "CN=a,O=b"),
          Example.ofSasl("--zookeeper-require-sasl", SaslConfig::isRequired, true),
          Example.ofSasl("--zookeeper-allow-failed-sasl", SaslConfig::keepsFailedClients, true),
          Example.ofSasl("--zookeeper-passwords-with-keytab", SaslConfig::allowsBoth, true),
          Example.of(
              "--zookeeper-allow-acl-bypass", config -> config.zooKeeper().allowsAclBypass(), true),
          Example.of("--enable-grpc-gateway=false", config -> config.gateway().enabled(), false),
          Example.of("--cors=a,b", config -> config.gateway().cors(), List.of("a", "b")),
          Example.of(
              "--host-whitelist=a,b",
              config -> config.gateway().hostWhitelist(),
              List.of("a", "b")),
          Example.of("--metrics=extensive", config -> config.monitoring().extensiveMetrics(), true),
          Example.of("--log-level=debug", config -> config.monitoring().logLevel(), "debug"),
          Example.of("--log-format=json", config -> config.monitoring().logFormat(), "json"),
          Example.of(
              "--warning-unary-request-duration=2s",
              config -> config.monitoring().slowCall(),
              Duration.ofSeconds(2)),
          Example.of(
              "--warning-apply-duration=50ms",
              config -> config.monitoring().slowApply(),
              Duration.ofMillis(50)));

  private static Optional<TlsConfig.KeyFiles> keyFiles(String prefix) {
    return Optional.of(
        new TlsConfig.KeyFiles(
            new TlsConfig.File(prefix + "cert-file", Path.of("c")),
            new TlsConfig.File(prefix + "key-file", Path.of("k"))));
  }

  @Test
  void everyListedFlagIsAccepted() {
    var documented =
        Pattern.compile("^  --(\\S+) ", Pattern.MULTILINE)
            .matcher(ServerConfig.help())
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(EXAMPLES.stream().map(Example::flag)).containsExactlyElementsOf(documented);
    for (var example : EXAMPLES) {
      var config = ServerConfig.parse(example.arguments, Map.of());
      assertThat(example.part.apply(config)).as(example.flag()).isEqualTo(example.is);
    }
  }

  @Test
  void consoleLogFormatMeansText() {
    assertThat(
            ServerConfig.parse(List.of("--log-format=console"), Map.of()).monitoring().logFormat())
        .isEqualTo("text");
  }

  @Test
  void listedDefaultsAreTheRealOnes() {
    var help = ServerConfig.help().replace("NAME.quorate", "default.quorate");
    var directory = "--data-dir=default.quorate"; // without it, the node also looks at default.etcd
    Pattern.compile("^  --(\\S+) .*\\n.*\\(default (\\S+)\\)$", Pattern.MULTILINE)
        .matcher(help)
        .results()
        .map(match -> "--%s=%s".formatted(match.group(1), match.group(2)))
        .forEach(argument ->
            assertThat(parse("--advertise-client-urls=http://localhost:2379", directory, argument))
                .as(argument)
                .isEqualTo(parse(directory)));
    assertThat(parse().dataDir()).isEqualTo(Path.of("default.quorate"));
    assertThat(parse("--name=n1").dataDir()).isEqualTo(Path.of("n1.quorate"));
    assertThat(parse().cluster().nodes())
        .containsExactly(entry("default", List.of("http://localhost:2380")));
    assertThat(parse().warnings()).isEmpty();
  }

  @Test
  void corruptionCheckCanBeDisabled() {
    assertThat(parse("--corrupt-check-time=0").storage().corruptCheckTime()).isZero();
    assertThat(parse("--experimental-corrupt-check-time=0s").storage().corruptCheckTime()).isZero();
  }

  @Test
  void etcdCommandLineIsAcceptedWithWarnings() {
    var config =
        parse(
            "--name",
            "n1",
            "--snapshot-count",
            "10000",
            "--experimental-initial-corrupt-check",
            "--initial-cluster",
            "n1=" + PEER,
            "--initial-advertise-peer-urls",
            PEER);
    assertThat(config.name()).isEqualTo("n1");
    assertThat(config.warnings())
        .containsExactly(
            "--snapshot-count is an etcd flag that has no effect here: --snapshot-bytes controls"
                + " when the store is flushed to disk",
            "--experimental-initial-corrupt-check is an etcd flag that has no effect here");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--heartbeat-interval=0 | --heartbeat-interval must be a whole number from 1 to 50000, not"
            + " \"0\"",
        "--election-timeout=50001 | --election-timeout (50001 ms) must be at most 50000 ms",
        "--auto-compaction-mode=weekly | --auto-compaction-mode must be periodic or revision, not"
            + " \"weekly\"",
        "--auto-compaction-retention=1d | --auto-compaction-retention must be a duration such as"
            + " 30m, or a number of hours, not \"1d\"",
        "--auto-compaction-retention=-1h | --auto-compaction-retention must be a duration such as"
            + " 30m, or a number of hours, not \"-1h\"",
        "--zone=a\u001bb | --zone must be a name of at most 63 characters, without control"
            + " characters",
        "--grpc-keepalive-min-time=5 | --grpc-keepalive-min-time must be a duration of at least"
            + " 0ms, such as 90s or 1h30m, not \"5\"",
        "--corrupt-check-time=5ms | --corrupt-check-time must be a duration of at least 1000ms,"
            + " such as 90s or 1h30m, not \"5ms\"",
        "--watch-progress-notify-interval=99ms | --watch-progress-notify-interval must be a"
            + " duration of at least 100ms, such as 90s or 1h30m, not \"99ms\"",
        "--client-loops=many | --client-loops must be auto, or a whole number from 0 to 64, not"
            + " \"many\"",
        "--max-concurrent-streams=0 | --max-concurrent-streams must be a whole number from 1 to"
            + " 4294967295, not \"0\"",
        "--max-learners=-1 | --max-learners must be a whole number from 0 to 1000, not \"-1\"",
        "--quota-backend-bytes=2GB | --quota-backend-bytes must be a whole number from"
            + " -9223372036854775808 to 9223372036854775807, not \"2GB\"; write sizes like 8GiB"
            + " (8589934592 bytes); 8GB is ambiguous",
        "--catch-up-rate=3MiB | --catch-up-rate must be from 4MiB to 1TiB, not \"3MiB\"",
        "--warm-up=5 | --warm-up must be auto, or a duration such as 0s or 3s, not \"5\"",
        "--warning-apply-duration=1ns | --warning-apply-duration is too short: 1 would be 1"
            + " nanoseconds: write 1s for seconds, or 1ms for milliseconds",
        "--warm-up=61s | --warm-up must be at most 1m, not" + " \"61s\"",
        "--metrics=all | --metrics must be one of basic, extensive, not \"all\"",
        "--listen-peer-urls=unixs://127.0.0.1:1 | --listen-peer-urls: \"unixs://127.0.0.1:1\""
            + " is not supported between nodes: use http:// or https://",
        "--listen-client-http-urls=http://localhost:2379 | --listen-client-urls and"
            + " --listen-client-http-urls must differ, but both contain http://localhost:2379",
        "--max-request-bytes=1000 | --max-request-bytes must be a whole number from 1024 to"
            + " 33554432, not \"1000\"",
        "--max-request-bytes=33554433 | --max-request-bytes must be a whole number from 1024 to"
            + " 33554432, not \"33554433\"",
        "--max-txn-ops=0 | --max-txn-ops must be a whole number from 1 to 1048576, not \"0\"",
        "--snapshot-bytes=1 | --snapshot-bytes must be a whole number from 1048576 to"
            + " 1099511627776, not \"1\"",
        "--segment-bytes=9999999999 | --segment-bytes must be a whole number from 1048576 to"
            + " 1073741824, not \"9999999999\"",
        "--protocol=chubby | --protocol must be one of raft, paxos, zab, not \"chubby\"",
        "--initial-cluster-state=old | --initial-cluster-state must be one of new, existing, not"
            + " \"old\"",
        "--log-level=trace | --log-level must be one of debug, info, warn, error, not \"trace\"",
        "--log-format=xml | --log-format must be one of text, json, console, not \"xml\"",
        "--name= | --name must not be empty; example: --name n1",
        "--listen-peer-urls= | --listen-peer-urls needs at least one URL, such as"
            + " http://10.0.0.1:2379",
        "--advertise-client-urls=h:1 | --advertise-client-urls: \"h:1\" must begin with http:// or"
            + " https://, as in http://10.0.0.1:2379",
        "--initial-advertise-peer-urls=http://h:0 | --initial-advertise-peer-urls: \"http://h:0\""
            + " must have a port from 1 to 65535",
        "--listen-peer-urls=http://n1:1 | --listen-peer-urls: expected IP in URL for binding, as in"
            + " http://0.0.0.0:2379, not \"http://n1:1\"",
        "--listen-client-urls=http://127.0.0.1:1 | --advertise-client-urls is required when"
            + " --listen-client-urls is set explicitly",
      })
  void wrongValueIsRefusedInOneSentence(String argument, String sentence) {
    refused(sentence, argument);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "2, 0", "4, 0", "5, 1", "8, 2", "16, 5", "128, 8"})
  void clientLoopsFollowTheCores(int cores, int loops) {
    assertThat(ServerConfig.Calls.loopsFor(cores)).isEqualTo(loops);
  }

  @ParameterizedTest
  @CsvSource({"100, 500", "1, 5", "10000, 50000"})
  void electionTimeoutIsAtLeastFiveHeartbeats(long heartbeat, long election) {
    var config = parse("--heartbeat-interval=" + heartbeat, "--election-timeout=" + election);
    assertThat(config.consensus().electionMillis()).isEqualTo(election);
    refused(
        "--election-timeout (%d ms) must be at least five times --heartbeat-interval (%d ms)"
            .formatted(election - 1, heartbeat),
        "--heartbeat-interval=" + heartbeat,
        "--election-timeout=" + (election - 1));
  }

  @Test
  void retentionByRevisionsIsAWholeNumber() {
    refused(
        "--auto-compaction-retention must be a number of revisions with"
            + " --auto-compaction-mode=revision, not \"10h\"",
        "--auto-compaction-mode=revision",
        "--auto-compaction-retention=10h");
    assertThat(
            parse("--auto-compaction-mode=revision", "--auto-compaction-retention=0")
                .storage()
                .autoCompaction())
        .isEqualTo(new AutoCompaction.Off());
  }

  @Test
  void numericRetentionIsInHours() {
    assertThat(parse("--auto-compaction-retention=10").storage().autoCompaction())
        .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(10)));
  }

  @Test
  void quorumCheckCannotBeSkipped() {
    assertThat(parse("--strict-reconfig-check", "--max-learners=2").warnings()).isEmpty();
    assertThat(parse("--strict-reconfig-check=false").warnings())
        .singleElement()
        .asString()
        .startsWith("--strict-reconfig-check=false has no effect here");
  }

  @Test
  void booleanFlagAloneMeansTrue() {
    assertThat(parse("--auto-join").cluster().autoJoin()).isTrue();
    assertThat(parse("--auto-join", "--name", "n1").cluster().autoJoin()).isTrue();
    assertThat(parse("--auto-join", "false").cluster().autoJoin()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"--initial-cluster-state=existing", "--auto-join"})
  void nodeThatJoinsNeedNotNameItself(String flag) {
    var config = parse(flag, "--initial-cluster=b=http://b:1", "--deciding-quorum=3");
    assertThat(config.cluster().existing()).isTrue();
    assertThat(config.cluster().hasInitialCluster()).isTrue();
    assertThat(config.cluster().nodes()).containsOnlyKeys("b", "default");
    assertThatThrownBy(() -> parse(flag, "--initial-cluster=b=http://localhost:2380"))
        .hasMessageContaining("has http://localhost:2380 for a node other than default");
  }

  @Test
  void newNodeWithOnlyTlsRefusesAnHttpPeerUrl() {
    var own = "--initial-advertise-peer-urls=https://a:1";
    var cluster = "--initial-cluster=default=https://a:1,b=http://b:1";
    var listen = "--listen-peer-urls=https://0.0.0.0:1";
    assertThatThrownBy(() -> parse(own, cluster, "--peer-auto-tls", listen))
        .hasMessageContainingAll("only with TLS", "http://b:1");
    assertThat(
            parse(own, cluster, "--peer-auto-tls", listen + ",http://0.0.0.0:1").cluster().nodes())
        .hasSize(2);
  }

  @Test
  void caWithoutEffectIsRefused() {
    var peers = "--peer-trusted-ca-file=ca.crt";
    assertThatThrownBy(() -> parse(peers, "--listen-peer-urls=http://0.0.0.0:1"))
        .hasMessageContaining("--peer-trusted-ca-file would have no effect");
    assertThatThrownBy(() ->
            parse(
                "--trusted-ca-file=ca.crt",
                "--listen-client-urls=http://10.0.0.1:1",
                "--advertise-client-urls=http://10.0.0.1:1"))
        .hasMessageContaining("--trusted-ca-file would have no effect");
    assertThat(parse(peers).warnings()).anyMatch(line -> line.contains("without TLS"));
  }

  @Test
  void founderWithAutoJoinBeginsACluster() {
    var cluster = "--initial-cluster=default=http://localhost:2380,b=http://b:1";
    assertThat(parse("--auto-join", cluster).cluster().existing()).isFalse();
    assertThat(parse("--auto-join").cluster().existing()).isFalse();
    assertThat(parse("--auto-join").cluster().hasInitialCluster()).isFalse();
  }

  @Test
  void quotaHasADefault() {
    assertThat(parse().storage().quotaBackendBytes()).isEqualTo(2_147_483_648L);
    assertThat(parse("--quota-backend-bytes=1").storage().quotaBackendBytes()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "8GiB, 8589934592",
    "8Gi, 8589934592",
    "512MiB, 536870912",
    "1.5gib, 1610612736",
    "8.589934592e+09, 8589934592",
  })
  void bytesMayHaveAUnit(String size, long bytes) {
    assertThat(parse("--quota-backend-bytes=" + size).storage().quotaBackendBytes())
        .isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"8GB", "8G", "8g", "8 MB"})
  void ambiguousSizeIsRefused(String size) {
    assertThatThrownBy(() -> parse("--quota-backend-bytes=" + size))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("not \"%s\"; write sizes like 8GiB (8589934592 bytes)", size);
  }

  @ParameterizedTest
  @CsvSource({"INFO, info", "Warn, warn", "warning, warn", "FATAL, error", "Debug, debug"})
  void logLevelHasSeveralNotations(String text, String level) {
    assertThat(parse("--log-level=" + text).monitoring().logLevel()).isEqualTo(level);
  }

  @Test
  void zeroDurationsBehaveLikeInEtcd() {
    assertThat(parse("--grpc-keepalive-timeout=0s").calls().keepalive().interval()).isZero();
    assertThat(parse("--grpc-keepalive-timeout=1s").calls().keepalive().interval())
        .isEqualTo(Duration.ofHours(2));
    assertThat(parse("--watch-progress-notify-interval=0s").calls().watchProgressNotifyInterval())
        .isEqualTo(Duration.ofMinutes(10));
    assertThat(parse("--warning-unary-request-duration=0s").monitoring().slowCall())
        .isEqualTo(Duration.ofMillis(300));
    assertThat(parse("--warning-apply-duration=0s").monitoring().slowApply())
        .isEqualTo(Duration.ofMillis(100));
  }

  @ParameterizedTest
  @ValueSource(strings = {"~", "~/quorate", "$HOME/quorate", "/data/$USER", "${HOME}", "$(DIR)"})
  void unexpandedShellSyntaxIsRefused(String directory) {
    assertThatThrownBy(() -> parse("--data-dir=" + directory))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("--data-dir: \"%s\" is not expanded", directory);
    assertThat(parse("--data-dir=./" + directory).dataDir()).isEqualTo(Path.of("./" + directory));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\"/data\" # main", "\u201c/data\u201d", "'/data", "file:///data", "file:/data"})
  void pathWithQuotesOrSchemeIsRefused(String directory) {
    assertThatThrownBy(() -> parse("--data-dir=" + directory))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("--data-dir: ")
        .hasMessageContaining("write the path");
  }

  // The cluster

  private static ServerConfig cluster(String cluster) {
    return parse(
        "--name=n1", "--initial-advertise-peer-urls=" + PEER, "--initial-cluster=" + cluster);
  }

  private static void clusterRefused(String cluster, String sentence) {
    assertThatThrownBy(() -> cluster(cluster))
        .isInstanceOf(UsageException.class)
        .hasMessage(sentence);
  }

  @Test
  void nodeMayHaveSeveralUrlsWithSpaces() {
    var config =
        parse(
            "--name=n1",
            "--initial-advertise-peer-urls=http://10.0.0.9:2380," + PEER,
            "--initial-cluster= n1 = " + PEER + " , n2=http://n2:1,n1=http://10.0.0.9:2380");
    assertThat(config.cluster().nodes())
        .containsExactly(
            entry("n1", List.of(PEER, "http://10.0.0.9:2380")),
            entry("n2", List.of("http://n2:1")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nonsense", "=http://10.0.0.2:2380", " =http://10.0.0.2:2380"})
  void clusterMemberIsNameAndUrl(String part) {
    clusterRefused(
        "n1=%s,%s".formatted(PEER, part),
        "--initial-cluster: \"%s\" must be NAME=URL, as in n1=http://10.0.0.1:2380"
            .formatted(part));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1=%s,", ",n1=%s", "n1=%s, ,"})
  void extraCommasAreIgnored(String cluster) {
    assertThat(cluster(cluster.formatted(PEER)).cluster().nodes())
        .containsExactly(entry("n1", List.of(PEER)));
  }

  @Test
  void clusterUrlsAreValidated() {
    clusterRefused(
        "n1=" + PEER + ",n2=",
        "--initial-cluster: \"\" must begin with http:// or https://, as in http://10.0.0.1:2379");
    clusterRefused(
        "n1=" + PEER + ",n2=unixs://n2:1",
        "--initial-cluster: \"unixs://n2:1\" is not supported between nodes: use http:// or"
            + " https://");
    clusterRefused(
        "n1=" + PEER + ",n2=" + PEER,
        "--initial-cluster has the URL %s twice: use each URL only once".formatted(PEER));
  }

  @Test
  void clusterMustContainThisNode() {
    clusterRefused(
        "n2=http://n2:1,n3=http://n3:1",
        "--initial-cluster names n2, n3, but not this node, n1: add it, or correct --name");
  }

  @Test
  void clusterMustMatchTheAdvertisedPeerUrls() {
    clusterRefused(
        "n1=http://10.0.0.9:1",
        "--initial-cluster has http://10.0.0.9:1 for n1, but --initial-advertise-peer-urls has "
            + PEER
            + ": use the same URLs");
    assertThatThrownBy(() ->
            parse(
                "--name=n1",
                "--initial-advertise-peer-urls=http://10.0.0.9:1," + PEER,
                "--initial-cluster=n1=" + PEER))
        .isInstanceOf(UsageException.class)
        .hasMessage(
            "--initial-cluster has %s for n1, but --initial-advertise-peer-urls has %s,http://10.0.0.9:1: use the same URLs"
                .formatted(PEER, PEER));
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:1, false",
    "http://localhost:1, false",
    "http://0.0.0.0:1, true",
    "'http://127.0.0.1:1,http://10.0.0.1:1', true",
  })
  void anAddressOfTheNetworkIsOpenToOthers(String urls, boolean open) {
    var config = parse("--listen-client-urls=" + urls, "--advertise-client-urls=http://n1:1");
    assertThat(config.isOpenToOthers()).isEqualTo(open);
  }

  private static String[] ofFive(String... flags) {
    var all = new ArrayList<>(List.of(flags));
    var nodes = new ArrayList<String>();
    for (int i = 1; i <= 5; i++) {
      nodes.add("n%d=http://10.0.0.%d:2380".formatted(i, i));
    }
    all.add("--name=n1");
    all.add("--initial-advertise-peer-urls=" + PEER);
    all.add("--initial-cluster=" + String.join(",", nodes));
    return all.toArray(String[]::new);
  }

  @Test
  void clusterWithImpossibleQuorumsIsRefused() {
    assertThat(
            parse(ofFive("--electing-quorum=4", "--deciding-quorum=2"))
                .consensus()
                .firstEra()
                .options())
        .isEqualTo(new Era.Options(4, 2, 0, 0, false));
    refused(
        "electing quorum 3 and deciding quorum 2 of 5 voters: they must overlap, so together they"
            + " must be at least 6",
        ofFive("--deciding-quorum=2"));
    refused(
        "electing quorum 3 and deciding quorum 6: both must be from 1 to 5, the number of voters",
        ofFive("--deciding-quorum=6"));
    refused(
        "Raft does not support leaderless reads: use Multi-Paxos for them",
        ofFive("--leaderless-reads=true"));
    refused(
        "Multi-Paxos does not support leader leases: use Raft for them",
        ofFive("--protocol=paxos", "--leader-lease=1000"));
    refused(
        "leader lease of 1000 ms with a clock drift of 500000 ppm: the drift must be from 1 to"
            + " 499999 ppm, or 0 without a lease",
        ofFive("--leader-lease=1000", "--clock-drift=500000"));
  }
}
