package io.quorate.bench.systems;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecurityTest {
  /// This module excludes the server's libraries, so it must declare those that certificates need.
  @Test
  void flagsNameNewCertificates(@TempDir Path directory) throws IOException {
    var flags = new Security(directory).flags(List.of("--listen-client-urls=http://127.0.0.1:1"));
    assertThat(flags).contains("--listen-client-urls=https://127.0.0.1:1");
    assertThat(flags)
        .filteredOn(flag -> flag.contains("-file="))
        .hasSize(6)
        .allSatisfy(flag -> assertThat(Path.of(flag.split("=", 2)[1])).isNotEmptyFile());
  }
}
