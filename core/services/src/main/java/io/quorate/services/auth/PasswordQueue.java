package io.quorate.services.auth;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.node.requests.CallFailure;
import io.quorate.replica.ports.Worker;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.cluster.users.User;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs slow hashes off the loop, one at a time. The addresses of the callers take turns, so a
/// flood of logins from one address delays others by only one hash each. The logins of a group's
/// owner count as the logins of another address, because owners often share a host or a gateway.
///
/// If many jobs of an address wait, the newest runs first. The callers of the oldest are about to
/// give up, so nobody would get an answer in time.
final class PasswordQueue {
  private static final int MAX_PER_ADDRESS = 256;
  private static final int MAX_WAITING = 4_096;

  /// About half a second of work.
  private static final int MAX_IN_ORDER = 8;

  private static final class Job<T> {
    final Supplier<T> work;
    final Consumer<T> then;
    @Nullable T result;

    Job(Supplier<T> work, Consumer<T> then) {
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

  private final Worker worker;

  /// The address whose turn is next comes first.
  private final LinkedHashMap<String, ArrayDeque<Job<?>>> waiting = new LinkedHashMap<>();

  private int count;
  private boolean isRunning;

  PasswordQueue(Worker worker) {
    this.worker = worker;
  }

  /// @param reply fails if too many jobs wait, or if the call is cancelled before its turn
  <T> void submit(Rpc.Metadata metadata, Rpc.Reply reply, Supplier<T> work, Consumer<T> then) {
    submit(metadata.credentials().address(), reply, work, then);
  }

  /// The same for the login of a user who exists.
  <T> void submitFor(
      User user, Rpc.Metadata metadata, Rpc.Reply reply, Supplier<T> work, Consumer<T> then) {
    var address = metadata.credentials().address();
    submit(user.hasHome() ? address + " " + user.home() : address, reply, work, then);
  }

  private <T> void submit(String address, Rpc.Reply reply, Supplier<T> work, Consumer<T> then) {
    var own = waiting.getOrDefault(address, new ArrayDeque<>());
    if (count >= MAX_WAITING || own.size() >= MAX_PER_ADDRESS) {
      reply.fail(Failure.TOO_MANY_REQUESTS);
      return;
    }
    var job = new Job<>(work, then);
    own.addLast(job);
    count++;
    waiting.putIfAbsent(address, own);
    reply.whenCancelled(() -> drop(address, job, reply));
    runNext();
  }

  /// Runs the second job of a call before all that wait. Call it when the first job has ended.
  <T> void continueWith(Supplier<T> work, Consumer<T> then) {
    require(!isRunning, "a job of the password queue is still running");
    run(new Job<>(work, then));
  }

  private void drop(String address, Job<?> job, Rpc.Reply reply) {
    var own = waiting.get(address);
    if (own != null && own.remove(job)) {
      count--;
      if (own.isEmpty()) {
        waiting.remove(address);
      }
      reply.fail(CallFailure.STOPPED);
    }
  }

  private void runNext() {
    if (isRunning || waiting.isEmpty()) {
      return;
    }
    var next = waiting.pollFirstEntry();
    var own = next.getValue();
    var job = own.size() > MAX_IN_ORDER ? own.removeLast() : own.removeFirst();
    count--;
    if (!own.isEmpty()) {
      waiting.put(next.getKey(), own);
    }
    run(job);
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
