package io.quorate.embedded;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;

/// What clients do to an embedded node does not flood the log of its application.
class NodeLogTest {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int END_HEADERS = 4;

  /// The prefix of a gRPC message that announces two gigabytes.
  private static final byte[] TOO_LARGE = {0, 127, 0, 0, 0};

  @Test
  void closedConnectionAndOversizedRequestLeaveNoStackTrace() throws IOException {
    var logged = new ByteArrayOutputStream();
    var handler = new StreamHandler(logged, new SimpleFormatter());
    var log = Logger.getLogger("");
    log.addHandler(handler);
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      var node = URI.create("//" + cluster.addresses().getFirst());
      try (var socket = new Socket(node.getHost(), node.getPort())) {
        socket.setSoTimeout((int) PATIENCE.toMillis());
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        writeFrame(out, SETTINGS, 0, 0, new byte[0]);
        for (int stream = 1; stream < 200; stream += 2) {
          writeFrame(out, HEADERS, END_HEADERS, stream, headersOfAWatch());
        }
        writeFrame(out, DATA, 0, 1, TOO_LARGE);
        writeFrame(out, PING, 0, 0, new byte[8]);
        skipUntilPing(new DataInputStream(socket.getInputStream()));
      }
      client.put("key", "value");
    } finally {
      log.removeHandler(handler);
    }
    handler.flush();
    assertThat(logged.toString(US_ASCII).lines().filter(line -> line.contains("\tat ")).limit(3))
        .isEmpty();
  }

  /// Encodes each header as a literal of HPACK.
  private static byte[] headersOfAWatch() {
    var block = new ByteArrayOutputStream();
    for (var header :
        List.of(
            ":method POST",
            ":scheme http",
            ":authority localhost",
            ":path /etcdserverpb.Watch/Watch",
            "content-type application/grpc",
            "te trailers")) {
      block.write(0);
      for (var part : header.split(" ", -1)) {
        block.write(part.length());
        block.writeBytes(part.getBytes(US_ASCII));
      }
    }
    return block.toByteArray();
  }

  private static void writeFrame(DataOutputStream out, int type, int flags, int stream, byte[] body)
      throws IOException {
    out.writeInt((body.length << 8) | type);
    out.write(flags);
    out.writeInt(stream);
    out.write(body);
  }

  private static void skipUntilPing(DataInputStream in) throws IOException {
    for (boolean isAnswer = false; !isAnswer; ) {
      int lengthAndType = in.readInt();
      int flags = in.readByte();
      isAnswer = (lengthAndType & 0xff) == PING && flags == 1;
      in.skipNBytes(4L + (lengthAndType >>> 8));
    }
  }
}
