package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.connection.Headers;
import io.quorate.client.core.CallError.Effect;
import io.quorate.client.core.Diagnosis.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends one request to the nodes, with retries, until its first response or the task's deadline.
/// This is the only retry policy of the client.
///
/// A request is only sent on a connection that is ready. After a transient failure, the next
/// endpoint is tried at once, and the same one after a growing pause. If a node is silent, the next
/// one is tried in parallel. The first attempt continues, because the request may only be slow. A
/// node is not silent while the request is still leaving, or its answer is arriving. If the [Link]
/// dies, the attempt is repeated on a new connection.
///
/// The endpoints of the group's [Route] come first, and the others follow in circular order.
///
/// A write first waits for the [Cancellations] of its group. An attempt waits for the client's
/// [Login], and is repeated if a node refuses its token.
public final class Call<Q, A> {

  /// How a request may be repeated.
  public enum Kind {
    READ(false, true),
    /// A read that is too expensive to run at two nodes at a time.
    LONG_READ(false, false),
    /// A write that is repeated only if it certainly had no effect.
    WRITE(true, false),
    /// A write that takes effect once, however often it is sent.
    IDEMPOTENT_WRITE(true, true);

    private final boolean isWrite;
    private final boolean mayOverlap;

    Kind(boolean isWrite, boolean mayOverlap) {
      this.isWrite = isWrite;
      this.mayOverlap = mayOverlap;
    }
  }

  static final long MIN_PAUSE = 50 * Loop.MILLISECOND;
  private static final long MAX_PATIENCE = Loop.SECOND;
  private static final long MIN_ATTEMPT = 10 * Loop.SECOND;

  /// The largest number that fits in the header with a call's timeout, which allows at most eight
  /// digits.
  private static final long MOST_TIMEOUT_UNITS = 99_999_999;

  /// The maximum number of new logins for one call. Each change of a user or role can outdate a
  /// JWT, so one new login may not be enough.
  private static final int MAX_LOGINS = 5;

  private static final CallError OUTDATED =
      CallError.unavailable(
          Status.UNAVAILABLE.withDescription(
              "the node still serves a deleted group of the same name"));

  private final Task task;
  private final Loop loop;
  private final Endpoints endpoints;
  private final Route route;
  private final Kind kind;
  private final MethodDescriptor<Q, A> method;
  private final Supplier<Q> request;
  private final Map<String, String> metadata = new LinkedHashMap<>();
  private final Promise<A> result = new Promise<>();

  /// The state of this call's attempts, with one entry for each endpoint that was tried.
  private final List<Target> targets = new ArrayList<>(1);

  /// The groups whose pending [Cancellations] of failed writes must finish before this call is
  /// sent.
  private List<String> followsCancellationsIn;

  private int first;

  /// The longest wait for a silent node before the next node is tried. It is also the longest pause
  /// between attempts.
  private long patience;

  private long waitAtNode;
  private boolean keepsSending;
  private boolean acceptsOutdated;
  private Consumer<CallError> onRetry = why -> {};
  private Function<A, Optional<CallError>> refusalIn = response -> Optional.empty();
  private boolean isLogin;
  private int logins;
  private long startedAt;

  private Loop.Timer timer = Loop.Timer.NONE;
  private long nextStart;
  private @Nullable Target newest;
  private boolean hasMovedOn;
  private int sent;
  private boolean isUncertain;
  private boolean isSettled;
  private @Nullable Exchange<Q, A> answered;

  /// The last failure of a request that was sent. It is reported in preference to a failed
  /// connection to another node, because it says more, for example that there is no leader. The
  /// error of a node that is out of service does not replace it.
  private @Nullable CallError reported;

  private @Nullable CallError unreachable;

  /// Creates a call, which sends nothing until it is started.
  ///
  /// @param request supplies the request anew for each attempt
  public Call(Task task, Kind kind, MethodDescriptor<Q, A> method, Supplier<Q> request) {
    this.task = task;
    this.loop = task.core().loop();
    this.endpoints = task.core().endpoints();
    this.route = task.group().route();
    this.kind = kind;
    this.method = method;
    this.request = request;
    this.first = endpoints.first(task.view());
    this.patience = MAX_PATIENCE;
    this.followsCancellationsIn = kind.isWrite ? List.of(task.view().group()) : List.of();
    if (!task.view().group().equals(View.DEFAULT_GROUP)) {
      metadata.put(Headers.GROUP, task.view().group());
    }
  }

  Call<Q, A> with(String key, String value) {
    metadata.put(key, value);
    return this;
  }

  /// Makes a node without a leader refuse the call, so that it goes to another node. The call is
  /// then repeated until its deadline, so that it outlasts an election like other calls, which wait
  /// at the node.
  Call<Q, A> requiringLeader() {
    return with(Headers.HAS_LEADER, "true");
  }

  public Call<Q, A> reading(ReadLevel level) {
    level.addTo(metadata, task.group().history().readFloor());
    return this;
  }

  /// Makes the call wait for the [Cancellations] of these groups, and of no other groups.
  Call<Q, A> afterCancellationsIn(List<String> groups) {
    followsCancellationsIn = groups;
    return this;
  }

  /// Makes the call try all endpoints within this time, even if they are silent.
  Call<Q, A> tryingAllWithin(long nanos) {
    patience = Math.max(Loop.MILLISECOND, Math.min(patience, nanos / endpoints.count(task.view())));
    return this;
  }

  /// Declares that a healthy node may hold the request for this long before it answers.
  public Call<Q, A> waitingAtNode(long nanos) {
    waitAtNode = nanos;
    return this;
  }

  /// Keeps the stream open, so that further requests can follow on the [#exchange].
  Call<Q, A> keepingOpen() {
    keepsSending = true;
    return this;
  }

  /// Accepts a response even from a group that the client believes to be deleted.
  Call<Q, A> acceptingOutdated() {
    acceptsOutdated = true;
    return this;
  }

  /// Sets the listener for retries.
  ///
  /// @param listener receives each failure after which the call continues
  Call<Q, A> onRetry(Consumer<CallError> listener) {
    onRetry = listener;
    return this;
  }

  /// Lets the call treat certain first responses as failures.
  ///
  /// @param reader extracts the failure from a first response that is really a refusal
  Call<Q, A> refusedBy(Function<A, Optional<CallError>> reader) {
    refusalIn = reader;
    return this;
  }

  /// Marks this call as the login itself, so that it waits for no login. It tries the given
  /// endpoint first.
  Call<Q, A> loggingInAt(int endpoint) {
    isLogin = true;
    first = endpoint;
    return afterCancellationsIn(List.of());
  }

  public Promise<A> start() {
    startedAt = loop.nanos();
    nextStart = startedAt;
    tryingAllWithin(Math.min(task.view().timeout(), task.deadline() - nextStart - waitAtNode));
    result.handle(response -> count(false), why -> count(true));
    task.onCancel(result, this::fail);
    beginAfterCancellations();
    return result;
  }

  private void beginAfterCancellations() {
    for (var group : followsCancellationsIn) {
      var earlier = task.core().group(group).cancellations();

      if (!earlier.areFinished()) {
        earlier.await(task).handle(done -> beginAfterCancellations(), this::fail);
        return;
      }
    }
    advance();
  }

  /// Adds the call to the client's metrics. Waits for locks and cancelled calls are left out,
  /// because their duration says nothing about the cluster.
  private void count(boolean hasFailed) {
    if (waitAtNode == 0 && !task.isCancelled()) {
      var counter = kind.isWrite ? task.core().writes() : task.core().reads();
      counter.add(loop.nanos() - startedAt, hasFailed);
    }
  }

  /// Returns the attempt that was answered. Further responses of a stream are read from it.
  public Exchange<Q, A> exchange() {
    return Objects.requireNonNull(answered);
  }

  /// The number of attempts that may have reached a node.
  int sent() {
    return sent;
  }

  /// Whether an attempt was sent and has not succeeded. It may still take effect.
  public boolean hasStrayAttempt() {
    return sent > (answered == null ? 0 : 1);
  }

  /// Whether the failure is the answer that the session has stored for this write. Such a failure
  /// is final, because every attempt gets the same answer.
  boolean isSettled() {
    return isSettled;
  }

  /// Advances the call: handles the timeouts that have passed, starts the next attempt if it is
  /// due, and sets the timer for the next step.
  private void advance() {
    timer.cancel();
    if (result.hasEnded()) {
      return;
    }
    long now = loop.nanos();
    if (now >= task.deadline()) {

      fail(bestError());
      return;
    }
    for (var target : targets) {
      if (target.isRunning() && now >= target.due) {
        target.onFailure(target.late());
        return;
      }
    }
    if (now >= nextStart()) {
      startNext(now);
    }
    long wake = now < nextStart() ? nextStart() : Loop.FOREVER;
    boolean goesOn = untried() != Endpoints.NONE;
    for (var target : targets) {
      if (target.isRunning() || target.mayRetry()) {
        goesOn = true;
        wake = target.due > now ? Math.min(wake, target.due) : wake;
      }
    }
    if (goesOn) {
      timer = loop.at(Math.min(wake, task.deadline()), this::advance);
    } else {
      fail(bestError());
    }
  }

  /// The time at which the next attempt may start. The second attempt starts early if the first
  /// node has fallen silent. Later attempts do not start early, because two silent nodes more
  /// likely mean that the group is electing a leader. No attempt starts while another one is using
  /// the link, because the two would share it.
  private long nextStart() {
    long start = nextStartIfSilent();
    for (var target : targets) {
      if (target.exchange != null) {
        start = Math.max(start, target.exchange.movesUntil(task.view().timeout() / 2) + patience);
      }
    }
    return start;
  }

  private long nextStartIfSilent() {
    var only = targets.size() == 1 ? newest : null;
    boolean mayHurry = kind.mayOverlap && waitAtNode == 0 && endpoints.count(task.view()) > 1;
    return mayHurry && only != null && only.exchange != null
        ? Math.min(
            nextStart,
            endpoints.get(only.index).silentAt(only.waitsSince + task.group().applyDelay()))
        : nextStart;
  }

  private void startNext(long now) {
    if (newest != null && newest.isRunning()) {
      newest.avoid();
    }
    if (!kind.mayOverlap && isAwaitingAnswer()) {
      return;
    }
    int untried = untried();
    if (untried != Endpoints.NONE) {
      var target = new Target(untried);
      targets.add(target);
      target.begin(now);
    } else {
      targets.stream()
          .filter(each -> !each.isRunning() && each.mayRetry() && each.due <= now)
          .min(Comparator.comparingLong(each -> each.due))
          .ifPresent(each -> each.begin(now));
    }
  }

  /// Returns the next endpoint that this call has not tried yet. That endpoint may have been added
  /// since the call began.
  private int untried() {
    int replica = isLogin ? Endpoints.NONE : route.find(task.view(), this::isUntried);
    return replica != Endpoints.NONE
        ? replica
        : endpoints.find(task.view(), first, this::isUntried);
  }

  private boolean isUntried(int index) {
    for (var target : targets) {
      if (target.index == index) {
        return false;
      }
    }
    return true;
  }

  private boolean isAwaitingAnswer() {
    for (var target : targets) {
      if (target.exchange != null) {
        return true;
      }
    }
    return false;
  }

  private CallError bestError() {
    if (reported != null) {
      return reported;
    }
    for (var target : targets) {
      if (target.exchange != null) {
        return target.late();
      }
    }
    if (!isLogin && task.core().login().isUnderWay()) {
      return task.core().login().late();
    }
    int awaited = targets.isEmpty() ? first : targets.get(0).index;
    return unreachable != null ? unreachable : endpoints.get(awaited).late();
  }

  /// Adds a diagnosis from all attempts to an error. A failed login keeps the diagnosis of its own
  /// call.
  private CallError explain(CallError why) {
    if (!why.isTransient() || why.isOverload() || !why.diagnosis().isEmpty()) {
      return why;
    }
    var found = new Diagnosis(endpoints.count(task.view()));
    for (var target : targets) {
      if (endpoints.mayCall(task.view(), target.index)) {
        found.add(endpoints.get(target.index).address(), target.finding());
      }
    }
    return why.explainedBy(found);
  }

  private void fail(CallError failure) {
    var why = explain(failure);
    if (why.isTransient()) {
      targets.stream().filter(Target::isRunning).forEach(Target::avoid);
    }
    boolean isUnknown = kind.isWrite && !isSettled && (isUncertain || isAwaitingAnswer());
    stop();
    boolean isApplied = kind.isWrite && why.effect() == Effect.APPLIED;
    result.fail(isApplied ? why : why.with(isUnknown ? Effect.UNKNOWN : Effect.NONE));
  }

  private void stop() {
    timer.cancel();
    targets.forEach(Target::abandon);
  }

  /// The attempts of a call at one endpoint. Only one of them runs at a time.
  private final class Target {
    private final int index;

    /// The pending wait for a connection or for the login; null if the attempt waits for neither.
    private @Nullable Promise<?> connecting;

    private @Nullable Exchange<Q, A> exchange;
    private int failures;
    private boolean hasTimeToRetry = true;

    /// The deadline of the running attempt or, between attempts, the earliest start of the next
    /// one.
    private long due;

    /// What the last finished attempt has shown about the endpoint.
    private Finding found = Finding.NOTHING;

    /// The time at which the attempt began its current wait for a connection or an answer.
    private long waitsSince;

    private boolean awaitsLogin;

    Target(int index) {
      this.index = index;
    }

    boolean isRunning() {
      return connecting != null || exchange != null;
    }

    boolean mayRetry() {
      return hasTimeToRetry && endpoints.mayCall(task.view(), index);
    }

    CallError late() {
      return endpoints.get(index).late().with(exchange == null ? Effect.NONE : Effect.UNKNOWN);
    }

    /// Returns what is known about this endpoint, for the diagnosis of a failed call. A state that
    /// the node has reported itself remains valid until the node reports another one, or cannot be
    /// connected to.
    Finding finding() {
      boolean isOverdue = isRunning() && !awaitsLogin && loop.nanos() - waitsSince >= patience / 2;
      if (isOverdue && exchange == null) {
        return Finding.UNREACHABLE;
      }
      return isOverdue && waitAtNode == 0 && found == Finding.NOTHING ? Finding.SILENT : found;
    }

    private Finding findingIn(CallError why) {
      if (exchange == null) {
        return awaitsLogin || why.is(Status.Code.UNAUTHENTICATED)
            ? Finding.NOTHING
            : Finding.UNREACHABLE;
      }
      return loop.nanos() >= due ? finding() : Finding.in(why);
    }

    void avoid() {
      hasMovedOn = true;
      endpoints.avoid(index);
    }

    void begin(long now) {
      newest = this;
      nextStart = now + patience;
      // An attempt that may run in parallel with other attempts gets a minimum timeout. Otherwise,
      // if the configured timeout were below the latency, a call without a deadline would be
      // repeated forever.
      due = now + Math.max(task.view().timeout(), kind.mayOverlap ? MIN_ATTEMPT : 0);
      connect();
    }

    private void connect() {
      waitsSince = loop.nanos();
      awaitsLogin = false;
      await(
          endpoints.get(index).connect(),
          link -> {
            waitsSince = loop.nanos();
            found = found == Finding.UNREACHABLE ? Finding.NOTHING : found;
            var login = task.core().login();
            if (isLogin || !login.isDue()) {
              send(link);
            } else {
              awaitsLogin = true;
              // After the login, the attempt connects again, because the connection may have broken
              // meanwhile.
              await(login.renew(index, task.view().timeout()), done -> connect());
            }
          });
    }

    private <T> void await(Promise<T> step, Consumer<T> next) {
      connecting = step;
      step.handle(
          next,
          why -> {
            if (connecting != null) {
              onFailure(why);
            }
          });
    }

    private void send(Link link) {
      connecting = null;
      if (!kind.mayOverlap) {
        targets.forEach(Target::abandon); // abandons the attempts that are still connecting
      }
      sent++;
      due += waitAtNode;
      newest = this;
      nextStart = loop.nanos() + patience + waitAtNode;
      if (method.getType() == MethodDescriptor.MethodType.UNARY) {
        metadata.put(Headers.TIMEOUT, timeoutText());
      }
      var opened =
          new Exchange<>(
              task,
              index,
              link,
              kind != Kind.WRITE,
              method,
              metadata,
              isLogin ? Login.Pass.NONE : task.core().login().pass());
      exchange = opened;
      opened
          .next()
          .handle(
              response ->
                  response.ifPresentOrElse(
                      each -> onResponse(opened, each), () -> onFailure(Exchange.ENDED)),
              why ->
                  onFailure(
                      loop.nanos() >= endsAt() && why.is(Status.Code.CANCELLED) ? late() : why));
      opened.send(request.get());
      if (!keepsSending) {
        opened.halfClose();
      }
    }

    private long endsAt() {
      return Math.min(due, task.deadline());
    }

    /// The value of the timeout header, which lets an overloaded node refuse what it cannot answer
    /// in time. It is rounded up, so that the client gives up before the node does, and so that
    /// HTTP/2 can compress the header.
    private String timeoutText() {
      long millis = (Math.max(0, endsAt() - loop.nanos()) / Loop.MILLISECOND / 100 + 2) * 100;
      return millis <= MOST_TIMEOUT_UNITS
          ? millis + "m"
          : Math.min(millis / 1_000 + 1, MOST_TIMEOUT_UNITS) + "S";
    }

    private void onResponse(Exchange<Q, A> from, A response) {
      var refusal = refusalIn.apply(response);
      if (refusal.isPresent()) {
        onFailure(refusal.get());
        return;
      }
      if (from.isOutdated() && !kind.isWrite && !acceptsOutdated) {
        task.group().verifyHistory(task.core().begin(task.view().inBackground()));
        onFailure(OUTDATED);
        return;
      }
      answered = from;
      exchange = null;
      stop();
      endpoints.get(index).onAnswer();
      if (hasMovedOn && endpoints.count(task.view()) > 1 && !route.contains(index)) {
        endpoints.prefer(index);
      }
      if (task.view().endpoint() == View.ANY_ENDPOINT && waitAtNode == 0) {
        endpoints.get(index).onAnswerTime(loop.nanos() - waitsSince);
        task.core().slow().onAnswer(loop.nanos() - waitsSince);
        task.core().nearest().onAnswer(loop.nanos() - startedAt, hasMovedOn);
      }
      result.complete(response);
    }

    void onFailure(CallError why) {
      if (exchange != null && exchange.has(Transport.UNPROCESSED)) {
        sent--;
        repeatOnNewConnection();
        return;
      }
      if (exchange != null && exchange.wasOnDeadConnection()) {
        isUncertain = true;
        repeatOnNewConnection();
        return;
      }
      if (exchange != null && !isLogin && exchange.recoversByLogin(why) && mayLogInAgain()) {
        repeatAfterLogin();
        return;
      }
      found = findingIn(why);
      boolean isMisconfigured = exchange == null && why.is(Status.Code.UNAUTHENTICATED);
      if (exchange == null) {
        boolean saysLess = unreachable != null && unreachable.is(Status.Code.UNAUTHENTICATED);
        unreachable = saysLess ? unreachable : why;
      } else {
        reported = reported != null && why.isOutOfService() ? reported : why;
        isSettled = exchange.has(Headers.SETTLED);
      }
      isUncertain |= why.effect() != Effect.NONE;
      abandon();
      if (why.isTransient()) {
        avoid();
      }
      if (!why.isTransient() || isSettled || (kind == Kind.WRITE && isUncertain)) {
        fail(why);
        return;
      }
      long pause = Math.min(MIN_PAUSE << Math.min(++failures, 10), patience);
      long now = loop.nanos();
      due = now + pause - loop.random(pause / 2);
      // A TLS failure is retried only if some node has answered before. The client's settings are
      // then right, and the node's certificate may yet be renewed.
      boolean mayRepeat = !isMisconfigured || task.core().wasAnswered();
      boolean awaitsLeader =
          found == Finding.LEADERLESS && metadata.containsKey(Headers.HAS_LEADER);
      hasTimeToRetry = awaitsLeader || (now < task.retryUntil() && mayRepeat);
      if (equals(newest)) {
        nextStart = now;
      }
      advance();
      if (!result.hasEnded()) {
        onRetry.accept(explain(why).with(Effect.NONE));
      }
    }

    /// Repeats the attempt on a new connection, within the attempt's original time limit. Proxies
    /// retire a connection after a number of calls, and gateways lose connections. Neither is a
    /// failure of the endpoint.
    private void repeatOnNewConnection() {
      due -= waitAtNode;
      abandon();
      connect();
      advance();
    }

    /// Whether the call may log in once more. There is no limit while a call waits at a node,
    /// because the node refuses it whenever its token becomes invalid, which may happen any number
    /// of times.
    private boolean mayLogInAgain() {
      return loop.nanos() - startedAt < waitAtNode || logins++ < MAX_LOGINS;
    }

    private void repeatAfterLogin() {
      if (waitAtNode == 0 || metadata.containsKey(Headers.SESSION)) {
        // The attempt does not count as sent, because the node refused it on arrival. Only a call
        // that waits at the node without a session can be refused after it has taken effect.
        sent--;
      }
      abandon();
      begin(loop.nanos());
      advance();
    }

    void abandon() {
      var connection = connecting;
      connecting = null;
      if (connection != null) {
        due = loop.nanos();
        connection.fail(CallError.INTERRUPTED);
      }
      if (exchange != null) {
        exchange.cancel();
        exchange = null;
      }
    }
  }
}
