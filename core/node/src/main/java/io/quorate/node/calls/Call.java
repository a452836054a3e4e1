package io.quorate.node.calls;

import io.quorate.base.Bytes;
import java.util.List;

/// One end of a call between two nodes. Its messages arrive in order and at most once. None is
/// missing before the last one that arrives.
public interface Call {
  /// Receives the events of a call. Its methods are never invoked from within a method of [Call].
  interface Receiver {
    void onMessage(Bytes message);

    /// Called when the other end has closed the call, or the connection has broken or fallen
    /// silent. Any of the sent messages may have arrived.
    void onClosed();
  }

  /// Queues a message of any size. It is dropped if the call is closed.
  void send(Bytes message);

  /// Queues one message that consists of several parts, and does not copy large ones.
  ///
  /// @param sent runs when the message leaves the queue, even if it is dropped. The callback must
  ///   not use the call
  void send(List<Bytes> parts, Runnable sent);

  /// Returns the id of the node at the other end of the call.
  long peer();

  /// Ends the call after the queued messages. The receiver gets no further event.
  void close();

  /// Returns the number of bytes that are queued on the connection, for all its calls. The sender
  /// is responsible for limiting this backlog.
  long backlogBytes();
}
