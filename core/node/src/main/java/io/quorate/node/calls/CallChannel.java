package io.quorate.node.calls;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.node.calls.Segment.ConnectionId;
import io.quorate.node.calls.Segment.Ending;
import io.quorate.node.calls.Segment.Piece;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One end of a connection. It cuts messages into numbered pieces, and repeats them until they are
/// acknowledged. The calls take turns, so a large message does not hold up the others.
final class CallChannel {
  static final int PIECE_BYTES = 64 << 10;

  /// The maximum total size of the unacknowledged pieces of a connection. Consensus messages share
  /// the link, and wait behind no more than this much of the connection's data.
  static final int WINDOW_BYTES = 1 << 20;

  /// The size that is counted for a piece or a queued message, in addition to its bytes.
  private static final int OVERHEAD_BYTES = 64;

  /// The number of ticks without a new acknowledgement after which unacknowledged data are
  /// retransmitted. It allows for the other end delaying an acknowledgement by one of its ticks.
  private static final int TICKS_TO_REPEAT = 2;

  /// A part of a message that is queued for sending.
  ///
  /// @param sent runs after the last piece of this part has been sent
  private record Part(Bytes bytes, boolean endsMessage, Runnable sent) {}

  private final ConnectionId id;
  private final long peer;
  private final Consumer<Segment> out;

  /// Accepts the calls that the other end opens; null if this end is the caller.
  private final @Nullable Function<Call, Call.Receiver> acceptor;

  /// The open calls, by number.
  private final Map<Long, End> calls = new TreeMap<>();

  private final SequencedSet<End> sending = new LinkedHashSet<>();
  private final ArrayDeque<Piece> unacknowledged = new ArrayDeque<>();

  /// The received pieces that arrived ahead of a missing piece, by piece number.
  private final Map<Long, Piece> early = new TreeMap<>();

  private long lastCall;
  private long sent;
  private long received;
  private long backlogBytes;
  private long unacknowledgedBytes;

  /// The size of the received pieces that no segment has acknowledged yet.
  private long owedBytes;

  private int silentTicks;
  private int ticksWithoutProgress;
  private boolean isClosed;

  CallChannel(
      ConnectionId id,
      long peer,
      Consumer<Segment> out,
      @Nullable Function<Call, Call.Receiver> acceptor) {
    this.id = id;
    this.peer = peer;
    this.out = out;
    this.acceptor = acceptor;
  }

  ConnectionId id() {
    return id;
  }

  long peer() {
    return peer;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Whether the channel is closed or has nothing to do, and so needs no ticks.
  boolean isIdle() {
    return isClosed || (calls.isEmpty() && unacknowledged.isEmpty() && owedBytes == 0);
  }

  /// The ticks since the other end was last heard.
  int silentTicks() {
    return silentTicks;
  }

  Call open(Call.Receiver receiver) {
    var call = new End(++lastCall, true);
    call.receiver = receiver;
    calls.put(call.number, call);
    return call;
  }

  /// Closes the channel and ends all its calls.
  void close() {
    if (!isClosed) {
      isClosed = true;
      var open = List.copyOf(calls.values());
      List.copyOf(sending).forEach(End::dropQueued);
      unacknowledged.clear();
      early.clear();
      open.forEach(End::end);
    }
  }

  /// Closes this end of the connection and sends a reset, which closes the other end unless the
  /// reset is lost.
  void reset() {
    if (!isClosed) {
      send(new Segment.Reset());
      close();
    }
  }

  /// Advances the channel's timers by one tick. Sends an acknowledgement, or retransmits pieces
  /// that have been unacknowledged for too long.
  ///
  /// @param underWay the ticks that a piece and its acknowledgement may spend on the links
  void tick(long underWay) {
    silentTicks++;
    if (unacknowledged.isEmpty() || ++ticksWithoutProgress < TICKS_TO_REPEAT + underWay) {
      send(new Segment.Ack());
      return;
    }
    // Only a part of the unacknowledged data is retransmitted, because the link may be slow rather
    // than lossy.
    long left = WINDOW_BYTES / 4;
    for (var pieces = unacknowledged.iterator(); pieces.hasNext() && left > 0; ) {
      var piece = pieces.next();
      send(piece);
      left -= sizeOf(piece.bytes());
    }
  }

  private static int sizeOf(Bytes bytes) {
    return OVERHEAD_BYTES + bytes.length();
  }

  private static int lengthOf(List<Bytes> parts) {
    return parts.stream().mapToInt(Bytes::length).sum();
  }

  private static Bytes joined(List<Bytes> parts) {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    var out = new WireWriter(lengthOf(parts));
    parts.forEach(out::raw);
    return Bytes.of(out.array(), 0, out.length());
  }

  private void send(Segment.Content content) {
    owedBytes = 0;
    out.accept(new Segment(id, acceptor == null, received, content));
  }

  private void fillWindow() {
    while (!sending.isEmpty() && unacknowledgedBytes < WINDOW_BYTES) {
      var call = sending.removeFirst();
      var piece = call.nextPiece();
      if (call.hasPieces()) {
        sending.add(call);
      }
      unacknowledged.add(piece);
      unacknowledgedBytes += sizeOf(piece.bytes());
      send(piece);
    }
  }

  void onSegment(Segment segment) {
    if (segment.content() instanceof Segment.Reset) {
      close();
      return;
    }
    silentTicks = 0;
    while (!unacknowledged.isEmpty() && unacknowledged.getFirst().number() < segment.received()) {
      unacknowledgedBytes -= sizeOf(unacknowledged.removeFirst().bytes());
      ticksWithoutProgress = 0;
    }
    require(
        unacknowledgedBytes >= 0 && backlogBytes >= 0,
        "a connection holds %d and %d bytes",
        unacknowledgedBytes,
        backlogBytes);
    if (segment.content() instanceof Piece piece) {
      onPiece(piece);
    }
    fillWindow();
    if (owedBytes >= WINDOW_BYTES / 4 && !isClosed) {
      send(new Segment.Ack());
    }
  }

  private void onPiece(Piece piece) {
    // A repeated piece must be acknowledged too, because its first acknowledgement may have been
    // lost.
    owedBytes += sizeOf(piece.bytes());
    if (piece.number() >= received) {
      early.put(piece.number(), piece);
    }
    for (var next = early.remove(received); next != null; next = early.remove(received)) {
      received++;
      owedBytes = Math.max(owedBytes, 1);
      deliver(next);
    }
  }

  private void deliver(Piece piece) {
    if (piece.opensCall() && acceptor != null) {
      var accepted = new End(piece.call(), false);
      calls.put(accepted.number, accepted);
      accepted.receiver = acceptor.apply(accepted);
    }
    var call = calls.get(piece.call());
    if (call != null) {
      call.onPiece(piece);
    }
  }

  private final class End implements Call {
    private final long number;
    private final ArrayDeque<Part> queued = new ArrayDeque<>(2);
    private Call.@Nullable Receiver receiver;

    /// The pieces of the message that is arriving.
    private final List<Bytes> incomplete = new ArrayList<>();

    private boolean isUnannounced;
    private boolean isEndQueued;

    End(long number, boolean isOfCaller) {
      this.number = number;
      this.isUnannounced = isOfCaller;
    }

    @Override
    public void send(Bytes message) {
      send(List.of(message), () -> {});
    }

    @Override
    public void send(List<Bytes> parts, Runnable sent) {
      if (isClosed || !calls.containsKey(number)) {
        sent.run();
        return;
      }
      var cut = lengthOf(parts) <= PIECE_BYTES ? List.of(joined(parts)) : parts;
      for (int i = 0; i < cut.size(); i++) {
        boolean isLast = i == cut.size() - 1;
        queued.add(new Part(cut.get(i), isLast, isLast ? sent : () -> {}));
        backlogBytes += sizeOf(cut.get(i));
      }
      sending.add(this);
      fillWindow();
    }

    @Override
    public long peer() {
      return peer;
    }

    @Override
    public void close() {
      if (calls.remove(number) != null && !isClosed) {
        isEndQueued = true;
        sending.add(this);
        fillWindow();
      }
    }

    @Override
    public long backlogBytes() {
      return backlogBytes;
    }

    private void dropQueued() {
      for (var part = queued.poll(); part != null; part = queued.poll()) {
        backlogBytes -= sizeOf(part.bytes);
        part.sent.run();
      }
      sending.remove(this);
    }

    boolean hasPieces() {
      return !queued.isEmpty() || isEndQueued;
    }

    Piece nextPiece() {
      boolean opensCall = isUnannounced;
      isUnannounced = false;
      var part = queued.poll();
      if (part == null) {
        isEndQueued = false;
        return new Piece(sent++, number, false, Ending.CALL, Bytes.EMPTY);
      } else if (part.bytes.length() <= PIECE_BYTES) {
        backlogBytes -= sizeOf(part.bytes);
        part.sent.run();
        var ending = part.endsMessage ? Ending.MESSAGE : Ending.NOTHING;
        return new Piece(sent++, number, opensCall, ending, part.bytes);
      }
      queued.addFirst(new Part(part.bytes.from(PIECE_BYTES), part.endsMessage, part.sent));
      backlogBytes -= PIECE_BYTES;
      return new Piece(sent++, number, opensCall, Ending.NOTHING, part.bytes.slice(0, PIECE_BYTES));
    }

    void onPiece(Piece piece) {
      // The bytes are copied, because a service may keep a part of a request, which must not keep a
      // whole frame in memory.
      switch (piece.ending()) {
        case NOTHING -> incomplete.add(piece.bytes().compact());
        case MESSAGE -> {
          incomplete.add(piece.bytes().compact());
          var message = joined(incomplete);
          incomplete.clear();
          requireNonNull(receiver).onMessage(message);
        }
        case CALL -> end();
      }
    }

    void end() {
      if (calls.remove(number) != null) {
        dropQueued();
        requireNonNull(receiver).onClosed();
      }
    }
  }
}
