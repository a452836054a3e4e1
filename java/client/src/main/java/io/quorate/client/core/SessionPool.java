package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// The [Session]s of a client in one group, which share one lease. The pool opens at the first
/// write, grows with the writes that are under way, and ends when the client no longer writes.
final class SessionPool implements TrustedLease.User, NumberedWrite.Source {
  private static final long MIN_LEASE_SECONDS = 30;

  /// The limit of a lease's TTL, because the sessions of a client that has crashed last as long.
  private static final long MAX_LEASE_SECONDS = 7_200;

  /// The period after which the pool checks whether it is still used. The pool ends after one or
  /// two such periods without a write, because its lease keeps the group from sleeping (quiescing).
  private static final long IDLE = 30 * Loop.SECOND;

  private static final CallError CONGESTED =
      CallError.refused(
          Status.DEADLINE_EXCEEDED,
          "the write timed out while it waited for earlier writes of this client");

  private final TrustedLease lease;
  private final Task background;
  private final List<Session> sessions = new ArrayList<>();
  private final Set<Promise<Done>> waiters = new LinkedHashSet<>();
  private boolean isGrowing;
  private boolean isAdmitting;
  private boolean wasUsed;

  private SessionPool(TrustedLease lease, View view, String firstSession) {
    this.lease = lease;
    this.background = lease.begin(view);
    sessions.add(new Session(firstSession, background));
    lease.enter(this);
    background.after(IDLE, this::endIfUnused);
  }

  /// Opens the first session together with its lease, in one call.
  static Promise<SessionPool> open(Task task, Consumer<CallError> onRetry) {
    var call =
        opening(task, OpenSessionRequest.newBuilder().setTtl(leaseSeconds(task.view())))
            .onRetry(onRetry);
    return call.start()
        .then(opened ->
            TrustedLease.adopt(task, opened.getLeaseId(), opened.getTtl(), call.exchange().sent())
                .map(lease -> Promise.of(new SessionPool(lease, task.view(), opened.getSession())))
                .orElseGet(() -> open(task, onRetry)));
  }

  /// The TTL with which a session outlasts the retries of a write, even if only this client is cut
  /// off. Up to a third of the TTL has passed when the renewals begin to fail.
  private static long leaseSeconds(View view) {
    return Math.min(MIN_LEASE_SECONDS + 2 * (view.retryFor() / Loop.SECOND), MAX_LEASE_SECONDS);
  }

  private static Call<OpenSessionRequest, OpenSessionResponse> opening(
      Task task, OpenSessionRequest.Builder request) {
    return task.call(Call.Kind.IDEMPOTENT_WRITE, SessionsGrpc.getOpenMethod(), request.build());
  }

  boolean isUsable() {
    return lease.takesUsers();
  }

  @Override
  public List<String> groupsOf(Task task, Object request) {
    return KeyValueCalls.groupsOf(task, request);
  }

  @Override
  public Call<?, SettleResponse> settling(Task task, SettleRequest request) {
    return task.call(Call.Kind.IDEMPOTENT_WRITE, SessionsGrpc.getSettleMethod(), request);
  }

  @Override
  public void onWriteEnd() {
    admitWaiters();
    if (!isUsable()) {
      endIfIdle();
    }
  }

  @Override
  public void onUnusable() {
    lease.lose();
  }

  @Override
  public void onLost() {
    admitWaiters();
    endIfIdle();
  }

  /// The lease must stay while a write is open, because its session knows the write's outcome.
  @Override
  public boolean delaysRevocation() {
    return true;
  }

  @Override
  public Promise<Done> onExit() {
    endIfIdle();
    return Promise.done();
  }

  private void endIfUnused() {
    if (!wasUsed) {
      endIfIdle();
    }
    wasUsed = false;
    background.after(IDLE, this::endIfUnused);
  }

  private void endIfIdle() {
    if (sessions.stream().allMatch(Session::isIdle)) {
      lease.retire();
      lease.leave(this);
    }
  }

  /// Takes the next sequence number for a write in the task's group. Waits while all sessions have
  /// their maximum of open writes.
  static Promise<NumberedWrite> nextNumber(Task task) {
    return task.group().sessions(task).then(pool -> pool.take(task));
  }

  private Promise<NumberedWrite> take(Task task) {
    wasUsed = true;

    for (var session : sessions) {
      if (session.hasRoom()) {
        return Promise.of(new NumberedWrite(this, session, 0));
      }
    }
    Promise<Done> waiter = task.promise(() -> CONGESTED);
    waiters.add(waiter);
    waiter.whenEnded(() -> waiters.remove(waiter));
    grow();
    return waiter.then(done -> nextNumber(task));
  }

  /// Opens a further session, so that one slow write does not hold up all later ones. If that
  /// fails, the writes wait for the sessions that exist.
  private void grow() {
    if (isGrowing || waiters.isEmpty() || sessions.size() == WriteLimits.MAX_SESSIONS) {
      return;
    }
    isGrowing = true;
    opening(background, OpenSessionRequest.newBuilder().setLeaseId(lease.id()))
        .start()
        .handle(
            opened -> {
              isGrowing = false;
              sessions.add(new Session(opened.getSession(), background));
              admitWaiters();
              grow();
            },
            why -> {
              // Attempts whose answers were lost may have used up the lease's limit of sessions.
              // The lease then stays full, so the pool never tries to grow again.
              isGrowing = why.reason() == Failure.TOO_MANY_SESSIONS;
            });
  }

  /// Lets waiting writes take the numbers that have become free.
  private void admitWaiters() {
    if (!isAdmitting) {
      // guards against re-entry, because a waiter may end its write at once
      isAdmitting = true;

      while (!waiters.isEmpty() && (sessions.stream().anyMatch(Session::hasRoom) || !isUsable())) {
        waiters.iterator().next().complete(Done.DONE);
      }
      isAdmitting = false;
    }
  }
}
