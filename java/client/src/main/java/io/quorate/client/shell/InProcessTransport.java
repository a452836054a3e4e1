package io.quorate.client.shell;

import com.google.protobuf.MessageLite;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.connection.Headers;
import io.quorate.client.InProcessPort;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Transport;
import java.io.ByteArrayInputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transport that calls nodes in this process directly, and uses another transport for all other
/// nodes.
public final class InProcessTransport implements Transport {
  private final Executor loop;
  private final Function<String, Optional<InProcessPort>> ports;
  private final Transport others;
  private final Set<OpenCall<?, ?>> open = ConcurrentHashMap.newKeySet();

  /// Creates a transport that calls nodes in this process directly, and other nodes through
  /// `others`.
  ///
  /// @param ports finds the node at an address, if it runs in this process
  public InProcessTransport(
      Executor loop, Function<String, Optional<InProcessPort>> ports, Transport others) {
    this.loop = loop;
    this.ports = ports;
    this.others = others;
  }

  @Override
  public Connection connect(String address, Runnable onReady, Consumer<CallError> onFailure) {
    var port = ports.apply(address).filter(InProcessPort::isOpen);
    if (port.isEmpty()) {
      return others.connect(address, onReady, onFailure);
    }
    loop.execute(onReady);
    return new Direct(port.get());
  }

  @Override
  public String describe(String address) {
    return others.describe(address);
  }

  /// Cancels the calls that are still open, as closing a network connection would. Any thread may
  /// call this method.
  public void close() {
    open.forEach(each -> each.call.cancel());
  }

  private final class Direct implements Connection {
    private final InProcessPort port;

    Direct(InProcessPort port) {
      this.port = port;
    }

    @Override
    public boolean isReady() {
      return port.isOpen();
    }

    @Override
    public <Q, A> Sender<Q> open(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
      var call = new OpenCall<>(port, method, metadata, receiver);
      open.add(call);
      return call;
    }

    /// Answers at once, because no network can lose this connection.
    @Override
    public Runnable ping(Runnable onAnswer) {
      var answer = new Promise<Done>();
      answer.handle(done -> onAnswer.run(), cancelled -> {});
      loop.execute(() -> answer.complete(Done.DONE));
      return () -> answer.fail(CallError.INTERRUPTED);
    }

    /// Does nothing, because this connection has no resources but its calls.
    @Override
    public void close() {}
  }

  /// An open call to a node in this process. It buffers the responses until the client's core asks
  /// for them.
  private final class OpenCall<Q, A> implements Sender<Q>, InProcessPort.Listener {
    private final MethodDescriptor<Q, A> method;
    private final Receiver<A> receiver;
    private final InProcessPort.Call call;
    private final Deque<byte[]> responses = new ArrayDeque<>(2);
    private int allowed;

    /// The action that reports the end of the call to the receiver. It runs after the last response
    /// has been delivered.
    private @Nullable Runnable end;

    OpenCall(
        InProcessPort port,
        MethodDescriptor<Q, A> method,
        Map<String, String> metadata,
        Receiver<A> receiver) {
      this.method = method;
      this.receiver = receiver;
      this.call = port.open(method.getFullMethodName(), metadata, this);
    }

    @Override
    public void send(Q request) {
      call.send(((MessageLite) request).toByteArray());
    }

    @Override
    public void halfClose() {
      call.halfClose();
    }

    @Override
    public void requestNext() {
      allowed++;
      if (!responses.isEmpty()) {
        loop.execute(this::deliver);
      }
    }

    @Override
    public void cancel() {
      call.cancel();
    }

    @Override
    public void onResponse(byte[] response) {
      loop.execute(() -> {
        responses.addLast(response);
        deliver();
      });
    }

    @Override
    public void onClose(int code, String text, Map<String, String> trailers) {
      var status =
          code == 0
              ? Status.OK
              : Failures.withReason(
                  Status.fromCodeValue(code).withDescription(text), trailers.get(Headers.REASON));
      loop.execute(() -> {
        open.remove(this);
        end = () -> receiver.onClose(status, trailers::get);
        deliver();
      });
    }

    private void deliver() {
      if (allowed > 0 && !responses.isEmpty()) {
        allowed--;
        var response = responses.removeFirst();
        call.onTaken(response.length);
        receiver.onResponse(method.parseResponse(new Encoded(response)));
      }
      var report = end;
      if (report != null && responses.isEmpty()) {
        end = null;
        report.run();
      }
    }
  }

  /// An input stream over an encoded message. It declares its length, so that gRPC's parser need
  /// not allocate a new buffer for each message.
  private static final class Encoded extends ByteArrayInputStream implements KnownLength {
    Encoded(byte[] bytes) {
      super(bytes);
    }
  }
}
