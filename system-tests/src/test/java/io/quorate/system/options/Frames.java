package io.quorate.system.options;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.system.LocalNodes;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;

/// An HTTP/2 connection that answers no ping, and pings as often as it likes. gRPC's client does
/// neither.
final class Frames implements AutoCloseable {
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GO_AWAY = 7;

  private static final int ACK = 1;

  record Frame(int type, ByteBuffer payload) {}

  private final Socket socket;
  private final DataInputStream in;

  /// The payload of the node's SETTINGS frame.
  final ByteBuffer settings;

  Frames(int port) throws IOException {
    socket = LocalNodes.connect(port);
    in = new DataInputStream(socket.getInputStream());
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    send(SETTINGS, 0, 0);
    settings = next(SETTINGS).payload();
    send(SETTINGS, ACK, 0);
  }

  void ping() throws IOException {
    send(PING, 0, Long.BYTES);
  }

  /// Sends a frame whose payload consists of zeros.
  private void send(int type, int flags, int length) throws IOException {
    var frame = ByteBuffer.allocate(9 + length).putInt(length << 8 | type).put((byte) flags);
    socket.getOutputStream().write(frame.array());
  }

  /// The next frame of this type, or the one with which the node ends the connection.
  Frame next(int type) throws IOException {
    while (true) {
      int head = in.readInt();
      in.skipNBytes(5);
      var frame = new Frame(head & 0xff, ByteBuffer.wrap(in.readNBytes(head >>> 8)));
      if (frame.type() == type || frame.type() == GO_AWAY) {
        return frame;
      }
    }
  }

  void awaitEnd() throws IOException {
    in.transferTo(OutputStream.nullOutputStream());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
