package io.quorate.replica.ports;

import io.quorate.base.WireWriter;
import io.quorate.consensus.ReplicaId;

/// Port that sends messages to other nodes. All messages of one turn to the same node leave in one
/// frame. Messages may be lost, repeated or reordered.
public interface Outbox {
  /// Begins a message. The caller writes its content to the returned writer, then calls [#end()].
  WireWriter begin(ReplicaId to);

  void end();
}
