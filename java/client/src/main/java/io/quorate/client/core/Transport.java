package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The interface through which the core reaches the network. All events come on the [Loop], never
/// within a call of this port.
public interface Transport {
  /// A key that the transport adds to the response metadata of a failed call. It means that the
  /// other side has retired the connection, and has certainly not processed this call.
  String UNPROCESSED = "quorate-unprocessed";

  /// A request above this size is *large*: it may need a notable time on a narrow link.
  int LARGE_BYTES = 32 << 10;

  /// Makes one attempt to connect.
  ///
  /// @param address host and port, after `https://` for TLS
  /// @param onFailure receives `UNAUTHENTICATED` if the two sides disagree about TLS
  Connection connect(String address, Runnable onReady, Consumer<CallError> onFailure);

  /// Names an address in an error. The name includes a proxy through which the address is reached.
  default String describe(String address) {
    return address;
  }

  /// A connection to one node. It never reconnects.
  interface Connection {
    /// Whether the connection is established and not known to be broken.
    boolean isReady();

    <Q, A> Sender<Q> open(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver);

    /// Asks the other side for a sign of life, which needs neither a login nor a quorum.
    ///
    /// @return an action after which `onAnswer` is not called any more
    Runnable ping(Runnable onAnswer);

    /// Closes the connection as soon as its calls have ended.
    void close();
  }

  /// The client's side of a gRPC call.
  interface Sender<Q> {
    void send(Q request);

    /// Whether a part of a large request still waits in this process, because the link is narrow or
    /// the node has no room for it yet.
    default boolean isSending() {
      return false;
    }

    /// Tells the node that no further request follows.
    void halfClose();

    /// Allows the transport to deliver one more response.
    void requestNext();

    void cancel();
  }

  /// Receives the node's side of a gRPC call.
  interface Receiver<A> {
    void onResponse(A response);

    /// Called when a further part of a long response has arrived.
    default void onProgress() {}

    /// Called when the gRPC call has ended.
    ///
    /// @param metadata returns a value of the response metadata; null if the node has set none
    void onClose(Status status, Function<String, @Nullable String> metadata);
  }
}
