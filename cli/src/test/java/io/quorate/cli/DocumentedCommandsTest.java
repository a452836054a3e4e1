package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.options.CommandGroup;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Checks that the commands and options in the documents exist.
class DocumentedCommandsTest {
  private static final Path ROOT = Path.of("..");

  /// Matches a `quorate` command at the start of a line or of inline code, up to the end of either
  /// or to a shell metacharacter.
  private static final Pattern COMMAND =
      Pattern.compile("(?m)(?:^ *(?:\\$ )?|`|&& |\\| )(?:\\./|bin/)?quorate ([a-z-][^`#|&;\\n]*)");

  /// Matches inline code and fenced code blocks. It matches blocks of all languages, because the
  /// closing fence of a skipped block would look like an opening fence.
  private static final Pattern CODE = Pattern.compile("(?s)```(\\w*)\n.*?```|`[^`\n]+`");

  private static final Pattern OPTION = Pattern.compile("--[a-z][a-z0-9-]*");
  private static final CommandLine QUORATE = Main.commandLine();

  private static List<Path> pages() throws IOException {
    var pages =
        new ArrayList<>(
            List.of(ROOT.resolve("README.md"), ROOT.resolve("packaging/first-page.md")));
    for (var folder : List.of("docs", "examples")) {
      try (var files = Files.walk(ROOT.resolve(folder), 2)) {
        files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
      }
    }
    return pages;
  }

  private static Stream<String> commands(String page) {
    return CODE.matcher(page.replace("\\\n", " "))
        .results()
        .filter(code -> code.group(1) == null || code.group(1).matches("|sh|console"))
        .flatMap(code -> COMMAND.matcher(code.group()).results())
        .map(command -> command.group(1).strip());
  }

  /// The words of a command line that Quorate does not know.
  private static List<String> unknown(String line) {
    var words = List.of(Main.commandFirst(line.split(" -- ", 2)[0].split(" +", -1)));
    var command = QUORATE;
    for (var word : words) {
      var subcommand = command.getSubcommands().get(word);
      if (subcommand != null) {
        command = subcommand;
      } else if (command.getCommand() instanceof CommandGroup && word.matches("[a-z][a-z-]*")) {
        return List.of(word);
      } else {
        break;
      }
    }
    var known = new ArrayList<>(command.getCommandSpec().optionsMap().keySet());
    if (command.getCommand() instanceof ServerCommand) {
      known.add("--help");
      OPTION.matcher(ServerConfig.help()).results().map(MatchResult::group).forEach(known::add);
    }
    return words.stream()
        .map(word -> word.split("=", 2)[0])
        .filter(word -> OPTION.matcher(word).matches() && !known.contains(word))
        .toList();
  }

  @Test
  void commandsAndOptionsExist() throws IOException {
    var wrong = new ArrayList<String>();
    int count = 0;
    for (var page : pages()) {
      for (var line : commands(Files.readString(page)).toList()) {
        count++;
        unknown(line).forEach(word -> wrong.add("%s in \"%s\" of %s".formatted(word, line, page)));
      }
    }
    assertThat(count).isGreaterThan(100);
    assertThat(wrong).isEmpty();
  }

  @Test
  void mistakesAreFound() {
    var page =
        """
        Run `./quorate member evict n1`, or `quorate --user ann get a --prefixes`.
        ```sh
        quorate server --name n1 \\
          --data-folder=/data  # not --this
        ```
        """;
    assertThat(commands(page).flatMap(line -> unknown(line).stream()))
        .containsExactly("evict", "--prefixes", "--data-folder");
  }
}
