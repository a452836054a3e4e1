package io.quorate.bench.network;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// A network device of Linux whose IP packets a program reads and writes.
@SuppressWarnings("restricted")
final class TunDevice {
  private static final int O_RDWR = 2;
  private static final long TUNSETIFF = 0x400454ca;
  private static final short IFF_TUN_NO_PI = 0x1001;
  private static final int IFREQ_BYTES = 40;
  private static final int IFREQ_FLAGS = 16;
  private static final int MAX_PACKET_BYTES = 1 << 16;

  private static final FunctionDescriptor TRANSFER =
      FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle READ = function("read", TRANSFER);
  private static final MethodHandle WRITE = function("write", TRANSFER);

  private final MemorySegment incoming = Arena.ofAuto().allocate(MAX_PACKET_BYTES);
  private final MemorySegment outgoing = Arena.ofAuto().allocate(MAX_PACKET_BYTES);
  private final int file;

  /// Creates the device. It lasts as long as this process.
  TunDevice(String name) throws IOException {
    var open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    var ioctl = function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));
    int result;
    try (var arena = Arena.ofConfined()) {
      var request = arena.allocate(IFREQ_BYTES, Long.BYTES);
      request.setString(0, name);
      request.set(JAVA_SHORT, IFREQ_FLAGS, IFF_TUN_NO_PI);
      file = (int) open.invokeExact(arena.allocateFrom("/dev/net/tun"), O_RDWR);
      result = (int) ioctl.invokeExact(file, TUNSETIFF, request);
    } catch (Throwable e) {
      throw new IOException(e);
    }
    if (result < 0) {
      throw new IOException("cannot create a tun device: check that /dev/net/tun is writable");
    }
  }

  private static MethodHandle function(String name, FunctionDescriptor type) {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
  }

  /// Waits for a packet. Only one thread may read.
  byte[] read() {
    var packet = new byte[(int) Math.max(0, transfer(READ, incoming, MAX_PACKET_BYTES))];
    incoming.asByteBuffer().get(packet);
    return packet;
  }

  /// Writes a packet to the device. Only one thread may write.
  void write(byte[] packet) {
    outgoing.copyFrom(MemorySegment.ofArray(packet));
    transfer(WRITE, outgoing, packet.length);
  }

  private long transfer(MethodHandle function, MemorySegment buffer, long bytes) {
    try {
      return (long) function.invokeExact(file, buffer, bytes);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
