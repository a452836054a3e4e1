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

/// Runs one [Candidate] in the election for its role. Each grant of the leadership is followed by
/// one revocation, on the same thread and before the leadership is released.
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

  /// Runs one term of leadership. If this method returns normally, the client keeps the leadership
  /// until [#release]. If it throws, the client releases the leadership and joins the election
  /// again.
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

  /// Ends the current term of leadership, and prevents further terms.
  ///
  /// @return a future that completes when the listeners have returned, or immediately if a listener
  ///   is the caller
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

  /// Withdraws from the election, so that another instance can lead.
  void release() {
    var standing = candidacy;
    if (standing != null) {
      standing.close();
    }
  }

  /// One term of leadership, from its grant to its revocation.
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
        // The event is published before `onGranted` is called, because the candidate may keep
        // working in this thread until the term ends.
        logFailure(() -> events.publishOnGranted(candidate, this, getRole()));
        candidate.onGranted(this);
        while (isLeader()) {
          Thread.sleep(PAUSE_MILLIS);
        }
      } catch (InterruptedException e) {
        // The interrupt means that the leadership was lost or given up, which is the normal end of
        // a term.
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
        Thread.interrupted(); // clears an interrupt that was meant for this term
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
