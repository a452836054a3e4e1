package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlagsTest {
  private static final Flag<String> NAME =
      new Flag<>("name", FlagType.text("NAME"), "default", "who it is");
  private static final Flag<Long> HEARTBEAT =
      new Flag<>("heartbeat-interval", FlagType.millis(5, 10), "100", "how often");
  private static final Flag<String> DATA_DIR =
      new Flag<>("data-dir", FlagType.text("DIR"), "", "where");
  private static final List<Flag<?>> KNOWN = List.of(NAME, HEARTBEAT, DATA_DIR);

  private static Flags read(Map<String, String> environment, String... arguments) {
    var flags = new Flags(KNOWN);
    flags.read(List.of(arguments), environment);
    return flags;
  }

  private static Flags read(String... arguments) {
    return read(Map.of(), arguments);
  }

  private static void refused(String sentence, String... arguments) {
    assertThatThrownBy(() -> read(arguments))
        .isInstanceOf(UsageException.class)
        .hasMessage(sentence);
  }

  // Command line

  @Test
  void flagsHaveFourNotations() {
    for (var written :
        List.of(
            List.of("--name", "n1"),
            List.of("--name=n1"),
            List.of("-name", "n1"),
            List.of("-name=n1"))) {
      var flags = read(written.toArray(String[]::new));
      assertThat(flags.get(NAME)).isEqualTo("n1");
      assertThat(flags.isGiven(NAME)).isTrue();
    }
  }

  @Test
  void missingFlagHasItsDefault() {
    var flags = read();
    assertThat(flags.get(NAME)).isEqualTo("default");
    assertThat(flags.isGiven(NAME)).isFalse();
    assertThat(flags.warnings()).isEmpty();
  }

  @Test
  void lastValueOfARepeatedFlagWins() {
    assertThat(read("--name=a", "--name=b").get(NAME)).isEqualTo("b");
  }

  @Test
  void valueMayContainAnything() {
    assertThat(read("--name=a=b").get(NAME)).isEqualTo("a=b");
    assertThat(read("--name=a\nb").get(NAME)).isEqualTo("a\nb");
    assertThat(read("--name", "--data-dir").get(NAME)).isEqualTo("--data-dir");
    assertThat(read("--data-dir=").get(DATA_DIR)).isEmpty();
  }

  @Test
  void unknownFlagIsRefused() {
    refused(
        "flag provided but not defined: -frobnicate; see quorate server --help", "--frobnicate=1");
    refused(
        "flag provided but not defined: -Name (did you mean \"name\"?); see quorate server"
            + " --help",
        "--Name",
        "n1");
  }

  @Test
  void missingValueIsDescribed() {
    refused("flag needs an argument: --heartbeat-interval MS", "--name=a", "--heartbeat-interval");
    refused("flag needs an argument: --wal-dir VALUE", "--wal-dir");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "", "-", "--", "---name", "--=n1", "-=n1"})
  void nonFlagArgumentIsRefused(String argument) {
    refused(
        "\"%s\" is not a valid flag: flags are written --name value or --name=value"
            .formatted(argument),
        argument);
  }

  // etcd's other flags

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backend-batch-interval",
        "experimental-enable-v2v3",
        "experimental-compaction-batch-limit",
        "proxy-dial-timeout",
        "wal-dir",
      })
  void etcdFlagWithAValueIsIgnoredWithAWarning(String flag) {
    for (var written : List.of(List.of("--" + flag, "8h"), List.of("--" + flag + "=8h"))) {
      var flags = new Flags(KNOWN);
      flags.read(Stream.concat(written.stream(), Stream.of("--name", "n1")).toList(), Map.of());
      assertThat(flags.get(NAME)).isEqualTo("n1");
      assertThat(flags.warnings())
          .containsExactly("--%s is an etcd flag that has no effect here".formatted(flag));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "experimental-compact-hash-check-enabled",
        "experimental-enable-lease-checkpoint",
        "experimental-initial-corrupt-check",
        "experimental-memory-mlock",
        "pre-vote",
      })
  void etcdSwitchTakesNoValue(String flag) {
    for (var written : List.of("--" + flag, "-" + flag, "--" + flag + "=false")) {
      var flags = read(written, "--name", "n1");
      assertThat(flags.get(NAME)).isEqualTo("n1");
      assertThat(flags.warnings()).hasSize(1);
    }
    refused(
        "\"true\" is not a valid flag: flags are written --name value or --name=value",
        "--" + flag,
        "true");
  }

  @Test
  void warningNamesTheReplacement() {
    assertThat(read("--snapshot-count=10000").warnings())
        .containsExactly(
            "--snapshot-count is an etcd flag that has no effect here: --snapshot-bytes controls"
                + " when the store is flushed to disk");
  }

  @Test
  void experimentalPrefixIsAccepted() {
    var flags = read("--experimental-heartbeat-interval", "7");
    assertThat(flags.get(HEARTBEAT)).isEqualTo(7);
    assertThat(flags.warnings()).isEmpty();
    assertThat(read(Map.of("ETCD_EXPERIMENTAL_NAME", "n1")).get(NAME)).isEqualTo("n1");
  }

  @ParameterizedTest
  @CsvSource({
    "peer-ca-file, /tls/ca, the CA file of etcd 2; write trusted-ca-file instead of ca-file",
    "discovery-srv, example.org, discovery; list the nodes in --initial-cluster",
    "proxy, on, proxy mode",
  })
  void whatWouldBeMissedIsRefusedUntilItIsThere(String flag, String value, String what) {
    refused(
        "--%s requests a feature that is not supported yet: %s".formatted(flag, what),
        "--" + flag + "=" + value);
    var variable = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    assertThatThrownBy(() -> read(Map.of(variable, value)))
        .isInstanceOf(UsageException.class)
        .hasMessage(
            "--%s (set by %s) requests a feature that is not supported yet: %s",
            flag, variable, what);
    assertThat(read("--" + flag + "=").warnings()).hasSize(1);
  }

  @Test
  void ignoredFlagsWithoutEffectAreAccepted() {
    assertThat(read("--enable-pprof=false", "--proxy=off", "--discovery=").warnings()).hasSize(3);
  }

  // Environment

  @Test
  void variableSetsAFlag() {
    assertThat(read(Map.of("ETCD_NAME", "e", "NAME", "x")).get(NAME)).isEqualTo("e");
    var flags = read(Map.of("QUORATE_HEARTBEAT_INTERVAL", "7"));
    assertThat(flags.get(HEARTBEAT)).isEqualTo(7);
    assertThat(flags.isGiven(HEARTBEAT)).isTrue();
  }

  @Test
  void quorateVariableOverridesEtcds() {
    assertThat(read(Map.of("ETCD_NAME", "e", "QUORATE_NAME", "q")).get(NAME)).isEqualTo("q");
    assertThat(read(Map.of("ETCD_NAME", "e", "QUORATE_NAME", "")).get(NAME)).isEqualTo("e");
  }

  @Test
  void emptyVariableIsIgnored() {
    assertThat(read(Map.of("ETCD_NAME", "")).isGiven(NAME)).isFalse();
    assertThat(read(Map.of("ETCD_NAME", ""), "--name=n1").get(NAME)).isEqualTo("n1");
  }

  /// `docker run --env-file` passes quotes and spaces on.
  @ParameterizedTest
  @ValueSource(strings = {"\"n1\"", "'n1'", "n1\r", "\"n1\"\r", " n1 "})
  void quotesAndSpacesAroundAValueAreRemoved(String value) {
    assertThat(read(Map.of("QUORATE_NAME", value)).get(NAME)).isEqualTo("n1");
    assertThat(read("--name=" + value).get(NAME)).isEqualTo("n1");
  }

  @Test
  void quotesWithinAValueAreKept() {
    assertThat(read("--name=\"a\",\"b\"").get(NAME)).isEqualTo("\"a\",\"b\"");
    assertThat(read("--name=\"").get(NAME)).isEqualTo("\"");
  }

  /// The defaults of a container image are overridden by all settings of its user.
  @Test
  void defaultVariableHasTheLowestPrecedence() {
    var image = Map.of("QUORATE_DEFAULT_NAME", "image");
    assertThat(read(image).get(NAME)).isEqualTo("image");
    assertThat(read(image).isGiven(NAME)).isFalse();
    assertThat(read(image).warnings()).isEmpty();
    assertThat(read(image, "--name=n1").get(NAME)).isEqualTo("n1");
    var both = Map.of("QUORATE_DEFAULT_NAME", "image", "ETCD_NAME", "n2");
    assertThat(read(both).get(NAME)).isEqualTo("n2");
  }

  @Test
  void variableInAnotherEncodingIsRefused() {
    assertThatThrownBy(() -> read(Map.of("QUORATE_DATA_DIR", "/m\ufffdller")))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("QUORATE_DATA_DIR is not written in UTF-8");
  }

  @Test
  void flagConflictsWithItsVariable() {
    for (var variable : List.of("QUORATE_DATA_DIR", "ETCD_DATA_DIR")) {
      assertThatThrownBy(() -> read(Map.of(variable, "/a"), "--data-dir=/a"))
          .isInstanceOf(UsageException.class)
          .hasMessage("--data-dir and %s are both set: remove one of them", variable);
    }
  }

  @Test
  void etcdVariableWithoutEffectIsNamed() {
    var environment =
        Map.of(
            "ETCD_WAL_DIR", "/wal",
            "ETCD_PRE_VOTE", "true",
            "ETCD_QUOTA_BACKEND_BYTES", "",
            "ETCD_NAME", "n1",
            "ETCD_VERSION", "v3.6.0",
            "CERT_FILE", "/tls/crt");
    assertThat(read(environment).warnings())
        .containsExactly(
            "ETCD_PRE_VOTE is an etcd variable that has no effect here",
            "ETCD_WAL_DIR is an etcd variable that has no effect here");
  }

  @Test
  void unknownVariableIsNamed() {
    var environment =
        Map.of(
            "QUORATE_WAL_DIR", "/wal",
            "ETCD_CERT", "for a script",
            "QUORATE_JAVA_OPTS", "-Xmx1g",
            "QUORATE_COMPILER", "quick",
            "QUORATE_NOTHING", "");
    assertThat(read(environment).warnings())
        .containsExactly(
            "ETCD_CERT has no effect: unknown flag --cert",
            "QUORATE_WAL_DIR has no effect: unknown flag --wal-dir");
  }

  @Test
  void wrongValueNamesItsVariable() {
    assertThatThrownBy(() -> read(Map.of("ETCD_HEARTBEAT_INTERVAL", "x")).get(HEARTBEAT))
        .hasMessage(
            "--heartbeat-interval must be a whole number from 5 to 10, not \"x\" (set by"
                + " ETCD_HEARTBEAT_INTERVAL)");
  }

  // Values

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "4", "11", "-5", "5.5", "1e1", "0x7", "99999999999999999999"})
  void numberOutOfRangeIsRefused(String value) {
    assertThatThrownBy(() -> read("--heartbeat-interval=" + value).get(HEARTBEAT))
        .isInstanceOf(UsageException.class)
        .hasMessage("--heartbeat-interval must be a whole number from 5 to 10, not \"%s\"", value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "10", " 7 ", "+8", "007"})
  void numberInRangeIsAccepted(String value) {
    assertThat(read("--heartbeat-interval=" + value).get(HEARTBEAT)).isBetween(5L, 10L);
  }

  @Test
  void choiceMustBeListed() {
    var choice = FlagType.oneOf(List.of("a", "b"));
    assertThat(choice.parse("name", "a")).isEqualTo("a");
    assertThat(choice.parse("name", "A")).isEqualTo("a");
    assertThatThrownBy(() -> choice.parse("name", "C"))
        .isInstanceOf(UsageException.class)
        .hasMessage("--name must be one of a, b, not \"C\"");
  }

  @Test
  void helpHasTwoLinesPerFlag() {
    assertThat(NAME.describe() + HEARTBEAT.describe() + DATA_DIR.describe())
        .isEqualTo(
            """
              --name NAME
                    who it is (default default)
              --heartbeat-interval MS
                    how often (default 100)
              --data-dir DIR
                    where
            """);
  }

  @Test
  void quotesAroundValuesOfEtcdVariablesAreRemoved() {
    var flags = new Flags(ServerFlags.all());
    flags.read(
        List.of(),
        Map.of("ETCD_ENABLE_V2", "\"false\"", "ETCD_DISCOVERY", "\"\"", "ETCD_PROXY", "'off'"));
    assertThat(flags.warnings()).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --cert-file=None | names the file "None": remove the setting if you do not mean a file
          --election-timeout=5s | not "5s"; write milliseconds without a unit: 5000
          --max-request-bytes=100MiB | --max-request-bytes must be from 1KiB to 32MiB, not "100MiB"
          --grpc-keepalive-interval=7200000ns | write 7200000s for seconds, or 7200000ms for
          """)
  void messageSaysWhatToWrite(String flag, String message) {
    assertThatThrownBy(() -> ServerConfig.parse(List.of(flag), Map.of()))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(message);
  }
}
