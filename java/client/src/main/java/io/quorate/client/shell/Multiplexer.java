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

/// Sends the frequent small puts and gets of a connection on one shared gRPC stream. With a stream
/// for each call, the streams would take most of the CPU time that these calls cost.
///
/// The stream opens when calls are frequent, and carries them once the node has confirmed that no
/// proxy is in between. So etcd and proxies get plain calls. A proxy would apply its limits for one
/// request to the whole stream, and the client would discover these limits only by losing the
/// writes that are open when the proxy cuts the stream.
final class Multiplexer {
  /// The shared stream opens after this many small calls within a [#PERIOD].
  private static final int FREQUENT = 8;

  /// The period in which calls are counted. The shared stream ends after a period without a call.
  private static final long PERIOD = Loop.SECOND;

  /// The size limit of a message on the shared stream. A larger message gets a stream of its own,
  /// so that small messages do not wait behind it.
  private static final int MAX_BYTES = 32 << 10;

  /// How long no shared stream is opened after one has failed, or has carried a response larger
  /// than [#MAX_BYTES].
  private static final long PAUSE = 10 * Loop.SECOND;

  /// Opens plain gRPC calls, each on a stream of its own.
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

  // The numbers of open writes that have a stream of their own (plain), and of open puts on the
  // shared stream. HTTP/2 interleaves the streams of a connection, so the two kinds are never open
  // at the same time. This keeps the writes in order.
  private int plainWrites;
  private int multiplexedPuts;

  /// The writes that need a stream of their own, and are held back until the earlier puts on the
  /// shared stream have ended.
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();

  /// The time until which small puts bypass the shared stream, because a write has recently needed
  /// a stream of its own. This way, a workload that mixes small puts with other writes seldom has
  /// to wait for the shared stream to drain.
  private long mixedUntil = Long.MIN_VALUE;

  Multiplexer(Streams streams, Loop loop) {
    this.streams = streams;
    this.loop = loop;
  }

  /// Opens a call, as [Transport.Connection#open] does. A unary call of the KV service may use the
  /// shared stream, and any other call gets its own.
  <Q, A> Sender<Q> open(
      MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
    return KVGrpc.SERVICE_NAME.equals(method.getServiceName())
            && method.getType() == MethodDescriptor.MethodType.UNARY
        ? new KeyValueCall<>(method, metadata, receiver)
        : streams.open(method, metadata, receiver);
  }

  /// Ends the shared stream once its calls are answered. No other shared stream is opened
  /// afterwards.
  void close() {
    pauseEnd = Long.MAX_VALUE;
    if (shared != null) {
      shared.retire();
    }
  }

  /// Returns the shared stream for the next small call, or null if that call needs a stream of its
  /// own.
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

  /// Wraps a small put, or a small get of one key, for the shared stream. Returns null for any
  /// other request.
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

  /// A unary call of the KV service. Its request decides whether it uses the shared stream or a
  /// stream of its own.
  private final class KeyValueCall<Q, A> implements Sender<Q>, Receiver<A> {
    private final MethodDescriptor<Q, A> method;
    private final Map<String, String> metadata;
    private final Receiver<A> receiver;

    private Runnable cancellation = () -> {};
    private boolean isWrite;
    private boolean isPlain;
    private @Nullable Sender<Q> plain;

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
      this.plain = plain;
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

    @Override
    public boolean isSending() {
      return plain != null && plain.isSending();
    }

    @Override
    public void onProgress() {
      receiver.onProgress();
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

    @SuppressWarnings("unchecked") // the response has the type that matches the request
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

  /// The shared stream, with the calls that are open on it.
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

    /// Sends the request of a call on the shared stream.
    ///
    /// @return an action that cancels the call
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

    /// Tells all open calls of a large response, because it belongs to one of them, and the others
    /// wait behind it.
    @Override
    public void onProgress() {
      calls.values().forEach(Receiver::onProgress);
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

    /// Fails the open calls when the shared stream ends. They do not simply inherit the stream's
    /// status, because they may have taken effect.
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
