package io.quorate.spring;

import io.quorate.client.Candidacy;
import io.quorate.client.Election;
import io.quorate.client.HeldLock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/// One [Candidate] in an election. Each grant is followed by one revocation, on the same thread and
/// before the leadership is released.
final class Role {
  private static final Log LOG = LogFactory.getLog(QuorateLeaders.class);

  /// The pause after a candidate has failed. A leader also checks its lock this often, in case a
  /// listener has swallowed the interrupt.
  private static final long PAUSE_MILLIS = 1_000;

  private final Candidate candidate;
  private final Election election;
  private final LeaderEventPublisher events;
  private volatile @Nullable Candidacy candidacy;
  private volatile @Nullable Term term;
  private volatile boolean isStopped;

  Role(Candidate candidate, Election election, LeaderEventPublisher events) {
    this.candidate = candidate;
    this.election = election;
    this.events = events;
  }

  void stand() {
    candidacy = election.stand(candidate.getId(), this::lead);
  }

  Optional<HeldLock> leadership() {
    return Optional.ofNullable(term).filter(Term::isLeader).map(each -> each.lock);
  }

  /// If this returns, the client keeps the leadership until [#release]. If it throws, the client
  /// releases it and joins the election again.
  private void lead(HeldLock lock) throws InterruptedException {
    var begun = new Term(lock);
    synchronized (this) {
      if (isStopped) {
        return;
      }
      term = begun;
    }
    begun.run();
    synchronized (this) {
      if (!isStopped && !LastToClose.isJvmExiting()) {
        term = null;
        throw new InterruptedException();
      }
    }
  }

  /// Ends the current term. No further one begins.
  ///
  /// @return completes when the listeners have returned, or at once if one of them calls this
  CompletableFuture<?> revoke() {
    Term last;
    synchronized (this) {
      isStopped = true;
      last = term;
    }
    if (last == null) {
      release();
    } else {
      last.yield();
    }
    return last == null || last.thread.equals(Thread.currentThread())
        ? CompletableFuture.completedFuture(true)
        : last.revoked;
  }

  /// Lets another instance lead.
  void release() {
    var standing = candidacy;
    if (standing != null) {
      standing.close();
    }
  }

  /// One leadership.
  private final class Term implements Context {
    final HeldLock lock;
    final Thread thread = Thread.currentThread();
    final CompletableFuture<Boolean> revoked = new CompletableFuture<>();
    private volatile boolean isOver;

    Term(HeldLock lock) {
      this.lock = lock;
    }

    void run() {
      try {
        // The event comes first, because the candidate may work in this thread until the end.
        logFailure(() -> events.publishOnGranted(candidate, this, getRole()));
        candidate.onGranted(this);
        while (isLeader()) {
          Thread.sleep(PAUSE_MILLIS);
        }
      } catch (InterruptedException e) {
        // The leadership is lost or given up.
      } catch (RuntimeException e) {
        LOG.error("The leader of role \"%s\" has failed and steps down.".formatted(getRole()), e);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
      } finally {
        end();
      }
    }

    private void end() {
      synchronized (this) {
        isOver = true;
        Thread.interrupted(); // it was for this term
      }
      try {
        logFailure(() -> candidate.onRevoked(this));
        logFailure(() -> events.publishOnRevoked(candidate, this, getRole()));
      } finally {
        revoked.complete(true);
      }
    }

    private void logFailure(Runnable listener) {
      try {
        listener.run();
      } catch (RuntimeException e) {
        LOG.error("A listener of role \"%s\" has failed.".formatted(getRole()), e);
      }
    }

    @Override
    public boolean isLeader() {
      return !isOver && lock.isHeld();
    }

    @Override
    public synchronized void yield() {
      if (!isOver) {
        isOver = true;
        thread.interrupt();
      }
    }

    @Override
    public String getRole() {
      return candidate.getRole();
    }

    @Override
    public String toString() {
      return "role %s, token %s".formatted(getRole(), lock.token());
    }
  }
}
