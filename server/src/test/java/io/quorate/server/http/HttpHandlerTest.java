package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the framing of requests, and clients that pipeline them.
class HttpHandlerTest {
  private final List<HttpPages.Reader> slow = new ArrayList<>();
  private int quick;

  private final HttpPages pages =
      new HttpPages(
          Map.of(
              "/slow",
              (query, reader) -> slow.add(reader),
              "/quick",
              (query, reader) -> {
                quick++;
                reader.answer(HttpPages.Answer.ok(HttpPages.TEXT, "quick"));
              }));

  private final EmbeddedChannel client =
      new EmbeddedChannel(
          HttpHandler.handlers(
                  pages, Runnable::run, new DefaultChannelGroup(GlobalEventExecutor.INSTANCE))
              .toArray(ChannelHandler[]::new));

  private void send(String... requests) {
    var all = new StringBuilder();
    for (var request : requests) {
      all.append("GET ").append(request).append(" HTTP/1.1\r\nHost: a\r\n\r\n");
    }
    write(all.toString());
  }

  /// In the test data, `;` stands for the end of a line.
  private void write(String text) {
    client.writeInbound(Unpooled.copiedBuffer(text.replace(";", "\r\n"), US_ASCII));
    client.runPendingTasks();
  }

  private String received() {
    var all = new StringBuilder();
    while (client.readOutbound() instanceof ByteBuf part) {
      all.append(part.toString(ISO_8859_1));
      part.release();
    }
    return all.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gzip | true",
        "deflate, GZIP, br | true",
        "gzip;q=0.05, identity | true",
        "br;q=0, gzip ; q=1.0 | true",
        "gzip;q=0 | false",
        "gzip;q=0.000, br | false",
        "x-gzipped | false",
        "identity | false"
      })
  void largePageIsCompressedIfTheClientAcceptsIt(String accepted, boolean isCompressed)
      throws IOException {
    var page = "a line of the page\n".repeat(500);
    var request = "GET /slow HTTP/1.1\r\nHost: a\r\nAccept-Encoding: " + accepted + "\r\n\r\n";
    client.writeInbound(Unpooled.copiedBuffer(request, US_ASCII));

    slow.getFirst().answer(HttpPages.Answer.ok(HttpPages.TEXT, page));
    client.runPendingTasks();

    var response = received().split("\r\n\r\n", 2);
    var sent = new ByteArrayInputStream(response[1].getBytes(ISO_8859_1));
    assertThat(response[0])
        .contains("vary: accept-encoding", "content-length: " + sent.available());
    assertThat(response[0].contains("content-encoding: gzip")).isEqualTo(isCompressed);
    assertThat(isCompressed ? new GZIPInputStream(sent) : sent)
        .hasBinaryContent(page.getBytes(US_ASCII));
  }

  @Test
  void clientThatEndsItsSideStillGetsItsPage() {
    send("/slow");
    client.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);

    slow.getFirst().answer(HttpPages.Answer.ok(HttpPages.TEXT, "slow"));
    client.runPendingTasks();

    assertThat(received()).endsWith("slow");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void clientThatEndsItsSideGetsThePagesOfAllWholeRequests() {
    send("/slow", "/quick", "/quick");
    write("POST /quick HTTP/1.1;Host: a;Content-Length: 2;;1");
    client.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);

    slow.getFirst().answer(HttpPages.Answer.ok(HttpPages.TEXT, "slow"));
    client.runPendingTasks();

    assertThat(received()).containsSubsequence("slow", "quick", "quick");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void responsesHaveTheOrderOfTheRequests() {
    send("/slow", "/quick");
    assertThat(received()).isEmpty();

    slow.getFirst().answer(HttpPages.Answer.ok(HttpPages.TEXT, "slow"));
    client.runPendingTasks();
    assertThat(received()).containsSubsequence("slow", "quick");
    assertThat(client.isOpen()).isTrue();
  }

  @Test
  void requestWaitsForThePreviousResponse() {
    send("/slow", "/quick", "/quick", "/slow", "/quick");
    assertThat(slow).hasSize(1);
    assertThat(quick).isZero();

    slow.getFirst().answer(HttpPages.Answer.ok(HttpPages.TEXT, ""));
    client.runPendingTasks();
    assertThat(slow).hasSize(2);
    assertThat(quick).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          400 | GET /quick HTTP/1.1;;
          400 | GET http://a/quick HTTP/1.1;;
          400 | GET /quick HTTP/1.1;Host: a;Host: a;;
          400 | GET /quick HTTP/1.0;Host: a;Host: b;Connection: keep-alive;;
          400 | GET /quick HTTP/1.1;Host: a b;;
          400 | GET /quick HTTP/1.1;Host: a@b;;
          400 | GET /quick HTTP/1.1;Host: a;Content-Length: 0;Content-Length: 1;;
          400 | GET /quick HTTP/1.1;Host: a;Content-Length: 1;Transfer-Encoding: chunked;;0;;
          400 | GET /quick HTTP/1.0;Connection: keep-alive;Transfer-Encoding: chunked;;0;;
          400 | GET /quick HTTP/1.1;Host: a;Transfer-Encoding: chunked, gzip;;0;;
          501 | GET /quick HTTP/1.1;Host: a;Transfer-Encoding: gzip;;
          501 | GET /quick HTTP/1.1;Host: a;Transfer-Encoding: identity;;
          501 | GET /quick HTTP/1.1;Host: a;Transfer-Encoding: gzip, chunked;;0;;
          501 | GET /quick HTTP/1.1;Host: a;Transfer-Encoding: gzip;Transfer-Encoding: chunked;;0;;
          505 | GET /quick HTTP/3.0;Host: a;;
          """)
  void ambiguousRequestEndsTheConnection(int status, String request) {
    write(request + "GET /quick HTTP/1.1;Host: a;;");
    assertThat(received()).startsWith("HTTP/1.1 " + status).doesNotContain("200 OK");
    assertThat(quick).isZero();
    assertThat(client.isOpen()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /quick HTTP/1.0;;",
        "GET /quick HTTP/1.1;Host: ;;",
        "GET /quick HTTP/1.1;Host: [fe80::1%25a]:1;;",
        "GET /quick HTTP/1.1;Host: shop_1;Transfer-Encoding: Chunked;;0;;"
      })
  void unusualRequestIsServed(String request) {
    write(request);
    assertThat(received()).startsWith("HTTP/1.1 200").endsWith("quick");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Expect: 100-continue;"})
  void headGetsOnlyTheHeaders(String header) {
    write("HEAD /quick HTTP/1.1;Host: a;" + header + ";GET /quick HTTP/1.1;Host: a;;");
    assertThat(received())
        .containsSubsequence("200 OK", "content-length: 5", "\r\n\r\nHTTP/1.1 200 OK")
        .containsOnlyOnce("quick")
        .endsWith("quick");
  }

  @Test
  void manyRequestsAtOnceAreAnswered() {
    send("/quick ".repeat(2_000).strip().split(" "));
    assertThat(quick).isEqualTo(2_000);
    client.releaseOutbound();
  }
}
