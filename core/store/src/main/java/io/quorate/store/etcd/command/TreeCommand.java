package io.quorate.store.etcd.command;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.zookeeper.wire.Identity;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.List;
import java.util.Set;

/// The commands of a tree, which need [io.quorate.base.FeatureLevel#TREES]. The package `tree`
/// describes them, and knows the keys that they read.
///
/// They name no leases, because their senders may write the whole group.
public sealed interface TreeCommand extends Action.Writing {
  Command command();

  @Override
  default void declareReads(Action.Reads reads) {
    reads.tree(this);
  }

  @Override
  default void declareLeases(Set<Long> leases) {}

  @Override
  default Footprint footprint() {
    throw new IllegalArgumentException("a tree has no locks");
  }

  /// Takes effect only while its connection is the newest of its session.
  sealed interface OfConnection extends TreeCommand {
    long session();

    long connection();
  }

  /// Opens a session, with its first connection.
  record Open(long session, Bytes passwordHash, int timeoutMillis) implements TreeCommand {
    static Open read(WireReader in) throws MalformedException {
      return new Open(in.u64(), in.bytes(), in.u32());
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.u64(session);
      out.bytes(passwordHash);
      out.u32(timeoutMillis);
      return Command.of(Command.Type.TREE_OPEN, out.toBytes());
    }
  }

  /// Gives a session its next connection.
  record Reconnect(long session, Bytes passwordHash) implements TreeCommand {
    static Reconnect read(WireReader in) throws MalformedException {
      return new Reconnect(in.u64(), in.bytes());
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.u64(session);
      out.bytes(passwordHash);
      return Command.of(Command.Type.TREE_RECONNECT, out.toBytes());
    }
  }

  /// Consecutive writes of a connection.
  ///
  /// @param timeMillis the wall clock of the node that proposes them
  /// @param hasSpace false if that node has found the group or a disk full
  /// @param packets each has an [Operation.Write]
  record Writes(
      long session,
      long connection,
      long timeMillis,
      boolean hasSpace,
      List<Identity> identities,
      List<Packet> packets)
      implements OfConnection {
    static Writes read(WireReader in) throws MalformedException {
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
      if (!(packet.operation() instanceof Operation.Write)) {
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
      return Command.of(Command.Type.TREE_WRITES, Bytes.of(out.array(), 0, out.length()));
    }
  }

  /// Ends a session, like the revocation of its lease.
  record Close(long session, long connection) implements OfConnection {
    static Close read(WireReader in) throws MalformedException {
      return new Close(in.u64(), in.varint());
    }

    @Override
    public Command command() {
      var out = new WireWriter();
      out.u64(session);
      out.varint(connection);
      return Command.of(Command.Type.TREE_CLOSE, out.toBytes());
    }
  }

  /// Deletes containers and znodes with a TTL, which the leader has found due.
  record Sweep(List<Due> znodes) implements TreeCommand {
    /// @param revision that of the last change of its stat key
    public record Due(Bytes path, long revision) {}

    static Sweep read(WireReader in) throws MalformedException {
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
      return Command.of(Command.Type.TREE_SWEEP, out.toBytes());
    }
  }
}
