package io.quorate.cli;

import io.quorate.base.Risk;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.options.SecurityOptions;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Messages;
import io.quorate.cli.output.Results;
import io.quorate.cli.process.HeapLimiter;
import io.quorate.cli.process.Logging;
import io.quorate.client.QuorateException;
import io.quorate.move.ports.MoveException;
import io.quorate.server.config.FilePath;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;

/// The root command, `quorate`.
@Command(
    name = "quorate",
    description = "A strongly consistent, replicated key-value store that speaks the etcd v3 API.",
    footer = {
      "",
      "quorate dev starts a cluster of three nodes on this machine.",
      "quorate COMMAND --help explains a command."
    })
public final class Main extends CommandGroup {
  private static final Pattern CLUSTER_OPTION =
      Pattern.compile(
          "(--(endpoints|timeout|group|output|cacert|cert|key|user|password|insecure-skip-tls-verify)|-o)(=.*)?",
          Pattern.DOTALL);

  private static final int FAILURE = Failures.EXIT_CODE;
  private static final int USAGE = 2;

  public static void main(String[] arguments) {
    // keeps the log lines and messages of libraries independent of the locale
    Locale.setDefault(Locale.ROOT);
    // The JVM would cache addresses for 30 s and failed lookups for 10 s, and so miss a node that
    // has just started or moved. It reads these settings only once, at its first lookup.
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    if (Boolean.getBoolean("quorate.limitsHeap")) {
      // the launcher script `bin/quorate` sets `quorate.limitsHeap`
      HeapLimiter.start();
    }
    int exit = run(arguments);
    Logging.stop();
    System.exit(exit);
  }

  /// Runs the `quorate` command, and returns its exit code: 0 for success, 1 for a failure, 2 for
  /// wrong usage.
  static int run(String... arguments) {
    var err = new Messages(System.err);
    // The command's name is tested before `ServerCommand` is called, because loading that class
    // sets up logging, which other commands do not need.
    boolean isServer = arguments.length > 0 && arguments[0].equals("server");
    if (isServer && ServerCommand.isStart(arguments)) {
      return startServer(err, arguments);
    }
    var results = Results.toStdout();
    return run(commandLine(commandFirst(arguments)).setErr(err), results, arguments);
  }

  /// Starts a server without picocli, because picocli would take a quarter of the CPU time that a
  /// node needs to become ready.
  private static int startServer(PrintWriter err, String... arguments) {
    try {
      var typed = Arguments.asTyped(arguments);
      return ServerCommand.start(List.of(typed).subList(1, typed.length));
    } catch (Exception e) {
      return failed(e, err);
    }
  }

  /// Executes a command line, flushes the command's output, and returns the exit code.
  static int run(CommandLine commandLine, Results results, String... arguments) {
    commandLine.setOut(results.writer());
    int exit;
    try {
      exit = commandLine.execute(commandFirst(Arguments.asTyped(arguments)));
    } catch (UsageException e) {
      commandLine.getErr().println("quorate: " + e.getMessage());
      exit = USAGE;
    }
    commandLine.getOut().flush();
    var failure = results.failure();
    failure.ifPresent(
        why -> commandLine.getErr().println("quorate: cannot write the result: " + why));
    commandLine.getErr().flush();
    return failure.isPresent() && exit == 0 ? FAILURE : exit;
  }

  /// Builds the command line. If the arguments begin with the name of a command, only that command
  /// is set up, because setting up all of them takes longer than many commands run.
  public static CommandLine commandLine(String... arguments) {
    var commandLine = new CommandLine(new Main());
    commands(arguments).forEach(commandLine::addSubcommand);
    var help = commandLine.getHelpSectionMap();
    help.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    help.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Subcommands::list);
    provideVersion(commandLine);
    commandLine.setCaseInsensitiveEnumValuesAllowed(true);
    // An argument that begins with @ is a key or value, not a file of arguments.
    commandLine.setExpandAtFiles(false);
    commandLine.registerConverter(Path.class, Main::path);
    commandLine.registerConverter(Risk.class, AcceptOption::parse);
    commandLine.setParameterExceptionHandler(Main::misused);
    commandLine.setExecutionExceptionHandler((e, failed, _) -> failed(e, failed.getErr()));
    commandLine.setExecutionStrategy(parsed -> {
      requireOptionsOfLast(parsed);
      DashArguments.check(parsed.asCommandLineList().getLast().getParseResult());
      return new CommandLine.RunLast().execute(parsed);
    });
    return commandLine;
  }

  private static void provideVersion(CommandLine command) {
    command.getCommandSpec().versionProvider(new VersionLine());
    command.getSubcommands().values().forEach(Main::provideVersion);
  }

  /// Refuses options that were given to a parent command. Only the last subcommand runs, and it
  /// would ignore them.
  private static void requireOptionsOfLast(ParseResult parsed) {
    for (var each = parsed; each.hasSubcommand(); each = each.subcommand()) {
      if (each.isUsageHelpRequested() || each.isVersionHelpRequested()) {
        return;
      } else if (!each.matchedOptions().isEmpty()) {
        var last = each.subcommand().commandSpec();
        throw new CommandLine.ParameterException(
            last.commandLine(),
            "%s does not take the option %s"
                .formatted(last.qualifiedName(), each.matchedOptions().getFirst().longestName()));
      }
    }
  }

  /// Reorders the arguments so that the options shared by all client commands come after the
  /// command and its subcommand. Users may put these options in front, because etcdctl accepts them
  /// there too.
  public static String[] commandFirst(String... arguments) {
    int command = afterOptions(0, arguments);
    if (command >= arguments.length) {
      return arguments;
    }
    var all = List.of(arguments);
    int next = afterOptions(command + 1, arguments);
    boolean hasSubcommand =
        next < arguments.length && isSubcommand(arguments[command], arguments[next]);
    var ordered = new ArrayList<>(List.of(arguments[command]));
    if (hasSubcommand) {
      ordered.add(arguments[next]);
    }
    ordered.addAll(all.subList(0, command));
    ordered.addAll(all.subList(command + 1, hasSubcommand ? next : arguments.length));
    if (hasSubcommand) {
      ordered.addAll(all.subList(next + 1, arguments.length));
    }
    return ordered.toArray(String[]::new);
  }

  /// The index of the first argument, at or after `from`, that is not part of an option which all
  /// client commands share.
  private static int afterOptions(int from, String... arguments) {
    int at = from;
    while (at < arguments.length && CLUSTER_OPTION.matcher(arguments[at]).matches()) {
      at += arguments[at].contains("=") || arguments[at].equals(SecurityOptions.INSECURE) ? 1 : 2;
    }
    return at;
  }

  private static boolean isSubcommand(String command, String name) {
    var type = Subcommands.BY_NAME.get(command);
    return type != null
        && Stream.of(type.getAnnotation(Command.class).subcommands())
            .anyMatch(each -> each.getAnnotation(Command.class).name().equals(name));
  }

  /// Reports wrong usage. A wrong argument gets a short message. The full usage has up to 40 lines,
  /// and is printed only if the name of a command is missing.
  private static int misused(CommandLine.ParameterException e, String... arguments) {
    var command = e.getCommandLine();
    var err = command.getErr();
    var name = command.getCommandSpec().qualifiedName();
    err.println("quorate: " + e.getMessage());
    var subcommands = command.getSubcommands().keySet();
    boolean isUnknown = e instanceof CommandLine.UnmatchedArgumentException;
    if (!isUnknown && !subcommands.isEmpty()) {
      command.usage(err);
      return USAGE;
    } else if (subcommands.isEmpty() || command.getParent() == null) {
      CommandLine.UnmatchedArgumentException.printSuggestions(e, err);
    } else {
      err.println("Its commands are " + String.join(", ", subcommands) + ".");
    }
    if (e instanceof CommandLine.UnmatchedArgumentException unmatched) {
      DashArguments.advice(unmatched).ifPresent(err::println);
    }
    err.println("See " + name + " --help.");
    return USAGE;
  }

  private static Collection<Class<?>> commands(String... arguments) {
    if (List.of("--version").equals(List.of(arguments))) {
      return List.of();
    }
    var asked = arguments.length == 0 ? null : Subcommands.BY_NAME.get(arguments[0]);
    // the completion script needs all commands
    return asked == null || asked == CompletionCommand.class
        ? Subcommands.BY_NAME.values()
        : List.of(asked);
  }

  private static Path path(String text) {
    try {
      return FilePath.parse(text);
    } catch (UsageException e) {
      throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  /// Prints why a command failed.
  ///
  /// @return the exit code
  private static int failed(Exception e, PrintWriter err) {
    return switch (e) {
      case UsageException wrong -> {
        err.println("quorate: " + wrong.getMessage());
        yield USAGE;
      }
      case QuorateException failed -> {
        err.println(Failures.describe(failed));
        if (failed instanceof QuorateException.Unknown) {
          err.println("The write may or may not have taken effect.");
        }
        yield FAILURE;
      }
      case MoveException failed -> {
        err.println("quorate: " + failed.getMessage());
        yield FAILURE;
      }
      case IOException failed -> {
        err.println("quorate: " + failed.getMessage());
        yield FAILURE;
      }
      case IllegalArgumentException wrong -> {
        err.println("quorate: " + wrong.getMessage());
        yield USAGE;
      }
      default -> {
        e.printStackTrace(err);
        yield FAILURE;
      }
    };
  }
}
