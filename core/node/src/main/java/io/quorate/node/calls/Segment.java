package io.quorate.node.calls;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// A message of a [CallChannel].
///
/// @param isFromCaller whether the sender has opened the connection
/// @param received the number of pieces that the sender has received in order
public record Segment(
    ConnectionId connection, boolean isFromCaller, long received, Content content) {
  /// Identifies a connection between two nodes.
  ///
  /// @param number higher than the numbers of all earlier connections of the calling node
  /// @param calleeIncarnation the incarnation of the called node for which the connection is meant
  public record ConnectionId(long number, long calleeIncarnation) {}

  public sealed interface Content {}

  /// A segment without data, which only acknowledges pieces and shows that the sender is up.
  public record Ack() implements Content {}

  /// The sender has closed the connection, or does not know it.
  public record Reset() implements Content {}

  /// A numbered piece of a call's data.
  ///
  /// @param number the position of the piece among those that this end of the connection has sent,
  ///   from 0
  /// @param opensCall whether it is the caller's first piece of the call
  public record Piece(long number, long call, boolean opensCall, Ending ending, Bytes bytes)
      implements Content {}

  /// What a piece completes: nothing, a message, or the whole call.
  public enum Ending {
    NOTHING,
    MESSAGE,
    /// The piece ends its call, and has no bytes.
    CALL
  }

  public static final Codec<Segment> CODEC = Codec.of(Segment::write, Segment::read);

  private void write(WireWriter out) {
    out.varint(connection.number);
    out.varint(connection.calleeIncarnation);
    out.bool(isFromCaller);
    out.varint(received);
    switch (content) {
      case Ack _ -> out.u8(1);
      case Reset _ -> out.u8(2);
      case Piece piece -> {
        out.u8(
            switch (piece.ending) {
              case NOTHING -> 3;
              case MESSAGE -> 4;
              case CALL -> 5;
            });
        out.varint(piece.number);
        out.varint(piece.call);
        out.bool(piece.opensCall);
        out.bytes(piece.bytes);
      }
    }
  }

  private static Segment read(WireReader in) throws MalformedException {
    return new Segment(
        new ConnectionId(in.count(), in.count()), in.bool(), in.count(), readContent(in));
  }

  private static Content readContent(WireReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Ack();
      case 2 -> new Reset();
      case 3 -> readPiece(Ending.NOTHING, in);
      case 4 -> readPiece(Ending.MESSAGE, in);
      case 5 -> readPiece(Ending.CALL, in);
      default -> throw new MalformedException("unknown kind of segment: " + kind);
    };
  }

  private static Piece readPiece(Ending ending, WireReader in) throws MalformedException {
    return new Piece(in.count(), in.count(), in.bool(), ending, in.bytes());
  }
}
