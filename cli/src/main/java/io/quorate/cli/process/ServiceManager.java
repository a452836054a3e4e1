package io.quorate.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells systemd the state of this process, for units with `Type=notify` (see sd_notify(3)). Java
/// has no datagram sockets of the Unix domain, so this class calls the C library.
public final class ServiceManager {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

  private static final String VARIABLE = "NOTIFY_SOCKET";
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int MSG_DONTWAIT = 0x40;

  private ServiceManager() {}

  /// Sends a state such as `READY=1` to systemd. Does nothing unless a service manager has asked
  /// for notifications.
  public static void report(String state) {
    var socket = System.getenv(VARIABLE);
    if (socket == null || socket.isEmpty()) {
      return;
    }
    try {
      send(address(socket), state.getBytes(UTF_8));
    } catch (Throwable e) {
      LOG.warn("cannot send {} to {}={}: {}", state, VARIABLE, socket, e.getMessage());
    }
  }

  /// Encodes the name of a socket as a `sockaddr_un`. A leading `@` stands for the zero byte of a
  /// name in the abstract namespace.
  private static byte[] address(String socket) throws IOException {
    var name = socket.getBytes(UTF_8);
    if (name[0] == '@') {
      name[0] = 0;
    } else if (name[0] != '/') {
      throw new IOException("the name must begin with / or @");
    }
    var address = ByteBuffer.allocate(Short.BYTES + name.length).order(ByteOrder.nativeOrder());
    return address.putShort(AF_UNIX).put(name).array();
  }

  private static void send(byte[] address, byte[] message) throws Throwable {
    var socket =
        CLibrary.function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    var sendTo =
        CLibrary.function(
            "sendto",
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
    var close = CLibrary.function("close", FunctionDescriptor.ofVoid(JAVA_INT));
    int descriptor = (int) socket.invokeExact((int) AF_UNIX, SOCK_DGRAM, 0);
    if (descriptor < 0) {
      throw new IOException("no socket can be opened");
    }
    try (var arena = Arena.ofConfined()) {
      long sent =
          (long)
              sendTo.invokeExact(
                  descriptor,
                  arena.allocateFrom(JAVA_BYTE, message),
                  (long) message.length,
                  MSG_DONTWAIT,
                  arena.allocateFrom(JAVA_BYTE, address),
                  address.length);
      if (sent < 0) {
        throw new IOException("no datagram socket accepts it there");
      }
    } finally {
      close.invokeExact(descriptor);
    }
  }
}
