package io.quorate.services.etcd;

import io.quorate.api.DowngradeRequest;
import io.quorate.api.errors.Code;
import io.quorate.services.rpc.Rpc;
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
              Code.INVALID_ARGUMENT,
              VERSION.matcher(request.getVersion()).matches()
                  ? "etcdserver: invalid downgrade target version"
                  : "etcdserver: wrong downgrade target version format");
      case CANCEL -> reply.fail(Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job");
      case UNRECOGNIZED -> reply.fail(Code.UNKNOWN, "etcdserver: unknown method");
    }
  }
}
