package io.quorate.services.calls;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Need;
import io.quorate.base.accounts.Prices;
import io.quorate.services.routing.UrlGroups;
import io.quorate.services.routing.WithoutTerm;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallSummary;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Verdict;
import io.quorate.services.traffic.RateLimits;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.cluster.users.User;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One unary call on its way to its service, and its answer on the way back.
final class ServedCall extends Call implements Rpc.Reply {
  /// The maximum number of times that a call is checked again because the policy keeps changing.
  private static final int MAX_RETRIES = 20;

  private final Rpc.Reply reply;
  private final long beganAt;

  /// The action that cancels the service's wait; null if the service is not waiting.
  private @Nullable Runnable cancel;

  private int retries;
  private boolean isAnswered;

  /// Whether the [TreeGuard] checks the answer too.
  private boolean isGuarded;

  ServedCall(
      Calls calls,
      ApiMethod<?> method,
      Rpc.Metadata metadata,
      Rpc.Reply reply,
      boolean isFromNode) {
    super(calls, method, metadata, reply, isFromNode);
    this.beganAt = calls.node.now();
    this.reply = reply;
  }

  void begin(Bytes request) {
    timer().start();
    take(request);
    calls.driver.run(this, calls.stages.atEntry, () -> atReplica(this::serve));
  }

  private void runAgain() {
    calls.driver.run(this, calls.stages.again, () -> atReplica(this::serve));
  }

  private void serve() {
    isGuarded = !isForwarded() && calls.trees.guardsAnswer(this);
    Rpc service;
    if (isForwarded()) {
      service = calls.forwarder.unary(method().name(), forwardedFor());
    } else {
      countLoad(1);
      service = requireNonNull(group().rpcs().unary().get(method().name()));
    }
    service.call(metadata().by(this), request(), this);
  }

  @Override
  boolean isOpenStream() {
    return false;
  }

  @Override
  Demand standing() {
    return demand();
  }

  @Override
  long price() {
    return Prices.of(request().length());
  }

  /// A transaction across groups counts as a call in each group, and its bytes are divided among
  /// the groups that it writes.
  @Override
  List<RateLimits.Cost> costs() {
    var uses = demand().uses();
    if (uses.isEmpty() && method().scope().isRouted()) {
      return List.of(new RateLimits.Cost(groupName(), 1, 0));
    }
    long writes = uses.stream().filter(use -> !use.written().isEmpty()).count();
    return uses.stream()
        .map(use ->
            new RateLimits.Cost(
                resolve(use.group()), 1, use.written().isEmpty() ? 0 : request().length() / writes))
        .toList();
  }

  @Override
  public boolean isOver() {
    return isAnswered;
  }

  @Override
  public boolean neverGivesUp() {
    return false;
  }

  @Override
  public void enter(Phase phase) {
    timer().enter(phase);
  }

  /// Checks the call again against the newest policy, and runs `then` if that policy allows the
  /// call.
  private void retry(Runnable then) {
    var verdict =
        ++retries > MAX_RETRIES
            ? Verdict.refuse(Failure.POLICY_CHANGED)
            : rights().checkNewest(this::demand, this::identify);
    calls.driver.follow(this, verdict, then);
  }

  @Override
  public void onPolicyChange() {
    if (!isAnswered
        && demand().answer() != Demand.Answer.UNCHECKED
        && rights().denial(this::demand) != null) {
      // If the newest policy is out of reach for lack of a quorum, the call keeps waiting. That is
      // safe, because the rights are checked again before the answer is sent.
      rights()
          .checkNewest(this::demand, () -> {}, denial -> refuse(method().errorOf(denial)), _ -> {});
    }
  }

  @Override
  public void onLogout() {
    if (rights().isLoggedOut()) {
      onPolicyChange();
    }
  }

  /// Ends a waiting read, or a wait for a lock. Any other write runs to its end, because its client
  /// would take the refusal for proof that it had no effect, and would repeat it.
  @Override
  public void endIfLapsed() {
    if (rights().hasLapsed()
        && demand().answer() != Demand.Answer.UNCHECKED
        && (!method().isTimed()
            || demand().uses().stream().allMatch(use -> use.written().isEmpty()))) {
      refuse(method().errorOf(Failure.INVALID_TOKEN));
    }
  }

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
    calls.authorizer.add(this);
    reply.whenCancelled(action);
  }

  @Override
  public boolean isCancelled() {
    return reply.isCancelled();
  }

  /// A read without room drops its response, and runs again when it has room. Keeping the response
  /// would exceed the limit. A write cannot run again, so it may use the room that reads leave.
  @Override
  public boolean makeRoom(int bytes) {
    if (bytes <= Prices.SMALL_RESPONSE_BYTES || charge().takeRoom(Need.RESPONSE, bytes)) {
      return true;
    }
    if (!method().onlyReads(this::demand)) {
      releaseRequests();
      boolean hasRoom = charge().hasRoom(bytes);
      if (!hasRoom) {
        refuse(RpcError.of(Failure.TOO_MUCH_UNREAD));
      }
      return hasRoom;
    }
    onServed();
    calls.driver.follow(
        this,
        Stages.awaitRoom(this, Need.RESPONSE, bytes, heldBytes(), () -> Verdict.PASS),
        this::runAgain);
    return false;
  }

  private void onServed() {
    cancel = null;
    calls.routing.leaveLink(this);
  }

  @Override
  public void complete(Bytes response) {
    complete(Bytes.EMPTY, response);
  }

  @Override
  public void complete(Bytes head, Bytes body) {
    onServed();
    if (isAnswered || !makeRoom(head.length() + body.length())) {
      return;
    } else if (isGuarded) {
      calls.driver.follow(this, calls.trees.check(this), () -> sendIfAllowed(head, body));
    } else {
      sendIfAllowed(head, body);
    }
  }

  private void sendIfAllowed(Bytes head, Bytes body) {
    if (!rights().isCurrent() && demand().answer() != Demand.Answer.UNCHECKED) {
      boolean isRepeated = demand().answer() == Demand.Answer.REPEATED;
      retry(isRepeated ? this::runAgain : () -> sendIfAllowed(head, body));
      return;
    }
    end(head.length() + body.length(), null);
    if (metadata().isGroupOfUrl() || (home() != User.NO_HOME && !method().scope().isRouted())) {
      reply.complete(forOwnerOfGroup(head.concat(body)));
    } else {
      reply.complete(head, body);
    }
  }

  /// Adapts a response for a client to which one group is the whole cluster.
  private Bytes forOwnerOfGroup(Bytes response) {
    if (!method().scope().isRouted()) {
      return WithoutTerm.of(method(), response);
    }
    var nodes = calls.groups.ofDefault().store().directory();
    return UrlGroups.of(method(), response, metadata().groupName(), nodes);
  }

  @Override
  public void fail(RpcError error) {
    onServed();
    failIfAllowed(error);
  }

  private void failIfAllowed(RpcError error) {
    if (isAnswered) {
      return;
    } else if (error.is(Failure.POLICY_CHANGED) || mayHaveUsedOldRights(error)) {
      retry(this::runAgain);
    } else if (isAboutData(error)
        && !rights().isCurrent()
        && demand().answer() != Demand.Answer.UNCHECKED) {
      retry(() -> failIfAllowed(error));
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

  @Override
  public void refuse(Verdict.Refuse refusal) {
    refuse(refusal.error());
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
    release();
    calls.routing.leaveLink(this);
    var outcome = error != null && isCancelled() ? RpcError.CANCELLED : error;
    var parsed = checkedRequest();
    audit(parsed, outcome == null ? Code.OK : outcome.code());
    count(1, request().length(), responseBytes, error);
    if (!isFromNode()) {
      countTimeAndKeys(parsed, responseBytes, error);
    }
    if (timer().stop() && !method().waitsByDesign(parsed)) {
      logIfSlow(groupsOf(parsed), () -> summary(parsed, responseBytes, outcome));
    }
  }

  private void countTimeAndKeys(Bytes parsed, int responseBytes, @Nullable RpcError error) {
    if (method().isTimed() && !method().waitsByDesign(parsed)) {
      meter().time(calls.node.now() - beganAt);
    }
    var traffic = calls.records.traffic();
    boolean isRefused = Traffic.isRefusal(error);
    if (traffic.isSampling()
        && !parsed.isEmpty()
        && (error == null || (isRefused && isAllowed()))) {
      traffic.countKeys(this, demand().uses(), parsed.length(), responseBytes, isRefused);
    }
  }

  /// Describes the call for the list of slow calls. While authentication is off, the client's
  /// certificate still identifies the caller.
  private CallSummary summary(Bytes parsed, int responseBytes, @Nullable RpcError error) {
    var credentials = metadata().credentials();
    var user = rights().name().isEmpty() ? credentials.commonName() : rights().name();
    var uses = parsed.length() == request().length() ? demand().uses() : List.<Demand.Use>of();
    return new CallSummary(
        method().name(),
        user == null ? List.of() : List.of(user),
        credentials.address(),
        groupsOf(parsed),
        uses.stream()
            .flatMap(use -> Stream.concat(use.written().stream(), use.read().stream()))
            .toList(),
        request().length(),
        responseBytes,
        error);
  }
}
