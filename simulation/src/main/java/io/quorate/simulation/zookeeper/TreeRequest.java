package io.quorate.simulation.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Replies;
import java.util.List;

/// A request of a simulated client.
public sealed interface TreeRequest {
  int opCode();

  void writeBody(WireWriter out);

  default Bytes frame(int xid) {
    var out = new WireWriter();
    int frame = Frames.begin(out);
    out.u32(xid);
    out.u32(opCode());
    writeBody(out);
    Frames.end(out, frame);
    return out.toBytes();
  }

  static void write(String text, WireWriter out) {
    Jute.write(Bytes.utf8(text), out);
  }

  sealed interface Write extends TreeRequest {}

  /// A request to create a znode.
  ///
  /// @param mode ZooKeeper's create mode; the modes with a TTL are not used
  record Create(String path, String data, int mode, Acl acl) implements Write {
    public Create(String path, String data, int mode) {
      this(path, data, mode, Acl.OPEN);
    }

    @Override
    public int opCode() {
      return mode == Operation.Create.CONTAINER ? OpCode.CREATE_CONTAINER : OpCode.CREATE_WITH_STAT;
    }

    @Override
    public void writeBody(WireWriter out) {
      write(path, out);
      write(data, out);
      Acl.CODEC.write(acl, out);
      out.u32(mode);
    }
  }

  record Delete(String path) implements Write {
    @Override
    public int opCode() {
      return OpCode.DELETE;
    }

    @Override
    public void writeBody(WireWriter out) {
      write(path, out);
      out.u32(Operation.ANY_VERSION);
    }
  }

  record SetData(String path, String data, int version) implements Write {
    @Override
    public int opCode() {
      return OpCode.SET_DATA;
    }

    @Override
    public void writeBody(WireWriter out) {
      write(path, out);
      write(data, out);
      out.u32(version);
    }
  }

  record Multi(List<Write> parts) implements Write {
    @Override
    public int opCode() {
      return OpCode.MULTI;
    }

    @Override
    public void writeBody(WireWriter out) {
      for (var part : parts) {
        Replies.beginPart(part.opCode(), out);
        part.writeBody(out);
      }
      Replies.endParts(out);
    }
  }

  /// A request to read one znode, which may set a watch.
  ///
  /// @param opCode `exists`, `getData`, or `getChildren` with the `Stat`
  record Read(int opCode, String path, boolean watches) implements TreeRequest {
    @Override
    public void writeBody(WireWriter out) {
      write(path, out);
      out.bool(watches);
    }
  }

  record AddWatch(String path, boolean isRecursive) implements TreeRequest {
    @Override
    public int opCode() {
      return OpCode.ADD_WATCH;
    }

    @Override
    public void writeBody(WireWriter out) {
      write(path, out);
      out.u32(isRecursive ? 1 : 0);
    }
  }

  /// A request that sets a session's watches again after a reconnect.
  ///
  /// @param paths the watched paths for each kind of watch, in the order in which the request lists
  ///   the kinds
  record SetWatches(long zxid, List<List<String>> paths) implements TreeRequest {
    @Override
    public int opCode() {
      return OpCode.SET_ALL_WATCHES;
    }

    @Override
    public void writeBody(WireWriter out) {
      out.u64(zxid);
      paths.forEach(ofKind -> Jute.write(ofKind, TreeRequest::write, out));
    }
  }

  record Sync() implements TreeRequest {
    @Override
    public int opCode() {
      return OpCode.SYNC;
    }

    @Override
    public void writeBody(WireWriter out) {
      write("/", out);
    }
  }

  /// A request without a body: a ping, or a request to close the session.
  record Empty(int opCode) implements TreeRequest {
    @Override
    public void writeBody(WireWriter out) {}
  }
}
