package io.quorate.cli;

import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Detects arguments that were parsed as options of `quorate`, but are probably meant as a value,
/// or as a part of the COMMAND that a subcommand runs.
final class DashArguments {
  private DashArguments() {}

  /// Checks for arguments that were probably parsed as options by mistake. It refuses them if they
  /// would print the help and end with exit code 0, and otherwise only warns.
  static void check(ParseResult parsed) {
    var commandLine = parsed.commandSpec().commandLine();
    boolean isInCommand = false;
    for (var argument : parsed.matchedArgs()) {
      isInCommand |= isCommand(argument);
      if (isInCommand && argument instanceof OptionSpec option) {
        var message =
            "%s is read as an option of %s. To pass it to COMMAND, put -- before COMMAND."
                .formatted(
                    String.join(" or ", option.names()), parsed.commandSpec().qualifiedName());
        if (option.usageHelp() || option.versionHelp()) {
          throw new ParameterException(commandLine, message);
        }
        commandLine.getErr().println("quorate: warning: " + message);
      }
    }
    // A value such as -hello is read as the option -h and an unmatched rest. It is reported here,
    // because picocli would print the help and ignore the rest.
    boolean isHelp = parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested();
    var values =
        parsed.originalArgs().stream()
            .filter(each -> each.matches("(?s)-[hV].+") && !each.equals("-help"))
            .toList();
    if (isHelp && !parsed.unmatched().isEmpty() && !values.isEmpty()) {
      throw new UnmatchedArgumentException(commandLine, values);
    }
  }

  /// Advice for an unknown option, unless it looks like a mistyped one.
  static Optional<String> advice(UnmatchedArgumentException e) {
    var command = e.getCommandLine().getCommandSpec();
    var parameters = command.positionalParameters();
    if (!e.isUnknownOption()) {
      return Optional.empty();
    } else if (parameters.stream().anyMatch(DashArguments::isCommand)) {
      return Optional.of("If it is an option of COMMAND, put -- before COMMAND.");
    } else if (e.getUnmatched().getFirst().matches("(-w|--write-out)(=.*)?")
        && command.findOption("--output") != null) {
      return Optional.of("Instead of etcdctl's -w json, use -o json.");
    } else if (parameters.isEmpty()) {
      return Optional.empty();
    }
    return e.getUnmatched().getFirst().matches("--[a-z][a-z-]*(=.*)?")
        ? Optional.empty()
        : Optional.of("If it is not an option, put -- before it, and all options before --.");
  }

  private static boolean isCommand(ArgSpec argument) {
    return argument.isPositional() && argument.paramLabel().equals("COMMAND");
  }
}
