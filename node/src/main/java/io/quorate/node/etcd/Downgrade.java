package io.quorate.node.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.DowngradeRequest;
import io.quorate.base.Bytes;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import java.util.regex.Pattern;

/// etcd's `Downgrade`, with its rules and error texts (etcd-M18). No target version is valid,
/// because no version of etcd can read Quorate's data.
final class Downgrade {
  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");

  private Downgrade() {}

  static void call(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    DowngradeRequest request;
    try {
      request = DowngradeRequest.parseFrom(bytes.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      reply.fail(Failure.MALFORMED_REQUEST);
      return;
    }
    switch (request.getAction()) {
      case VALIDATE, ENABLE ->
          reply.fail(
              Code.INVALID_ARGUMENT.number(),
              VERSION.matcher(request.getVersion()).matches()
                  ? "etcdserver: invalid downgrade target version"
                  : "etcdserver: wrong downgrade target version format");
      case CANCEL ->
          reply.fail(Code.FAILED_PRECONDITION.number(), "etcdserver: no inflight downgrade job");
      case UNRECOGNIZED -> reply.fail(Code.UNKNOWN.number(), "etcdserver: unknown method");
    }
  }
}
