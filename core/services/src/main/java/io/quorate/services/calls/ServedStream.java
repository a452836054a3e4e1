package io.quorate.services.calls;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallSummary;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.rpc.StreamStep;
import io.quorate.services.rpc.Verdict;
import io.quorate.services.traffic.RateLimits;
import io.quorate.store.cluster.users.User;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Relays one stream between its client and its service. The stream passes the stages when it is
/// opened, and so does each request. Its responses are held back until it is known that the stream
/// is still allowed.
///
/// While responses are held back, the service sees a client that does not read. So a watcher gets
/// no events then, and none of its events have to be dropped.
final class ServedStream extends Call implements StreamRpc.Requests {
  private final StreamRpc.Responses client;

  /// The service's receiver of requests; null until the stream has passed the stages.
  private StreamRpc.@Nullable Requests service;

  /// The request that determines which rights the stream needs. It is null before that request
  /// arrives, and for watch streams.
  private @Nullable Bytes first;

  /// The version of the policy under which the whole stream was last found to be allowed.
  private long allowedIn;

  /// The input that the client has sent while an earlier request was in the stages.
  private final ArrayDeque<Runnable> arrived = new ArrayDeque<>(2);

  /// Responses that wait until the stream is known to be still allowed.
  private final ArrayDeque<Runnable> held = new ArrayDeque<>(1);

  /// The step that is in the stages or under way, and the time at which it began.
  private @Nullable StreamStep step;

  private long steppedAt;
  private boolean isOpen;
  private boolean isInStages;
  private boolean isTaking;
  private boolean isCatchingUp;
  private boolean isOver;

  /// Whether the next response needs the verdict of the [TreeGuard], and whether that is awaited.
  private boolean isGuarded;

  private boolean isAskingGuard;

  /// Whether the service has been told that the client is not ready, because responses were held.
  private boolean isServiceHeld;

  ServedStream(
      Calls calls,
      ApiMethod<?> method,
      Rpc.Metadata metadata,
      StreamRpc.Responses client,
      boolean isFromNode) {
    super(calls, method, metadata, client, isFromNode);
    this.client = client;
  }

  StreamRpc.Requests begin() {
    passStages(this::open);
    return this;
  }

  /// The messages of a stream with steps pass only the stages at the entry, because they also carry
  /// pings, which no rate limit may delay.
  private void passStages(Runnable then) {
    isInStages = true;
    long version = calls.policy().version();
    Runnable passed = () -> whenStillAllowed(version, then);
    boolean isMessageOfSteps = isOpen && hasSteps();
    calls.driver.run(
        this, calls.stages.atEntry, isMessageOfSteps ? passed : () -> atReplica(passed));
  }

  /// Checks the rights again if the policy has changed during a wait. A change cancels only the
  /// watchers that exist, so it would miss one whose request was waiting.
  private void whenStillAllowed(long checkedIn, Runnable then) {
    long version = calls.policy().version();
    if (version == checkedIn) {
      then.run();
      takeNext();
    } else {
      calls.driver.follow(this, Stages.rights(this), () -> whenStillAllowed(version, then));
    }
  }

  private void takeNext() {
    isInStages = false;
    takeArrived();
  }

  private void takeArrived() {
    if (isTaking) {
      return;
    }
    isTaking = true;
    while (!isInStages && !isOver && !arrived.isEmpty()) {
      arrived.removeFirst().run();
    }
    isTaking = false;
  }

  private void open() {
    isOpen = true;
    isGuarded = !isForwarded() && calls.trees.guardsResponses(this);
    allowedIn = permit().version();
    calls.authorizer.add(this);
    StreamRpc rpc;
    if (isForwarded()) {
      rpc = calls.forwarder.stream(method().name(), forwardedFor());
    } else {
      countLoad(1);
      rpc = requireNonNull(group().rpcs().streams().get(method().name()));
    }
    service = rpc.open(metadata().by(this), new Responses());
  }

  private boolean hasSteps() {
    return method().effect() == Effect.SERVES_TREE;
  }

  @Override
  boolean isOpenStream() {
    return isOpen;
  }

  @Override
  Demand standing() {
    return first == null
        ? method().demandToOpen(metadata())
        : method().demand(metadata(), first, calls.maxTxnOps);
  }

  /// Each watcher needs a right of its own. Any other stream has that of its first request.
  @Override
  Demand demand() {
    if (service instanceof StreamRpc.Watchers) {
      return super.demand();
    }
    first = first == null && isOpen ? request() : first;
    return standing();
  }

  @Override
  long price() {
    return isOpen ? Prices.of(request().length()) : Prices.DECODING;
  }

  @Override
  List<RateLimits.Cost> costs() {
    if (step != null) {
      return List.of(new RateLimits.Cost(groupName(), step.unratedSize(), step.unratedBytes()));
    }
    return isOpen ? List.of(new RateLimits.Cost(groupName(), 1, 0)) : List.of();
  }

  @Override
  public boolean isOver() {
    return isOver;
  }

  @Override
  public boolean isCancelled() {
    return isOver;
  }

  /// A stream that carries many requests is not ended because one of them waits. Go's client would
  /// end all its watches, and a lease would be lost.
  @Override
  public boolean neverGivesUp() {
    return isOpen && !method().descriptor().getType().clientSendsOneMessage();
  }

  /// The timer of a stream measures its steps, which begin after their waits.
  @Override
  public void enter(Phase phase) {}

  @Override
  public void onRequest(Bytes request) {
    count(hasSteps() ? 0 : 1, request.length(), 0, null);
    arrived.addLast(() -> {
      take(request);
      passStages(this::deliver);
    });
    takeArrived();
  }

  private void deliver() {
    var requests = requireNonNull(service);
    var request = request();
    boolean isWatch = requests instanceof StreamRpc.Watchers;
    if (!isForwarded()) {
      first = first == null && !isWatch ? request : first;
      if (!hasSteps()) {
        record(request);
      }
    }
    if (isForwarded() || isWatch) {
      // The other node, or the watch hub, accounts for what it keeps of the request.
      releaseRequests();
    }
    take(Bytes.EMPTY);
    requests.onRequest(request);
  }

  private void record(Bytes request) {
    audit(request, Code.OK);
    var traffic = calls.records.traffic();
    if (traffic.isSampling()) {
      traffic.countKeys(this, super.demand().uses(), request.length(), 0, false);
    }
  }

  @Override
  public boolean beginStep(StreamStep next, Runnable later) {
    step = next;
    steppedAt = calls.node.now();
    var passage = new Passage(later);
    atReplica(passage);
    if (passage.hasPassed) {
      timer().start();
      countLoad(next.size());
    } else {
      step = null;
    }
    passage.isLate = true;
    return passage.hasPassed;
  }

  /// Tells apart a step that passes the stages at once from one that has had to wait.
  private static final class Passage implements Runnable {
    private final Runnable later;
    boolean hasPassed;
    boolean isLate;

    Passage(Runnable later) {
      this.later = later;
    }

    @Override
    public void run() {
      hasPassed = true;
      if (isLate) {
        later.run();
      }
    }
  }

  /// The node that serves a step counts its requests. The client's own node counts their bytes.
  @Override
  public void endStep(int replyBytes, @Nullable RpcError error) {
    var ended = step;
    step = null;
    if (ended == null) {
      return;
    }
    meter().count(ended.size(), 0, 0, false);
    meter().time(calls.node.now() - steppedAt);
    var traffic = calls.records.traffic();
    if (traffic.isSampling()) {
      for (var part : ended.parts()) {
        if (!part.keys().isEmpty()) {
          traffic.countKey(
              group().name(),
              part.keys().getFirst(),
              part.bytes(),
              replyBytes / ended.size(),
              false);
        }
      }
    }
    if (timer().stop()) {
      logIfSlow(List.of(group().name()), () -> summary(ended, replyBytes, error));
    }
  }

  private CallSummary summary(StreamStep ended, int replyBytes, @Nullable RpcError error) {
    var user = permit().user();
    var ofPort = user == null ? Stream.<String>empty() : Stream.of(user.name());
    var parts = ended.parts();
    return new CallSummary(
        ended.name(),
        Stream.concat(ended.identities().stream(), ofPort).toList(),
        metadata().credentials().address(),
        List.of(group().name()),
        parts.stream()
            .flatMap(part -> part.keys().stream())
            .map(key -> KeyRange.of(key, Bytes.EMPTY))
            .toList(),
        parts.stream().mapToLong(StreamStep.Part::bytes).sum(),
        replyBytes,
        error);
  }

  @Override
  public void refuse(Verdict.Refuse refusal) {
    var why = refusal.error().reason();
    if (refusal.isOfRequest() && why != null && service instanceof StreamRpc.Watchers watchers) {
      releaseRequests();
      take(Bytes.EMPTY);
      audit(Bytes.EMPTY, why.code());
      watchers.onRefused(why);
      takeNext();
    } else {
      abort(refusal.error());
    }
  }

  @Override
  public void onEnd() {
    arrived.addLast(() -> requireNonNull(service).onEnd());
    takeArrived();
  }

  @Override
  public void onCancel() {
    var requests = service;
    close();
    service = null;
    if (requests != null) {
      requests.onCancel();
    }
  }

  @Override
  public void onReady() {
    if (!isOver && service != null) {
      service.onReady();
    }
  }

  private void deny(Failure denial) {
    abort(method().errorOf(denial));
  }

  private void abort(RpcError error) {
    if (!isOver) {
      fail(error);
      onCancel();
    }
  }

  private void fail(RpcError error) {
    if (!isOver) {
      audit(Bytes.EMPTY, error.code());
      count(0, 0, 0, error);
      close();
      client.fail(error);
    }
  }

  private void close() {
    if (!isOver) {
      isOver = true;
      held.clear();
      arrived.clear();
      release();
    }
  }

  private boolean maySend() {
    return rights().maySend(allowedIn);
  }

  @Override
  public void onPolicyChange() {
    // A caller that belongs to no tenant is always checked again, because it may be using the group
    // of the tenant whose policy has changed.
    if (isOver || service == null || (home() != User.NO_HOME && held.isEmpty() && maySend())) {
      return;
    }
    if (rights().denial(this::standing) == null) {
      resume();
    } else {
      catchUp();
    }
  }

  @Override
  public void onLogout() {
    if (rights().isLoggedOut()) {
      deny(Failure.INVALID_TOKEN);
    }
  }

  @Override
  public void endIfLapsed() {
    if (rights().hasLapsed()) {
      deny(Failure.INVALID_TOKEN);
    }
  }

  /// Checks the stream against the newest policy. The check begins in a later turn of the loop,
  /// because a failure would close watchers while their hub iterates over them.
  private void catchUp() {
    if (!isCatchingUp) {
      isCatchingUp = true;
      calls.node.after(
          0, () -> rights().checkNewest(this::standing, this::onCaughtUp, this::deny, this::abort));
    }
  }

  private void onCaughtUp() {
    isCatchingUp = false;
    resume();
  }

  private void resume() {
    endIfLapsed();
    if (isOver) {
      return;
    }
    if (service instanceof StreamRpc.Watchers watchers) {
      if (rights().hasLoggedIn()
          && rights().denial(() -> Demand.ANY_USER) == Failure.INVALID_TOKEN) {
        deny(Failure.INVALID_TOKEN);
        return;
      }
      watchers.cancelRefused(
          keys -> rights().denial(() -> new KeyUses(metadata().groupName()).read(keys).demand()));
    }
    allowedIn = calls.policy().version();
    if (maySend()) {
      sendHeld();
      onReady();
    } else {
      catchUp();
    }
  }

  /// Sends the held responses if the rights and the guard of trees allow them.
  private void sendHeld() {
    if (held.isEmpty() || isAskingGuard || !maySend()) {
      return;
    } else if (!isGuarded) {
      flush();
      return;
    }
    isAskingGuard = true;
    calls.trees.ask(
        this,
        () -> {
          isAskingGuard = false;
          if (maySend()) {
            isGuarded = calls.trees.guardsEachResponse(this);
            flush();
          }
        },
        why -> {
          // The service is notified in a later turn, because it may be iterating over its streams.
          fail(why);
          calls.node.after(0, this::onCancel);
        });
  }

  private void flush() {
    while (!held.isEmpty()) {
      held.removeFirst().run();
    }
    if (isServiceHeld) {
      isServiceHeld = false;
      calls.node.after(0, this::onReady);
    }
  }

  /// Receives what the service sends, and passes it on to the client.
  private final class Responses implements StreamRpc.Responses {
    /// Asks the client for its next request. This also releases the memory of the earlier requests,
    /// because the service is done with them.
    @Override
    public void requestNext() {
      releaseRequests();
      client.requestNext();
    }

    @Override
    public boolean isReady() {
      isServiceHeld |= isAskingGuard;
      return isAllowedNow() && client.isReady() && hasRoom();
    }

    @Override
    public Charge charge() {
      return ServedStream.this.charge();
    }

    /// Whether the caller's memory account has room for further responses. If not, the stream
    /// resumes as soon as it has.
    private boolean hasRoom() {
      return method().limitsItself() || charge().hasRoomOrAwaits(0, ServedStream.this::onReady);
    }

    /// Whether responses may be sent at once. If not, the stream resumes when the policy has
    /// changed, or when this node has caught up with `default`. If its token has lapsed, it ends
    /// instead.
    private boolean isAllowedNow() {
      if (rights().hasLapsed()) {
        // The stream ends in a later turn, because the watch hub may be iterating over its
        // watchers.
        calls.node.after(0, ServedStream.this::endIfLapsed);
      }
      if (rights().isBehind()) {
        catchUp();
      }
      return held.isEmpty() && maySend();
    }

    @Override
    public void send(Bytes response) {
      count(0, 0, response.length(), null);
      inOrder(() -> client.send(response));
    }

    @Override
    public void metadata(String key, String value) {
      client.metadata(key, value);
    }

    @Override
    public void complete() {
      inOrder(() -> {
        close();
        client.complete();
      });
    }

    @Override
    public void fail(RpcError why) {
      ServedStream.this.fail(why);
    }

    private void inOrder(Runnable response) {
      if (isOver) {
        return;
      } else if (isAllowedNow() && !isGuarded) {
        response.run();
      } else {
        held.addLast(response);
        sendHeld();
      }
    }
  }
}
