package io.quorate.store.zookeeper.wire;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// A request of a client that has a session.
///
/// @param xid the client's number for the request, which the reply repeats
/// @param frame the content of the frame from which the request was decoded
public record Packet(int xid, Operation operation, Bytes frame) {
  /// The maximum number of operations in a multi. They are all applied in one turn of the node
  /// loop.
  public static final int MAX_PARTS = 10_000;

  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final Operation TOO_MANY_PARTS =
      new Operation.Refused(ErrorCode.BAD_ARGUMENTS, false);

  /// Decodes a request from the content of a frame. If the body is malformed, the packet's
  /// operation is [Operation.Refused]. Surplus bytes are ignored, as in ZooKeeper.
  ///
  /// @throws MalformedException if even the header is incomplete
  public static Packet decode(Bytes frame) throws MalformedException {
    var in = new WireReader(frame);
    int xid = in.u32();
    int opCode = in.u32();
    try {
      return new Packet(xid, operation(opCode, in), frame);
    } catch (MalformedException e) {
      return new Packet(xid, new Operation.Refused(ErrorCode.MALFORMED, false), frame);
    }
  }

  /// Whether a request's frame has this opcode. The check does not decode the request.
  public static boolean hasOpCode(Bytes frame, int opCode) {
    return frame.length() >= HEADER_BYTES
        && frame.asByteBuffer().getInt(frame.offset() + Integer.BYTES) == opCode;
  }

  private static Operation operation(int opCode, WireReader in) throws MalformedException {
    return switch (opCode) {
      case OpCode.CREATE,
          OpCode.CREATE_WITH_STAT,
          OpCode.CREATE_CONTAINER,
          OpCode.CREATE_TTL,
          OpCode.DELETE,
          OpCode.SET_DATA ->
          partOfMulti(opCode, in);
      case OpCode.SET_ACL -> new Operation.SetAcl(Jute.string(in), Acl.CODEC.read(in), in.u32());
      case OpCode.MULTI -> parts(in, Packet::partOfMulti, Operation.Multi::new);
      case OpCode.MULTI_READ -> parts(in, Packet::partOfMultiRead, Operation.MultiRead::new);
      case OpCode.EXISTS -> new Operation.Exists(Jute.string(in), Jute.flag(in));
      case OpCode.GET_DATA -> new Operation.GetData(Jute.string(in), Jute.flag(in));
      case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_WITH_STAT ->
          new Operation.GetChildren(Jute.string(in), Jute.flag(in), opCode != OpCode.GET_CHILDREN);
      case OpCode.GET_ACL -> new Operation.GetAcl(Jute.string(in));
      case OpCode.COUNT_DESCENDANTS -> new Operation.CountDescendants(Jute.string(in));
      case OpCode.GET_EPHEMERALS -> new Operation.GetEphemerals(Jute.string(in));
      case OpCode.SET_WATCHES, OpCode.SET_ALL_WATCHES ->
          setWatches(in, opCode == OpCode.SET_ALL_WATCHES);
      case OpCode.ADD_WATCH -> new Operation.AddWatch(Jute.string(in), WatchKind.ofMode(in.u32()));
      case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES ->
          new Operation.FindWatches(
              Jute.string(in), WatchKind.named(in.u32()), opCode == OpCode.REMOVE_WATCHES);
      case OpCode.SYNC -> new Operation.Sync(Jute.string(in));
      case OpCode.AUTH -> {
        in.u32(); // skips the request's type field, which is always 0
        yield new Operation.Authenticate(Jute.string(in), Jute.string(in));
      }
      case OpCode.WHO_AM_I -> new Operation.WhoAmI();
      case OpCode.PING -> new Operation.Ping();
      case OpCode.CLOSE_SESSION -> new Operation.CloseSession();
      case OpCode.SASL -> new Operation.Sasl();
      case OpCode.RECONFIG -> new Operation.Refused(ErrorCode.RECONFIG_DISABLED, false);
      default -> new Operation.Refused(ErrorCode.UNIMPLEMENTED, true);
    };
  }

  private static Operation.SingleWrite partOfMulti(int opCode, WireReader in)
      throws MalformedException {
    return switch (opCode) {
      case OpCode.CREATE, OpCode.CREATE_WITH_STAT, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
          new Operation.Create(
              opCode,
              Jute.string(in),
              Jute.buffer(in),
              Acl.CODEC.read(in),
              in.u32(),
              opCode == OpCode.CREATE_TTL ? in.u64() : -1);
      case OpCode.DELETE -> new Operation.Delete(Jute.string(in), in.u32());
      case OpCode.SET_DATA -> new Operation.SetData(Jute.string(in), Jute.buffer(in), in.u32());
      case OpCode.CHECK -> new Operation.Check(Jute.string(in), in.u32());
      default -> throw new MalformedException("a multi cannot have the opcode " + opCode);
    };
  }

  private static Operation.SingleRead partOfMultiRead(int opCode, WireReader in)
      throws MalformedException {
    var path = Jute.string(in);
    Jute.flag(in); // skips the watch flag, which ZooKeeper also ignores in a multiRead
    return switch (opCode) {
      case OpCode.GET_DATA -> new Operation.GetData(path, false);
      case OpCode.GET_CHILDREN -> new Operation.GetChildren(path, false, false);
      default -> throw new MalformedException("a multiRead cannot have the opcode " + opCode);
    };
  }

  private interface PartReader<T> {
    T read(int opCode, WireReader in) throws MalformedException;
  }

  private static <T> Operation parts(
      WireReader in, PartReader<T> part, Function<List<T>, Operation> whole)
      throws MalformedException {
    var parts = new ArrayList<T>();
    while (true) {
      int opCode = in.u32();
      boolean isEnd = Jute.flag(in);
      in.u32(); // skips the part's error code, which only replies use
      if (isEnd) {
        return whole.apply(parts);
      } else if (parts.size() == MAX_PARTS) {
        return TOO_MANY_PARTS;
      }
      parts.add(part.read(opCode, in));
    }
  }

  private static Operation setWatches(WireReader in, boolean hasLasting) throws MalformedException {
    return new Operation.SetWatches(
        in.u64(),
        paths(in),
        paths(in),
        paths(in),
        hasLasting ? paths(in) : List.of(),
        hasLasting ? paths(in) : List.of());
  }

  private static List<Bytes> paths(WireReader in) throws MalformedException {
    return Jute.list(in, Jute::string);
  }
}
