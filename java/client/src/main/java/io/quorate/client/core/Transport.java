package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The port for the network. All events come on the [Loop], never within a call of this port.
public interface Transport {
  /// A key that the transport adds to the response metadata of a failed call: the other side has
  /// retired the connection, and has certainly not processed this call.
  String UNPROCESSED = "quorate-unprocessed";

  /// Makes one attempt to connect.
  ///
  /// @param address host and port, after `https://` for TLS
  /// @param onFailure receives `UNAUTHENTICATED` if the two sides disagree about TLS
  Connection connect(String address, Runnable onReady, Consumer<CallError> onFailure);

  /// A connection to one node. It never reconnects.
  interface Connection {
    /// Whether it is established and not known to be broken.
    boolean isReady();

    <Q, A> Sender<Q> open(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver);

    /// Closes it as soon as its calls have ended.
    void close();
  }

  /// The client's side of a gRPC call.
  interface Sender<Q> {
    void send(Q request);

    /// No further request follows.
    void halfClose();

    /// Allows one more response.
    void requestNext();

    void cancel();
  }

  /// Receives the node's side of a gRPC call.
  interface Receiver<A> {
    void onResponse(A response);

    /// @param metadata returns a value of the response metadata; null if the node has set none
    void onClose(Status status, Function<String, @Nullable String> metadata);
  }
}
