package io.quorate.cli;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.ConnectRequest;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// The part of [ServerTraining] that acts as a ZooKeeper client. It runs one session, with the
/// calls that a lock makes.
final class TreeTraining {
  private static final int TIMEOUT_MILLIS = 40_000;
  private static final int PERSISTENT = 0;
  private static final int EPHEMERAL = 1;
  private static final int ANY_VERSION = -1;
  private static final Bytes DATA = Bytes.utf8("data");

  private final Socket socket;
  private final DataInputStream replies;
  private int xid;

  private TreeTraining(Socket socket) throws IOException {
    this.socket = socket;
    this.replies = new DataInputStream(socket.getInputStream());
  }

  /// Connects to the node's ZooKeeper port, and runs the training session.
  ///
  /// @throws IOException if a request fails
  static void run(int port) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      new TreeTraining(socket).runSession();
    }
  }

  private void runSession() throws IOException {
    var connect = new WireWriter();
    var password = Bytes.of(new byte[ConnectRequest.PASSWORD_BYTES]);
    new ConnectRequest(0, TIMEOUT_MILLIS, 0, password, true).write(connect);
    socket.getOutputStream().write(connect.toBytes().toArray());
    replies.skipNBytes(replies.readInt());

    create("/lock", PERSISTENT);
    for (var child : List.of("/lock/a", "/lock/b")) {
      create(child, EPHEMERAL);
      call(OpCode.GET_CHILDREN, "/lock", out -> out.bool(true));
      call(OpCode.EXISTS, child, out -> out.bool(true));
      call(OpCode.GET_DATA, child, out -> out.bool(true));
      call(
          OpCode.SET_DATA,
          child,
          out -> {
            Jute.write(DATA, out);
            out.u32(ANY_VERSION);
          });
    }
    call(OpCode.SYNC, "/lock", _ -> {});
    call(OpCode.DELETE, "/lock/a", out -> out.u32(ANY_VERSION));
    call(OpCode.CLOSE_SESSION, _ -> {});
  }

  private void create(String path, int flags) throws IOException {
    call(
        OpCode.CREATE,
        path,
        out -> {
          Jute.write(DATA, out);
          Acl.CODEC.write(Acl.OPEN, out);
          out.u32(flags);
        });
  }

  private void call(int opCode, String path, Consumer<WireWriter> rest) throws IOException {
    call(
        opCode,
        out -> {
          Jute.write(Bytes.utf8(path), out);
          rest.accept(out);
        });
  }

  /// Sends a ZooKeeper request and waits for its reply, skipping any watch events that come first.
  private void call(int opCode, Consumer<WireWriter> body) throws IOException {
    var out = new WireWriter();
    int frame = Frames.begin(out);
    out.u32(++xid);
    out.u32(opCode);
    body.accept(out);
    Frames.end(out, frame);
    socket.getOutputStream().write(out.toBytes().toArray());
    ByteBuffer reply;
    do {
      var bytes = new byte[replies.readInt()];
      replies.readFully(bytes);
      reply = ByteBuffer.wrap(bytes);
    } while (reply.getInt() != xid);
    reply.getLong(); // skips the zxid
    int error = reply.getInt();
    if (error != 0) {
      throw new IOException("the request of kind %s has got the error %s".formatted(opCode, error));
    }
  }
}
