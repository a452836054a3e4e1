package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.Charge;
import io.quorate.store.cluster.directory.Rates;
import io.quorate.store.zookeeper.TreeCommand;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The requests of a ZooKeeper connection that wait to be processed. They stay encoded until then.
final class Inbox {
  private static final int STEP_REQUESTS = 256;
  private static final int STEP_BYTES = 256 << 10;

  /// The size of the waiting requests above which the connection reads no further requests.
  private static final int ROOM_BYTES = 128 << 10;

  /// The estimated heap use of a request, without its bytes.
  private static final int REQUEST_OVERHEAD = 32;

  private final ArrayDeque<Bytes> frames = new ArrayDeque<>(2);
  private final Charge charge;
  private long bytes;

  /// The number of requests at the front of the inbox that were taken for processing earlier, and
  /// were put back unanswered.
  private int putBack;

  private int repeated;

  Inbox(Charge charge) {
    this.charge = charge;
  }

  private void count(long more) {
    bytes += more;
    charge.add(more);
  }

  void add(Bytes frame) {
    frames.addLast(frame);
    count(REQUEST_OVERHEAD + frame.length());
  }

  boolean isEmpty() {
    return frames.isEmpty();
  }

  /// Whether the client has asked to end its session.
  boolean endsSession() {
    return frames.stream().anyMatch(frame -> Packet.hasOpCode(frame, OpCode.CLOSE_SESSION));
  }

  boolean hasRoom() {
    return bytes < ROOM_BYTES;
  }

  /// Removes and returns the requests that are processed together as the next step: consecutive
  /// writes, consecutive reads, or one other request.
  ///
  /// @param rates the rate limits of the tree. A step uses only a small part of them, so that other
  ///   clients do not wait long
  /// @param readsBetween how many small reads may stand between the writes
  /// @param level the feature level of the tree
  List<Packet> takeStep(Rates rates, int readsBetween, long level) throws MalformedException {
    long maxRequests = partOf(rates.calls(), STEP_REQUESTS);
    long maxBytes = partOf(rates.writeBytes(), STEP_BYTES);
    var step = new ArrayList<Packet>();
    long stepBytes = 0;
    int length = 0;
    int reads = 0;
    for (var frame : frames) {
      stepBytes += frame.length();
      if (step.size() == maxRequests || (!step.isEmpty() && stepBytes > maxBytes)) {
        break;
      }
      var next = Packet.decode(frame);
      if (step.isEmpty() || shareStep(step.getFirst().operation(), next.operation())) {
        length = step.size() + 1;
      } else if (!(step.getFirst().operation() instanceof Operation.Write)
          || !TreeCommand.Writes.mayInclude(next.operation(), level)
          || ++reads > readsBetween) {
        break;
      }
      step.add(next);
    }
    // The reads after the step's last write are left in the inbox, because they need not go through
    // the log.
    step.subList(length, step.size()).clear();
    step.forEach(_ -> count(-(REQUEST_OVERHEAD + frames.removeFirst().length())));
    repeated = Math.min(putBack, step.size());
    putBack -= repeated;
    return step;
  }

  private static long partOf(long rate, long most) {
    return rate == 0 ? most : Math.clamp(rate / 10, 1, most);
  }

  /// Returns how many requests of the step that was last taken from the inbox are repeats: they had
  /// been taken before, and were put back unanswered. The repeats are at the front of the step.
  int repeated() {
    return repeated;
  }

  private static boolean shareStep(Operation first, Operation next) {
    return (first instanceof Operation.Write && next instanceof Operation.Write)
        || (first instanceof Operation.Read && next instanceof Operation.Read);
  }

  /// Returns requests that a step has left unanswered to the front of the inbox.
  void putBack(List<Packet> packets) {
    putBack += packets.size();
    for (var packet : packets.reversed()) {
      frames.addFirst(packet.frame());
      count(REQUEST_OVERHEAD + packet.frame().length());
    }
  }

  void clear() {
    frames.clear();
    count(-bytes);
  }
}
