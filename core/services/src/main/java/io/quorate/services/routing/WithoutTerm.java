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

/// Removes the term from an answer of `default` to the owner of a group, or to a client at the URL
/// of a group. Such a client knows one cluster id, and with it the terms of its own group. Patroni
/// refuses an answer with a lower term, but accepts one without a term.
public final class WithoutTerm {
  private static final int HEADER_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private WithoutTerm() {}

  public static Bytes of(ApiMethod<?> method, Bytes response) {
    return appliesTo(method) ? rewrite(response) : response;
  }

  /// Whether the responses of a method begin with a header.
  private static boolean appliesTo(ApiMethod<?> method) {
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<?>) method.descriptor().getResponseMarshaller();
    var first =
        marshaller.getMessagePrototype() instanceof Message response
            ? response.getDescriptorForType().findFieldByNumber(1)
            : null;
    return first != null && first.getName().equals("header");
  }

  /// Rewrites the header of a response without its term. Appending a second header would suffice
  /// for protobuf, but in JSON it would replace the first.
  private static Bytes rewrite(Bytes response) {
    var in = new WireReader(response);
    var head = new WireWriter(80);
    try {
      if (in.remaining() == 0 || in.u8() != HEADER_TAG) {
        return response;
      }
      var header = ResponseHeader.parseFrom(in.bytes().asByteBuffer()).toBuilder().clearRaftTerm();
      head.u8(HEADER_TAG);
      head.bytes(Bytes.of(header.build().toByteArray()));
    } catch (MalformedException | InvalidProtocolBufferException e) {
      throw new IllegalStateException("the header of a response is malformed", e);
    }
    return Bytes.of(head.array(), 0, head.length())
        .concat(response.from(response.length() - in.remaining()));
  }
}
