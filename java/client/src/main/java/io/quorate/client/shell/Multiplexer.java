package io.quorate.client.shell;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.CallRequest;
import io.quorate.api.quorate.CallResponse;
import io.quorate.api.quorate.CallsGrpc;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Transport;
import io.quorate.client.core.Transport.Receiver;
import io.quorate.client.core.Transport.Sender;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends the frequent small puts and gets of a connection on one stream. A stream for each call
/// would take most of the CPU time that such a call costs.
///
/// The stream opens when calls are frequent, and carries them once the node has confirmed that no
/// proxy is in between. So etcd and proxies get plain calls. A proxy would apply its limits for one
/// request to the whole stream, and the client would discover these limits only by losing the
/// writes that are open when the proxy cuts the stream.
final class Multiplexer {
  /// The stream opens after this many small calls within a [#PERIOD].
  private static final int FREQUENT = 8;

  /// The period in which calls are counted. The stream ends after a period without a call.
  private static final long PERIOD = Loop.SECOND;

  /// A larger message gets a stream of its own, so that the others do not wait for it.
  private static final int MAX_BYTES = 32 << 10;

  /// After a failure, or a response above [#MAX_BYTES], no shared stream opens for this time.
  private static final long PAUSE = 10 * Loop.SECOND;

  /// Opens plain calls.
  interface Streams {
    <Q, A> Sender<Q> open(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver);
  }

  private final Streams streams;
  private final Loop loop;
  private @Nullable Shared shared;
  private long periodEnd = Long.MIN_VALUE;
  private int callsInPeriod;
  private long pauseEnd = Long.MIN_VALUE;

  // The number of open writes that have a stream of their own. HTTP/2 interleaves the streams of a
  // connection, so multiplexed and plain writes are never open at the same time, which keeps them
  // in order.
  private int plainWrites;
  private int multiplexedPuts;

  /// The plain writes that wait for the multiplexed puts before them.
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();

  /// Until this time, puts use plain calls too. So a mixture of puts and other writes seldom has to
  /// wait.
  private long mixedUntil = Long.MIN_VALUE;

  Multiplexer(Streams streams, Loop loop) {
    this.streams = streams;
    this.loop = loop;
  }

  /// See [Transport.Connection#open].
  <Q, A> Sender<Q> open(
      MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
    return KVGrpc.SERVICE_NAME.equals(method.getServiceName())
            && method.getType() == MethodDescriptor.MethodType.UNARY
        ? new KeyValueCall<>(method, metadata, receiver)
        : streams.open(method, metadata, receiver);
  }

  /// Ends the stream once its calls are answered, and opens no other.
  void close() {
    pauseEnd = Long.MAX_VALUE;
    if (shared != null) {
      shared.retire();
    }
  }

  /// The stream for the next small call; null if that needs its own.
  private @Nullable Shared sharedStream() {
    if (shared == null) {
      long now = loop.nanos();
      if (now >= periodEnd) {
        periodEnd = now + PERIOD;
        callsInPeriod = 0;
      }
      if (++callsInPeriod >= FREQUENT && now >= pauseEnd) {
        shared = new Shared();
      }
      return null;
    }
    shared.isUsed = true;
    return shared.isConfirmed && shared.calls.size() < WriteLimits.MAX_MULTIPLEXED_CALLS
        ? shared
        : null;
  }

  private void pause(long nanos) {
    pauseEnd = Math.max(pauseEnd, loop.nanos() + nanos);
  }

  /// Null unless the request is a small put, or a get of one key.
  private static CallRequest.@Nullable Builder wrapped(Object request) {
    if (request instanceof PutRequest put && put.getSerializedSize() <= MAX_BYTES) {
      return CallRequest.newBuilder().setPut(put);
    } else if (request instanceof RangeRequest get
        && get.getRangeEnd().isEmpty()
        && get.getSerializedSize() <= MAX_BYTES) {
      return CallRequest.newBuilder().setRange(get);
    }
    return null;
  }

  /// A unary call that chooses its stream by its request.
  private final class KeyValueCall<Q, A> implements Sender<Q>, Receiver<A> {
    private final MethodDescriptor<Q, A> method;
    private final Map<String, String> metadata;
    private final Receiver<A> receiver;

    private Runnable cancellation = () -> {};
    private boolean isWrite;
    private boolean isPlain;

    KeyValueCall(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
      this.method = method;
      this.metadata = metadata;
      this.receiver = receiver;
    }

    @Override
    public void send(Q request) {
      isWrite = !(request instanceof RangeRequest);
      var wrapped = hasSmallMetadata() ? wrapped(request) : null;
      if (isWrite && wrapped == null) {
        mixedUntil = loop.nanos() + PERIOD;
      }
      boolean mayShare = !isWrite || (plainWrites == 0 && loop.nanos() >= mixedUntil);
      var stream = wrapped != null && mayShare ? sharedStream() : null;
      if (wrapped != null && stream != null) {
        metadata.forEach((name, value) -> wrapped.addMetadata(name).addMetadata(value));
        multiplexedPuts += isWrite ? 1 : 0;
        cancellation = stream.send(wrapped, this);
        return;
      }
      isPlain = true;
      plainWrites += isWrite ? 1 : 0;
      if (isWrite && multiplexedPuts > 0) {
        Runnable sending = () -> sendPlain(request);
        held.add(sending);
        cancellation =
            () -> {
              if (held.remove(sending)) {
                onEnd();
              }
            };
      } else {
        sendPlain(request);
      }
    }

    private boolean hasSmallMetadata() {
      int bytes = 0;
      for (var value : metadata.values()) {
        bytes += value.length();
      }
      return bytes <= MAX_BYTES / 4;
    }

    private void sendPlain(Q request) {
      var plain = streams.open(method, metadata, this);
      cancellation = plain::cancel;
      plain.requestNext();
      plain.send(request);
      plain.halfClose();
    }

    /// Updates the counts of open writes when the call is answered, lost or cancelled.
    void onEnd() {
      if (isWrite && isPlain) {
        plainWrites--;
      } else if (isWrite && --multiplexedPuts == 0) {
        while (!held.isEmpty()) {
          held.remove().run();
        }
      }
    }

    /// Does nothing, because sending the only request has already half-closed the call.
    @Override
    public void halfClose() {}

    /// Does nothing, because the only response is always delivered.
    @Override
    public void requestNext() {}

    @Override
    public void cancel() {
      cancellation.run();
    }

    @Override
    public void onResponse(A response) {
      receiver.onResponse(response);
    }

    @Override
    public void onClose(Status status, Function<String, @Nullable String> trailers) {
      onEnd();
      receiver.onClose(status, trailers);
    }

    @SuppressWarnings("unchecked") // the node answers each kind of request with its own response
    void onAnswer(CallResponse answer) {
      var trailers = new HashMap<String, String>();
      for (int i = 0; i + 1 < answer.getMetadataCount(); i += 2) {
        trailers.put(answer.getMetadata(i), answer.getMetadata(i + 1));
      }
      if (answer.getCode() == 0) {
        onResponse((A) (answer.hasPut() ? answer.getPut() : answer.getRange()));
        onClose(Status.OK, trailers::get);
      } else {
        var status = Status.fromCodeValue(answer.getCode()).withDescription(answer.getMessage());
        onClose(Failures.withReason(status, trailers.get(Headers.REASON)), trailers::get);
      }
    }
  }

  /// One multiplexed stream.
  private final class Shared implements Receiver<CallResponse> {
    private final Sender<CallRequest> sender;
    private final Map<Long, KeyValueCall<?, ?>> calls = new LinkedHashMap<>();
    private Loop.Timer timer;
    private long lastId;
    private boolean isConfirmed;
    private boolean isUsed = true;
    private boolean isRetired;
    private boolean hasEnded;

    Shared() {
      sender = streams.open(CallsGrpc.getMultiplexMethod(), Map.of(), this);
      sender.requestNext();
      timer = loop.after(PERIOD, this::retireIfIdle);
    }

    private void retireIfIdle() {
      if (isUsed) {
        isUsed = false;
        timer = loop.after(PERIOD, this::retireIfIdle);
      } else {
        retire();
      }
    }

    /// @return cancels the call
    Runnable send(CallRequest.Builder request, KeyValueCall<?, ?> call) {
      long id = ++lastId;
      calls.put(id, call);
      sender.send(request.setId(id).build());
      return () -> {
        if (calls.remove(id) != null) {
          sender.send(CallRequest.newBuilder().setId(id).build());
          call.onEnd();
          endIfDone();
        }
      };
    }

    /// Stops using the stream for new calls.
    void retire() {
      if (!isRetired) {
        isRetired = true;
        shared = null;
        timer.cancel();
        endIfDone();
      }
    }

    /// Ends a retired stream once it has no calls. It cancels the stream, because that also works
    /// if the node is silent.
    private void endIfDone() {
      if (isRetired && calls.isEmpty() && !hasEnded) {
        hasEnded = true;
        sender.cancel();
      }
    }

    @Override
    public void onResponse(CallResponse answer) {
      if (!isConfirmed && !answer.getDirect()) {
        close();
        return;
      }
      isConfirmed = true;
      sender.requestNext();
      var call = calls.remove(answer.getId());
      if (answer.getSerializedSize() > MAX_BYTES) {
        pause(PAUSE);
        retire();
      }
      endIfDone();
      if (call != null) {
        call.onAnswer(answer);
      }
    }

    /// Fails the open calls when the stream ends. The stream's status does not apply to them,
    /// because they may have taken effect.
    @Override
    public void onClose(Status status, Function<String, @Nullable String> trailers) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      pause(isConfirmed ? PAUSE : 10 * PAUSE);
      retire();
      var lost = new ArrayList<>(calls.values());
      calls.clear();
      var why =
          status.getCode() == Status.Code.UNAVAILABLE && trailers.apply(Headers.ERROR) == null
              ? status
              : Status.UNAVAILABLE.withDescription(
                  "the stream of the call has ended with " + status.getCode());
      lost.forEach(call -> call.onClose(why, name -> null));
    }
  }
}
