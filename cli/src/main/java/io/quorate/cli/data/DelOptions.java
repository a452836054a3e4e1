package io.quorate.cli.data;

import io.quorate.client.Delete;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The arguments of a delete, either as a command of its own or within a transaction.
final class DelOptions {
  @Mixin KeyRangeOptions keys = new KeyRangeOptions();

  @Option(names = "--prev-kv", description = "Print the deleted keys and values.")
  boolean previous;

  Delete operation() {
    return Delete.of(keys.range()).previous(previous);
  }
}
