package io.quorate.cli.options;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command with `--help` and `--version`. Its `call` returns the exit code.
@Command(exitCodeListHeading = "Exit codes:%n", mixinStandardHelpOptions = true)
public abstract class BaseCommand implements Callable<Integer> {
  @Spec protected CommandSpec spec = CommandSpec.create();
}
