package io.quorate.server.rpc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.CallResponse;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.services.rpc.Entry;
import io.quorate.services.rpc.RpcError;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves one stream of `quorate.v1.Calls/Multiplex`, on the node loop. Each of its calls reaches
/// the same handler as a call with a stream of its own.
final class MultiplexedCalls extends ServerCall.Listener<InputStream> {
  private static final int MAX_REQUEST_BYTES = 64 << 10;

  /// No further request is read while this many bytes of responses wait for the client.
  private static final int WINDOW_BYTES = 64 << 10;

  /// Starts the unary call that a request of the multiplexed stream carries.
  interface Starter {
    /// Starts the call that a request of the multiplexed stream carries.
    ///
    /// @return null if this node has no such call
    @Nullable UnaryCall start(MultiplexRequest request, ServerCall<InputStream, Response> call);
  }

  private final ServerCall<InputStream, Response> stream;
  private final Starter starter;
  private final Charge charge;

  /// The calls without an answer, by id.
  private final Map<Long, UnaryCall> open = new HashMap<>();

  /// The calls whose answers were sent on the stream, but may still be buffered because the client
  /// has not read them.
  private final List<UnaryCall> unread = new ArrayList<>();

  private long lastId;
  private boolean isPaused;
  private boolean hasLastRequest;
  private boolean isOver;

  MultiplexedCalls(
      ServerCall<InputStream, Response> stream,
      Function<Runnable, Charge> openCharge,
      Starter starter) {
    this.charge = openCharge.apply(() -> end(Statuses.of(RpcError.of(Failure.EVICTED))));
    charge.add(WINDOW_BYTES);
    this.stream = stream;
    this.starter = starter;
  }

  /// Takes calls once the stream has room and its turn.
  void open(Entry entry, CallHead head) {
    if (head.metadata().hasValue()) {
      entry.identify(charge, head.metadata().getValue());
    }
    entry.admit(
        charge,
        Prices.STREAM_BYTES + WINDOW_BYTES,
        () -> confirm(head.caller().isDirect()),
        why -> end(Statuses.of(why)));
  }

  /// @param isDirect whether Quorate's client has connected without a proxy; see
  ///   [CallOrigin#isDirect]
  private void confirm(boolean isDirect) {
    if (isOver) {
      return;
    }
    stream.setOnReadyThreshold(WINDOW_BYTES);
    stream.sendHeaders(new Metadata());
    var confirmation = CallResponse.newBuilder().setDirect(isDirect).build();
    stream.sendMessage(Response.of(Bytes.of(confirmation.toByteArray())));
    stream.request(1);
  }

  @Override
  public void onMessage(InputStream message) {
    if (isOver) {
      return;
    }
    try {
      var bytes = BytesMarshaller.INSTANCE.parse(message);
      if (bytes.length() > MAX_REQUEST_BYTES) {
        throw new MalformedException(
            "a request has more than %s bytes".formatted(MAX_REQUEST_BYTES));
      }
      take(MultiplexRequest.read(bytes));
    } catch (MalformedException e) {
      end(Statuses.of(Status.Code.INVALID_ARGUMENT.value(), "quorate: " + e.getMessage()));
    } catch (StatusRuntimeException e) {
      end(e.getStatus());
    }
    isPaused = true;
    onReady();
  }

  private void take(MultiplexRequest request) throws MalformedException {
    if (request.field() == 0) {
      var cancelled = open.remove(request.id());
      if (cancelled != null) {
        cancelled.onCancel();
      }
      return;
    } else if (Long.compareUnsigned(request.id(), lastId) <= 0) {
      throw new MalformedException("the ids of calls must rise, from 1 on");
    } else if (open.size() >= WriteLimits.MAX_MULTIPLEXED_CALLS) {
      throw new MalformedException(
          "at most %s calls may be open".formatted(WriteLimits.MAX_MULTIPLEXED_CALLS));
    }
    lastId = request.id();
    var answer = new Answer(request.id(), request.field());
    var call = starter.start(request, answer);
    if (call == null) {
      answer.close(
          Status.UNIMPLEMENTED.withDescription(Failure.UNKNOWN_METHOD.text()), new Metadata());
    } else {
      open.put(request.id(), call);
      call.onMessage(BytesMarshaller.INSTANCE.stream(request.call()));
      call.onHalfClose();
    }
  }

  @Override
  public void onReady() {
    if (isOver || !stream.isReady()) {
      return;
    }
    releaseUnread();
    if (isPaused) {
      isPaused = false;
      stream.request(1);
    }
  }

  private void releaseUnread() {
    unread.forEach(UnaryCall::onComplete);
    unread.clear();
  }

  @Override
  public void onHalfClose() {
    hasLastRequest = true;
    endIfAnswered();
  }

  private void endIfAnswered() {
    if (hasLastRequest && open.isEmpty()) {
      end(Status.OK);
    }
  }

  /// Ends the stream. Its open calls fail with the same status, because that is what their client
  /// sees.
  void end(Status status) {
    if (!isOver) {
      endOpen(call -> call.abandon(status.getCode()));
      stream.close(status, new Metadata());
    }
  }

  private void endOpen(Consumer<UnaryCall> end) {
    isOver = true;
    var ended = List.copyOf(open.values());
    open.clear();
    ended.forEach(end);
  }

  @Override
  public void onCancel() {
    endOpen(UnaryCall::onCancel);
    onComplete();
  }

  @Override
  public void onComplete() {
    releaseUnread();
    charge.release();
  }

  /// Takes the place of a gRPC call for one multiplexed call, and sends that call's result as one
  /// response on the shared stream.
  private final class Answer extends ImitatedCall {
    private final long id;

    /// The number of the protobuf field that holds this call in the stream's request, which depends
    /// on the method. The response uses the same field number.
    private final int field;

    private @Nullable Response response;

    Answer(long id, int field) {
      super(stream.getMethodDescriptor());
      this.id = id;
      this.field = field;
    }

    @Override
    protected void onDemand() {}

    @Override
    protected boolean hasRoom() {
      return true;
    }

    @Override
    protected void send(Response message) {
      response = message;
    }

    @Override
    protected void onClose(Status status, Metadata trailers) {
      if (isOver) {
        return;
      }
      stream.sendMessage(encoded(status, trailers));
      var call = open.remove(id);
      if (call != null && stream.isReady()) {
        call.onComplete();
      } else if (call != null) {
        unread.add(call);
      }
      endIfAnswered();
    }

    private Response encoded(Status status, Metadata trailers) {
      var texts = new ArrayList<Bytes>();
      for (var name : trailers.keys()) {
        texts.add(Bytes.utf8(name));
        texts.add(Bytes.utf8(requireNonNull(trailers.get(MetadataKeys.named(name)))));
      }
      var message = Bytes.utf8(requireNonNullElse(status.getDescription(), ""));
      int code = status.getCode().value();
      long size =
          (long) ProtoWriter.sizeOfNumber(id)
              + ProtoWriter.sizeOfNumber(code)
              + ProtoWriter.sizeOfBytes(message);
      for (var text : texts) {
        size += ProtoWriter.sizeOfMessage(text.length());
      }
      if (response != null) {
        size += ProtoWriter.sizeOfMessage(response.length()) - response.body().length();
      }
      var out = new ProtoWriter((int) size);
      out.number(CallResponse.ID_FIELD_NUMBER, id);
      texts.forEach(text -> out.message(CallResponse.METADATA_FIELD_NUMBER, text));
      out.number(CallResponse.CODE_FIELD_NUMBER, code);
      out.bytes(CallResponse.MESSAGE_FIELD_NUMBER, message);
      if (response == null) {
        return Response.of(out.done());
      }
      out.begin(field, response.length());
      out.raw(response.head());
      return new Response(out.done(), response.body());
    }

    @Override
    public boolean isCancelled() {
      return isOver;
    }
  }
}
