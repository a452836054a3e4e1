package io.quorate.cli.options;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.Main;
import io.quorate.cli.options.SecurityOptions.User;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SecurityOptionsTest {
  private static SecurityOptions options(String... arguments) {
    return CommandLine.populateCommand(new SecurityOptions(), arguments);
  }

  private static List<String> addresses(Map<String, String> environment, String... arguments) {
    var builder = QuorateClient.builder().endpoints("a:1,http://b:2,https://c:3");
    options(arguments).applyTo(builder, environment);
    try (var client = builder.build()) {
      return client.addresses();
    }
  }

  @Test
  void passwordFollowsTheFirstColonUnlessItIsGivenSeparately() {
    assertThat(options().user(Map.of())).isNull();
    assertThat(options("--user=a:b:c").user(Map.of())).isEqualTo(new User("a", "b:c"));
    assertThat(options("--user=a:b", "--password=c").user(Map.of()))
        .isEqualTo(new User("a:b", "c"));
    var variables = Map.of("ETCDCTL_USER", "x:y", "ETCDCTL_PASSWORD", "z");
    assertThat(options().user(variables)).isEqualTo(new User("x:y", "z"));
    assertThat(options("--user=a").user(variables)).isEqualTo(new User("a", "z"));
    assertThat(options("--user=a:b").user(variables)).isEqualTo(new User("a", "b"));
    assertThat(options("--user=").user(variables)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void tokenFileIsReadAgainAndTakesThePlaceOfAUser(String encoding, @TempDir Path folder)
      throws IOException {
    var file =
        Files.writeString(folder.resolve("token"), "\uFEFFfirst\r\n", Charset.forName(encoding));
    var variables = Map.of("QUORATE_TOKEN_FILE", file.toString(), "ETCDCTL_USER", "x:y");
    var tokens = requireNonNull(options().tokens(variables));
    assertThat(tokens.get()).isEqualTo("first");
    Files.writeString(file, "second");
    assertThat(tokens.get()).isEqualTo("second");
    assertThat(options().user(variables)).isNull();
    assertThat(options("--user=a:b").tokens(variables)).isNull();

    assertThatThrownBy(() -> addresses(variables, "--user=a:b", "--token-file=" + file))
        .hasMessageContaining("only one");
    assertThatThrownBy(() -> addresses(variables, "--token-file=missing"))
        .hasMessageContaining("missing does not exist");
    Files.writeString(file, "two\nlines");
    assertThatThrownBy(() -> addresses(variables)).hasMessageContaining("one token");
  }

  @Test
  void incompleteOptionsAreRefused() {
    assertThatThrownBy(() -> addresses(Map.of(), "--password=x")).hasMessageContaining("--user");
    assertThatThrownBy(() -> addresses(Map.of("ETCDCTL_CERT", "x"))).hasMessageContaining("--key");
    assertThatThrownBy(() -> addresses(Map.of("ETCDCTL_CACERT", "missing.crt")))
        .hasMessage("cannot read missing.crt: the file does not exist");
  }

  @Test
  void endpointWithoutSchemeUsesTlsIfAnOptionForItIsGiven() {
    var insecure = Map.of("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
    assertThat(addresses(insecure)).containsExactly("https://a:1", "b:2", "https://c:3");
    assertThat(addresses(insecure, "--insecure-skip-tls-verify=false"))
        .containsExactly("a:1", "b:2", "https://c:3");
  }

  @Test
  void commandWithTlsNeverCallsAMemberInPlaintext() {
    var both = List.of("http://a:1", "https://a:2");
    assertThat(ClusterOptions.address(both, true)).contains("https://a:2");
    assertThat(ClusterOptions.address(both.reversed(), false)).contains("http://a:1");
    assertThat(ClusterOptions.address(List.of("http://a:1"), true)).contains("https://a:1");
  }

  @Test
  void optionsMayPrecedeTheCommand() {
    assertThat(Main.commandFirst("--insecure-skip-tls-verify", "--user", "a:b", "role", "list"))
        .containsExactly("role", "list", "--insecure-skip-tls-verify", "--user", "a:b");
  }
}
