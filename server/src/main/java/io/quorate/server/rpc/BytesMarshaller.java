package io.quorate.server.rpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// Passes messages as byte strings. A request is copied once from the network buffers, and a
/// response encodes itself.
public final class BytesMarshaller implements MethodDescriptor.Marshaller<Bytes> {
  public static final BytesMarshaller INSTANCE = new BytesMarshaller();

  @Override
  public InputStream stream(Bytes message) {
    return new BytesStream(message);
  }

  @Override
  public Bytes parse(InputStream stream) {
    try {
      // Without a known length, gRPC would allocate 16 KiB for every few bytes.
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

  private static final class BytesStream extends ByteArrayInputStream
      implements KnownLength, Drainable {
    BytesStream(Bytes bytes) {
      super(bytes.array(), bytes.offset(), bytes.length());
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
