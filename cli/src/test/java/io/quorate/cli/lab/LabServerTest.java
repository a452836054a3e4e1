package io.quorate.cli.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.simulation.lab.Scene;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LabServerTest {
  private static final Programme SCENES = new Programme.Scenes(Scene.WRITE, "raft");
  private static final String LOCAL = "Host: localhost:7";

  private final LabServer server;

  LabServerTest() throws IOException {
    server = LabServer.start(0, SCENES);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /// Sends an HTTP request over a plain socket, because HTTP clients do not let a caller choose the
  /// `Host` header.
  ///
  /// @param headers the header lines, separated by `;`
  private String send(String line, String headers, String body) throws IOException {
    try (var socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      var request =
          "%s HTTP/1.1\r\n%s\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s"
              .formatted(line, headers.replace(";", "\r\n"), body.getBytes(UTF_8).length, body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void listensOnLoopbackOnly() {
    assertThat(server.address().getAddress().isLoopbackAddress()).isTrue();
  }

  @Test
  void answersItsOwnPage() throws IOException {
    assertThat(send("GET /", LOCAL + ";Sec-Fetch-Site: none", ""))
        .startsWith("HTTP/1.1 200")
        .contains("default-src 'none'", "frame-ancestors 'none'", "nosniff", "<title>");
    var own = LOCAL + ";Origin: http://localhost:7;Sec-Fetch-Site: same-origin";
    assertThat(send("POST /run", own, "{}")).startsWith("HTTP/1.1 200").contains("AppendEntries");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: other.example:7",
        "Host: localhost.other.example;Origin: http://localhost.other.example",
        LOCAL + ";Origin: http://other.example",
        LOCAL + ";Origin: http://localhost:8",
        LOCAL + ";Origin: null",
        LOCAL + ";Sec-Fetch-Site: cross-site",
        LOCAL + ";Sec-Fetch-Site: same-site",
        "Accept: */*"
      })
  void refusesForeignPages(String headers) throws IOException {
    assertThat(send("GET /main.js", headers, "")).startsWith("HTTP/1.1 403");
    assertThat(send("POST /run", headers, "{}")).startsWith("HTTP/1.1 403");
  }

  @ParameterizedTest
  @CsvSource({
    "GET /LabPage.class, 404",
    "GET /../compare/page.css, 404",
    "GET /run, 405",
    "POST /, 405"
  })
  void servesNothingElse(String line, int status) throws IOException {
    assertThat(send(line, LOCAL, "")).startsWith("HTTP/1.1 " + status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"scene"                            | not valid JSON
          []                                  | must be a JSON object
          {"scene": "x"}                      | use one of copies, replicas
          {"scene": "vote", "seed": 2}        | is a recording
          {"scene": "write", "nodes": 5}      | needs 3 nodes
          {"scene": "free", "nodes": 99}      | from 3 to 7
          {"scene": "free", "until": 1e30}    | until must be a whole number
          {"scene": "free", "actions": 1}     | actions must be a list
          {"scene": "free", "actions": [{"at": 0, "kind": "x"}]}                          | there is no action
          {"scene": "free", "actions": [{"at": 0, "kind": "crash", "node": 3}]}           | from 0 to 2
          {"scene": "free", "actions": [{"at": 0, "kind": "cut", "node": 1, "other": 1}]} | two different nodes
          {"scene": "free", "actions": [{"at": 0, "kind": "put", "node": 1, "key": ""}]}  | the key is empty
          """)
  void explainsBadRequests(String body, String message) throws IOException {
    assertThat(send("POST /run", LOCAL, body)).startsWith("HTTP/1.1 400").contains(message);
  }

  @Test
  void refusesAHugeRequest() throws IOException {
    assertThat(send("POST /run", LOCAL, " ".repeat((1 << 20) + 1))).startsWith("HTTP/1.1 413");
  }

  @Test
  void saysWhatToDoIfThePortIsInUse() {
    assertThatThrownBy(() -> LabServer.start(server.address().getPort(), SCENES))
        .hasMessageContaining("Choose another --port");
  }
}
