package io.quorate.node.calls;

import io.quorate.base.Bytes;
import java.util.List;

/// One end of a call between two nodes. Its messages arrive in order and at most once. None is
/// missing before the last one that arrives.
public interface Call {
  /// Takes the events of a call, never from within a method of [Call].
  interface Receiver {
    void onMessage(Bytes message);

    /// The other end has closed the call, or the connection has broken or fallen silent. Any of the
    /// sent messages may have arrived.
    void onClosed();
  }

  /// Queues a message of any size. It is dropped if the call is closed.
  void send(Bytes message);

  /// Queues one message that consists of several parts, and does not copy large ones.
  ///
  /// @param sent runs when the message no longer waits, even if it is dropped. It must not use the
  ///   call
  void send(List<Bytes> parts, Runnable sent);

  /// The node at the other end.
  long peer();

  /// Ends the call after the queued messages. The receiver gets no further event.
  void close();

  /// The bytes that wait on the connection, for all its calls. The sender has to bound them.
  long backlogBytes();
}
