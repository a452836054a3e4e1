package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlConfigTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http://0.0.0.0:1/default              | http://n:1   |                   | other than default
          http://0.0.0.0:1/a/b                  | http://n:1   |                   | other than default
          http://name:1/a                       | http://n:1   |                   | expected IP
          http://0.0.0.0:1,http://0.0.0.0:1/a   | http://n:1   |                   | a port of its own
          http://0.0.0.0:1                      | http://n:1/a |                   | no listen URL does
          http://0.0.0.0:1                      | http://n:1   | http://0.0.0.0:1  | both contain
          http://0.0.0.0:1                      | http://n:1   | http://0.0.0.0:0  | port from 1
          http://0.0.0.0:1                      | http://n:1   | unix:///run/a     | Unix socket
          http://0.0.0.0:1                      | http://n:1   | https://0.0.0.0:2 | cert-file
          """)
  void urlsThatCannotWorkAreRefused(
      String listen, String advertise, String takeOver, String message) {
    var flags =
        List.of(
            "--listen-client-urls=" + listen,
            "--advertise-client-urls=" + advertise,
            "--take-over-client-urls=" + Objects.toString(takeOver, ""));

    assertThatThrownBy(() -> ServerConfig.parse(flags, Map.of()))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(message);
  }
}
