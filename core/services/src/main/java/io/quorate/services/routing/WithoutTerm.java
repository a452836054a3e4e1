package io.quorate.services.routing;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.quorate.api.ResponseHeader;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;

/// Removes the term from an answer of `default` to an owner. The owner's client knows one cluster
/// id, and with it the terms of its home. Patroni refuses an answer with a lower term, but takes
/// one without a term.
record WithoutTerm(Rpc.Reply reply) implements Rpc.Reply {
  private static final int HEADER_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  /// Whether the responses of a method begin with a header.
  static boolean appliesTo(ApiMethod<?> method) {
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<?>) method.descriptor().getResponseMarshaller();
    var first =
        marshaller.getMessagePrototype() instanceof Message response
            ? response.getDescriptorForType().findFieldByNumber(1)
            : null;
    return first != null && first.getName().equals("header");
  }

  /// Rewrites the header. A second one would do for protobuf, but would replace the first in JSON.
  @Override
  public void complete(Bytes response) {
    var in = new WireReader(response);
    var head = new WireWriter(80);
    try {
      if (in.remaining() == 0 || in.u8() != HEADER_TAG) {
        reply.complete(response);
        return;
      }
      var header = ResponseHeader.parseFrom(in.bytes().asByteBuffer()).toBuilder().clearRaftTerm();
      head.u8(HEADER_TAG);
      head.bytes(Bytes.of(header.build().toByteArray()));
    } catch (MalformedException | InvalidProtocolBufferException e) {
      throw new IllegalStateException("the header of a response is malformed", e);
    }
    reply.complete(
        Bytes.of(head.array(), 0, head.length()),
        response.from(response.length() - in.remaining()));
  }

  @Override
  public void fail(RpcError why) {
    reply.fail(why);
  }

  @Override
  public void metadata(String key, String value) {
    reply.metadata(key, value);
  }

  @Override
  public void whenCancelled(Runnable action) {
    reply.whenCancelled(action);
  }

  @Override
  public boolean isCancelled() {
    return reply.isCancelled();
  }
}
