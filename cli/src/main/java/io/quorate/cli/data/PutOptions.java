package io.quorate.cli.data;

import io.quorate.cli.options.TypedText;
import io.quorate.client.ByteSequence;
import io.quorate.client.Put;
import io.quorate.server.config.UsageException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments of a put, either as a command of its own or within a transaction.
final class PutOptions {
  @Parameters(index = "0", paramLabel = "KEY")
  String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "Read from stdin if it is missing.")
  @Nullable String value;

  @Option(
      names = "--lease",
      paramLabel = "ID",
      converter = LeaseId.class,
      description = "Attach the key to this lease, hexadecimal (default: none).")
  long lease;

  @Option(names = "--prev-kv", description = "Print the previous value.")
  boolean previous;

  /// Returns the put that the arguments describe.
  ///
  /// @throws UsageException if there is no value among the arguments
  Put operation() {
    if (value == null) {
      throw new UsageException("put needs a KEY and a VALUE");
    }
    return operation(TypedText.bytes(value));
  }

  Put operation(ByteSequence content) {
    return Put.of(TypedText.bytes(key), content).lease(lease).previous(previous);
  }
}
