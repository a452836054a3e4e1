package io.quorate.replica.messages;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import java.util.List;

/// Messages between the replicas of a group.
public sealed interface ReplicaMessage {
  /// A message of an era's consensus machine, as its protocol encoded it.
  record OfMachine(long era, Bytes message) implements ReplicaMessage {}

  /// Asks for decided entries from this index on. Index 0 asks for an image.
  ///
  /// @param request a number that the answer repeats
  /// @param maxBytes the size that the answer should have at most
  record Pull(long request, long from, int maxBytes) implements ReplicaMessage {}

  /// Answers [Pull] with decided entries: in order, without a gap, as many as fit.
  ///
  /// @param decided the last decided index known to the sender
  record Pulled(long request, long decided, List<Entry> entries) implements ReplicaMessage {}

  /// Answers [Pull] if the entries are no longer in the sender's journal: offers an image of its
  /// state.
  ///
  /// @param image the image's number, valid until the sender closes it
  /// @param era the number of the sender's era
  /// @param bytes the approximate size of the state on disk; 0 if the sender does not tell
  /// @param maxPieces how many pieces a [PullPiece] may ask for
  record Offer(long request, long image, long era, Point at, long bytes, int maxPieces)
      implements ReplicaMessage {}

  /// Asks for pieces of an image. The replica that has the image sends the requested pieces that it
  /// has not sent yet. If `number` is the same as in the previous request, it also sends the
  /// earlier ones from `number` on again.
  ///
  /// @param number of the first piece, counting from 0. The receiver has all earlier ones
  /// @param maxBytes the size that a new piece should have at most
  /// @param count how many pieces from the first on may be under way
  record PullPiece(long image, long number, int maxBytes, int count) implements ReplicaMessage {}

  /// A piece of an image.
  ///
  /// @param last whether no piece follows
  record Piece(long image, long number, boolean last, Bytes content) implements ReplicaMessage {}

  /// Says that the sender has closed the requested image. The receiver must begin again with
  /// [Pull].
  record ImageGone(long image) implements ReplicaMessage {}

  /// Says that the leader has gone to sleep. The receiver may sleep too if it has the same leader
  /// and term, and has applied the same entries.
  ///
  /// @param term the term of the leader, as clients see it
  record Sleep(long era, long term, long decided) implements ReplicaMessage {}

  /// Announces the sender's era, which implies that all earlier eras have ended. A receiver in an
  /// earlier era catches up, and a receiver in a later era answers with its own era.
  ///
  /// @param base the index of the stop-sign before the era
  record InEra(long era, long base) implements ReplicaMessage {}

  /// A message that lets a replica far from the leader count the acknowledgements of its own
  /// writes; see `OriginCounting`.
  sealed interface OfCounting extends ReplicaMessage {
    long era();

    /// The consensus term, counted within the era.
    long term();
  }

  /// The leader asks the voters to acknowledge an entry also to its origin, the replica that
  /// proposed it.
  record Mark(long era, long term, ReplicaId origin, long index) implements OfCounting {}

  /// Tells the replica that proposed an entry that the sender durably holds the log of a term's
  /// leader up to an index.
  record Held(long era, long term, long upTo) implements OfCounting {}

  /// Sends messages to other replicas.
  interface Sender {
    void send(ReplicaId to, ReplicaMessage message);
  }

  int OF_MACHINE = 1;

  /// The largest answer to a [Pull].
  int MAX_ANSWER_BYTES = 1 << 20;

  /// The maximum size of a piece of a state image that a replica asks for. Pieces are large,
  /// because few are in flight at a time on a local network, and between busy nodes each round trip
  /// waits for several threads.
  int MAX_PIECE_BYTES = 4 << 20;

  /// The most pieces of an image that are under way at a time. A node transfers up to two images,
  /// and their pieces together must stay below the backlog at which a link refuses forwarded calls.
  int MAX_PIECES = 3;

  private static int pieces(WireReader in) throws MalformedException {
    return Math.clamp(in.count(), 1, MAX_PIECES);
  }

  private static int maxBytes(WireReader in, int most) throws MalformedException {
    return Math.clamp(in.count(), 1, most);
  }

  /// Whether this message answers a request of `CatchUp`.
  default boolean isForCatchUp() {
    return this instanceof Pulled
        || this instanceof Offer
        || this instanceof Piece
        || this instanceof ImageGone;
  }

  Codec<ReplicaMessage> CODEC =
      new Codec<>() {
        @Override
        public void write(ReplicaMessage message, WireWriter out) {
          switch (message) {
            case OfMachine(long era, Bytes bytes) -> {
              out.u8(OF_MACHINE);
              out.varint(era);
              out.raw(bytes);
            }
            case Pull(long request, long from, int maxBytes) -> {
              out.u8(2);
              out.varint(request);
              out.varint(from);
              out.varint(maxBytes);
            }
            case Pulled(long request, long decided, List<Entry> entries) -> {
              out.u8(3);
              out.varint(request);
              out.varint(decided);
              Entry.LIST_CODEC.write(entries, out);
            }
            case Offer(long request, long image, long era, Point at, long bytes, int maxPieces) -> {
              out.u8(4);
              out.varint(request);
              out.varint(image);
              out.varint(era);
              Point.CODEC.write(at, out);
              out.varint(bytes);
              out.varint(maxPieces);
            }
            case PullPiece(long image, long number, int maxBytes, int count) -> {
              out.u8(5);
              out.varint(image);
              out.varint(number);
              out.varint(maxBytes);
              out.varint(count);
            }
            case Piece(long image, long number, boolean last, Bytes content) -> {
              out.u8(6);
              out.varint(image);
              out.varint(number);
              out.bool(last);
              out.bytes(content);
            }
            case ImageGone(long image) -> {
              out.u8(7);
              out.varint(image);
            }
            case Mark(long era, long term, ReplicaId origin, long index) -> {
              out.u8(10);
              out.varint(era);
              out.varint(term);
              ReplicaId.CODEC.write(origin, out);
              out.varint(index);
            }
            case Held(long era, long term, long upTo) -> {
              out.u8(11);
              out.varint(era);
              out.varint(term);
              out.varint(upTo);
            }
            case InEra(long era, long base) -> {
              out.u8(9);
              out.varint(era);
              out.varint(base);
            }
            case Sleep(long era, long term, long decided) -> {
              out.u8(8);
              out.varint(era);
              out.varint(term);
              out.varint(decided);
            }
          }
        }

        @Override
        public ReplicaMessage read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case OF_MACHINE -> new OfMachine(in.count(), in.raw(in.remaining()));
            case 2 -> new Pull(in.count(), in.count(), maxBytes(in, MAX_ANSWER_BYTES));
            case 3 -> new Pulled(in.count(), in.count(), Entry.LIST_CODEC.read(in));
            case 4 ->
                new Offer(
                    in.count(),
                    in.count(),
                    in.count(),
                    Point.CODEC.read(in),
                    in.count(),
                    pieces(in));
            case 5 ->
                new PullPiece(in.count(), in.count(), maxBytes(in, MAX_PIECE_BYTES), pieces(in));
            case 6 -> new Piece(in.count(), in.count(), in.bool(), in.bytes());
            case 7 -> new ImageGone(in.count());
            case 8 -> new Sleep(in.count(), in.count(), in.count());
            case 9 -> new InEra(in.count(), in.count());
            case 10 -> new Mark(in.count(), in.count(), ReplicaId.CODEC.read(in), in.count());
            case 11 -> new Held(in.count(), in.count(), in.count());
            default -> throw new MalformedException("unknown kind of replica message: " + kind);
          };
        }
      };
}
