package io.quorate.services.auth;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallSummary;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.traffic.Traffic;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One unary call on its way through the [Authorizer], and its answer on the way back.
final class AuthorizedCall implements Rpc.Reply, Authorizer.Lasting {
  /// The maximum number of times that a call is checked again because the policy keeps changing.
  private static final int MAX_RETRIES = 20;

  private final Authorizer authorizer;
  private final ApiMethod<?> method;
  private final Rpc rpc;
  private final Rpc.Metadata metadata;
  private final Bytes request;
  private final Rpc.Reply reply;
  private final CheckedCaller caller;
  private final LargeRequests.Intake intake;
  private final boolean isMetered;
  private final long beganAt;
  private @Nullable Demand demand;

  /// The action that cancels the service's wait; null if the service is not waiting.
  private @Nullable Runnable cancel;

  private int retries;
  private boolean isAllowed;
  private boolean isAnswered;
  private boolean hasReachedGate;
  private boolean hasWaitedForMemory;

  /// Whether this call is an operator's request for the status or the load, which must work under
  /// any load.
  private boolean isPrivileged;

  AuthorizedCall(
      Authorizer authorizer,
      ApiMethod<?> method,
      Rpc rpc,
      Rpc.Metadata metadata,
      Bytes request,
      Rpc.Reply reply,
      boolean isMetered) {
    this.isMetered = isMetered;
    this.beganAt = authorizer.now();
    this.authorizer = authorizer;
    this.method = method;
    this.rpc = rpc;
    this.metadata = metadata;
    this.request = request;
    this.reply = reply;
    this.caller = authorizer.caller(method, metadata, reply, this::demand);
    this.intake = authorizer.intake(method, caller, metadata);
  }

  private Demand demand() {
    if (demand == null) {
      demand = authorizer.demand(method, metadata, request);
    }
    return demand;
  }

  void begin() {
    caller.timer().start();
    intake.take(request, this::check, why -> refuse(method.errorOf(why)), this::refuse);
  }

  private void check() {
    var denial = caller.denial(this::demand);
    isPrivileged =
        authorizer.identify(caller, metadata)
            && (method.scope() == Scope.DIAGNOSTIC
                || method.descriptor().equals(GroupsGrpc.getTopMethod()));
    isAllowed = denial == null;

    if (!isPrivileged && !caller.charge().isAdmitted(0)) {
      refuse(RpcError.of(Failure.TOO_MANY_REQUESTS));
    } else if (denial == null && !caller.mayHaveUnknownHome(metadata)) {
      run();
    } else if (denial != null && demand().invalid() != null) {
      refuse(RpcError.of(denial));
    } else {
      retry(this::run);
    }
  }

  private void run() {
    if (retries > 0) {
      // The caller is identified again on a retry, because the newer policy may know its user.
      authorizer.identify(caller, metadata);
    }
    caller.onRouted();
    hasReachedGate = true;
    long price = Prices.of(request.length());

    if (isPrivileged || authorizer.gate().passes(price)) {
      callService();
    } else {
      caller.timer().enter(Phase.QUEUE);
      authorizer.gate().await(caller.charge(), price, false, this::onTurn);
    }
  }

  private void onTurn(boolean isLate) {
    if (isLate || reply.isCancelled()) {
      refuse(RpcError.of(Failure.TOO_MANY_REQUESTS));
    } else {
      callService();
    }
  }

  private void callService() {
    caller.timer().enter(Phase.OTHER);
    rpc.call(metadata.by(caller), request, this);
  }

  /// Checks the call again against the newest policy, and runs `then` if that policy allows the
  /// call.
  private void retry(Runnable then) {
    if (++retries > MAX_RETRIES) {
      refuse(RpcError.of(Failure.POLICY_CHANGED));
    } else {
      caller.timer().enter(Phase.RIGHTS);
      caller.checkAgain(then, this::refuse);
    }
  }

  @Override
  public void onPolicyChange() {
    if (!isAnswered
        && demand().answer() != Demand.Answer.UNCHECKED
        && caller.denial(this::demand) != null) {
      // If the newest policy is out of reach for lack of a quorum, the call keeps waiting. That is
      // safe, because the rights are checked again before the answer is sent.
      caller.checkNewest(this::demand, () -> {}, denial -> refuse(method.errorOf(denial)), _ -> {});
    }
  }

  @Override
  public void onLogout() {
    if (caller.isLoggedOut()) {
      onPolicyChange();
    }
  }

  /// Ends a waiting read, or a wait for a lock. Any other write runs to its end, because its client
  /// would take the refusal for proof that it had no effect, and would repeat it.
  @Override
  public void endIfLapsed() {
    if (caller.hasLapsed()
        && demand().answer() != Demand.Answer.UNCHECKED
        && (!method.isTimed()
            || demand().uses().stream().allMatch(use -> use.written().isEmpty()))) {
      refuse(method.errorOf(Failure.INVALID_TOKEN));
    }
  }

  // The methods below receive the service's answer, and pass it on to the client.

  @Override
  public void metadata(String key, String value) {
    reply.metadata(key, value);
  }

  @Override
  public void whenCancelled(Runnable action) {
    if (isAnswered) {
      action.run();
      return;
    }
    cancel = action;
    authorizer.add(this);
    reply.whenCancelled(action);
  }

  @Override
  public Charge charge() {
    return caller.charge();
  }

  @Override
  public boolean isCancelled() {
    return reply.isCancelled();
  }

  @Override
  public void complete(Bytes response) {
    complete(Bytes.EMPTY, response);
  }

  @Override
  public void complete(Bytes head, Bytes body) {
    cancel = null;
    int bytes = head.length() + body.length();

    if (isAnswered) {
      return;
    } else if (!hasWaitedForMemory
        && caller.charge().mustResponseWait(bytes)
        && method.onlyReads(this::demand)) {
      readAgainLater(bytes);
    } else if (caller.isCurrent() || demand().answer() == Demand.Answer.UNCHECKED) {
      end(bytes, null);
      reply.complete(head, body);
    } else {
      retry(demand().answer() == Demand.Answer.REPEATED ? this::run : () -> complete(head, body));
    }
  }

  /// Drops the response of a read, and repeats the read when there is memory for it.
  private void readAgainLater(int bytes) {
    hasWaitedForMemory = true;
    caller.timer().enter(Phase.QUEUE);
    authorizer.awaitResponse(
        caller.charge(),
        bytes,
        hasRoom -> {
          if (hasRoom && !isAnswered && !isCancelled()) {
            caller.charge().reserveResponse(bytes);
            run();
          } else {
            refuse(RpcError.of(Failure.TOO_MUCH_UNREAD));
          }
        });
  }

  @Override
  public void fail(RpcError error) {
    cancel = null;

    if (isAnswered) {
      return;
    } else if (error.is(Failure.POLICY_CHANGED) || mayHaveUsedOldRights(error)) {
      retry(this::run);
    } else if (isAboutData(error)
        && !caller.isCurrent()
        && demand().answer() != Demand.Answer.UNCHECKED) {
      retry(() -> fail(error));
    } else {
      refuse(error);
    }
  }

  /// Whether an error may reveal data. An error such as "no leader of the election" reveals a
  /// write, just as a response does.
  private static boolean isAboutData(RpcError error) {
    return error.code() != Code.UNAVAILABLE && error.code() != Code.DEADLINE_EXCEEDED;
  }

  /// Whether the service may have denied the call by outdated rights, because this node had not yet
  /// caught up with the policy.
  private boolean mayHaveUsedOldRights(RpcError error) {
    return retries == 0
        && error.is(Failure.PERMISSION_DENIED)
        && demand().answer() == Demand.Answer.REPEATED;
  }

  private void refuse(RpcError error) {
    if (isAnswered) {
      return;
    }
    end(0, error);
    reply.fail(error);
    if (cancel != null) {
      cancel.run();
    }
  }

  /// Ends the call: releases its memory, and records its outcome.
  ///
  /// @param error null if the call has succeeded
  private void end(int responseBytes, @Nullable RpcError error) {
    isAnswered = true;
    authorizer.remove(this);
    intake.release();
    if (!hasReachedGate) {
      authorizer.gate().bill(caller.charge());
    }
    caller.charge().reserveResponse(0);
    caller.charge().release();
    var outcome = error != null && isCancelled() ? RpcError.CANCELLED : error;
    var parsed = intake.mayParse() ? request : Bytes.EMPTY;
    caller.audit(parsed, outcome == null ? Code.OK : outcome.code());
    if (isMetered) {
      count(parsed, responseBytes, error);
    }
    if (caller.timer().stop()
        && !method.waitsByDesign(parsed)
        && caller
            .timer()
            .isSlowBeyond(
                authorizer.applyDelayNanos(
                    authorizer.groupsOf(method, metadata, parsed, caller)))) {
      authorizer.slowCalls().add(caller.timer(), () -> summary(parsed, responseBytes, outcome));
    }
  }

  private void count(Bytes parsed, int responseBytes, @Nullable RpcError error) {
    boolean isRefused = Traffic.isRefusal(error);
    var meter = authorizer.meterOf(caller, metadata);
    meter.count(1, request.length(), responseBytes, isRefused);

    if (method.isTimed() && !method.waitsByDesign(parsed)) {
      meter.time(authorizer.now() - beganAt);
    }
    if (authorizer.traffic().isSampling()
        && !parsed.isEmpty()
        && (error == null || (isRefused && isAllowed))) {
      authorizer
          .traffic()
          .countKeys(caller, demand().uses(), request.length(), responseBytes, isRefused);
    }
  }

  /// Describes the call for the list of slow calls. While authentication is off, the client's
  /// certificate still identifies the caller.
  private CallSummary summary(Bytes parsed, int responseBytes, @Nullable RpcError error) {
    var credentials = metadata.credentials();
    var user = caller.name().isEmpty() ? credentials.commonName() : caller.name();
    var uses = intake.mayParse() ? demand().uses() : List.<Demand.Use>of();
    return new CallSummary(
        method.name(),
        user == null ? List.of() : List.of(user),
        credentials.address(),
        authorizer.groupsOf(method, metadata, parsed, caller),
        uses.stream()
            .flatMap(use -> Stream.concat(use.written().stream(), use.read().stream()))
            .toList(),
        request.length(),
        responseBytes,
        error);
  }
}
