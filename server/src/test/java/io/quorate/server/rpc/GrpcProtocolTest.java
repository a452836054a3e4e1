package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Prices;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests clients that bend gRPC's protocol, and what the node learns about a caller.
@ParameterizedClass(name = "{0} client loops")
@ValueSource(ints = {0, 2})
class GrpcProtocolTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String SNAPSHOT = "etcdserverpb.Maintenance/Snapshot";
  private static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";
  private static final String WATCH = "etcdserverpb.Watch/Watch";

  private final TestLoops loops;
  private final boolean hasClientLoops;
  private final LinkedBlockingQueue<Rpc.Metadata> served = new LinkedBlockingQueue<>();
  private final CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
  private final Metadata headers = new Metadata();
  private final CompletableFuture<LateReader> lateReader = new CompletableFuture<>();
  private final List<String> lateEvents = new CopyOnWriteArrayList<>();
  private CallOptions options = CallOptions.DEFAULT;
  private AccountTree accounts;
  private ClientPort port;
  private ManagedChannel channel;

  /// Each method refuses a call that names a group, and repeats the name.
  private RpcMethods methods() {
    var rpcs = new RpcMethods();
    rpcs.unary()
        .put(
            PUT,
            (metadata, request, reply) -> {
              served.add(metadata);
              if (metadata.group() == null) {
                reply.complete(Bytes.EMPTY);
              } else {
                reply.fail(
                    RpcError.of(
                        Failure.GROUP_NOT_FOUND,
                        "no group " + metadata.group() + ": see the list"));
              }
            });
    for (var name : List.of(SNAPSHOT, WATCH)) {
      rpcs.streams()
          .put(
              name,
              (metadata, responses) -> {
                responses.requestNext();
                if (metadata.group() != null) {
                  responses.fail(
                      RpcError.of(
                          Failure.GROUP_NOT_FOUND,
                          "no group " + metadata.group() + ": see the list"));
                }
                return IgnoredRequests.INSTANCE;
              });
    }
    rpcs.streams().put(KEEP_ALIVE, (_, responses) -> new LateReader(responses));
    return rpcs;
  }

  /// A stream handler that asks for requests only after they have arrived, as a stream does whose
  /// check was delayed.
  private final class LateReader implements StreamRpc.Requests {
    private final StreamRpc.Responses responses;
    private boolean isAsking;

    LateReader(StreamRpc.Responses responses) {
      this.responses = responses;
      lateReader.complete(this);
    }

    void ask() {
      isAsking = true;
      responses.requestNext();
      isAsking = false;
    }

    private void note(String event) {
      lateEvents.add(isAsking ? event + " within requestNext" : event);
    }

    @Override
    public void onRequest(Bytes request) {
      note("request of " + request.length());
      ask();
    }

    @Override
    public void onEnd() {
      note("end");
      responses.complete();
    }

    @Override
    public void onCancel() {
      note("cancel");
    }

    @Override
    public void onReady() {}
  }

  @Test
  void streamGetsNoEventWhileItAsksForARequest() throws Exception {
    var stream = new Call(KEEP_ALIVE, 1, 2);
    stream.call.halfClose();
    var reader = lateReader.get(PATIENCE_SECONDS, SECONDS);
    new Call(PUT, 1).finish(); // on the same connection, so the stream's requests have arrived
    loops.node().execute(reader::ask);

    assertThat(stream.end.get(PATIENCE_SECONDS, SECONDS).getCode()).isEqualTo(Status.Code.OK);
    assertThat(lateEvents).containsExactly("request of 1", "request of 2", "end");
  }

  /// gRPC writes to the socket in a task of its own, so each task of a stream costs a system call.
  @Test
  void bufferedRequestsShareTheirTasks() throws Exception {
    var stream = new Call(KEEP_ALIVE, new int[640]);
    stream.call.halfClose();
    var reader = lateReader.get(PATIENCE_SECONDS, SECONDS);
    new Call(PUT, 1).finish();
    loops.node().execute(reader::ask);
    loops.node().execute(this::noteOtherTasks);
    assertThat(stream.end.get(PATIENCE_SECONDS, SECONDS).getCode()).isEqualTo(Status.Code.OK);
    assertThat(lateEvents).filteredOn("request of 0"::equals).hasSize(640);
    if (!hasClientLoops) { // a client loop passes the requests on one by one
      assertThat(lateEvents).filteredOn("other task"::equals).hasSizeBetween(5, 20);
    }
  }

  private void noteOtherTasks() {
    if (!lateEvents.contains("end")) {
      lateEvents.add("other task");
      loops.node().execute(this::noteOtherTasks);
    }
  }

  GrpcProtocolTest(int clientLoops) {
    hasClientLoops = clientLoops > 0;
    loops = TestLoops.withClientLoops(clientLoops);
  }

  @BeforeEach
  void open() throws Exception {
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    accounts = loops.accounts(5 * MEBIBYTE);
    var services =
        new RpcServices(
            methods(), new RpcCounters(), Runnable::run, loops.clients(), accounts, true);
    port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(
                MEBIBYTE,
                100,
                new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20))),
            new ClientPort.Parts(
                loops.clients().group(), loops.listeners(accounts), services, List::of));
    port.start();
    channel =
        NettyChannelBuilder.forAddress(at).usePlaintext().compressorRegistry(compressors).build();
  }

  @AfterEach
  void close() throws Exception {
    channel.shutdownNow();
    port.stop();
    loops.end();
  }

  /// A call that may send any number of messages.
  private final class Call extends ClientCall.Listener<Bytes> {
    final CompletableFuture<Metadata> responseHeaders = new CompletableFuture<>();
    final CompletableFuture<Status> end = new CompletableFuture<>();
    final ClientCall<Bytes, Bytes> call;
    final Metadata trailers = new Metadata();

    Call(String method, int... messageSizes) {
      call =
          channel.newCall(
              MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .setFullMethodName(method)
                  .build(),
              options);
      var copy = new Metadata();
      copy.merge(headers);
      call.start(this, copy);
      call.request(1);
      for (int size : messageSizes) {
        call.sendMessage(Bytes.of(new byte[size]));
      }
    }

    Status finish() throws Exception {
      call.halfClose();
      return end.get(PATIENCE_SECONDS, SECONDS);
    }

    @Override
    public void onHeaders(Metadata received) {
      responseHeaders.complete(received);
    }

    @Override
    public void onClose(Status status, Metadata received) {
      trailers.merge(received);
      end.complete(status);
    }
  }

  @Test
  void knownErrorHasItsNameInTheTrailers() throws Exception {
    header(Headers.GROUP, "orders");
    for (var method : List.of(PUT, SNAPSHOT, WATCH)) {
      var call = new Call(method, 1);
      assertThat(call.finish().getCode()).isEqualTo(Status.Code.NOT_FOUND);
      assertThat(call.trailers.get(MetadataKeys.named("quorate-error")))
          .isEqualTo("GROUP_NOT_FOUND");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {Headers.SESSION, "quorate-sesion", "quorate-groups", Headers.STALENESS})
  void malformedOrUnknownMetadataHaveANameToo(String key) throws Exception {
    header(key, "nonsense");
    for (var method : List.of(PUT, SNAPSHOT, WATCH)) {
      var call = new Call(method, 1);
      assertThat(call.finish().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      assertThat(call.trailers.get(MetadataKeys.named("quorate-error")))
          .isEqualTo("INVALID_METADATA");
    }
  }

  private void header(String name, String value) {
    headers.put(MetadataKeys.named(name), value);
  }

  /// Compresses requests, and sends at most this many of the compressed bytes.
  private void useGzip(int sentBytes) {
    options = options.withCompression("gzip");
    compressors.register(
        new Compressor() {
          @Override
          public String getMessageEncoding() {
            return "gzip";
          }

          @Override
          public OutputStream compress(OutputStream wire) throws IOException {
            return new GZIPOutputStream(
                new ByteArrayOutputStream() {
                  @Override
                  public void close() throws IOException {
                    wire.write(Arrays.copyOf(buf, Math.min(count, sentBytes)));
                  }
                });
          }
        });
  }

  @Test
  void completeMessagesOfOpenCallsCountAgainstTheLimit() throws Exception {
    var calls = new ArrayList<Call>();
    for (int i = 0; i < 4; i++) {
      calls.add(new Call(PUT, MEBIBYTE));
      new Call(PUT, MEBIBYTE / 2).finish(); // lets the message above arrive completely
    }
    var first =
        CompletableFuture.anyOf(
            calls.stream().map(call -> call.end).toArray(CompletableFuture<?>[]::new));
    assertThat(((Status) first.get(PATIENCE_SECONDS, SECONDS)).getCode())
        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

    for (var call : calls) {
      call.finish();
    }
    while (loops.node().submit(accounts::bytes).get() > Prices.CONNECTION_BYTES) {
      Thread.sleep(10);
    }
  }

  @Test
  void gzipIsRead() throws Exception {
    useGzip(Integer.MAX_VALUE);
    assertThat(new Call(PUT, MEBIBYTE).finish().getCode()).isEqualTo(Status.Code.OK);
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT, WATCH})
  void oversizedGzipExhaustsResources(String method) throws Exception {
    useGzip(Integer.MAX_VALUE);
    assertThat(new Call(method, 2 * MEBIBYTE).finish().getCode())
        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 20})
  void truncatedGzipIsAnInternalError(int sentBytes) throws Exception {
    useGzip(sentBytes);
    for (var method : List.of(PUT, WATCH)) {
      var status = new Call(method, MEBIBYTE).finish();
      assertThat(status.getCode()).isEqualTo(Status.Code.INTERNAL);
      assertThat(status.getDescription()).contains("cannot read the message");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT, SNAPSHOT})
  void missingRequestIsAnInternalError(String method) throws Exception {
    var status = new Call(method).finish();
    assertThat(status.getCode()).isEqualTo(Status.Code.INTERNAL);
    assertThat(status.getDescription()).contains("no request message");
  }

  @Test
  void secondMessageOfAUnaryCallIsRefused() throws Exception {
    var status = new Call(PUT, 1, 1).finish();
    assertThat(status.getCode()).isEqualTo(Status.Code.INTERNAL);
    assertThat(status.getDescription()).contains("only one request message");
    assertThat(served).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "5", "5s", "-5S", "1234567890S"})
  void malformedTimeoutGetsAStatus(String timeout) throws Exception {
    header(Headers.TIMEOUT, timeout);
    for (var method : List.of(PUT, WATCH)) {
      var status = new Call(method, 1).finish();
      assertThat(status.getCode()).isEqualTo(Status.Code.INTERNAL);
      assertThat(status.getDescription()).endsWith("malformed grpc-timeout: " + timeout);
    }
    assertThat(served).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT, WATCH})
  void echoedTextIsCut(String method) throws Exception {
    header(Headers.GROUP, "%".repeat(20_000));
    var status = new Call(method, 1).finish();
    assertThat(status.getCode()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(status.getDescription()).startsWith("no group %").endsWith("%: see the list");
  }

  @ParameterizedTest
  @ValueSource(strings = {"token", "authorization"})
  void nodeGetsTheFirstTokenAndTheAddress(String key) throws Exception {
    header(key, "first");
    header(key, "second");
    new Call(PUT, 1).finish();
    var address = InetAddress.getLoopbackAddress().getHostAddress();
    assertThat(served.remove().credentials()).isEqualTo(new Credentials("first", null, address));
  }

  @ParameterizedTest
  @ValueSource(strings = {SNAPSHOT, WATCH})
  void refusedStreamSendsOnlyTrailers(String method) throws Exception {
    header(Headers.GROUP, "gone");
    var call = new Call(method, 1);
    assertThat(call.finish().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(call.responseHeaders).isNotDone();
  }

  @Test
  void acceptedStreamSendsHeadersBeforeTheFirstRequest() {
    assertThat(new Call(WATCH).responseHeaders).succeedsWithin(PATIENCE_SECONDS, SECONDS);
  }
}
