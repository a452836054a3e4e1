package io.quorate.server.rpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// An encoded response in two parts, which are joined only in the network buffers.
public record Response(Bytes head, Bytes body) {
  static final MethodDescriptor.Marshaller<Response> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Response response) {
          return new Content(response);
        }

        @Override
        public Response parse(InputStream stream) {
          return of(BytesMarshaller.INSTANCE.parse(stream));
        }
      };

  static Response of(Bytes whole) {
    return new Response(Bytes.EMPTY, whole);
  }

  int length() {
    return head.length() + body.length();
  }

  public Bytes joined() {
    return head.concat(body);
  }

  private static final class Content extends InputStream implements KnownLength, Drainable {
    private Response rest;

    Content(Response response) {
      rest = response;
    }

    @Override
    public int available() {
      return rest.length();
    }

    /// Writes the head and the body of the response to a stream. gRPC takes the bytes through this
    /// method.
    @Override
    public int drainTo(OutputStream target) throws IOException {
      int length = rest.length();
      target.write(rest.head.array(), rest.head.offset(), rest.head.length());
      target.write(rest.body.array(), rest.body.offset(), rest.body.length());
      rest = of(Bytes.EMPTY);
      return length;
    }

    @Override
    public int read() {
      var one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int count) {
      var bytes = rest.joined();
      int taken = Math.min(count, bytes.length());
      System.arraycopy(bytes.array(), bytes.offset(), into, offset, taken);
      rest = of(bytes.from(taken));
      return bytes.isEmpty() && count > 0 ? -1 : taken;
    }
  }
}
