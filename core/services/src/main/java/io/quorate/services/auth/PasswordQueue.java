package io.quorate.services.auth;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.FairQueue;
import io.quorate.node.requests.CallFailure;
import io.quorate.replica.ports.Worker;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.cluster.users.User;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs slow password hashes off the loop, one at a time. The tenants take turns, the addresses of
/// a tenant take turns, and so do the users at one address. So a flood of logins delays each hash
/// of another sender by only one hash. All users that belong to no tenant count as one tenant
/// together.
///
/// The queue has accounts of its own, because the caller of a login only claims to be its user, and
/// must not use up the memory of that user's account.
///
/// If many jobs of one user and address wait, the newest runs first. The callers of the oldest jobs
/// are about to time out, so if jobs ran in the order of arrival, no caller would get an answer in
/// time.
final class PasswordQueue {
  /// The maximum number of waiting jobs per user and address. A further job displaces the oldest.
  private static final int MAX_IN_LINE = 256;

  /// While a sender has at most this many waiting password jobs, they run oldest first. That many
  /// jobs are about half a second of work.
  private static final int MAX_IN_ORDER = 8;

  private static final class Job<T> {
    final Supplier<T> work;
    final Consumer<T> then;
    final Consumer<Failure> refused;
    @Nullable T result;

    Job(Supplier<T> work, Consumer<T> then, Consumer<Failure> refused) {
      this.refused = refused;
      this.work = work;
      this.then = then;
    }

    void run() {
      result = work.get();
    }

    void end() {
      then.accept(requireNonNull(result));
    }
  }

  private record Sender(int home, String address, String user) {}

  /// The waiting password jobs of one sender. Each instance has exactly one entry in the fair
  /// queue, even if its jobs are cancelled.
  private record Line(Sender sender, Charge charge, ArrayDeque<Job<?>> jobs) {}

  private final Worker worker;
  private final AccountTree accounts = AccountTree.unlimited();
  private final FairQueue<Line> turns = new FairQueue<>();
  private final Map<Sender, Line> lines = new LinkedHashMap<>();
  private boolean isRunning;

  PasswordQueue(Worker worker) {
    this.worker = worker;
  }

  /// Adds a job of a caller who has logged in.
  <T> void submit(Rpc.Metadata metadata, Rpc.Reply reply, Supplier<T> work, Consumer<T> then) {
    submit(metadata.caller().permit().user(), metadata.credentials().address(), reply, work, then);
  }

  /// Adds a password job to the waiting jobs of one user at one address.
  ///
  /// @param user null if no such user exists
  /// @param reply is failed if too many jobs are waiting, or if the call is cancelled before its
  ///   turn
  <T> void submit(
      @Nullable User user, String address, Rpc.Reply reply, Supplier<T> work, Consumer<T> then) {
    var sender =
        user == null
            ? new Sender(User.NO_HOME, address, "")
            : new Sender(user.home(), address, user.name());
    var jobs = lines.computeIfAbsent(sender, this::open).jobs;
    var job = new Job<>(work, then, reply::fail);
    jobs.addLast(job);

    if (jobs.size() > MAX_IN_LINE) {
      jobs.removeFirst().refused.accept(Failure.TOO_MANY_REQUESTS);
    }
    reply.whenCancelled(() -> {
      if (jobs.remove(job)) {
        reply.fail(CallFailure.STOPPED);
      }
    });
    runNext();
  }

  /// Creates the list of waiting jobs for a sender, and adds it to the fair queue. In the queue's
  /// tree of accounts, the tenant is on the first level, the address on the second, and the user on
  /// the third.
  private Line open(Sender sender) {
    var charge = accounts.openAlone(sender.user, () -> {}, 0);
    charge.chargeTo(String.valueOf(sender.home), sender.address);
    var line = new Line(sender, charge, new ArrayDeque<>());
    turns.add(charge, 1, line);
    return line;
  }

  /// Runs the second job of a call ahead of all waiting jobs. Call this method when the call's
  /// first job has ended.
  <T> void continueWith(Supplier<T> work, Consumer<T> then) {
    require(!isRunning, "a job of the password queue is still running");
    run(new Job<>(work, then, _ -> {}));
  }

  private void runNext() {
    while (!isRunning && !turns.isEmpty()) {
      var line = turns.take().work();
      var job = line.jobs.size() > MAX_IN_ORDER ? line.jobs.pollLast() : line.jobs.pollFirst();

      if (line.jobs.isEmpty()) {
        lines.remove(line.sender);
        line.charge.release();
      } else {
        turns.add(line.charge, 1, line);
      }
      if (job != null) {
        run(job);
      }
    }
  }

  private void run(Job<?> job) {
    isRunning = true;
    worker.run(
        job::run,
        () -> {
          isRunning = false;
          job.end();
          runNext();
        });
  }
}
