package io.quorate.server.http;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.timeout.IdleStateEvent;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import io.quorate.server.gateway.Gateway;
import io.quorate.server.rpc.RpcCounters;
import io.quorate.server.rpc.RpcServices;
import io.quorate.server.rpc.TestLoops;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.etcd.request.DrawnRequests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the gateway's use of a connection. The tests play the node.
@ParameterizedClass(name = "{0} client loops")
@ValueSource(ints = {0, 2})
class GatewayConnectionTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final int MAX_REQUEST = MEBIBYTE / 2;
  private static final String LAST_CHUNK = "\r\n0\r\n\r\n";

  private record Unary(Rpc.Metadata metadata, Rpc.Reply reply) {}

  private static final class Stream implements StreamRpc.Requests {
    final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    final Rpc.Metadata metadata;
    final StreamRpc.Responses responses;

    Stream(Rpc.Metadata metadata, StreamRpc.Responses responses) {
      this.metadata = metadata;
      this.responses = responses;
    }

    @Override
    public void onRequest(Bytes request) {
      events.add("request");
    }

    @Override
    public void onEnd() {
      events.add("end");
    }

    @Override
    public void onCancel() {
      events.add("cancel");
    }

    @Override
    public void onReady() {
      events.add("ready");
    }
  }

  private final TestLoops loops;
  private final ChannelGroup connections;
  private final RpcCounters counters = new RpcCounters();
  private final BlockingQueue<Unary> calls = new LinkedBlockingQueue<>();
  private final BlockingQueue<Stream> streams = new LinkedBlockingQueue<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private Gateway gateway;
  private InetSocketAddress address;

  GatewayConnectionTest(int clientLoops) {
    loops = TestLoops.withClientLoops(clientLoops);
    connections = new DefaultChannelGroup(loops.node().next());
  }

  @BeforeEach
  void open() throws Exception {
    Rpc range = (metadata, request, reply) -> calls.add(new Unary(metadata, reply));
    Rpc put = (metadata, request, reply) -> reply.complete(Bytes.EMPTY);
    StreamRpc watch =
        (metadata, responses) -> {
          var stream = new Stream(metadata, responses);
          streams.add(stream);
          responses.requestNext();
          return stream;
        };
    var rpcs =
        new RpcMethods(
            Map.of(
                "etcdserverpb.KV/Range",
                range,
                "etcdserverpb.KV/Put",
                put,
                "v3lockpb.Lock/Lock",
                range),
            Map.of("etcdserverpb.Watch/Watch", watch));
    var accounts = loops.accounts(12 * MEBIBYTE);
    var services = new RpcServices(rpcs, counters, Runnable::run, loops.clients(), accounts, true);
    gateway = new Gateway(services, MAX_REQUEST);
    var pages = new HttpPages(Map.of()).with(gateway);
    var port =
        new HttpPort(
            loops.clients().group(), loops.listeners(accounts), pages, Runnable::run, connections);
    port.listen(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    address = (InetSocketAddress) port.addresses().getFirst();
  }

  @AfterEach
  void close() throws Exception {
    client.shutdownNow();
    for (var socket : sockets) {
      socket.close();
    }
    gateway.close();
    loops.end();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(PATIENCE_SECONDS, SECONDS), "nothing arrived");
  }

  private void onLoop(Runnable task) throws Exception {
    loops.node().submit(task).get(PATIENCE_SECONDS, SECONDS);
  }

  private <T> T ask(Callable<T> question) throws Exception {
    return loops.node().submit(question).get(PATIENCE_SECONDS, SECONDS);
  }

  private Socket send(String text) throws IOException {
    var socket = new Socket(address.getAddress(), address.getPort());
    sockets.add(socket);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return send(socket, text);
  }

  private static Socket send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  private static String head(String path, String... headers) {
    return "POST "
        + path
        + " HTTP/1.1\r\nHost: localhost\r\n"
        + String.join("\r\n", headers)
        + "\r\n\r\n";
  }

  private static String post(String path, String body) {
    return head(path, "Content-Length: " + body.length()) + body;
  }

  private static String chunk(String text) {
    return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
  }

  private static String readUntil(Socket socket, String end) throws IOException {
    var text = new StringBuilder();
    while (text.indexOf(end, text.length() - end.length()) < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("more after %s", text).isNotNegative();
      text.append((char) next);
    }
    return text.toString();
  }

  private URI uri(String scheme, String path) throws Exception {
    return new URI(scheme, null, address.getHostString(), address.getPort(), path, null, null);
  }

  private CompletableFuture<HttpResponse<String>> call(String path, String body, String... headers)
      throws Exception {
    var request =
        HttpRequest.newBuilder(uri("http", path)).POST(HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static Bytes watchResponse(String reason) {
    return Bytes.of(WatchResponse.newBuilder().setCancelReason(reason).build().toByteArray());
  }

  private static Bytes keys(int count) {
    var key = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return Bytes.of(
        RangeResponse.newBuilder()
            .addAllKvs(Collections.nCopies(count, key))
            .build()
            .toByteArray());
  }

  @Test
  void groupHeaderNeedsNoPrefix() throws Exception {
    var _ = call("/v3/kv/range", "", "Quorate-Group", "jobs");
    assertThat(next(calls).metadata.group()).isEqualTo("jobs");
  }

  @Test
  void unknownBinaryKeyOfQuorateIsRefused() throws Exception {
    var response = call("/v3/kv/range", "", "Grpc-Metadata-Quorate-Group-Bin", "eA==");
    assertThat(response.get().body()).contains("unknown metadata", "quorate-group-bin");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bearer", "bearer"})
  void headersBecomeMetadataAndBack(String scheme) throws Exception {
    var response =
        call(
            "/v3/kv/range",
            "",
            "Authorization",
            scheme + " secret",
            "Cookie",
            "token=cookie",
            "Grpc-Metadata-Quorate-Group",
            "jobs",
            "Grpc-Metadata-Trace-Bin",
            "AA==");
    var call = next(calls);
    assertThat(call.metadata.group()).isEqualTo("jobs");
    assertThat(call.metadata.credentials())
        .isEqualTo(new Credentials("secret", null, address.getAddress().getHostAddress()));
    assertThat(ask(counters::unanswered)).isOne();
    onLoop(() -> {
      call.reply.metadata("quorate-reason", "why");
      call.reply.fail(new RpcError(Code.UNAUTHENTICATED, "who \"are\" you"));
    });

    assertThat(response.get().statusCode()).isEqualTo(401);
    assertThat(response.get().body())
        .isEqualTo("{\"code\":16,\"message\":\"who \\\"are\\\" you\"}");
    assertThat(response.get().headers().map())
        .containsEntry("grpc-metadata-quorate-reason", List.of("why"))
        .containsEntry("x-content-type-options", List.of("nosniff"))
        .containsEntry("cache-control", List.of("no-store"))
        .containsKeys("www-authenticate", "content-security-policy");
    assertThat(ask(counters::unanswered)).isZero();
  }

  @Test
  void targetInAbsoluteFormIsServed() throws Exception {
    var socket = send(post("http://localhost/v3/kv/put?a=b", "{}"));
    assertThat(readUntil(socket, "{}")).startsWith("HTTP/1.1 200");
  }

  @Test
  void foreignPageCausesNoCall() throws Exception {
    var origin = "Origin: http://page.test";
    var socket = send(head("/v3/kv/range", origin, "Content-Length: 2") + "{}");
    assertThat(readUntil(socket, "--cors\n")).startsWith("HTTP/1.1 403");
    send(socket, head("/v3/watch", origin, "Upgrade: websocket").replace("POST", "GET"));
    assertThat(readUntil(socket, "--cors\n")).startsWith("HTTP/1.1 403");
    assertThat(ask(counters::methods)).allMatch(method -> method.startedCount() == 0);
  }

  @Test
  void pipelinedCallsKeepTheirOrder() throws Exception {
    var socket =
        send(post("/v3/kv/range", "{}") + post("/v3/kv/put", "x") + post("/v3/kv/put", ""));
    var call = next(calls);
    onLoop(() -> call.reply.complete(keys(1)));
    assertThat(readUntil(socket, "\r\n{}")).containsSubsequence("kvs", "400 Bad", "200 OK");
  }

  @Test
  void clientThatExpectsContinueGetsIt() throws Exception {
    var socket = send(head("/v3/kv/put", "Expect: 100-continue", "Content-Length: 2"));
    assertThat(readUntil(socket, "\r\n\r\n")).startsWith("HTTP/1.1 100");
    assertThat(readUntil(send(socket, "{}"), "{}")).startsWith("HTTP/1.1 200");
  }

  @Test
  void cutBodyCausesNoCall() throws Exception {
    var socket = send(head("/v3/kv/range", "Transfer-Encoding: chunked") + chunk("{}"));
    call("/v3/kv/put", "{}").get(); // the parser's thread has finished the other request
    assertThat(readUntil(send(socket, "zz\r\n"), "request\n")).startsWith("HTTP/1.1 400");
    assertThat(socket.getInputStream().read()).isNegative();
    assertThat(calls).isEmpty();
  }

  @Test
  void largeRequestIsRefusedAndTheConnectionStays() throws Exception {
    for (int length : List.of(3 * MEBIBYTE / 2, 20 * MEBIBYTE)) {
      var socket = send(post("/v3/kv/put", "{\"key\":\"" + "A".repeat(length) + "\"}"));
      assertThat(readUntil(socket, "\"}")).startsWith("HTTP/1.1 429").contains("max-request-bytes");
      assertThat(readUntil(send(socket, post("/v3/kv/put", "")), "{}")).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void incompleteBodiesAreLimited() throws Exception {
    var start = "{\"key\":\"" + "A".repeat(MEBIBYTE);
    for (int i = 0; i < 10; i++) {
      send(head("/v3/kv/range", "Content-Length: " + 2 * MEBIBYTE) + start);
    }
    long end = System.nanoTime() + SECONDS.toNanos(PATIENCE_SECONDS);
    while (System.nanoTime() < end) {
      for (var socket : sockets) {
        if (socket.getInputStream().available() > 0) {
          assertThat(readUntil(socket, "\"}")).contains("429", "too many requests");
          return;
        }
      }
      Thread.sleep(10);
    }
    throw new AssertionError("no request was refused");
  }

  @Test
  void largeResponseIsSentInChunks() throws Exception {
    var response = call("/v3/kv/range", "{}");
    var call = next(calls);
    onLoop(() -> call.reply.complete(keys(100_000)));
    assertThat(response.get().headers().firstValue("transfer-encoding")).hasValue("chunked");
    var keys = String.join(",", Collections.nCopies(100_000, "{\"key\":\"a2V5\"}"));
    assertThat(response.get().body()).isEqualTo("{\"kvs\":[" + keys + "]}");
  }

  @Test
  void waitingCallIsCancelledWhenItsClientHasGone() throws Exception {
    var socket = send(post("/v3/lock/lock", "{}"));
    var cancelled = new CountDownLatch(1);
    var call = next(calls);
    onLoop(() -> call.reply.whenCancelled(cancelled::countDown));
    socket.close();
    assertThat(cancelled.await(PATIENCE_SECONDS, SECONDS)).isTrue();
    assertThat(ask(counters::unanswered)).isZero();
  }

  @Test
  void clientThatEndsItsSideGetsItsResponses() throws Exception {
    var socket = send(post("/v3/kv/put", "{}"));
    readUntil(socket, "{}"); // the first call of a JVM is slow
    send(socket, post("/v3/kv/range", "{}") + post("/v3/kv/put", "{}")).shutdownOutput();
    var call = next(calls);
    var cancelled = new CountDownLatch(1);
    onLoop(() -> call.reply.whenCancelled(cancelled::countDown));
    assertThat(cancelled.await(100, MILLISECONDS)).isFalse();
    onLoop(() -> call.reply.complete(keys(1)));
    assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
        .containsSubsequence("200 OK", "kvs", "200 OK");
  }

  @Test
  void clientThatEndsItsSideLearnsWhyItsLockOrWatchEnds() throws Exception {
    for (var path : List.of("/v3/lock/lock", "/v3/watch")) {
      var socket = send(post(path, "{}"));
      socket.shutdownOutput();
      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
          .startsWith("HTTP/1.1 499")
          .contains("keep it open");
    }
  }

  @Test
  @Tag("slow")
  void longCallIsCancelledAfterItsClientHasEndedItsSide() throws Exception {
    var socket = send(post("/v3/kv/range", "{}"));
    next(calls);
    socket.shutdownOutput();
    assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
        .startsWith("HTTP/1.1 499");
    assertThat(ask(counters::unanswered)).isZero();
  }

  @Test
  void timeoutEndsAStream() throws Exception {
    var response = call("/v3/watch", "{}", "Grpc-Timeout", "50m").get(PATIENCE_SECONDS, SECONDS);
    assertThat(response.statusCode()).isEqualTo(504);
    assertThat(response.body()).startsWith("{\"error\":{\"code\":4,").endsWith("}}\n");
    // The response may overtake the cancellation, which follows a varying number of other events.
    var events = next(streams).events;
    var last = next(events);
    while (List.of("request", "end").contains(last)) {
      last = next(events);
    }
    assertThat(last).isEqualTo("cancel");
  }

  @Test
  void streamRunsInBothDirections() throws Exception {
    var socket = send(head("/v3/watch", "Transfer-Encoding: chunked") + chunk("{}{"));
    var stream = next(streams);
    assertThat(next(stream.events)).isEqualTo("request");
    onLoop(() -> stream.responses.send(watchResponse("a")));
    readUntil(socket, "{\"result\":{\"cancel_reason\":\"a\"}}\n");

    send(socket, chunk("}") + chunk(""));
    onLoop(stream.responses::requestNext);
    assertThat(List.of(next(stream.events), next(stream.events))).containsExactly("request", "end");
    onLoop(() -> stream.responses.fail(new RpcError(Code.UNAVAILABLE, "gone")));
    assertThat(readUntil(socket, LAST_CHUNK)).contains("{\"error\":{\"code\":14,");
    assertThat(readUntil(send(socket, post("/v3/kv/put", "")), "{}")).startsWith("HTTP/1.1 200");
  }

  @Test
  void silenceClosesOnlyConnectionsThatWaitForNothing() throws Exception {
    var unfinished = send(head("/v3/kv/range", "Content-Length: 2", "Expect: 100-continue"));
    readUntil(unfinished, "\r\n\r\n");
    var watching = send(post("/v3/watch", "{}"));
    var stream = next(streams);
    var idle = IdleStateEvent.FIRST_ALL_IDLE_STATE_EVENT;
    // The idle event is fired on each connection's own loop, so that the end of the stream cannot
    // overtake it.
    for (var each : connections) {
      each.eventLoop()
          .submit(() -> each.pipeline().fireUserEventTriggered(idle))
          .get(PATIENCE_SECONDS, SECONDS);
    }
    assertThat(unfinished.getInputStream().read()).isNegative();
    onLoop(stream.responses::complete);
    assertThat(readUntil(watching, "\r\n0\r\n\r\n")).startsWith("HTTP/1.1 200");
  }

  @Test
  void clientThatDoesNotReadPausesTheStream() throws Exception {
    var socket = send(post("/v3/watch", ""));
    var stream = next(streams);
    assertThat(next(stream.events)).isEqualTo("end");
    var response = watchResponse("x".repeat(MEBIBYTE));
    int sent = 0;
    do {
      assertThat(sent++).as("mebibytes sent to a client that does not read").isLessThan(100);
      onLoop(() -> stream.responses.send(response));
      // On a busy host, the stream may become ready after the short wait.
    } while (stream.events.poll(300, MILLISECONDS) != null
        || (ask(stream.responses::isReady) && next(stream.events).equals("ready")));

    socket.getInputStream().skipNBytes((long) sent * MEBIBYTE);
    assertThat(next(stream.events)).isEqualTo("ready");
    socket.close();
    assertThat(next(stream.events)).isEqualTo("cancel");
  }

  @Test
  @Tag("slow")
  void streamThatTakesNoRequestsPausesTheClient() throws Exception {
    var socket = send(head("/v3/watch", "Transfer-Encoding: chunked"));
    var stream = next(streams);
    var requests = chunk("{}".repeat(MEBIBYTE / 2));
    var sender =
        Thread.ofVirtual()
            .start(() -> {
              try {
                for (int i = 0; i < 100; i++) {
                  send(socket, requests);
                }
              } catch (IOException e) {
                // The test has closed the socket.
              }
            });
    assertThat(next(stream.events)).isEqualTo("request");
    sender.join(1_000);
    assertThat(sender.isAlive()).isTrue();
    assertThat(stream.events).isEmpty();
  }

  @Test
  void stopWaitsForAResponseUnderWay() throws Exception {
    var idle = send(post("/v3/kv/put", ""));
    readUntil(idle, "{}");
    var busy = send(post("/v3/kv/range", "{}"));
    var call = next(calls);
    var stop =
        new FutureTask<>(() -> {
          HttpHandler.closeAll(connections, 20_000);
          return true;
        });
    Thread.ofVirtual().start(stop);
    assertThat(idle.getInputStream().read()).isNegative();
    onLoop(() -> call.reply.complete(keys(100_000)));
    assertThat(new String(busy.getInputStream().readAllBytes(), US_ASCII))
        .endsWith("]}" + LAST_CHUNK);
    assertThat(stop.get(PATIENCE_SECONDS, SECONDS)).isTrue();
  }

  /// Collects whole messages, and the close code.
  private static final class Messages implements WebSocket.Listener {
    final BlockingQueue<String> all = new LinkedBlockingQueue<>();
    private final StringBuilder parts = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      parts.append(part);
      if (last) {
        all.add(parts.toString());
        parts.setLength(0);
      }
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      all.add("closed " + code);
      return null;
    }
  }

  @Test
  void webSocketAtAnUnknownPathGetsTheError() throws Exception {
    var messages = new Messages();
    client
        .newWebSocketBuilder()
        .buildAsync(uri("ws", "/v3/wacth"), messages)
        .get(PATIENCE_SECONDS, SECONDS);
    assertThat(next(messages.all)).contains("\"code\":5");
    assertThat(next(messages.all)).isEqualTo("closed 1000");
  }

  @Test
  void webSocketCarriesAStream() throws Exception {
    var messages = new Messages();
    var socket =
        client
            .newWebSocketBuilder()
            .subprotocols("Bearer", "secret")
            .buildAsync(uri("ws", "/v3/watch"), messages)
            .get(PATIENCE_SECONDS, SECONDS);
    assertThat(socket.getSubprotocol()).isEqualTo("Bearer");
    var stream = next(streams);
    assertThat(stream.metadata.credentials().token()).isEqualTo("secret");
    socket.sendText("{", false).get().sendText("}", true).get();
    assertThat(next(stream.events)).isEqualTo("request");
    onLoop(() -> stream.responses.send(watchResponse("a")));
    assertThat(next(messages.all)).isEqualTo("{\"result\":{\"cancel_reason\":\"a\"}}");

    socket.sendClose(WebSocket.NORMAL_CLOSURE, "").get();
    assertThat(next(stream.events)).isEqualTo("cancel");
  }

  @Test
  void webSocketCarriesALargeResponseAsOneMessage() throws Exception {
    var messages = new Messages();
    var socket = client.newWebSocketBuilder().buildAsync(uri("ws", "/v3/kv/range"), messages).get();
    socket.sendText("{}", true).get();
    var call = next(calls);
    onLoop(() -> call.reply.complete(keys(100_000)));
    assertThat(next(messages.all)).startsWith("{\"kvs\":[").endsWith("]}").hasSize(1_500_009);
    assertThat(next(messages.all)).isEqualTo("closed 1000");
  }

  /// `-Dfuzz.rounds=N` runs longer, and `-Dfuzz.seed=N` draws other inputs.
  @Test
  @Tag("slow")
  void damagedRequestsLeaveNoCallBehind() throws Exception {
    var random = new Random(Long.getLong("fuzz.seed", 1));
    var valid =
        List.of(
            post("/v3/kv/put", "{\"key\":\"YQ==\",\"lease\":\"7\"}"),
            head(
                    "/v3/watch",
                    "Transfer-Encoding: chunked",
                    "Grpc-Timeout: 5S",
                    "Grpc-Metadata-A: b")
                + chunk("{\"create_request\":{}}")
                + chunk(""),
            head(
                        "/v3/watch",
                        "Upgrade: websocket",
                        "Sec-WebSocket-Key: a",
                        "Sec-WebSocket-Version: 13")
                    .replace("POST", "GET")
                + "\u0081\u0082\0\0\0\0{}\u0089\u0080\0\0\0\0\u0088\u0080\0\0\0\0");
    for (int round = Integer.getInteger("fuzz.rounds", 1_000); round > 0; round--) {
      var one = valid.get(random.nextInt(valid.size())).getBytes(ISO_8859_1);
      var other = valid.get(random.nextInt(valid.size())).getBytes(ISO_8859_1);
      try (var socket = new Socket(address.getAddress(), address.getPort())) {
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.getOutputStream().write(DrawnRequests.mutated(random, one, other));
        socket.shutdownOutput();
        var answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
        assertThat(answer).doesNotContain("HTTP/1.1 500");
        socket.setSoLinger(true, 0); // frees the port at once
      } catch (SocketException e) {
        // The node may close a connection before it has read everything.
      }
    }
    assertThat(call("/v3/kv/put", "{}").get().statusCode()).isEqualTo(200);
    assertThat(streams).isNotEmpty();
    assertThat(ask(() -> counters.open("Watch") + counters.unanswered())).isZero();
  }
}
