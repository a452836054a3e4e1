package io.quorate.services.queue;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Verdict;
import java.util.function.Consumer;

/// Calls the node's own services for services that are built on them. These calls have the same
/// limits and errors as the calls of clients. Their rights follow from the rights of the call that
/// causes them.
final class LocalCalls {
  private final ServedGroup served;
  private final Caller caller;

  /// Creates an instance that makes calls in the name of the node itself.
  LocalCalls(ServedGroup served) {
    this(served, Caller.NODE);
  }

  private LocalCalls(ServedGroup served, Caller caller) {
    this.served = served;
    this.caller = caller;
  }

  /// Returns an instance that makes calls in the name of the client of a call.
  LocalCalls of(Rpc.Metadata metadata) {
    return new LocalCalls(served, metadata.caller());
  }

  void txn(TxnRequest request, Consumer<RpcError> failed, Consumer<TxnResponse> then) {
    call(KVGrpc.getTxnMethod(), request, TxnResponse.parser(), failed, then);
  }

  void range(RangeRequest request, Consumer<RpcError> failed, Consumer<RangeResponse> then) {
    call(KVGrpc.getRangeMethod(), request, RangeResponse.parser(), failed, then);
  }

  void delete(
      DeleteRangeRequest request, Consumer<RpcError> failed, Consumer<DeleteRangeResponse> then) {
    call(KVGrpc.getDeleteRangeMethod(), request, DeleteRangeResponse.parser(), failed, then);
  }

  void grant(
      LeaseGrantRequest request, Consumer<RpcError> failed, Consumer<LeaseGrantResponse> then) {
    call(LeaseGrpc.getLeaseGrantMethod(), request, LeaseGrantResponse.parser(), failed, then);
  }

  private <Q extends MessageLite, T> void call(
      MethodDescriptor<Q, T> method,
      Q request,
      Parser<T> parser,
      Consumer<RpcError> failed,
      Consumer<T> then) {
    var rpc = served.rpcs().unary().get(method.getFullMethodName());
    if (rpc == null) {
      throw new IllegalStateException("the node does not provide " + method.getFullMethodName());
    }
    if (served.availability().forClients() instanceof Verdict.Refuse(var why, _)) {
      failed.accept(why);
      return;
    }
    rpc.call(
        Rpc.Metadata.NONE.by(caller),
        Bytes.of(request.toByteArray()),
        Rpc.Reply.of(
            response -> then.accept(parsed(parser, response)),
            error -> {
              if (error.is(Failure.POLICY_CHANGED)) {
                caller.checkAgain(() -> call(method, request, parser, failed, then), failed);
              } else {
                failed.accept(error);
              }
            }));
  }

  private static <T> T parsed(Parser<T> parser, Bytes response) {
    try {
      return parser.parseFrom(response.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the node does not understand its own response", e);
    }
  }

  /// Whether a call has failed only temporarily. Such a call may have taken effect.
  static boolean isTransient(RpcError why) {
    return isUnanswered(why) || why.code() == Code.RESOURCE_EXHAUSTED;
  }

  private static boolean isUnanswered(RpcError why) {
    return why.code() == Code.UNAVAILABLE || why.code() == Code.DEADLINE_EXCEEDED;
  }

  /// The error that the client gets if a local call has failed. As in etcd, its code is UNKNOWN,
  /// and clients recognize it by its text (etcd-L3).
  static RpcError forClient(RpcError why) {
    return isUnanswered(why) ? why : why.withoutCode();
  }
}
