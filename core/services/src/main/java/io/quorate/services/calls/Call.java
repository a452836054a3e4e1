package io.quorate.services.calls;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.api.errors.Code;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.services.auth.Authorizer;
import io.quorate.services.auth.CheckedCaller;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallAudit;
import io.quorate.services.rpc.CallSummary;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Responder;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamStep;
import io.quorate.services.rpc.Verdict;
import io.quorate.services.traffic.RateLimits;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.cluster.users.Permit;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A call or a stream, as the [Stages] and its service see it.
abstract sealed class Call implements Caller, Driver.Driven, Authorizer.Lasting
    permits ServedCall, ServedStream {
  private static final int HERE = -1;

  final Calls calls;
  private final ApiMethod<?> method;
  private final Rpc.Metadata metadata;
  private final boolean isFromNode;
  private final Charge charge;
  private final CallTimer timer;
  private final CheckedCaller rights;

  /// Null if there is no audit log.
  private final @Nullable AuditedCall audited;

  /// Null until the caller has been identified.
  private Traffic.@Nullable Meter meter;

  private boolean hasAllRights;
  private boolean isAllowed;

  /// The number of the group for which another node serves the call, or [#HERE].
  private int forwardedFor = HERE;

  private @Nullable ServedGroup group;

  // The fields below describe the present request. That of a stream is empty while it is opened.
  private Bytes request = Bytes.EMPTY;
  private @Nullable Demand demand;
  private long parsedBytes;
  private long requestBytes;
  private boolean mayParse;

  Call(
      Calls calls,
      ApiMethod<?> method,
      Rpc.Metadata metadata,
      Responder client,
      boolean isFromNode) {
    this.calls = calls;
    this.method = method;
    this.metadata = metadata;
    this.isFromNode = isFromNode;
    this.timer = method.isTimed() ? calls.records.slowCalls().newTimer() : CallTimer.NONE;
    var ofTransport = client.charge();
    this.charge =
        ofTransport.equals(Charge.NONE)
            ? calls.accounts.openAlone(
                metadata.credentials().address(), () -> {}, Prices.CALL_BYTES)
            : ofTransport.retain();
    this.rights = calls.authorizer.caller(method, metadata.credentials());
    var log = calls.records.audit();
    this.audited = log == null ? null : new AuditedCall(log, this);
  }

  /// Whether this is a stream that has reached its service. The stages then check a request or a
  /// step of it.
  abstract boolean isOpenStream();

  /// The rights that the call needs for as long as it lasts.
  abstract Demand standing();

  /// The work of the call on the node loop, in the units of [Prices].
  abstract long price();

  /// What the call counts towards the rate limits.
  abstract List<RateLimits.Cost> costs();

  ApiMethod<?> method() {
    return method;
  }

  Rpc.Metadata metadata() {
    return metadata;
  }

  CheckedCaller rights() {
    return rights;
  }

  boolean isFromNode() {
    return isFromNode;
  }

  /// Makes a request the present one. Its memory counts until [#releaseRequests].
  void take(Bytes next) {
    request = next;
    demand = null;
    parsedBytes = 0;
    mayParse = false;
    requestBytes += next.length();
    charge.add(next.length());
  }

  Bytes request() {
    return request;
  }

  /// The request if it has passed the checks that come before parsing, and otherwise nothing.
  Bytes checkedRequest() {
    return mayParse || request.length() <= Stages.MAX_SMALL_BYTES ? request : Bytes.EMPTY;
  }

  /// The rights that the present request needs.
  Demand demand() {
    if (demand == null) {
      demand = method.demand(metadata, request, calls.maxTxnOps);
    }
    return demand;
  }

  /// The further memory that a large request takes once it is parsed.
  long parsedBytes() {
    return parsedBytes;
  }

  void setParsedBytes(long bytes) {
    parsedBytes = bytes;
  }

  /// The memory that must be free for the present request, although the request does not take it.
  long spareBytes() {
    return isOpenStream() && !isForwarded() ? method.spareBytes(checkedRequest()) : 0;
  }

  /// The memory that the call holds only because of the present request.
  long heldBytes() {
    return request.length() + (isOpenStream() ? 0 : Prices.CALL_BYTES);
  }

  /// Called when the charge has grown by the parsed and the spare bytes of the present request.
  Verdict onRoom(long spareBytes) {
    charge.add(-spareBytes);
    requestBytes += parsedBytes;
    mayParse = true;
    return Verdict.PASS;
  }

  void releaseRequests() {
    charge.add(-requestBytes);
    requestBytes = 0;
  }

  /// Moves the call to the account and the meter of its caller. It is called again when the node
  /// has caught up with the policy, which may only then know the user.
  void identify() {
    boolean hasUsers = calls.policy().isEnabled();
    var user = hasUsers ? rights.claimedUser() : null;
    var account = calls.chargeTo(charge, metadata, user);
    meter = meterOf(account, user == null ? "" : user.name());
    hasAllRights = !hasUsers || (user != null && user.isRoot());
  }

  private Traffic.Meter meterOf(String account, String user) {
    return calls.records.traffic().meter(account, user, metadata.credentials().address());
  }

  /// Whether an operator asks for the status or the load, which must work under any load.
  boolean isPrivileged() {
    return hasAllRights && method.servesUnderAnyLoad();
  }

  void onAllowed() {
    isAllowed = true;
    rights.onRouted();
  }

  boolean isAllowed() {
    return isAllowed;
  }

  /// The group that the metadata name. For a tenant's user, `default` is the tenant's own group.
  String groupName() {
    return resolve(metadata.groupName());
  }

  String resolve(String named) {
    return calls.directory().resolve(named, home());
  }

  /// The names of all groups that a request concerns.
  List<String> groupsOf(Bytes parsed) {
    return method.groupsOf(metadata, parsed, calls.directory()).stream()
        .map(this::resolve)
        .toList();
  }

  void serveHere() {
    forwardedFor = HERE;
  }

  void forwardFor(int number) {
    forwardedFor = number;
  }

  boolean isForwarded() {
    return forwardedFor != HERE;
  }

  int forwardedFor() {
    return forwardedFor;
  }

  void serveIn(ServedGroup served) {
    group = served;
  }

  ServedGroup group() {
    return requireNonNull(group, "the call has not been routed");
  }

  /// Runs `then` when the call has also passed the stages of this node's replica, or at once if
  /// another node serves it.
  void atReplica(Runnable then) {
    if (isForwarded()) {
      then.run();
    } else {
      calls.driver.run(this, calls.stages.atReplica, then);
    }
  }

  /// Counts calls as load of their group. A request for the status does not count, because `status`
  /// would otherwise show an idle group as busy.
  void countLoad(int count) {
    if (method.scope() == Scope.GROUP) {
      group().load().onCalls(calls.node.now(), count);
    }
  }

  /// Writes the outcome of a request to the audit log, if there is one.
  ///
  /// @param parsed the request; empty if it must not be parsed
  void audit(Bytes parsed, Code outcome) {
    if (audited != null) {
      audited.onRequest(parsed, outcome);
    }
  }

  /// The meter of the caller. A call that has ended before its caller was identified counts as a
  /// stranger's.
  Traffic.Meter meter() {
    return meter != null ? meter : meterOf(AccountTree.STRANGERS, "");
  }

  /// Counts traffic, unless the client's own node has forwarded the call and counts it.
  void count(int count, long received, long sent, @Nullable RpcError error) {
    if (!isFromNode) {
      meter().count(count, received, sent, Traffic.isRefusal(error));
    }
  }

  /// Logs the call as slow, unless it has only waited for local reads. They make replicas apply
  /// writes late, and a commit across groups waits three times, because it takes three steps.
  void logIfSlow(List<String> groups, Supplier<CallSummary> summary) {
    var store = calls.groups.ofDefault().store();
    long longest = 0;
    for (var name : groups) {
      var entry = store.groups().named(name);
      if (entry != null) {
        longest = Math.max(longest, store.plan().confirmed(entry).options().applyDelayNanos());
      }
    }
    if (timer.isSlowBeyond(groups.size() > 1 ? 3 * longest : longest)) {
      calls.records.slowCalls().add(timer, summary);
    }
  }

  /// Frees what the call holds, except for its unread responses.
  void release() {
    calls.authorizer.remove(this);
    charge.stopWaiting();
    releaseRequests();
    if (!isAllowed) {
      calls.gate.bill(charge);
    }
    charge.release();
  }

  @Override
  public Permit permit() {
    return rights.permit();
  }

  @Override
  public int home() {
    return rights.home();
  }

  @Override
  public Charge charge() {
    return charge;
  }

  @Override
  public boolean takeTurn(long price, Runnable later) {
    boolean passes = calls.gate.passes(price);
    if (!passes) {
      calls.gate.await(charge, price, false, later);
    }
    return passes;
  }

  @Override
  public boolean beginStep(StreamStep step, Runnable later) {
    throw new IllegalStateException("only a stream has steps");
  }

  @Override
  public void endStep(int replyBytes, @Nullable RpcError error) {}

  @Override
  public boolean isOutdated() {
    return rights.isOutdated();
  }

  @Override
  public void checkAgain(Runnable allowed, Consumer<RpcError> failed) {
    rights.checkNewest(
        this::standing, allowed, denial -> failed.accept(method.errorOf(denial)), failed);
  }

  @Override
  public CallTimer timer() {
    return timer;
  }

  @Override
  public CallAudit audit() {
    return requireNonNullElse(audited, CallAudit.NONE);
  }

  @Override
  public Authority authority(int number, Command command) {
    return permit().authority(number, command);
  }
}
