package io.quorate.store.command;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.auth.Authority;
import java.util.Optional;

/// A command in a batch: its type, its place in a session, its authority, and the request as the
/// client encoded it.
///
/// @param session the client's session; 0 for none
/// @param sequence the command's number in the session, from 1
/// @param acknowledged the client needs no answers up to this number
/// @param authority who has sent the command, and which version of the policy has allowed it
public record Command(
    Type type, long session, long sequence, long acknowledged, Authority authority, Bytes request) {

  /// The kind of a command. Numbers must never change.
  public enum Type {
    PUT(1),
    DELETE_RANGE(2),
    TXN(3),
    COMPACT(4),
    LEASE_GRANT(5),
    LEASE_REVOKE(6),
    /// A node becomes the lessor, which keeps the time of leases.
    BECOME_LESSOR(7),
    ALARM(8),
    /// Some leases have expired.
    LEASE_EXPIRE(9),
    /// Opens a session with the lease in the request (8 bytes).
    OPEN_SESSION(10),
    /// Ensures that the command with this number in the session has taken effect or never does.
    SETTLE(11),
    /// Only acknowledges answers of the session.
    ACKNOWLEDGE(12),
    /// The initial nodes of the cluster. Takes effect once.
    DIRECTORY(16),
    /// What a node publishes about itself at each start.
    PUBLISH(17),
    /// The feature level rises to the number in the request, if every node supports that level.
    RAISE_LEVEL(18),
    /// A group begins. The request is a [GroupEntry].
    CREATE_GROUP(19),
    /// A group ends. The request is a [GroupDeletion].
    DELETE_GROUP(20),
    /// The package `commit` describes these commands, which belong to transactions across groups.
    TXN_PREPARE(21),
    TXN_DECIDE(22),
    TXN_FINISH(23),
    TXN_FORGET(24),
    TXN_CLOSE(25),
    TXN_RESERVE(26),
    /// The request is a [Notice].
    NOTICE(27),

    /// Changes the members, or a group's protocol. The request is a `directory.PlanChange`.
    CHANGE_PLAN(28),

    /// The package `auth` describes these commands, which concern users and roles.
    CHANGE_POLICY(32),
    RAISE_FLOOR(33),
    ISSUE_TOKEN(34),
    EXTEND_TOKEN(35);

    private final int number;

    Type(int number) {
      this.number = number;
    }

    /// Whether a client's call can cause such a command. If so, its [Authority] is checked.
    public boolean mayComeFromClients() {
      return switch (this) {
        case BECOME_LESSOR,
            LEASE_EXPIRE,
            DIRECTORY,
            PUBLISH,
            RAISE_LEVEL,
            TXN_FINISH,
            TXN_FORGET,
            NOTICE,
            RAISE_FLOOR,
            ISSUE_TOKEN,
            EXTEND_TOKEN ->
            false;
        default -> true;
      };
    }

    private static Type of(int number) throws MalformedException {
      return switch (number) {
        case 1 -> PUT;
        case 2 -> DELETE_RANGE;
        case 3 -> TXN;
        case 4 -> COMPACT;
        case 5 -> LEASE_GRANT;
        case 6 -> LEASE_REVOKE;
        case 7 -> BECOME_LESSOR;
        case 8 -> ALARM;
        case 9 -> LEASE_EXPIRE;
        case 10 -> OPEN_SESSION;
        case 11 -> SETTLE;
        case 12 -> ACKNOWLEDGE;
        case 16 -> DIRECTORY;
        case 17 -> PUBLISH;
        case 18 -> RAISE_LEVEL;
        case 19 -> CREATE_GROUP;
        case 20 -> DELETE_GROUP;
        case 21 -> TXN_PREPARE;
        case 22 -> TXN_DECIDE;
        case 23 -> TXN_FINISH;
        case 24 -> TXN_FORGET;
        case 25 -> TXN_CLOSE;
        case 26 -> TXN_RESERVE;
        case 27 -> NOTICE;
        case 28 -> CHANGE_PLAN;
        case 32 -> CHANGE_POLICY;
        case 33 -> RAISE_FLOOR;
        case 34 -> ISSUE_TOKEN;
        case 35 -> EXTEND_TOKEN;

        default -> throw new MalformedException("unknown command type " + number);
      };
    }
  }

  /// A command of a cluster that never had users.
  public Command(Type type, long session, long sequence, long acknowledged, Bytes request) {
    this(type, session, sequence, acknowledged, Authority.ANONYMOUS, request);
  }

  /// A command without a session.
  public static Command of(Type type, Bytes request) {
    return new Command(type, 0, 0, 0, request);
  }

  /// A command that a node proposes by itself, although a client could cause one of its type.
  public static Command ofNode(Type type, Bytes request) {
    return of(type, request).by(Authority.NODE);
  }

  public Command by(Authority sender) {
    return new Command(type, session, sequence, acknowledged, sender, request);
  }

  /// A command whose request is one number.
  public static Command ofNumber(Type type, long number) {
    var request = new WireWriter();
    request.varint(number);
    return of(type, request.toBytes());
  }

  public Bytes encode() {
    var out = new WireWriter(1 + 4 * 10 + request.length());
    out.u8(type.number);
    out.varint(session);
    out.varint(sequence);
    out.varint(acknowledged);
    Authority.CODEC.write(authority, out);
    out.raw(request);
    return Bytes.of(out.array(), 0, out.length());
  }

  /// The length of its encoding in a cluster that never had users.
  public int lengthWithoutUser() {
    return 2 + lengthOf(session) + lengthOf(sequence) + lengthOf(acknowledged) + request.length();
  }

  private static int lengthOf(long varint) {
    return Math.max(1, Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(varint), 7));
  }

  /// Whether an encoded command belongs to a session.
  public static boolean isInSession(Bytes command) {
    return command.length() > 1 && command.at(1) != 0;
  }

  /// The type of an encoded command; empty if this version does not know it.
  public static Optional<Type> typeOf(Bytes command) {
    try {
      return Optional.of(Type.of(new WireReader(command).u8()));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  /// @throws MalformedException if this version does not know the encoding
  public static Command decode(Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes);
    return new Command(
        Type.of(in.u8()),
        in.varint(),
        in.varint(),
        in.varint(),
        Authority.CODEC.read(in),
        in.raw(in.remaining()));
  }
}
