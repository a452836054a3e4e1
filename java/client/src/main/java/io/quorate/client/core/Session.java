package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.quorate.AcknowledgeRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Numbers the writes of a client in one group. `docs/reference/sessions.md` describes the
/// protocol.
final class Session implements TrustedLease.User {
  private static final long LEASE_SECONDS = 30;
  private static final long IDLE = 5 * Loop.SECOND;

  /// The store accepts numbers up to this much above the acknowledged one.
  private static final int MAX_OPEN = 128;

  private static final CallError CONGESTED =
      CallError.refused(
          Status.RESOURCE_EXHAUSTED,
          "%s writes of this client wait for an answer".formatted(MAX_OPEN));

  private final String id;
  private final TrustedLease lease;
  private final Task background;

  /// Which of the last numbers have ended. At most [#MAX_OPEN] are open, so each has a place.
  private final boolean[] hasEnded = new boolean[MAX_OPEN];

  private final Set<Promise<Done>> waiters = new LinkedHashSet<>();
  private long last;
  private long acknowledged;
  private boolean isAdmitting;
  private boolean isAcknowledgementPlanned;

  private Session(String id, TrustedLease lease, View view) {
    this.id = id;
    this.lease = lease;
    this.background = lease.begin(view);
  }

  static Promise<Session> open(Task task, Consumer<CallError> onRetry) {
    return TrustedLease.grant(task, LEASE_SECONDS, onRetry)
        .then(lease -> {
          var request = OpenSessionRequest.newBuilder().setLeaseId(lease.id()).build();
          return task.call(Call.Kind.IDEMPOTENT_WRITE, SessionsGrpc.getOpenMethod(), request)
              .onRetry(onRetry)
              .start()
              .then(
                  response -> {
                    var session = new Session(response.getSession(), lease, task.view());
                    lease.enter(session);
                    return Promise.of(session);
                  },
                  why -> {
                    lease.discard();
                    return Promise.failed(why);
                  });
        });
  }

  String id() {
    return id;
  }

  long acknowledged() {
    return acknowledged;
  }

  boolean isUsable() {
    return lease.isTrusted();
  }

  /// A node has said that the session does not exist.
  void onMissing() {
    lease.lose();
  }

  @Override
  public void onLost() {
    admitWaiters();
  }

  /// Takes the next number of the group's session. Waits while too many writes are open.
  static Promise<NumberedWrite> nextNumber(Task task) {
    return task.group().session(task).then(session -> session.take(task));
  }

  private Promise<NumberedWrite> take(Task task) {
    if (hasRoom()) {
      hasEnded[place(++last)] = false;
      return Promise.of(new NumberedWrite(this, last));
    }
    Promise<Done> waiter = task.promise(() -> CONGESTED);
    waiters.add(waiter);
    waiter.whenEnded(() -> waiters.remove(waiter));
    return waiter.then(done -> nextNumber(task));
  }

  private boolean hasRoom() {
    return last - acknowledged < MAX_OPEN;
  }

  private static int place(long number) {
    return (int) (number % MAX_OPEN);
  }

  /// Ends a write, also with an unknown outcome: once it is acknowledged, it has no effect any
  /// more.
  void end(long number) {
    hasEnded[place(number)] = true;
    while (acknowledged < last && hasEnded[place(acknowledged + 1)]) {
      acknowledged++;
    }
    admitWaiters();
    if (acknowledged == last && !isAcknowledgementPlanned) {
      isAcknowledgementPlanned = true;
      background.after(IDLE, this::acknowledge);
    }
  }

  private void admitWaiters() {
    if (!isAdmitting) { // a waiter may end its write at once
      isAdmitting = true;
      while (!waiters.isEmpty() && (hasRoom() || !isUsable())) {
        waiters.iterator().next().complete(Done.DONE);
      }
      isAdmitting = false;
    }
  }

  /// The next write acknowledges the last answers. If none comes, a call of its own does, so that
  /// an idle client needs no memory in the store.
  private void acknowledge() {
    isAcknowledgementPlanned = false;
    if (acknowledged == last) {
      var request = AcknowledgeRequest.newBuilder().setSession(id).setAcknowledged(last).build();
      background.restarted().write(SessionsGrpc.getAcknowledgeMethod(), request);
    }
  }
}
