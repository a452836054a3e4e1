package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE_MILLIS;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/// A session that sends any request, with ZooKeeper's own encoder. ZooKeeper's client would refuse
/// many of them.
final class RawSession implements AutoCloseable {
  record Reply(ReplyHeader header, BinaryInputArchive body) {}

  record Event(long zxid, int type, String path) {}

  /// The events that have arrived.
  final List<Event> events = new ArrayList<>();

  private final SocketFactory sockets;
  private Socket socket;
  private DataInputStream in;
  private ConnectResponse granted = new ConnectResponse(0, 40_000, 0, new byte[16], false);
  private int xid;

  RawSession(int port) throws IOException {
    this(port, SocketFactory.getDefault());
  }

  RawSession(int port, SocketFactory sockets) throws IOException {
    this.sockets = sockets;
    connect(port);
  }

  /// Continues the session on a new connection. The old one stays open.
  ///
  /// @return the timeout, which is 0 if the session has expired
  int connect(int port) throws IOException {
    socket = sockets.createSocket("127.0.0.1", port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    write(encode(new ConnectRequest(0, 0, granted.getTimeOut(), id(), granted.getPasswd(), false)));
    granted = new ConnectResponse();
    granted.deserialize(frame(), "");
    return granted.getTimeOut();
  }

  long id() {
    return granted.getSessionId();
  }

  Socket socket() {
    return socket;
  }

  void forgePassword() {
    granted.getPasswd()[0] ^= 1;
  }

  static byte[] encode(Record... records) throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (var each : records) {
      each.serialize(BinaryOutputArchive.getArchive(bytes), "");
    }
    return bytes.toByteArray();
  }

  /// Sends a frame with this content.
  void write(byte[] content) throws IOException {
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(4 + content.length).putInt(content.length).put(content).array());
  }

  void send(int opCode, byte[] body) throws IOException {
    write(ByteBuffer.allocate(8 + body.length).putInt(++xid).putInt(opCode).put(body).array());
  }

  Reply call(int opCode, Record... body) throws IOException {
    send(opCode, encode(body));
    return reply();
  }

  private BinaryInputArchive frame() throws IOException {
    return BinaryInputArchive.getArchive(new ByteArrayInputStream(in.readNBytes(in.readInt())));
  }

  /// The next frame that is no event.
  Reply reply() throws IOException {
    while (true) {
      var body = frame();
      var header = new ReplyHeader();
      header.deserialize(body, "");
      if (header.getXid() != -1) {
        return new Reply(header, body);
      }
      var event = new WatcherEvent();
      event.deserialize(body, "");
      events.add(new Event(header.getZxid(), event.getType(), event.getPath()));
    }
  }

  /// Reads until the server closes the connection.
  static void awaitClosed(Socket socket) throws IOException {
    try (socket) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException e) {
      // The server has closed it with unread input.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
