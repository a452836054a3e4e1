package io.quorate.server.rpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// Passes messages as byte strings. A request is copied once from the network buffers.
public final class BytesMarshaller implements MethodDescriptor.Marshaller<Bytes> {
  public static final BytesMarshaller INSTANCE = new BytesMarshaller();

  @Override
  public InputStream stream(Bytes message) {
    return new BytesStream(message, null);
  }

  @Override
  public Bytes parse(InputStream stream) {
    if (stream instanceof BytesStream known) {
      return known.bytes();
    }
    try {
      // The length is given if it is known, because reading a message of unknown length would
      // allocate 16 KiB even for a few bytes.
      return Bytes.of(
          stream instanceof KnownLength
              ? stream.readNBytes(stream.available())
              : stream.readAllBytes());
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("cannot read the message: " + e.getMessage())
          .withCause(e)
          .asRuntimeException();
    }
  }

  /// Copies a message out of the network buffers, so that another thread can parse it. If it is not
  /// readable, that thread gets the error.
  static ByteArrayInputStream detached(InputStream stream) {
    try {
      return new BytesStream(INSTANCE.parse(stream), null);
    } catch (StatusRuntimeException e) {
      return new BytesStream(Bytes.EMPTY, e);
    }
  }

  private static final class BytesStream extends ByteArrayInputStream
      implements KnownLength, Drainable {
    private final Bytes bytes;
    private final @Nullable StatusRuntimeException failure;

    BytesStream(Bytes bytes, @Nullable StatusRuntimeException failure) {
      super(bytes.array(), bytes.offset(), bytes.length());
      this.bytes = bytes;
      this.failure = failure;
    }

    Bytes bytes() {
      if (failure != null) {
        throw failure;
      }
      return bytes;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int length = count - pos;
      target.write(buf, pos, length);
      pos = count;
      return length;
    }
  }
}
