package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Messages;
import io.quorate.cli.output.Results;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Tests for all commands.
class MainTest {
  private record Ran(int exit, String out, String err) {}

  @TempDir Path directory = Path.of("");

  private static Ran run(String... arguments) {
    var out = new StringWriter();
    var err = new StringWriter();
    var commandLine = Main.commandLine();
    commandLine.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    int exit = commandLine.execute(arguments);
    return new Ran(exit, out.toString(), err.toString());
  }

  @Test
  void atSignDoesNotReadAFile() throws Exception {
    var file = directory.resolve("alice");
    Files.writeString(file, "secret");
    var words = List.of("put", "user", "@" + file);
    CommandLine.ParseResult parsed =
        Main.commandLine().parseArgs(words.toArray(String[]::new)).subcommand();
    assertThat(parsed.matchedPositionals().stream().flatMap(each -> each.stringValues().stream()))
        .containsExactly("user", "@" + file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1e300", "0", "-1", "NaN", "0.0001", "Infinity"})
  void invalidTimeoutIsRefused(String timeout) {
    var ran = run("get", "k", "--endpoints=127.0.0.1:1", "--timeout=" + timeout);
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err)
        .isEqualToIgnoringNewLines(
            "quorate: --timeout must be from 0.001 to 31536000 seconds (one year)");
  }

  @ParameterizedTest
  @CsvSource({
    "get k --endpoints a, get k --endpoints a",
    "--endpoints a get k, get --endpoints a k",
    "--endpoints=a -o json lease grant 5, lease grant --endpoints=a -o json 5",
    "txn --endpoints=a list, txn list --endpoints=a",
    "--group x txn --endpoints a show 1, txn show --group x --endpoints a 1",
    "--version, --version",
    "--endpoints a, --endpoints a",
    "--endpoints, --endpoints"
  })
  void optionsMayStandBeforeTheCommand(String typed, String ordered) {
    assertThat(Main.commandFirst(typed.split(" "))).containsExactly(ordered.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "DIR/new/, names a directory",
    "- --format=etcd, give the name of a file",
    "- --format=zookeeper, give the name of a new directory",
    "- --all-groups, give the name of a new directory",
    "DIR/broken --format=zookeeper, is a link whose target does not exist",
    "DIR/broken --all-groups, is a link whose target does not exist"
  })
  void unusableNameOfASnapshotIsRefusedBeforeAnyCall(String typed, String advice) throws Exception {
    Files.createSymbolicLink(directory.resolve("broken"), directory.resolve("missing"));
    var command = "snapshot save --endpoints=127.0.0.1:1 " + typed;
    var ran = run(command.replace("DIR", directory.toString()).split(" "));
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err).contains(advice);
  }

  @Test
  void commandsAreListedByTheirNames() {
    Subcommands.BY_NAME.forEach((name, type) ->
        assertThat(type.getAnnotation(CommandLine.Command.class).name()).isEqualTo(name));
    assertThat(Subcommands.BY_NAME).hasSizeGreaterThan(20);
  }

  @Test
  void helpListsTheCommandsForLearningApartFromThoseForOperating() {
    var sections = run("--help").out.split("\n\n");
    assertThat(sections)
        .anySatisfy(each ->
            assertThat(each)
                .startsWith("Learn and try:")
                .contains("\n  dev ", "\n  lab ", "\n  sim ")
                .doesNotContain("\n  server "))
        .anySatisfy(
            each -> assertThat(each).startsWith("Operate a cluster:").contains("\n  server "));
    assertThat(run("lease", "--help").out).contains("Commands:\n  grant ");
  }

  @Test
  void optionOfAnotherCommandIsRefused() {
    var ran = run("txn", "--then", "put a b", "list", "--endpoints=127.0.0.1:1");
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err.lines())
        .containsExactly(
            "quorate: quorate txn list does not take the option --then",
            "See quorate txn list --help.");
    assertThat(run("txn", "--help", "list").exit).isZero();
  }

  @Test
  void wrongArgumentGetsOneLineAndAPointer() {
    var ran = run("get", "k", "--lmit=3");
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err.lines())
        .containsExactly("quorate: Unknown option: '--lmit=3'", "See quorate get --help.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"version", "-V", "put -V", "lease grant --version", "server -V"})
  void versionIsPrinted(String typed) {
    var ran = run(typed.split(" "));
    assertThat(ran.exit).isZero();
    assertThat(ran.out.lines()).containsExactly(new VersionLine().getVersion());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put k -----BEGIN",
        "put k -hello",
        "put k -Value",
        "lock x dump -h db1",
        "lock x dump -hdb1",
        "lock x dump --version",
        "lock x dump --all"
      })
  void argumentThatLooksLikeAnOptionIsRefusedWithAdvice(String typed) {
    var ran = run((typed + " --timeout=0").split(" "));
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err).contains("put -- before").doesNotContain("--timeout must be");
  }

  @Test
  void ownOptionWithinCommandAppliesWithAWarning() {
    assertThat(run("lock", "x", "dump", "--timeout", "0").err)
        .contains("warning: --timeout", "put -- before", "--timeout must be");
    assertThat(run("lock", "x", "--timeout=0", "--", "dump", "-h").err)
        .startsWith("quorate: --timeout must be");
  }

  @Test
  void unknownSubcommandGetsTheirNames() {
    var ran = run("group", "remove");
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err.lines())
        .containsExactly(
            "quorate: Unmatched argument at index 1: 'remove'",
            "Its commands are create, list, set, describe, measure, restore, recover, delete.",
            "See quorate group --help.");
    assertThat(run("group").err).contains("Missing COMMAND.", "Usage: quorate group");
  }

  @Test
  void misspelledProtocolIsWrongUsage() {
    var ran = run("group", "create", "a", "--protocol=rafft", "--endpoints=127.0.0.1:1");
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err).startsWith("quorate: there is no protocol \"rafft\": use one of ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          protocol switch rafft | there is no protocol "rafft"
          protocol switch raft --leader-lease=-1 | a time in whole milliseconds from 1ms to
          protocol switch --leaderless-reads paxos --clock-drift=-1 | the clock drift must be
          member add n4 | --peer-urls
          member add a=b --peer-urls=http://127.0.0.1:2 | "a=b" is not a valid name
          member replace n1 --group=b | leave out --group
          member remove n1 -w json | use -o json
          group create a/b | not a valid name: a group's name
          """)
  void wrongChangeIsNotSent(String typed, String message) {
    var ran = run((typed + " --endpoints=127.0.0.1:1").split(" "));
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err).contains(message);
  }

  @Test
  void groupThatIsNotUsedIsRefused() {
    var ran = run("group", "delete", "a", "--group=b", "--endpoints=127.0.0.1:1");
    assertThat(ran.exit).isEqualTo(2);
    assertThat(ran.err).contains("leave out --group");
  }

  @Test
  void messagesEscapeControlCharacters() {
    var err = new ByteArrayOutputStream();
    new Messages(err).println("no \u001b[31mred\nnor bell\u0007");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .isEqualTo("no \\x1b[31mred%nnor bell\\x07%n".formatted());
  }

  @Test
  void groupComesFromTheOptionOrAVariable() {
    var variables = Map.of("QUORATE_GROUP", "orders ");
    assertThat(ClusterOptions.namedGroup("", variables)).isEqualTo("orders");
    assertThat(ClusterOptions.namedGroup("default", variables)).isEqualTo("default");
    assertThat(ClusterOptions.namedGroup("", Map.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", " , "})
  void emptyEndpointsAreRefused(String endpoints) {
    for (var ran :
        List.of(
            run("get", "k", "--endpoints", endpoints), run("status", "--endpoints", endpoints))) {
      assertThat(ran.exit).isEqualTo(2);
      assertThat(ran.err).contains("--endpoints is empty");
    }
  }

  @Test
  void endpointsComeFromTheOptionOrAVariable() {
    var variables = Map.of("QUORATE_ENDPOINTS", "a:1, b:1,", "ETCDCTL_ENDPOINTS", "c:1");
    assertThat(ClusterOptions.givenEndpoints(List.of("d:1"), variables)).containsExactly("d:1");
    assertThat(ClusterOptions.givenEndpoints(List.of(), variables)).containsExactly("a:1", "b:1");
    assertThat(ClusterOptions.givenEndpoints(List.of(), Map.of("ETCDCTL_ENDPOINTS", "c:1")))
        .containsExactly("c:1");
    assertThat(ClusterOptions.givenEndpoints(List.of(), Map.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--version", "-version"})
  void serverPrintsItsVersion(String flag) {
    var ran = run("server", flag);
    assertThat(ran.exit).isZero();
    assertThat(ran.out).startsWith("quorate ").contains("etcd API");
  }

  /// Guards against a help text whose last lines are printed but not flushed.
  @Test
  void helpListsAllServerFlags() {
    var out = new ByteArrayOutputStream();
    int exit = Main.run(Main.commandLine(), new Results(out), "server", "--help");
    assertThat(exit).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("--name NAME", "--log-format");
  }

  @Test
  void unwritableOutputIsAFailure() {
    var full =
        new OutputStream() {
          @Override
          public void write(int each) throws IOException {
            throw new IOException("No space left on device");
          }
        };
    var err = new StringWriter();
    var commandLine = Main.commandLine().setErr(new PrintWriter(err));
    assertThat(Main.run(commandLine, new Results(full), "--version")).isEqualTo(1);
    assertThat(err.toString()).contains("cannot write the result: No space left on device");
  }

  @Test
  void completionDependsOnTheShell() {
    assertThat(run("generate-completion").out).contains("complete -F").startsWith("#!");
    assertThat(run("generate-completion", "fish").out)
        .startsWith("complete -c quorate -f\n")
        .contains(
            "-a put -d 'Stores a value under a key.'",
            "-n '__fish_seen_subcommand_from get' -l limit -r -d 'Maximum number of keys.'",
            "-n '__fish_seen_subcommand_from lease; and not __fish_seen_subcommand_from grant")
        .doesNotContain("bash");
    assertThat(run("generate-completion", "tcsh").exit).isEqualTo(2);
  }
}
