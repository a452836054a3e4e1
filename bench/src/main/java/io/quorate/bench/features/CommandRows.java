package io.quorate.bench.features;

import io.quorate.bench.features.Row.Kind;
import io.quorate.bench.load.Dataset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The benchmark rows for the command-line tools `quorate` and `etcdctl`. The time of each call
/// includes the start of the program.
///
/// @param program the command, including the option for its endpoint
record CommandRows(List<String> program, Path directory) {
  static final String FACE = "command";

  List<Row> of(Data data) {
    var key = KeySide.key(data.randomKey());
    var value = data.randomValue();
    var all = KeySide.PREFIX;
    var file = directory.resolve("snapshot.db");
    return List.of(
        new Row(FACE, "put", Kind.CONSTANT, () -> run("put", "--", "command", value)),
        new Row(FACE, "get", Kind.CONSTANT, () -> expectValues(data, 1, "get", key)),
        new Row(FACE, "lock and run", Kind.CONSTANT, () -> run("lock", "command-lock", "true")),
        new Row(
            FACE,
            "list all",
            Kind.SCAN,
            () -> expectValues(data, data.keys(), "get", "--prefix", all)),
        new Row(
            FACE,
            "snapshot",
            Kind.SCAN,
            () -> {
              run("snapshot", "save", file.toString());
              KeySide.checkSnapshot(data, Files.size(file));
              Files.delete(file);
            }));
  }

  private void expectValues(Data data, long values, String... arguments) throws Exception {
    var value = Pattern.compile("[A-Za-z0-9+/]{%s}".formatted(data.valueBytes()));
    var printed = run(arguments).stream().filter(value.asPredicate());
    Dataset.expect("printed values", values, printed.count());
  }

  /// Runs the command with the given arguments, and returns the lines that it has printed.
  private List<String> run(String... arguments) throws IOException, InterruptedException {
    var command = new ArrayList<>(program);
    command.addAll(List.of(arguments));
    var errors = directory.resolve("command.log");
    var process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    var lines = process.inputReader().readAllLines();
    if (process.waitFor() != 0) {
      throw new IllegalStateException(
          "%s %s has failed: %s".formatted(program, arguments[0], Files.readString(errors)));
    }
    return lines;
  }
}
