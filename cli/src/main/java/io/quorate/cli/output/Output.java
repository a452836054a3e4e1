package io.quorate.cli.output;

import com.google.gson.JsonObject;
import io.quorate.client.ByteSequence;
import java.util.Locale;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// Prints results, as a table or as JSON. Results go to stdout, everything else to stderr.
public final class Output {
  private static final long PROGRESS_NANOS = 2_000_000_000;

  enum Form {
    TABLE,
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
  CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORM",
      defaultValue = "table",
      description =
          "Output format: table or json. Streams print one object per line (default:"
              + " ${DEFAULT-VALUE}).")
  Form form = Form.TABLE;

  private long progressShownAt = System.nanoTime();

  public boolean isJson() {
    return form == Form.JSON;
  }

  public void line(String text) {
    spec.commandLine().getOut().println(text);
  }

  /// Reports the progress of a long task on stderr, at most once every few seconds. Tasks that
  /// finish quickly print nothing.
  public void progress(Supplier<String> line) {
    if (System.nanoTime() - progressShownAt >= PROGRESS_NANOS) {
      progressShownAt = System.nanoTime();
      note(line.get());
    }
  }

  /// Prints a value as it is. On a terminal, a value that is not text is printed in base 64.
  public void value(ByteSequence value) {
    var out = spec.commandLine().getOut();
    if (out instanceof Results.Writer results && !Terminal.isInteractive()) {
      results.bytes(value.toByteArray());
      results.println();
    } else {
      out.println(Text.plain(value));
    }
  }

  /// Prints a value byte for byte, without a line end.
  public void raw(ByteSequence value) {
    var out = spec.commandLine().getOut();
    if (out instanceof Results.Writer results) {
      results.bytes(value.toByteArray());
    } else {
      out.print(Text.plain(value));
    }
  }

  public void json(JsonObject object) {
    line(object.toString());
  }

  /// Prints a command's result: `object` if the output format is JSON, and otherwise `line`.
  public void result(JsonObject object, String line) {
    line(isJson() ? object.toString() : line);
  }

  public void table(Table table) {
    table.lines().forEach(this::line);
  }

  /// Returns a new [Screen] on stdout, whose lines each update overwrites.
  public Screen screen() {
    return new Screen(spec.commandLine().getOut());
  }

  /// Prints a message to stderr.
  public void note(String text) {
    spec.commandLine().getErr().println(text);
  }

  /// Whether the reader of stdout has gone, as with `| head`.
  public boolean isClosed() {
    return spec.commandLine().getOut().checkError();
  }
}
