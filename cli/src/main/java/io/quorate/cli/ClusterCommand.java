package io.quorate.cli;

import picocli.CommandLine.Mixin;

/// A command that calls a cluster, and prints the result as a table or as JSON.
abstract class ClusterCommand extends BaseCommand {
  @Mixin protected ClusterOptions cluster = new ClusterOptions();
  @Mixin protected Output output = new Output();
}
