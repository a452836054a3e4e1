package io.quorate.client.shell;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/// Finds out whether a port speaks TLS. A server that gets the wrong protocol often closes the
/// connection without sending anything. The probe sends only the first message of a handshake.
final class TlsProbe {
  enum Result {
    TLS,
    NO_TLS,
    /// The server has closed the connection. A plaintext server does that, but so does a proxy
    /// whose node is down.
    CLOSED,
    UNKNOWN
  }

  private static final int TIMEOUT_MILLIS = 1_000;

  /// How long a result is cached, so that a client that retries does not probe each time.
  private static final long MEMORY = TimeUnit.SECONDS.toNanos(10);

  /// The first byte of a TLS record, for an alert and for a handshake message.
  private static final int ALERT = 21;

  private static final int HANDSHAKE = 22;

  private record Finding(Result result, long time) {}

  private final Map<String, Finding> findings = new ConcurrentHashMap<>();

  /// Probes an address, or returns a recent result. Must not be called on the loop.
  Result of(String address) {
    var known = findings.get(address);
    if (known == null || System.nanoTime() - known.time > MEMORY) {
      known = new Finding(probe(Addresses.withoutScheme(address)), System.nanoTime());
      findings.put(address, known);
    }
    return known.result;
  }

  private static Result probe(String address) {
    int colon = address.lastIndexOf(':');
    int port = Integer.parseInt(address.substring(colon + 1));
    try (var socket = new Socket()) {
      var engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(true);
      var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), hello);
      socket.connect(new InetSocketAddress(address.substring(0, colon), port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(hello.array(), 0, hello.position());
      return answerOf(socket);
    } catch (IOException | NoSuchAlgorithmException e) {
      return Result.UNKNOWN;
    }
  }

  private static Result answerOf(Socket socket) throws IOException {
    try {
      int first = socket.getInputStream().read();
      if (first < 0) {
        return Result.CLOSED;
      }
      return first == HANDSHAKE || first == ALERT ? Result.TLS : Result.NO_TLS;
    } catch (SocketException reset) {
      return Result.CLOSED;
    }
  }
}
