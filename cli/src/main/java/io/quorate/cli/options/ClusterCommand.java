package io.quorate.cli.options;

import io.quorate.cli.output.Output;
import picocli.CommandLine.Mixin;

/// A command that calls a cluster, and prints the result as a table or as JSON.
public abstract class ClusterCommand extends BaseCommand {
  @Mixin protected ClusterOptions cluster = new ClusterOptions();
  @Mixin protected Output output = new Output();

  /// Copies the options of this command to another one, which then runs instead.
  protected <C extends ClusterCommand> C withSameOptions(C other) {
    other.cluster = cluster;
    other.output = output;
    return other;
  }
}
