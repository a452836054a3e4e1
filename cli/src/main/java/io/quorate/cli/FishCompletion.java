package io.quorate.cli;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Generates the completion script for fish, with a line for each subcommand and option.
final class FishCompletion {
  private final String program;
  private final StringBuilder script = new StringBuilder();

  private FishCompletion(String program) {
    this.program = program;
  }

  static String of(CommandLine root) {
    var completion = new FishCompletion(root.getCommandName());
    completion.line("", "-f");
    completion.add(root, null);
    return completion.script.toString();
  }

  /// Adds the completions for a command's options and subcommands to the script.
  ///
  /// @param path fish's condition for the preceding subcommands; null for the root command
  private void add(CommandLine command, @Nullable String path) {
    var names = String.join(" ", command.getSubcommands().keySet());
    var seen = "__fish_seen_subcommand_from ";
    var here =
        Stream.of(path, names.isEmpty() ? null : "not " + seen + names)
            .filter(each -> each != null)
            .collect(Collectors.joining("; and "));
    for (var option : command.getCommandSpec().options()) {
      if (!option.hidden()) {
        line(here, words(option));
      }
    }
    command
        .getSubcommands()
        .forEach((name, inner) -> {
          line(here, "-a " + name + about(inner.getCommandSpec().usageMessage().description()));
          add(inner, (path == null ? "" : path + "; and ") + seen + name);
        });
  }

  private static String words(OptionSpec option) {
    var names =
        Stream.of(option.names())
            .map(name -> name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.charAt(1))
            .collect(Collectors.joining(" "));
    var candidates = option.completionCandidates();
    var values = candidates == null ? "" : " -a " + quoted(String.join(" ", candidates));
    return names + (option.arity().min() > 0 ? " -r" + values : "") + about(option.description());
  }

  private static String about(String[] description) {
    var sentence = List.of(description).stream().findFirst().orElse("");
    return sentence.isEmpty() || sentence.contains("${") ? "" : " -d " + quoted(sentence);
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  private void line(String condition, String rest) {
    script.append("complete -c ").append(program);
    if (!condition.isEmpty()) {
      script.append(" -n ").append(quoted(condition));
    }
    script.append(' ').append(rest).append('\n');
  }
}
