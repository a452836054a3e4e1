package io.quorate.store.etcd.command;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import org.jspecify.annotations.Nullable;

/// A command in a batch: its type, its place in a session, its authority, and the request as the
/// client encoded it.
///
/// @param session the client's session; 0 for none
/// @param sequence the command's number in the session, from 1
/// @param acknowledged the client needs no answers up to this number
/// @param authority who has sent the command, and which version of the policy has allowed it
public record Command(
    CommandType type,
    long session,
    long sequence,
    long acknowledged,
    Authority authority,
    Bytes request) {

  /// Creates a command with the anonymous authority, as in a cluster that never had users.
  public Command(CommandType type, long session, long sequence, long acknowledged, Bytes request) {
    this(type, session, sequence, acknowledged, Authority.ANONYMOUS, request);
  }

  /// A command without a session.
  public static Command of(CommandType type, Bytes request) {
    return new Command(type, 0, 0, 0, request);
  }

  /// A command that a node proposes on its own authority, although clients can also cause commands
  /// of this type.
  public static Command ofNode(CommandType type, Bytes request) {
    return of(type, request).by(Authority.NODE);
  }

  public Command by(Authority sender) {
    return new Command(type, session, sequence, acknowledged, sender, request);
  }

  /// A command whose request is one number.
  public static Command ofNumber(CommandType type, long number) {
    var request = new WireWriter();
    request.varint(number);
    return of(type, request.toBytes());
  }

  /// Decodes the request of a command that [#ofNumber] has made.
  public static long number(Bytes request) throws MalformedException {
    return new WireReader(request).count();
  }

  /// Decodes the request; null if it is malformed.
  public @Nullable Object decodedRequest() {
    return type.decode(request);
  }

  /// The keys and leases that the request names.
  public Action action() {
    return Action.of(decodedRequest());
  }

  public Bytes encode() {
    var out = new WireWriter(1 + 4 * 10 + request.length());
    out.u8(type.number());
    out.varint(session);
    out.varint(sequence);
    out.varint(acknowledged);
    Authority.CODEC.write(authority, out);
    out.raw(request);
    return Bytes.of(out.array(), 0, out.length());
  }

  /// Returns the length that this command's encoding would have in a cluster that never had users.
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

  /// Decodes a command whose type is already known.
  ///
  /// @param type the type that the first byte of `bytes` names
  public static Command decode(CommandType type, Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes.from(1));
    return new Command(
        type,
        in.varint(),
        in.varint(),
        in.varint(),
        Authority.CODEC.read(in),
        in.raw(in.remaining()));
  }
}
