package io.quorate.services.etcd;

import io.quorate.api.DowngradeRequest;
import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import java.util.regex.Pattern;

/// etcd's `Downgrade`, with its rules and error texts (etcd-M18). No target version is valid,
/// because no version of etcd can read Quorate's data.
final class Downgrade {
  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");

  private Downgrade() {}

  static void refuse(DowngradeRequest request, Rpc.Reply reply) {
    switch (request.getAction()) {
      case VALIDATE, ENABLE ->
          reply.fail(
              Failure.INVALID_REQUEST,
              VERSION.matcher(request.getVersion()).matches()
                  ? "etcdserver: invalid downgrade target version"
                  : "etcdserver: wrong downgrade target version format");
      case CANCEL -> reply.fail(Failure.WRONG_STATE, "etcdserver: no inflight downgrade job");
      case UNRECOGNIZED ->
          reply.fail(
              RpcError.of(Failure.INVALID_REQUEST, "etcdserver: unknown method").withoutCode());
    }
  }
}
