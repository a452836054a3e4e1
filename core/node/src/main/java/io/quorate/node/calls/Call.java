package io.quorate.node.calls;

import io.quorate.base.Bytes;

/// One end of a call between two nodes. Its messages arrive in order and at most once. None is
/// missing before the last one that arrives.
public interface Call {
  /// Takes the events of a call, never from within a method of [Call].
  interface Receiver {
    void onMessage(Bytes message);

    /// The other end has closed the call. Any of the sent messages may have arrived.
    void onClosed();

    /// The connection has broken or fallen silent. The other end may not know that yet.
    default void onBroken() {
      onClosed();
    }
  }

  /// Queues a message of any size. It is dropped if the call is closed.
  void send(Bytes message);

  /// Ends the call after the queued messages. The receiver gets no further event.
  void close();

  /// The bytes that wait on the connection, for all its calls. The sender has to bound them.
  long backlogBytes();
}
