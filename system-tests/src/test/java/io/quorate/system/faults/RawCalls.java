package io.quorate.system.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A connection that sends what no client library would, and reads no response.
final class RawCalls implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int CANCEL = 8;

  /// A request counts as held back if its window stays narrow for this long. A node that is only
  /// late makes a flood smaller, and fails no test.
  private static final int HELD_BACK_MILLIS = 100;

  private static final int FRAME_BYTES = 16 << 10;

  private final Socket socket = new Socket();
  private int stream = -1;
  private int widened;
  private String token = "";

  RawCalls(int port) throws IOException {
    socket.setReceiveBufferSize(4 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /// Writes bytes to the socket. It ignores a connection that the node has closed, because the node
  /// may evict such a client.
  RawCalls write(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      // The node's accounts are checked in any case.
    }
    return this;
  }

  RawCalls write(String text) {
    return write(text.getBytes(US_ASCII));
  }

  /// Begins HTTP/2 with a window of 0 for each stream, so that no response can leave the node.
  RawCalls speakGrpc() {
    write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    frame(SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
    frame(SETTINGS, 1, 0, new byte[0]);
    return this;
  }

  /// Makes all later calls on this connection with a user's token.
  RawCalls withToken(String ofUser) {
    token = ofUser;
    return this;
  }

  private void frame(int type, int flags, int id, byte[] content) {
    write(
        ByteBuffer.allocate(9 + content.length)
            .putInt(content.length << 8 | type)
            .put((byte) flags)
            .putInt(id)
            .put(content)
            .array());
  }

  /// Begins the next call.
  RawCalls open(String method) {
    String[] fields = {
      ":method",
      "POST",
      ":scheme",
      "http",
      ":path",
      "/" + method,
      ":authority",
      "node",
      "content-type",
      "application/grpc",
      "te",
      "trailers",
      "token",
      token
    };
    var block = new ByteArrayOutputStream();

    for (int i = 0; i < fields.length - (token.isEmpty() ? 2 : 0); i++) {
      if (i % 2 == 0) {
        block.write(0); // a literal field that is not indexed
      }
      block.write(fields[i].length());
      block.writeBytes(fields[i].getBytes(US_ASCII));
    }
    stream += 2;
    frame(HEADERS, END_HEADERS, stream, block.toByteArray());
    return this;
  }

  /// Sends a message of the last call, or only its start if a greater length is announced. A large
  /// message ends with the call's first window if the node does not widen that soon.
  RawCalls send(byte[] message, int announced) {
    var all =
        ByteBuffer.allocate(5 + message.length)
            .put((byte) 0)
            .putInt(announced)
            .put(message)
            .array();

    for (int from = 0; from < all.length; from += FRAME_BYTES) {
      if (from > 0 && !awaitWideWindow()) {
        break;
      }
      frame(
          DATA, 0, stream, Arrays.copyOfRange(all, from, Math.min(all.length, from + FRAME_BYTES)));
    }
    return this;
  }

  private boolean awaitWideWindow() {
    try {
      socket.setSoTimeout(HELD_BACK_MILLIS);
      var in = new DataInputStream(socket.getInputStream());
      while (widened != stream) {
        var header = ByteBuffer.allocate(9);
        in.readFully(header.array());
        in.skipNBytes(header.getInt(0) >>> 8);
        widened = header.get(3) == WINDOW_UPDATE ? header.getInt(5) : widened;
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  void halfClose() {
    frame(DATA, END_STREAM, stream, new byte[0]);
  }

  void cancel() {
    frame(RESET, 0, stream, ByteBuffer.allocate(4).putInt(CANCEL).array());
  }

  @Override
  public void close() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }
}
