package io.quorate.services.calls;

import io.quorate.api.KVGrpc;
import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Need;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Verdict;
import io.quorate.services.traffic.RateLimits;
import io.quorate.store.cluster.directory.Rates;
import java.util.List;
import java.util.function.Supplier;

/// The stages that calls pass, in their order.
final class Stages {
  /// A request up to this size is parsed without further checks. That costs little, and keeps its
  /// errors in the same order as in etcd.
  static final int MAX_SMALL_BYTES = 4 << 10;

  /// The number of parts (see [RequestParts]) that a request may have in addition to the parts that
  /// `--max-txn-ops` allows.
  private static final long BASE_PARTS = 50_000;

  /// The number of message parts that one operation of a transaction may need: a compare, and two
  /// messages in each of the two branches.
  private static final long PARTS_PER_OP = 5;

  /// The estimated heap use of one parsed part of a request, in bytes.
  private static final long PART_BYTES = 128;

  /// The stages at each node that a call reaches. The last two choose the node that serves it.
  final List<Stage> atEntry;

  /// The stages at the node that serves a call.
  final List<Stage> atReplica;

  /// The stages of a call that runs again, before those of [#atReplica].
  final List<Stage> again;

  private final Gate gate;
  private final RateLimits limits;
  private final long maxParts;

  Stages(Gate gate, Routing routing, TreeGuard trees, RateLimits limits, int maxTxnOps) {
    this.gate = gate;
    this.limits = limits;
    this.maxParts = BASE_PARTS + PARTS_PER_OP * maxTxnOps;
    this.atEntry =
        List.of(this::size, this::memory, Stages::rights, this::turn, routing::node, routing::link);
    this.atReplica = List.of(trees::check, this::rates, routing::group, Stages::availability);
    this.again = List.of(this::turn, routing::node, routing::link);
  }

  /// A large request is parsed only if it has few enough parts, and comes from a user.
  private Verdict size(Call call) {
    var method = call.method();
    int length = call.request().length();
    if (length <= MAX_SMALL_BYTES) {
      return Verdict.PASS;
    }
    long parts = RequestParts.of(method, call.request(), maxParts);
    if (parts < 0) {
      return Verdict.refuse(method.errorOf(Failure.MALFORMED_REQUEST));
    } else if (parts > maxParts) {
      boolean isTxn = method.descriptor().equals(KVGrpc.getTxnMethod());
      return call.rights().deny(isTxn ? Failure.TOO_MANY_OPS : Failure.REQUEST_TOO_LARGE);
    }
    // The request's bytes are copied once, into its command or its parsed form.
    call.setParsedBytes(length + PART_BYTES * parts);
    return method.needsUser() ? call.rights().requireUser() : Verdict.PASS;
  }

  /// A new call needs room in its caller's account, and so does a large request. A small request of
  /// an open stream needs none, unless its method asks for some.
  private Verdict memory(Call call) {
    long parsed = call.parsedBytes();
    long spare = call.spareBytes();
    if (call.isOpenStream() && parsed + spare == 0) {
      return call.onRoom(0);
    }
    call.identify();
    if (call.isPrivileged() && parsed == 0) {
      return call.onRoom(0);
    } else if (call.charge().takeRoom(Need.PRESENT, parsed + spare)) {
      return call.onRoom(spare);
    }
    return awaitRoom(
        call, Need.PRESENT, parsed + spare, call.heldBytes(), () -> call.onRoom(spare));
  }

  /// Lets a call wait until its account has given it more memory.
  ///
  /// @param heldBytes what the call holds while it waits
  /// @param onRoom gives the verdict for a call that has got the memory
  static Verdict awaitRoom(
      Driver.Driven call, Need need, long more, long heldBytes, Supplier<Verdict> onRoom) {
    var why = need == Need.RESPONSE ? Failure.TOO_MUCH_UNREAD : Failure.TOO_MANY_REQUESTS;
    var refusal = new Verdict.Refuse(RpcError.of(why), true);
    return new Verdict.Wait(
        CallTimer.Phase.QUEUE,
        Charge.NEVER,
        why,
        waiter ->
            call.charge()
                .awaitRoom(
                    need,
                    more,
                    heldBytes,
                    hasRoom -> waiter.resume(hasRoom ? onRoom.get() : refusal)));
  }

  /// The node that serves a forwarded stream checks the rights of its requests.
  static Verdict rights(Call call) {
    return call.isOpenStream() && call.isForwarded()
        ? Verdict.PASS
        : call.rights().check(call::demand, call.metadata(), call::identify);
  }

  private Verdict turn(Call call) {
    call.onAllowed();
    return call.isPrivileged()
        ? Verdict.PASS
        : turn(call.charge(), call.price(), call.method().effect() == Effect.RENEWS);
  }

  Verdict turn(Charge charge, long price, boolean isRenewal) {
    return gate.passes(price)
        ? Verdict.PASS
        : Verdict.queue(waiter -> gate.await(charge, price, isRenewal, waiter::pass));
  }

  private Verdict rates(Call call) {
    boolean isFree =
        !call.method().effect().isRated()
            || limits.isEmpty()
            || (call.method().scope().isRouted() && limits.of(call.groupName()).equals(Rates.NONE));
    return isFree ? Verdict.PASS : limits.admit(call.costs(), call.charge());
  }

  private static Verdict availability(Call call) {
    return call.group().availability().of(call.method(), call.metadata().requiresLeader());
  }
}
