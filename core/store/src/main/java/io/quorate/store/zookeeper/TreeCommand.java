package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Identity;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.List;

/// The commands of a tree, which need [FeatureLevel#TREES]. [Tree] applies them.
///
/// These commands declare no leases for the permission check, because their senders may write the
/// whole group.
public sealed interface TreeCommand extends Action.Writing {
  Command command();

  @Override
  default void declareReads(Action.Reads reads) {
    Tree.declareReads(this, reads);
  }

  /// A command that takes effect only while its connection is the newest connection of its session.
  sealed interface OfConnection extends TreeCommand {
    long session();

    long connection();
  }

  /// Opens a session, with its first connection.
  record Open(long session, Bytes passwordHash, int timeoutMillis) implements TreeCommand {
    static Open read(Bytes request) throws MalformedException {
      var in = new WireReader(request);
      return new Open(in.u64(), in.bytes(), in.u32());
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.u64(session);
      out.bytes(passwordHash);
      out.u32(timeoutMillis);
      return Command.of(Tree.OPEN, out.toBytes());
    }
  }

  /// Gives a session its next connection.
  ///
  /// At the feature levels 20 and 21, a session's password consists of a secret and of the number
  /// of the connection that has handed it out. At these levels, the first reconnect replaces the
  /// stored hash of the whole password by the hash of the secret alone. From then on, the session
  /// accepts the secret with any connection number.
  ///
  /// @param passwordHash the hash of the whole password
  /// @param secretHash the hash of the password without that number
  record Reconnect(long session, Bytes passwordHash, Bytes secretHash) implements TreeCommand {
    static Reconnect read(Bytes request) throws MalformedException {
      var in = new WireReader(request);
      long session = in.u64();
      var passwordHash = in.bytes();
      if (in.remaining() == 0) {
        // Commands that version 0.5.0 has logged have no separate hash of the password's secret.
        return new Reconnect(session, passwordHash, passwordHash);
      }
      var secretHash = in.bytes();
      in.u32(); // skips the connection number, which has no effect
      return new Reconnect(session, passwordHash, secretHash);
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.u64(session);
      out.bytes(passwordHash);
      out.bytes(secretHash);
      out.u32(0);
      return Command.of(Tree.RECONNECT, out.toBytes());
    }
  }

  /// Consecutive writes of a connection. From [FeatureLevel#REVISION_FLOOR] on, small reads may be
  /// included between them, so that the writes around a read need no separate commits. From
  /// [FeatureLevel#READ_VERSIONS] on, they may also set watches. The command ends before a read
  /// that would make its replies too large.
  ///
  /// @param timeMillis the wall clock of the node that proposes them
  /// @param hasSpace false if that node has found the group or a disk full
  /// @param packets each has an [Operation.Write], or a read that [#mayInclude] allows
  record Writes(
      long session,
      long connection,
      long timeMillis,
      boolean hasSpace,
      List<Identity> identities,
      List<Packet> packets)
      implements OfConnection {
    /// The maximum number of data bytes that the reads within one command may return.
    public static final int READ_BYTES = 256 << 10;

    /// Whether a read may be included between the writes of a command at a feature level.
    public static boolean mayInclude(Operation read, long level) {
      return (read instanceof Operation.GetData || read instanceof Operation.Exists)
          && (FeatureLevel.READ_VERSIONS.isReachedAt(level)
              || TreeRead.Watch.of(read, ErrorCode.OK) == null);
    }

    static Writes read(Bytes request) throws MalformedException {
      var in = new WireReader(request);
      return new Writes(
          in.u64(),
          in.varint(),
          in.varint(),
          in.bool(),
          in.list(1, Identity.CODEC::read),
          in.list(1, Writes::packet));
    }

    private static Packet packet(WireReader in) throws MalformedException {
      var packet = Packet.decode(in.bytes());
      if (!(packet.operation() instanceof Operation.Write)
          && !mayInclude(packet.operation(), FeatureLevel.UNDERSTOOD)) {
        throw new MalformedException("not a write: " + packet.frame());
      }
      return packet;
    }

    @Override
    public Command command() {
      var out = new WireWriter(256);
      out.u64(session);
      out.varint(connection);
      out.varint(timeMillis);
      out.bool(hasSpace);
      out.list(identities, Identity.CODEC::write);
      out.list(packets, (packet, to) -> to.bytes(packet.frame()));
      return Command.of(Tree.WRITES, Bytes.of(out.array(), 0, out.length()));
    }
  }

  /// Ends a session, like the revocation of its lease.
  record Close(long session, long connection) implements OfConnection {
    static Close read(Bytes request) throws MalformedException {
      var in = new WireReader(request);
      return new Close(in.u64(), in.varint());
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.u64(session);
      out.varint(connection);
      return Command.of(Tree.CLOSE, out.toBytes());
    }
  }

  /// A command that deletes the container znodes and TTL znodes that the leader has found to be
  /// due.
  record Sweep(List<Due> znodes) implements TreeCommand {
    /// A znode that is due to be deleted.
    ///
    /// @param revision the revision of the last change of the znode's stat key
    public record Due(Bytes path, long revision) {}

    static Sweep read(Bytes request) throws MalformedException {
      var in = new WireReader(request);
      return new Sweep(in.list(2, each -> new Due(each.bytes(), each.varint())));
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.list(
          znodes,
          (due, to) -> {
            to.bytes(due.path);
            to.varint(due.revision);
          });
      return Command.of(Tree.SWEEP, out.toBytes());
    }
  }
}
