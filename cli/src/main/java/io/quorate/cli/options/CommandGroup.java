package io.quorate.cli.options;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that only contains subcommands.
@Command(synopsisSubcommandLabel = "COMMAND", mixinStandardHelpOptions = true)
public abstract class CommandGroup implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public final void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "Missing COMMAND.");
  }
}
