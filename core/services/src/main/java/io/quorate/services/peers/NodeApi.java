package io.quorate.services.peers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Entry;
import io.quorate.store.etcd.hash.Piece;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.List;

/// All methods that only nodes can call.
public final class NodeApi {
  public record StepRequest(int group, Step step) {}

  public record Inspection(int group, TransactionId id, TransactionPart part) {}

  public record PieceRequest(int group, Piece piece) {}

  /// A node's answer to a request for the hash of a piece of its replica.
  ///
  /// @param restNanos how long the node wants to rest before it is asked for a further piece
  public record PieceAnswer(Piece.Hash hash, long restNanos) {}

  /// A request for the decided entries of a group, beginning at the index `from`.
  ///
  /// @param maxBytes the answer ends with the entry that reaches this size
  public record EntriesRequest(int group, long from, int maxBytes) {}

  /// The codec for the remaining bytes of a message, which have no length prefix.
  private static final Codec<Bytes> REST =
      Codec.of((bytes, out) -> out.raw(bytes), in -> in.raw(in.remaining()));

  /// The method that executes one step of a transaction in a group.
  public static final NodeMethod<StepRequest, Outcome> STEP =
      new NodeMethod<>(
          "node/Step",
          Codec.of(
              (request, out) -> {
                out.u32(request.group);
                Step.CODEC.write(request.step, out);
              },
              in -> new StepRequest(in.u32(), Step.CODEC.read(in))),
          OutcomeCodec.CODEC);

  /// Checks that a group has room for its part of a transaction.
  public static final NodeMethod<Inspection, Step.Inspected> INSPECT =
      new NodeMethod<>(
          "node/Inspect",
          Codec.of(
              (request, out) -> {
                out.u32(request.group);
                TransactionId.CODEC.write(request.id, out);
                TransactionPart.CODEC.write(request.part, out);
              },
              in ->
                  new Inspection(
                      in.u32(), TransactionId.CODEC.read(in), TransactionPart.CODEC.read(in))),
          Codec.of(NodeApi::write, NodeApi::readInspected));

  /// Asks for the status of a group by its name.
  public static final NodeMethod<String, GroupStatus> GROUP_STATUS =
      new NodeMethod<>(
          "node/GroupStatus",
          Codec.of((name, out) -> out.raw(Bytes.utf8(name)), in -> REST.read(in).toUtf8()),
          Codec.of((status, out) -> out.raw(Bytes.of(status.toByteArray())), NodeApi::readStatus));

  /// The method that returns the hash of a piece of a replica, for the corruption check.
  public static final NodeMethod<PieceRequest, PieceAnswer> HASH_PIECE =
      new NodeMethod<>(
          "node/HashPiece",
          Codec.of(
              (request, out) -> {
                out.u32(request.group);
                Piece.CODEC.write(request.piece, out);
              },
              in -> new PieceRequest(in.u32(), Piece.CODEC.read(in))),
          Codec.of(
              (answer, out) -> {
                Piece.Hash.CODEC.write(answer.hash, out);
                out.varint(answer.restNanos);
              },
              in -> new PieceAnswer(Piece.Hash.CODEC.read(in), in.count())));

  /// Asks a node which nodes answer it. The request is empty.
  public static final NodeMethod<Bytes, List<Long>> WHO_IS_UP =
      new NodeMethod<>(
          "node/WhoIsUp",
          REST,
          Codec.<Long>of((node, out) -> out.u64(node), WireReader::u64).list(Long.BYTES));

  /// The method that reads decided entries from a node's journal, for a continuous backup.
  public static final NodeMethod<EntriesRequest, List<Entry>> READ_ENTRIES =
      new NodeMethod<>(
          "node/ReadEntries",
          Codec.of(
              (request, out) -> {
                out.u32(request.group);
                out.varint(request.from);
                out.u32(request.maxBytes);
              },
              in -> new EntriesRequest(in.u32(), in.count(), in.u32())),
          Entry.LIST_CODEC);

  /// The streaming method through which a backup takes the snapshot of one group. Each [Cut.Step]
  /// is answered with a report, except the last step, which is answered with the snapshot.
  public static final NodeMethod<Cut.Request, Cut.Report> CUT =
      new NodeMethod<>(
          "node/Cut",
          Codec.of(
              (request, out) -> {
                out.u32(request.group());
                out.string(request.step().name());
              },
              in -> new Cut.Request(in.u32(), named(Cut.Step.values(), in.string()))),
          Codec.of(
              (report, out) -> {
                out.string(report.state().name());
                out.varint(report.revision());
              },
              in -> new Cut.Report(named(Cut.State.values(), in.string()), in.count())));

  private NodeApi() {}

  /// A node of version 0.9.0 sends and expects only the name of what the transaction holds. So the
  /// longer form begins with a zero byte, and is sent only by a group that can vote.
  private static void write(Step.Inspected found, WireWriter out) {
    if (found.canVote()) {
      out.u8(0);
      out.varint(found.since());
    }
    out.raw(Bytes.utf8(found.holds().name()));
  }

  private static Step.Inspected readInspected(WireReader in) throws MalformedException {
    var all = REST.read(in);
    var rest = new WireReader(all);
    long since = rest.u8() == 0 ? rest.count() : 0;
    var name = since == 0 ? all : REST.read(rest);
    return new Step.Inspected(named(Step.Holds.values(), name.toUtf8()), since);
  }

  private static GroupStatus readStatus(WireReader in) throws MalformedException {
    try {
      return GroupStatus.parseFrom(REST.read(in).asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedException("the status of a group: " + e.getMessage());
    }
  }

  private static <E extends Enum<E>> E named(E[] constants, String name) throws MalformedException {
    for (var each : constants) {
      if (each.name().equals(name)) {
        return each;
      }
    }
    throw new MalformedException("a call from another node has an unknown keyword: " + name);
  }
}
