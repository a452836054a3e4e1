package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
  @TempDir Path directory;

  private Path file(String content) {
    try {
      return Files.writeString(directory.resolve("c.yml"), content);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private ServerConfig parse(Map<String, String> environment, String content, String... arguments) {
    var all = new ArrayList<>(List.of("--config-file=" + file(content)));
    all.addAll(List.of(arguments));
    return ServerConfig.parse(all, environment);
  }

  private ServerConfig parse(String content) {
    return parse(Map.of(), content);
  }

  private void refused(String content, String sentence) {
    assertThatThrownBy(() -> parse(content))
        .isInstanceOf(UsageException.class)
        .hasMessage(sentence.replace("FILE", directory.resolve("c.yml").toString()));
  }

  @Test
  void keysHaveTheNamesOfFlags() {
    var config =
        parse(
            """
            # a comment
            name: n1
            heartbeat-interval: 200
            'listen-client-urls': "http://127.0.0.1:1,http://127.0.0.1:2"
            advertise-client-urls:
              - http://127.0.0.1:1
              - http://127.0.0.1:2
            leaderless-reads: true
            protocol: paxos
            data-dir:
            """);
    assertThat(config.name()).isEqualTo("n1");
    assertThat(config.consensus().heartbeatMillis()).isEqualTo(200);
    assertThat(config.urls().listenClient()).isEqualTo(config.urls().advertiseClient());
    assertThat(config.consensus().firstEra().options().leaderlessReads()).isTrue();
    assertThat(config.dataDir()).isEqualTo(Path.of("n1.quorate"));
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void jsonFileIsAccepted() {
    var config = parse("{\"name\": \"n1\", \"quota-backend-bytes\": 8589934592}");
    assertThat(config.name()).isEqualTo("n1");
    assertThat(config.storage().quotaBackendBytes()).isEqualTo(8L << 30);
  }

  @ParameterizedTest
  @CsvSource({"''", "'# nothing'", "---", "~"})
  void emptyFileIsAcceptedWithAWarning(String content) {
    var config = parse(content);
    assertThat(config)
        .usingRecursiveComparison()
        .ignoringFields("warnings")
        .isEqualTo(ServerConfig.parse(List.of(), Map.of()));
    assertThat(config.warnings()).singleElement().asString().contains("contains no settings");
  }

  /// Flags and environment variables override the file. etcd differs here: given a configuration
  /// file, it ignores all other settings.
  @Test
  void fileHasTheLowestPrecedence() {
    var content =
        """
        name: file
        initial-cluster-token: file
        max-txn-ops: 1
        max-learners: 7
        """;
    var config =
        parse(
            Map.of(
                "ETCD_INITIAL_CLUSTER_TOKEN", "etcds",
                "QUORATE_INITIAL_CLUSTER_TOKEN", "ours",
                "ETCD_MAX_TXN_OPS", "2"),
            content,
            "--name=flag");
    assertThat(config.name()).isEqualTo("flag");
    assertThat(config.cluster().token()).isEqualTo("ours");
    assertThat(config.calls().maxTxnOps()).isEqualTo(2);
    assertThat(config.cluster().maxLearners()).isEqualTo(7);
  }

  @Test
  void variableMayNameTheFile() {
    var environment = Map.of("ETCD_CONFIG_FILE", file("name: n1").toString());
    assertThat(ServerConfig.parse(List.of(), environment).name()).isEqualTo("n1");
  }

  @Test
  void numericDurationIsInNanoseconds() {
    var config =
        parse(
            """
            grpc-keepalive-timeout: 3000000000
            watch-progress-notify-interval: 5s
            auto-compaction-retention: 1
            """);
    assertThat(config.calls().keepalive().timeout()).isEqualTo(Duration.ofSeconds(3));
    assertThat(config.calls().watchProgressNotifyInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(config.storage().autoCompaction())
        .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(1)));
    refused(
        "watch-progress-notify-interval: '5000000000'",
        "--watch-progress-notify-interval must be a duration of at least 100ms, such as 90s or"
            + " 1h30m, not \"5000000000\" (FILE, line 1)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "quota-backend-byts: 1 | FILE, line 2: unknown key \"quota-backend-byts\" (did you mean"
            + " \"quota-backend-bytes\"?)",
        "nonsense: | FILE, line 2: unknown key \"nonsense\"",
        "client-transport-security: {cert-fil: a} | FILE, line 2: unknown key"
            + " \"client-transport-security.cert-fil\" (did you mean \"cert-file\"?)",
        "client-transport: {cert-file: a} | FILE, line 2: unknown key"
            + " \"client-transport.cert-file\"",
        "name: n2 | FILE, line 2: \"name\" is set in line 1 already",
        "heartbeat-interval: often | --heartbeat-interval must be a whole number from 1 to 50000,"
            + " not \"often\" (FILE, line 2)",
        "heartbeat-interval: [1] | FILE, line 2: \"heartbeat-interval\" takes one value, not a"
            + " list",
        "listen-peer-urls: [[1]] | FILE, line 2: a list holds plain values",
        "heartbeat-interval: {a: b} | FILE, line 2: unknown key \"heartbeat-interval.a\"",
        "config-file: a | FILE, line 2: a configuration file cannot include another one",
        "? [a] : b | FILE, line 2: a key must be the name of a flag",
        "listen-peer-urls: unix://h:1 | --listen-peer-urls: \"unix://h:1\" is not"
            + " supported between nodes: use http:// or https:// (FILE, line 2)",
        "peer-transport-security: {auto-tls: maybe} | --peer-auto-tls must be true or false, not"
            + " \"maybe\" (FILE, line 2)",
        "discovery-config: {token: a} | FILE, line 2: \"discovery-config.token\" requests a feature"
            + " that is not supported yet: discovery; list the nodes in --initial-cluster",
      })
  void errorNamesItsLine(String line, String sentence) {
    refused("name: n1\n" + line, sentence);
  }

  /// The keys are those of `embed.Config` in etcd 3.7.4, with the types that it includes.
  @Test
  void eachKeyOfEtcdIsKnown() throws IOException {
    try (var keys = ConfigFileTest.class.getResourceAsStream("etcd-3.7-keys.yml")) {
      var content = new String(keys.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(parse(content).name()).isEqualTo("n1");
    }
  }

  @Test
  void socketOptionsAreIgnoredWithAWarning() {
    assertThat(parse("socket-options: {reuse-address: true, reuse-port: true}").warnings())
        .hasSize(2)
        .allMatch(warning -> warning.endsWith("is an etcd key that has no effect here"));
    refused(
        "socket-options: {reuse-prot: true}",
        "FILE, line 1: unknown key \"socket-options.reuse-prot\" (did you mean \"reuse-port\"?)");
  }

  @Test
  void nestedSectionOfDiscoveryIsRefusedOnlyIfItTurnsDiscoveryOn() {
    parse(
        "discovery-config: {client: {dial-timeout: 2000000000, secure: {insecure-transport:"
            + " true}}}");
    refused(
        "discovery-config: {client: {endpoints: [a]}}",
        "FILE, line 1: \"discovery-config.client.endpoints\" requests a feature that is not"
            + " supported yet: discovery; list the nodes in --initial-cluster");
  }

  @Test
  void invalidYamlIsRefused() {
    refused("just words", "FILE, line 1: must begin with a key, as in \"name: n1\"");
    assertThatThrownBy(() -> parse("name: n1\ndata-dir: [a"))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith(directory.resolve("c.yml") + ", line 2: ");
    assertThatThrownBy(() -> parse("name: *nothing"))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith(directory.resolve("c.yml") + ", line 1: ");
  }

  @Test
  void unreadableFileIsNamed() throws IOException {
    assertThatThrownBy(() -> ConfigFile.read("/no/such/file"))
        .isInstanceOf(UsageException.class)
        .hasMessage("--config-file: cannot read /no/such/file: the file does not exist");
    assertThatThrownBy(() -> ConfigFile.read(directory.toString()))
        .hasMessage("--config-file: cannot read %s: it is a directory", directory);
    var latin = Files.write(directory.resolve("l.yml"), new byte[] {'n', (byte) 0xe4});
    assertThatThrownBy(() -> ConfigFile.read(latin.toString()))
        .hasMessage(
            "--config-file: cannot read %s: its encoding is not valid: save the file as UTF-8",
            latin);
    var large = Files.write(directory.resolve("g.yml"), new byte[(1 << 20) + 1]);
    assertThatThrownBy(() -> ConfigFile.read(large.toString()))
        .hasMessage("--config-file: cannot read %s: it has more than 1048576 bytes", large);
  }

  @Test
  void invisibleCharacterIsNamed() {
    assertThatThrownBy(() -> parse("name: n1\ndata-dir:\u00a0/d\nlog-level: info"))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("no-break spaces");
  }

  @Test
  void environmentFileIsRecognized() {
    refused(
        "# [member]\nETCD_NAME=\"n1\"\nETCD_DATA_DIR=\"/var/lib/etcd/n1\"\n",
        "FILE, line 2: these are variables, not YAML: let systemd read them"
            + " (EnvironmentFile=FILE)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void byteOrderMarkIsIgnored(String charset) throws IOException {
    var content = "\ufeffname: jürgen\r\n".getBytes(Charset.forName(charset));
    var file = Files.write(directory.resolve("marked.yml"), content);
    assertThat(ServerConfig.parse(List.of("--config-file=" + file), Map.of()).name())
        .isEqualTo("jürgen");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void wideEncodingNeedsAByteOrderMark(String charset) throws IOException {
    var content = "name: n1\r\n".getBytes(Charset.forName(charset));
    var file = Files.write(directory.resolve("unmarked.yml"), content);
    assertThatThrownBy(() -> ConfigFile.read(file.toString()))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("special characters are not allowed");
  }

  /// Values as Helm prints them, and names that look like numbers.
  @ParameterizedTest
  @CsvSource({
    "1.048576e+06, 1048576",
    "1048576.0, 1048576",
    "0x100000, 1048576",
    "0o4000000, 1048576",
    "1MiB, 1048576",
  })
  void aWholeNumberMayBeWrittenInAnyWay(String text, int bytes) {
    var config = parse("max-request-bytes: %s\nname: %s".formatted(text, text));
    assertThat(config.calls().maxRequestBytes()).isEqualTo(bytes);
    assertThat(config.name()).isEqualTo(text);
  }

  /// Values as Ansible and Salt print them, and further booleans of YAML 1.1.
  @ParameterizedTest
  @ValueSource(strings = {"False", "FALSE", "no", "No", "off", "\"false\""})
  void disabledSwitchesAreIgnored(String off) {
    var config =
        parse(
            """
            force-new-cluster: %s
            leaderless-reads: %s
            client-transport-security:
              client-cert-auth: %s
              auto-tls: %s
            """
                .formatted(off, off, off, off));
    assertThat(config.consensus().options()).isEmpty();
  }

  @Test
  void implausiblySmallNanosecondsAreRefused() {
    refused(
        "grpc-keepalive-interval: 7200",
        "--grpc-keepalive-interval is too short: 7200 would be 7200 nanoseconds: write 7200s for"
            + " seconds, or 7200ms for milliseconds (FILE, line 1)");
    refused(
        "warm-up: 1500",
        "--warm-up is too short: 1500 would be 1500 nanoseconds: write 1500s for seconds, or 1500ms"
            + " for milliseconds (FILE, line 1)");
    assertThat(
            parse("watch-progress-notify-interval: 5000000000")
                .calls()
                .watchProgressNotifyInterval())
        .isEqualTo(Duration.ofSeconds(5));
    assertThat(parse("warm-up: 0").warmUp()).contains(Duration.ZERO);
    assertThat(parse("warm-up: Auto").warmUp()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"NAME, name", "Data-Dir, data-dir", "dataDir, data-dir", "data_dir, data-dir"})
  void misspelledKeyGetsASuggestion(String key, String meant) {
    refused(
        key + ": n1",
        "FILE, line 1: unknown key \"%s\" (did you mean \"%s\"?)".formatted(key, meant));
  }

  /// Has the structure of etcd's sample file, with many keys at their defaults.
  @Test
  void etcdsSampleFileIsAccepted() {
    var config =
        parse(
            """
            name: 'n1'
            data-dir: /var/lib/n1
            wal-dir:
            snapshot-count: 10000
            heartbeat-interval: 100
            election-timeout: 1000
            quota-backend-bytes: 0
            listen-peer-urls: http://localhost:2380
            listen-client-urls: http://localhost:2379
            max-wals: 5
            cors:
            advertise-client-urls: http://localhost:2379
            discovery-fallback: 'proxy'
            discovery-srv:
            initial-cluster: n1=http://localhost:2380
            strict-reconfig-check: false
            enable-pprof: true
            proxy: 'off'
            client-transport-security:
              cert-file:
              key-file:
              client-cert-auth: false
              trusted-ca-file:
              auto-tls: false
            peer-transport-security:
            self-signed-cert-validity: 1
            log-level: debug
            logger: zap
            log-outputs: [stderr]
            force-new-cluster: false
            auto-compaction-mode: periodic
            auto-compaction-retention: "1"
            cipher-suites: [
              TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
              TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
            ]
            """);
    assertThat(config.storage().autoCompaction())
        .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(1)));
    assertThat(config.monitoring().logLevel()).isEqualTo("debug");
    assertThat(config.warnings())
        .contains(
            "%s, line 4: \"snapshot-count\" is an etcd key that has no effect here: --snapshot-bytes controls when the store is flushed to disk"
                .formatted(directory.resolve("c.yml")))
        .noneMatch(warning -> warning.contains("wal-dir") || warning.contains("security"));
  }
}
