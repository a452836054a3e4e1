package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.connection.Headers;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.client.core.CallError.Effect;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// A write that carries a sequence number of a [Session]. It can be repeated at any node, and takes
/// effect at most once.
///
/// Before the write fails, it is *settled*: the client asks the cluster to cancel it, unless it has
/// taken effect. If no node answers that in time, the outcome is unknown, and the write joins the
/// [Cancellations] of its groups.
public final class NumberedWrite {
  /// The longest time that is reserved for settling a write, which means cancelling it unless it
  /// has taken effect. Up to this limit, a quarter of the write's time is reserved.
  private static final long MAX_SETTLING = 2 * Loop.SECOND;

  private static final Promise<Done> FINISHED = Promise.done();

  /// How much of a write's answer the caller needs. If a write is repeated and its stored answer
  /// exceeds 4 KiB, the node returns only a summary of that answer.
  public enum Needs {
    WHOLE_ANSWER,
    /// The caller needs only the revision, and whether a transaction succeeded.
    SUMMARY
  }

  /// The owner of a write's session.
  interface Source {
    /// The groups whose later calls wait while the write is being cancelled.
    List<String> groupsOf(Task task, Object request);

    Call<?, SettleResponse> settling(Task task, SettleRequest request);

    /// Called when a node has said that the session does not exist, or belongs to another user.
    void onUnusable();

    void onWriteEnd();
  }

  private final Source pool;
  private final Session session;

  /// How long a node may hold the write before the next node is tried.
  private final long waitAtNode;

  private final long number;

  /// A promise that ends when the write can no longer take effect.
  private Promise<?> cancellation = FINISHED;

  /// Whether the write was never tried, because its session could not be used any more.
  private boolean cameTooLate;

  NumberedWrite(Source pool, Session session, long waitAtNode) {
    this.waitAtNode = waitAtNode;
    this.pool = pool;
    this.session = session;
    this.number = session.takeNumber();
  }

  /// Takes the next sequence number of a session for a write. The caller must [#end] the write. The
  /// result is empty if the server has no sessions.
  public static Promise<Optional<NumberedWrite>> begin(Task task) {
    return begin(task, () -> SessionPool.nextNumber(task));
  }

  private static Promise<Optional<NumberedWrite>> begin(
      Task task, Supplier<Promise<NumberedWrite>> numbering) {
    var core = task.core();
    if (!core.mayHave(ClientCore.Service.SESSIONS)) {
      return Promise.of(Optional.empty());
    }
    return numbering
        .get()
        .then(
            write -> Promise.of(Optional.of(write)),
            why ->
                core.learnsMissing(ClientCore.Service.SESSIONS, why)
                    ? Promise.of(Optional.empty())
                    : Promise.failed(why));
  }

  /// Sends a write so that it takes effect once. If the server has no sessions, the write is not
  /// repeated.
  public static <Q, A> Promise<A> once(
      Task task, MethodDescriptor<Q, A> method, Q request, Needs needs) {
    return once(
        task,
        () -> SessionPool.nextNumber(task),
        method,
        request,
        needs,
        () -> task.write(method, request));
  }

  /// Sends a write with a sequence number of a session, so that it takes effect once. Without a
  /// session, the write is refused.
  ///
  /// @param atEtcd makes the write if the server has no sessions at all
  static <Q, A> Promise<A> once(
      Task task,
      Supplier<Promise<NumberedWrite>> numbering,
      MethodDescriptor<Q, A> method,
      Q request,
      Needs needs,
      Supplier<Promise<A>> atEtcd) {
    return attempt(
        task, numbering, write -> write.send(task, method, request, needs), atEtcd, true);
  }

  private static <A> Promise<A> attempt(
      Task task,
      Supplier<Promise<NumberedWrite>> numbering,
      Function<NumberedWrite, Promise<A>> sending,
      Supplier<Promise<A>> atEtcd,
      boolean isFirst) {
    return begin(task, numbering)
        .then(numbered -> {
          if (numbered.isEmpty()) {
            return atEtcd.get();
          }
          var write = numbered.get();
          var result = sending.apply(write);
          result.whenEnded(write::end);
          return result.recover(why ->
              isFirst && write.cameTooLate
                  ? attempt(task, numbering, sending, atEtcd, false)
                  : Promise.failed(why));
        });
  }

  /// Returns the ID of the transaction across groups that this write commits. The ID consists of
  /// the numbers of the group, the session and the write.
  public String transactionId() {
    return session.id().substring(session.id().indexOf('-') + 1) + "-" + Long.toHexString(number);
  }

  /// Returns a call that carries this write's session and sequence number.
  public <Q, A> Call<Q, A> call(Task task, MethodDescriptor<Q, A> method, Q request) {
    return task.call(Call.Kind.IDEMPOTENT_WRITE, method, request)
        .waitingAtNode(waitAtNode)
        .with(Headers.SESSION, session.id() + "/" + number + "/" + session.acknowledged());
  }

  /// Sends the write until it has a final answer. If none comes, it asks the cluster to cancel the
  /// write unless the write has already taken effect.
  public <Q, A> Promise<A> send(Task task, MethodDescriptor<Q, A> method, Q request, Needs needs) {
    var persistent = task.persistent();
    long settling = Math.min((task.deadline() - task.now()) / 4, MAX_SETTLING);
    var call = call(persistent.until(task.deadline() - settling), method, request);
    var groups = pool.groupsOf(task, request);

    return answer(call.afterCancellationsIn(groups), needs)
        .recover(failure -> {
          var why =
              mayBeDrivenElsewhere(call, method, failure) ? failure.with(Effect.UNKNOWN) : failure;
          if (call.sent() == 0
              || call.isSettled()
              || why.effect() == Effect.APPLIED
              || (why.effect() == Effect.NONE && !mayConcernSession(why))) {
            return Promise.failed(why);
          }
          return settling(persistent)
              .start()
              .then(
                  settled ->
                      settled.getTookEffect()
                          ? storedAnswer(call(persistent, method, request), needs)
                          : Promise.failed(why.with(Effect.NONE)),
                  unsettled -> {
                    if (mayConcernSession(unsettled)) {
                      pool.onUnusable();
                      cameTooLate =
                          why.effect() == Effect.NONE
                              || (call.sent() == 1 && why.is(Status.Code.NOT_FOUND));
                    } else if (why.effect() != Effect.NONE) {
                      cancelInBackground(task, groups, why);
                    }
                    return Promise.failed(cameTooLate ? why.with(Effect.NONE) : why);
                  });
        });
  }

  /// Whether a refused commit may still take effect. Any node can complete a transaction across
  /// groups. So one node's refusal, for example because its disk is full, is final only once the
  /// session has stored the outcome of the commit.
  private static boolean mayBeDrivenElsewhere(
      Call<?, ?> call, MethodDescriptor<?, ?> method, CallError why) {
    return method.equals(TransactionsGrpc.getCommitMethod())
        && call.sent() > 0
        && !call.isSettled()
        && why.effect() == Effect.NONE
        && !mayConcernSession(why);
  }

  /// Whether a failure may mean that the session has ended, or that its user was replaced.
  private static boolean mayConcernSession(CallError why) {
    return why.is(Status.Code.NOT_FOUND) || why.is(Status.Code.PERMISSION_DENIED);
  }

  private static <A> Promise<A> answer(Call<?, A> call, Needs needs) {
    return call.start()
        .then(response ->
            needs == Needs.WHOLE_ANSWER && call.exchange().has(Headers.CUT)
                ? Promise.failed(CallError.CUT)
                : Promise.of(response));
  }

  private static <A> Promise<A> storedAnswer(Call<?, A> call, Needs needs) {
    return answer(call.afterCancellationsIn(List.of()), needs)
        .recover(why -> Promise.failed(why.with(Effect.APPLIED)));
  }

  /// Returns the call that settles this write: it cancels the write, unless the write has taken
  /// effect.
  private Call<?, SettleResponse> settling(Task task) {
    var request =
        SettleRequest.newBuilder()
            .setSession(session.id())
            .setSequence(number)
            .setAcknowledged(session.acknowledged())
            .build();
    return pool.settling(task, request).afterCancellationsIn(List.of());
  }

  /// Keeps trying in the background to cancel the write, until a node answers.
  private void cancelInBackground(Task task, List<String> groups, CallError why) {
    var concerned = groups.stream().map(name -> task.core().group(name).cancellations()).toList();
    Consumer<CallError> onObstacle = failure -> concerned.forEach(each -> each.onObstacle(failure));
    var background = task.core().begin(task.view().inBackground()).endless();

    onObstacle.accept(why.isTransient() ? why : CallError.late("the cluster"));
    cancellation = settling(background).onRetry(onObstacle).start().ended();
    concerned.forEach(each -> each.add(cancellation));
  }

  /// Ends the write, and so tells the store that its answer is no longer needed.
  public void end() {
    cancellation.whenEnded(() -> {
      session.end(number);
      pool.onWriteEnd();
    });
  }
}
