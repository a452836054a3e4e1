package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A piece of work with one deadline for all its steps. Cancelling it fails the present step and
/// all later ones. Cancelling a task that was derived from another one cancels both, unless it is a
/// [#child].
public final class Task {

  private final ClientCore core;
  private final View view;
  private final Scope scope;
  private final long deadline;
  private final long retryUntil;

  /// Creates a task with the given time limits.
  ///
  /// @param retryUntil after this time, a call tries no endpoint for a second time
  Task(ClientCore core, View view, Scope scope, long deadline, long retryUntil) {
    this.core = core;
    this.view = view;
    this.scope = scope;
    this.deadline = deadline;
    this.retryUntil = retryUntil;
  }

  public ClientCore core() {
    return core;
  }

  public View view() {
    return view;
  }

  public GroupState group() {
    return core.group(view.group());
  }

  public long now() {
    return core.loop().nanos();
  }

  public long deadline() {
    return deadline;
  }

  long retryUntil() {
    return retryUntil;
  }

  public Task with(View other) {
    return new Task(core, other, scope, deadline, retryUntil);
  }

  public Task inGroup(String name) {
    return with(view.inGroup(name));
  }

  /// Returns a task whose calls all go to one endpoint.
  ///
  /// @param number an index into the endpoints that are in use, modulo their number
  public Task atEndpoint(int number) {
    var inUse = core.endpoints().inUse();
    return with(view.only(inUse[Math.floorMod(number, inUse.length)]));
  }

  public Task until(long time) {
    return new Task(core, view, scope, time, retryUntil);
  }

  public Task retryingUntil(long time) {
    return new Task(core, view, scope, deadline, time);
  }

  /// Returns a task whose calls are retried until the deadline.
  public Task persistent() {
    return retryingUntil(Loop.FOREVER);
  }

  /// Returns a task whose calls are retried until it is cancelled.
  public Task endless() {
    return new Task(core, view, scope, Loop.FOREVER, Loop.FOREVER);
  }

  /// Returns a task with the time limits of a call that begins now.
  public Task restarted() {
    long lastRetry = now() + view.retryFor();
    return new Task(core, view, scope, lastRetry + view.timeout(), lastRetry);
  }

  /// A task that ends with this one, and can also be cancelled alone.
  public Task child() {
    return new Task(core, view, new Scope(scope), deadline, retryUntil);
  }

  public void cancel(CallError why) {
    scope.cancel(why);
  }

  /// Cancels work whose result is no longer needed.
  public void cancel() {
    cancel(CallError.INTERRUPTED);
  }

  public boolean isCancelled() {
    return scope.reason() != null;
  }

  /// Returns a promise that fails when this task is cancelled.
  public Promise<Done> cancellation() {
    return sleep(Loop.FOREVER);
  }

  /// Runs an action if this task is cancelled before a promise has ended.
  public void onCancel(Promise<?> during, Consumer<CallError> action) {
    var reason = scope.reason();
    if (reason == null) {
      scope.add(action);
      during.whenEnded(() -> scope.remove(action));
    } else if (!during.hasEnded()) {
      action.accept(reason);
    }
  }

  /// Returns a promise that fails at the deadline, or when this task is cancelled.
  <T> Promise<T> promise(Supplier<CallError> late) {
    var promise = new Promise<T>();
    promise.whenEnded(core.loop().at(deadline, () -> promise.fail(late.get()))::cancel);
    onCancel(promise, promise::fail);
    return promise;
  }

  public Promise<Done> sleep(long nanos) {
    var promise = new Promise<Done>();
    promise.whenEnded(core.loop().at(now() + nanos, () -> promise.complete(Done.DONE))::cancel);
    onCancel(promise, promise::fail);
    return promise;
  }

  /// Runs an action later, unless this task is cancelled by then.
  public Loop.Timer after(long nanos, Runnable action) {
    var sleep = sleep(nanos);
    sleep.handle(done -> action.run(), cancelled -> {});
    return () -> sleep.fail(CallError.INTERRUPTED);
  }

  public <Q, A> Call<Q, A> call(Call.Kind kind, MethodDescriptor<Q, A> method, Q request) {
    return new Call<>(this, kind, method, () -> request);
  }

  /// Makes a call that may be repeated at any node.
  public <Q, A> Promise<A> read(MethodDescriptor<Q, A> method, Q request) {
    return call(Call.Kind.READ, method, request).start();
  }

  /// Makes a call that is repeated only if it certainly had no effect.
  public <Q, A> Promise<A> write(MethodDescriptor<Q, A> method, Q request) {
    return call(Call.Kind.WRITE, method, request).start();
  }

  /// Makes a linearizable read of what an administrator can change. It waits until the client has
  /// cancelled the changes that have failed.
  public <Q, A> Promise<A> readSettled(MethodDescriptor<Q, A> method, Q request) {
    return readAfterCancellations(List.of(View.DEFAULT_GROUP, view.group()), method, request)
        .start();
  }

  /// Returns a read that waits until the client has cancelled its failed writes in these groups.
  public <Q, A> Call<Q, A> readAfterCancellations(
      List<String> groups, MethodDescriptor<Q, A> method, Q request) {
    return call(Call.Kind.READ, method, request).afterCancellationsIn(groups);
  }
}
