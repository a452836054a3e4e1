package io.quorate.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabCommandTest {
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return Main.commandLine(arguments).setErr(new PrintWriter(err, true)).execute(arguments);
  }

  @ParameterizedTest
  @CsvSource({
    "--scene nothing, use one of copies",
    "--scene zab --protocol raft, runs only with zab",
    "--protocol chubby, --protocol must be one of",
    "--changes, --changes needs --seed",
    "--trees, --trees needs --seed",
    "--at 3, --at needs --seed",
    "--seed 1 --at -1, --at must be from 0 to",
    "--seed 1 --scene write, exclude each other",
    "--port 70000, --port must be from 0 to 65535",
    "--port 1 --save x, leave out --port"
  })
  void explainsWrongUsage(String options, String message) {
    assertThat(run(("lab " + options).split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }

  @Test
  void saysWhyItCannotSave(@TempDir Path directory) {
    var file = directory.resolve("missing").resolve("run.html");
    assertThat(run("lab", "--scene", "write", "--save", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("directory %s does not exist".formatted(file.getParent()));
  }
}
