package io.quorate.client;

import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.ClientCore;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import io.quorate.client.shell.Addresses;
import io.quorate.client.shell.CallbackThreads;
import io.quorate.client.shell.GrpcTransport;
import io.quorate.client.shell.InProcessTransport;
import io.quorate.client.shell.NettyLoop;
import io.quorate.client.shell.Tls;
import io.quorate.client.shell.Tokens;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects the threads of a program to the client's deterministic core, which runs on its own
/// event loop. All views of a client share one shell.
final class Shell {
  /// The longest time that `close()` waits for the holders of locks to stop their work.
  private static final long HOLDER_PATIENCE_SECONDS = 10;

  /// An object on the program's side, such as a held lock or a subscription, that ends when the
  /// client closes.
  interface Dependent {
    /// Called when the client closes, after the core has reported all locks as lost.
    ///
    /// @return a future that completes when the work that needs a lock has stopped
    CompletableFuture<Done> onClose();

    /// Called when the JVM is shutting down. The shutdown waits for the returned future.
    default CompletableFuture<Done> onExit() {
      return done();
    }

    /// Returns a future that completes when the program no longer holds the lock or permit that
    /// this dependent stands for.
    default CompletableFuture<Done> released() {
      return done();
    }

    /// Whether the current thread runs the work of this dependent. The thread then must not wait
    /// for that work, because it would wait for itself.
    default boolean isCurrent() {
      return false;
    }
  }

  private final List<String> addresses;
  private final CallbackThreads threads = new CallbackThreads();
  private final NettyLoop loop = new NettyLoop(this::onCrash);
  private final GrpcTransport transport;
  private final InProcessTransport inProcess;
  private final ClientCore core;
  private final Thread hook = new Thread(this::exit, "quorate-client-exit");
  private final Set<Dependent> dependents = ConcurrentHashMap.newKeySet();
  private final ThreadHolds threadHolds = new ThreadHolds();

  /// The jobs that the program waits for. Only the loop uses the set.
  private final Set<Job<?>> pending = new HashSet<>();

  private final AtomicLong lostLocks = new AtomicLong();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();

  private volatile @Nullable CallError crash;

  /// Creates the client's transports and its core, and registers a shutdown hook.
  ///
  /// @param tls null if no endpoint can use TLS
  /// @param sharesStreams see [ClientBuilder#withoutSharedStream]
  /// @param ports finds the nodes that are called without gRPC
  Shell(
      List<String> addresses,
      @Nullable Tls tls,
      boolean sharesStreams,
      Function<String, Optional<InProcessPort>> ports) {
    this.addresses = addresses;
    this.transport = new GrpcTransport(loop, threads, tls, sharesStreams);
    this.inProcess = new InProcessTransport(loop, ports, transport);
    this.core = new ClientCore(loop, inProcess, addresses);
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException e) {
      // no hook can be added, because the JVM is already shutting down
    }
  }

  static CompletableFuture<Done> done() {
    return CompletableFuture.completedFuture(Done.DONE);
  }

  /// Converts a duration to nanoseconds for the core. A negative duration becomes 0, and a very
  /// long one becomes `Loop.FOREVER`.
  static long nanos(Duration duration) {
    return Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(duration), Loop.FOREVER));
  }

  List<String> addresses() {
    return addresses;
  }

  void useCredentials(String user, String password) {
    post(() -> core.useCredentials(user, password));
  }

  void useTokens(Supplier<String> supplier) {
    post(() -> core.useTokens(() -> ask(supplier)));
  }

  /// Calls the program's supplier of tokens outside the loop, because it may block.
  private Promise<String> ask(Supplier<String> supplier) {
    var result = new Promise<String>();
    threads.execute(() -> {
      try {
        var token = Tokens.checked(supplier.get());
        post(() -> result.complete(token));
      } catch (Exception | Error e) {
        var why =
            Status.UNAUTHENTICATED.withDescription(
                "cannot get a token: " + Objects.toString(e.getMessage(), e.toString()));
        post(() -> result.fail(CallError.unavailable(why.withCause(e))));
      }
    });
    return result;
  }

  void followMembers(Duration interval, boolean hasTlsSettings) {
    post(() ->
        core.followMembers(
            nanos(interval), url -> Addresses.ofUrl(url, addresses, hasTlsSettings)));
  }

  Executor threads() {
    return threads;
  }

  ThreadHolds threadHolds() {
    return threadHolds;
  }

  long now() {
    return loop.nanos();
  }

  boolean isClosing() {
    return isClosing.get();
  }

  /// Why the client has stopped by itself; null if it has not.
  @Nullable CallError crash() {
    return crash;
  }

  void add(Dependent dependent) {
    dependents.add(dependent);
  }

  void remove(Dependent dependent) {
    dependents.remove(dependent);
  }

  void onLockLost() {
    if (!isClosing()) {
      lostLocks.incrementAndGet();
    }
  }

  Statistics statistics() {
    return new Statistics(
        Statistics.Requests.of(core.reads()),
        Statistics.Requests.of(core.writes()),
        pendingReleases().size(),
        lostLocks.get());
  }

  private List<CompletableFuture<Done>> pendingReleases() {
    return dependents.stream().map(Dependent::released).filter(each -> !each.isDone()).toList();
  }

  /// Waits until the program holds no lock or permit. An interrupt does not end the wait.
  void awaitReleases(long nanos) {
    long end = now() + nanos;
    for (var open = pendingReleases(); !open.isEmpty() && now() < end; open = pendingReleases()) {
      open.get(0).copy().completeOnTimeout(Done.DONE, end - now(), TimeUnit.NANOSECONDS).join();
    }
  }

  /// Runs an action on the loop, unless the client is closed.
  void post(Runnable action) {
    loop.execute(action);
  }

  /// Runs an action on the loop, unless the client is closed. Returns whether the action will run.
  boolean offer(Runnable action) {
    return loop.offer(action);
  }

  /// A piece of work that runs on the client's event loop, and whose result other threads can wait
  /// for.
  final class Job<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private @Nullable Task task;

    private void run(View view, Function<Task, Promise<T>> work) {
      pending.add(this);
      task = core.begin(view);
      var promise = work.apply(task);
      promise.whenEnded(() -> pending.remove(this));
      promise.handle(
          result::complete, why -> result.completeExceptionally(QuorateException.of(why)));
    }

    void cancel() {
      post(() -> Objects.requireNonNull(task).cancel(CallError.INTERRUPTED));
    }

    /// Waits for the result. An interrupt cancels the work, and the interrupt flag stays set.
    T await() {
      try {
        return result.get();
      } catch (InterruptedException e) {
        cancel();
        Thread.currentThread().interrupt();
        return awaitUninterruptibly();
      } catch (ExecutionException e) {
        throw failure(e);
      }
    }

    T awaitUninterruptibly() {
      try {
        return result.join();
      } catch (CompletionException e) {
        throw failure(e);
      }
    }

    /// Waits until the work has ended, with any outcome.
    void awaitEnd() {
      result.handle((value, failure) -> Done.DONE).join();
    }

    /// Waits until this job has ended, or until the thread is interrupted. The interrupt flag then
    /// stays set, and the job continues.
    void awaitEndOrInterrupt() {
      try {
        result.get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException e) {
        // A failure is ignored, because the caller waits only for the end of the work.
      }
    }

    /// Returns a future of the job's converted result. Functions that depend on the returned future
    /// never run on the loop.
    <R> CompletableFuture<R> future(Function<T, R> conversion) {
      return result.whenCompleteAsync((value, failure) -> {}, threads).thenApply(conversion);
    }
  }

  /// Unwraps the failure of a job, and gives it the stack trace of the caller instead of the
  /// loop's.
  static QuorateException failure(Exception wrapper) {
    return (QuorateException) Objects.requireNonNull(wrapper.getCause()).fillInStackTrace();
  }

  <T> Job<T> start(View view, Function<Task, Promise<T>> work) {
    var job = new Job<T>();
    if (!loop.offer(() -> job.run(view, work))) {
      job.result.completeExceptionally(QuorateException.of(CallError.CLOSED));
    }
    return job;
  }

  /// Stops the client after an unexpected exception on the loop, because the core's state may be
  /// broken. Holders are told that their locks are lost.
  private void onCrash(Throwable e) {
    var why =
        CallError.of(Status.INTERNAL.withDescription("the client has failed: " + e).withCause(e));
    pending.forEach(each -> each.result.completeExceptionally(QuorateException.of(why)));
    pending.clear();
    crash = why;
    threads.execute(() -> {
      CallbackThreads.report(e);
      close();
    });
  }

  /// Runs during the JVM's shutdown. Locks that are still held are left to expire: the JVM runs its
  /// shutdown hooks in no fixed order, so their jobs may run until the process has ended.
  private void exit() {
    var prepared = start(View.DEFAULT, task -> core.prepareExit());
    tellDependents(Dependent::onExit).join();
    prepared.awaitEnd();
    start(View.DEFAULT, task -> core.finishExit()).awaitEnd();
  }

  private CompletableFuture<Void> tellDependents(
      Function<Dependent, CompletableFuture<Done>> event) {
    var waits = new ArrayList<CompletableFuture<Done>>();
    for (var each : dependents) {
      var handled = event.apply(each);
      if (!each.isCurrent()) {
        waits.add(handled);
      }
    }
    return CompletableFuture.allOf(waits.toArray(CompletableFuture<?>[]::new));
  }

  /// Closes the client: tells the holders of locks, waits for them to stop, and releases their
  /// locks. An interrupt does not prevent the closing.
  void close() {
    if (isClosing.getAndSet(true)) {
      if (dependents.stream().noneMatch(Dependent::isCurrent)) {
        closed.join();
      }
      return;
    }
    start(
            View.DEFAULT,
            task -> {
              core.dismissHolders();
              return Promise.done();
            })
        .awaitEnd();
    tellDependents(Dependent::onClose)
        .thenApply(all -> Done.DONE)
        .completeOnTimeout(Done.DONE, HOLDER_PATIENCE_SECONDS, TimeUnit.SECONDS)
        .join();
    start(View.DEFAULT, task -> core.close()).awaitEnd();
    inProcess.close();
    transport.close();
    loop.stop();
    // A callback may be waiting in a second call of this method, so that call is released first.
    closed.complete(Done.DONE);
    threads.close();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The shutdown hook cannot be removed, because the JVM is already shutting down.
    }
  }
}
