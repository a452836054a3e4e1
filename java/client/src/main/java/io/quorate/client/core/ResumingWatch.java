package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchProgressRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A watch that continues at another node when its node fails, until its task is cancelled. The
/// task's deadline applies to its beginning only.
///
/// If the node only forwards the watch, the watch moves to a node with a replica once the group's
/// [Route] knows one.
public final class ResumingWatch {

  /// Receives the events of a watch.
  public interface Listener {
    /// Called when the watch has begun, and will report every change from this revision on. It is
    /// called again whenever the watch continues at another node.
    default void onBegin(long revision) {}

    /// Receives the next events of the watch.
    ///
    /// @return a promise that completes when the listener can take further events
    Promise<Done> onEvents(List<Event> events);

    default void onProgress(long revision) {}

    default void onInterruption(CallError why) {}

    /// Called when the watch has ended.
    ///
    /// @param oldest if the watch has ended because of a compaction, the oldest revision that is
    ///   left; otherwise 0
    void onEnd(CallError why, long oldest);
  }

  private static final long PROGRESS_RETRY = 200 * Loop.MILLISECOND;

  /// The interval at which an idle watch asks for its progress. This lets the watch notice a silent
  /// node, and later resume at a recent revision, which is not compacted.
  private static final long IDLE_CHECK = 2 * Loop.SECOND;

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private static final Pattern DENIAL =
      Pattern.compile(
          "rpc error: code = (PermissionDenied|Unauthenticated|InvalidArgument|ResourceExhausted)"
              + " desc = (.*)");

  private final Task task;
  private final WatchCreateRequest create;
  private final Listener listener;
  private final Promise<Done> begun = new Promise<>();

  /// The next revision to report. For a watch that starts at the current revision, it is 0 until
  /// the watch has begun.
  private long next;

  private boolean isProgressRequested;
  private long reportedProgress;
  private @Nullable Leg leg;

  private ResumingWatch(Task task, WatchCreateRequest create, Listener listener) {
    this.task = task;
    this.create = create;
    this.listener = listener;
    this.next = create.getStartRevision();
  }

  public static ResumingWatch begin(Task task, WatchCreateRequest create, Listener listener) {
    var watch = new ResumingWatch(task, create, listener);
    task.cancellation()
        .whenEnded(() -> {
          watch.leaveNode();

          watch.begun.complete(Done.DONE);
        });
    if (watch.next == 0 && task.group().history().earlyRevision() > 0) {
      watch.openAfterCommits();
    } else {
      watch.open(task);
    }
    return watch;
  }

  /// Opens the watch behind this client's early commits, which the group may not have applied yet.
  private void openAfterCommits() {
    KeyValueCalls.revisionAfterCommits(task, create.getKey(), create.getRangeEnd())
        .handle(
            revision -> {
              next = revision + 1;
              open(task);
            },
            why -> onFailure(why, why.isOverload()));
  }

  /// Returns a promise that completes when the watch's first revision is known, or when the watch
  /// has ended.
  public Promise<Done> begun() {
    return begun;
  }

  /// Asks the server for a progress notification, which is passed to [Listener#onProgress].
  public void requestProgress() {
    isProgressRequested = true;
    if (leg != null) {
      leg.requestProgress();
    }
  }

  private void open(Task attempts) {
    open(attempts, true);
  }

  /// Opens the watch at a node, from the next revision to report.
  ///
  /// @param mayMove whether the watch may be opened again at a node with a replica, if the first
  ///   node only forwards it. It is false for that second try, because nodes may disagree about
  ///   where the replicas are
  private void open(Task attempts, boolean mayMove) {
    var request =
        WatchRequest.newBuilder()
            .setCreateRequest(create.toBuilder().setStartRevision(next))
            .build();
    var call =
        attempts
            .call(Call.Kind.READ, WatchGrpc.getWatchMethod(), request)
            .requiringLeader()
            .keepingOpen()
            .refusedBy(ResumingWatch::denialIn)
            .onRetry(listener::onInterruption);
    call.start()
        .handle(
            response -> {
              if (mayMove && hasShorterWay(call.exchange())) {
                call.exchange().cancel();
                open(attempts, false);
                return;
              }
              var opened = new Leg(call.exchange());
              leg = opened;
              opened.onResponse(response);
            },
            why ->
                onFailure(
                    why,
                    why.isOverload()
                        || (begun.hasEnded() && task.core().login().awaitsBetterToken(why))));
  }

  private boolean hasShorterWay(Exchange<?, ?> exchange) {
    return exchange.isForwarded()
        && task.group().route().find(task.view(), each -> each != exchange.endpoint())
            != Endpoints.NONE;
  }

  /// The failure in a response that cancels the watch because the user lacks a permission, or
  /// because the node lacks memory. As in etcd, the status is in the text of the cancel reason
  /// (etcd-A14).
  private static Optional<CallError> denialIn(WatchResponse response) {
    var reason = DENIAL.matcher(response.getCancelReason());
    if (!response.getCanceled() || !reason.matches()) {
      return Optional.empty();
    }
    var code =
        switch (reason.group(1)) {
          case "PermissionDenied" -> Status.PERMISSION_DENIED;
          case "Unauthenticated" -> Status.UNAUTHENTICATED;
          case "ResourceExhausted" -> Status.RESOURCE_EXHAUSTED;
          default -> Status.INVALID_ARGUMENT;
        };
    return Optional.of(CallError.ofCancelledWatch(code, reason.group(2)));
  }

  private void onFailure(CallError why, boolean resumes) {
    leaveNode();
    if (resumes) {
      listener.onInterruption(why.with(CallError.Effect.NONE));
      task.after(Call.MIN_PAUSE, () -> open(task.endless()));
    } else {
      end(why, 0);
    }
  }

  private void leaveNode() {
    var left = leg;
    leg = null;
    if (left != null) {
      left.exchange.cancel();
      left.timers.cancel();
    }
  }

  private void end(CallError why, long oldest) {
    if (!task.isCancelled()) {
      task.cancel();
      listener.onEnd(why.with(CallError.Effect.NONE), oldest);
    }
  }

  /// The part of the watch that runs at one node, until the watch ends or continues at another
  /// node.
  private final class Leg {
    final Exchange<WatchRequest, WatchResponse> exchange;
    final Task timers = task.child().endless();
    private Loop.Timer progressRetry = Loop.Timer.NONE;

    /// Whether the next progress notification answers the request that an idle watch sends
    /// periodically.
    private boolean isChecking;

    /// The number of the listener's requests for progress that the node may still answer.
    private int openRequests;

    /// Whether the periodic check of an idle watch has found a node with a replica that the watch
    /// can move to.
    private boolean isMoving;

    private boolean hasResponded;
    private boolean isListenerBusy;

    Leg(Exchange<WatchRequest, WatchResponse> exchange) {
      this.exchange = exchange;
    }

    void onResponse(WatchResponse response) {
      hasResponded = true;
      var taken = Promise.done();
      if (response.getCanceled() && denialIn(response).isPresent()) {
        var why = denialIn(response).orElseThrow();
        onFailure(why, exchange.recoversByLogin(why));
      } else if (response.getCanceled()) {
        var text = response.getCancelReason();
        end(
            CallError.ofCancelledWatch(
                Status.CANCELLED,
                text.isEmpty() ? "the server ended the watch without a reason" : text),
            response.getCompactRevision());
      } else if (response.getCreated()) {
        onCreated(response.getHeader().getRevision());
      } else if (response.getEventsCount() > 0) {
        next = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
        isChecking = false;
        taken = listener.onEvents(response.getEventsList());
      } else {
        onProgress(response);
        moveToReplica();
      }
      isListenerBusy = true;
      taken.whenEnded(this::readNext);
    }

    /// Moves the watch to a node with a replica, if the idle check has found one. This is safe only
    /// right after a progress notification. At other times the watch may lag, and a compaction may
    /// have removed the revisions that are still on their way.
    private void moveToReplica() {
      if (equals(leg) && isMoving && hasShorterWay(exchange)) {
        leaveNode();
        open(task.endless());
      }
    }

    private void readNext() {
      isListenerBusy = false;
      if (!timers.isCancelled()) {
        exchange
            .next()
            .handle(
                response ->
                    response.ifPresentOrElse(this::onResponse, () -> onBreak(Exchange.ENDED)),
                this::onBreak);
      }
    }

    private void onBreak(CallError why) {
      boolean needsLogin = exchange.recoversByLogin(why);
      if (needsLogin && task.core().login().awaitsBetterToken(why)) {
        // The expiry of a token is routine, so neither the node nor the listener is concerned.
        leaveNode();
        task.after(Call.MIN_PAUSE, () -> open(task.endless()));
        return;
      }
      task.core().endpoints().avoid(exchange.endpoint());
      onFailure(why, why.isTransient() || needsLogin);
    }

    private void onCreated(long revision) {
      if (!begun.hasEnded()) {
        task.group().history().onEnd(task.cancellation(), why -> end(why, 0));
      } else if (revision < next - 1) {
        // the node lags, or the group's data were replaced
        task.group().verifyHistory(timers, create.getKey());
      }
      if (next == 0) {
        next = revision + 1;
      }
      timers.after(IDLE_CHECK, this::checkIdle);
      requestProgress();
      listener.onBegin(next);
      begun.complete(Done.DONE);
    }

    private void onProgress(WatchResponse response) {
      long revision = response.getHeader().getRevision();
      next = Math.max(next, revision + 1);
      isChecking = false;
      boolean isPeriodic = create.getProgressNotify() && response.getWatchId() >= 0;
      boolean isNews = openRequests > 0 && revision != reportedProgress;
      openRequests = Math.max(0, openRequests - 1);
      if (isProgressRequested || isPeriodic || isNews) {
        isProgressRequested = false;
        reportedProgress = revision;
        listener.onProgress(revision);
      }
    }

    /// Asks the server for the progress, and repeats the request, because a server ignores it while
    /// the watch lags.
    void requestProgress() {
      progressRetry.cancel();
      if (isProgressRequested) {
        exchange.send(PROGRESS);
        openRequests += isChecking ? 2 : 1;
        isChecking = false;
        progressRetry = timers.after(PROGRESS_RETRY, this::requestProgress);
      }
    }

    private void checkIdle() {
      if (exchange.isForwarded()) {
        task.group().route().probeIfLost();
        isMoving = hasShorterWay(exchange);
      }
      if ((!hasResponded || isMoving) && !isListenerBusy) {
        if (!hasResponded && (isChecking || isProgressRequested)) {
          probeNode();
        }
        isChecking = true;
        exchange.send(PROGRESS);
      }
      hasResponded = false;
      timers.after(IDLE_CHECK, this::checkIdle);
    }

    /// Tests with a read whether the node is alive. An unanswered request for progress proves
    /// nothing, because a healthy node may ignore it.
    private void probeNode() {
      int other = task.core().endpoints().find(task.view(), 0, each -> each != exchange.endpoint());
      if (other != Endpoints.NONE) {
        var view = task.view().inBackground().only(exchange.endpoint()).within(IDLE_CHECK);
        KeyValueCalls.range(
                timers.with(view.reading(ReadLevel.EVENTUAL)).restarted(), GroupState.PROBE)
            .handle(
                alive -> {},
                why -> {
                  if (why.isTransient()) {
                    onBreak(why);
                  }
                });
      }
    }
  }
}
