package io.quorate.services.auth;

import io.quorate.api.KVGrpc;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.RpcError;
import java.util.function.Consumer;

/// The checks that come before a large request is parsed: the number of its parts, the room in its
/// account, and whether its caller is a user.
///
/// Small requests skip these checks. They cost little to parse, and skipping the checks keeps their
/// errors in the same order as in etcd.
final class LargeRequests {
  private static final int MAX_SMALL_BYTES = 4 << 10;

  /// The number of parts (see [RequestParts]) that a request may have in addition to the parts that
  /// `--max-txn-ops` allows.
  private static final long BASE_PARTS = 50_000;

  /// The number of message parts that one operation of a transaction may need: a compare, and two
  /// messages in each of the two branches.
  private static final long PARTS_PER_OP = 5;

  /// The number of copies of a request that are in memory: the received bytes, and one copy in the
  /// request's command or in its parsed form.
  private static final long COPIES = 2;

  /// The estimated heap use of one parsed part of a request, in bytes.
  private static final long PART_BYTES = 128;

  private final long maxParts;

  LargeRequests(int maxTxnOps) {
    this.maxParts = BASE_PARTS + PARTS_PER_OP * maxTxnOps;
  }

  /// Checks the large requests of one call or stream before they are parsed, and accounts for their
  /// memory.
  final class Intake {
    private final ApiMethod<?> method;
    private final CheckedCaller caller;
    private final Runnable identify;
    private long bytes;
    private boolean mayParse = true;

    /// Creates the checks for one call or stream.
    ///
    /// @param identify moves the call to the account of its caller
    Intake(ApiMethod<?> method, CheckedCaller caller, Runnable identify) {
      this.identify = identify;
      this.method = method;
      this.caller = caller;
    }

    /// Runs `then` if a request may be parsed. The request's memory counts against the caller's
    /// account until [#release].
    ///
    /// @param failed receives the error if this node cannot catch up with the newest policy
    void take(Bytes request, Runnable then, Consumer<Failure> refused, Consumer<RpcError> failed) {
      mayParse = request.length() <= MAX_SMALL_BYTES;
      if (mayParse) {
        count(request.length());
        then.run();
        return;
      }
      Runnable taken =
          () -> {
            mayParse = true;
            then.run();
          };
      long parts = RequestParts.of(method, request, maxParts);
      if (parts < 0) {
        refused.accept(Failure.MALFORMED_REQUEST);
      } else if (parts > maxParts) {
        boolean isTxn = method.descriptor().equals(KVGrpc.getTxnMethod());
        refused.accept(isTxn ? Failure.TOO_MANY_OPS : Failure.REQUEST_TOO_LARGE);
      } else if (!hold(COPIES * request.length() + PART_BYTES * parts)) {
        refused.accept(Failure.TOO_MANY_REQUESTS);
      } else if (method.needsUser()) {
        caller.requireUser(taken, refused, failed);
      } else {
        taken.run();
      }
    }

    /// Whether the last request has passed the checks, and so may be parsed.
    boolean mayParse() {
      return mayParse;
    }

    private boolean hold(long more) {
      identify.run();
      boolean isAdmitted = caller.charge().isAdmitted(more);
      count(isAdmitted ? more : 0);
      return isAdmitted;
    }

    private void count(long more) {
      bytes += more;
      caller.charge().add(more);
    }

    void release() {
      count(-bytes);
    }
  }
}
