package io.quorate.services.routing;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.api.ResponseHeader;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;

/// Removes the term from an answer of `default` to an owner. The owner's client knows one cluster
/// id, and with it the terms of its home. Patroni refuses an answer with a lower term, but takes
/// one without a term.
record WithoutTerm(Rpc.Reply reply) implements Rpc.Reply {
  /// A second header, whose only field is the term 0. Protobuf merges it into the first one.
  private static final Bytes NO_TERM =
      Bytes.of(new byte[] {1 << 3 | 2, 2, ResponseHeader.RAFT_TERM_FIELD_NUMBER << 3, 0});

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

  @Override
  public void complete(Bytes response) {
    reply.complete(response, NO_TERM);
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
