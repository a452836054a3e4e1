package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.connection.Headers;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.client.core.CallError.Effect;
import java.util.Optional;

/// A write with a number of a [Session]. It is repeated at any node, and takes effect at most once.
public final class NumberedWrite {
  /// A quarter of a write's time is kept for settling it, but no more than this.
  private static final long MAX_SETTLING = 2 * Loop.SECOND;

  /// What a caller needs of an answer. A repeated answer above 4 KiB is cut to its summary.
  public enum Needs {
    WHOLE_ANSWER,
    /// The revision, and whether a transaction succeeded.
    SUMMARY
  }

  private final Session session;
  private final long number;

  /// Whether the only attempt found no session, so that the write was never tried.
  private boolean cameTooLate;

  NumberedWrite(Session session, long number) {
    this.session = session;
    this.number = number;
  }

  /// Takes a number, which the caller must [#end]. Empty if the server has no sessions.
  public static Promise<Optional<NumberedWrite>> begin(Task task) {
    var core = task.core();
    if (!core.mayHave(ClientCore.Service.SESSIONS)) {
      return Promise.of(Optional.empty());
    }
    return Session.nextNumber(task)
        .then(
            write -> Promise.of(Optional.of(write)),
            why ->
                core.learnsMissing(ClientCore.Service.SESSIONS, why)
                    ? Promise.of(Optional.empty())
                    : Promise.failed(why));
  }

  /// Makes a write take effect once. Without sessions, it is not repeated.
  public static <Q, A> Promise<A> once(
      Task task, MethodDescriptor<Q, A> method, Q request, Needs needs) {
    return once(task, method, request, needs, true);
  }

  private static <Q, A> Promise<A> once(
      Task task, MethodDescriptor<Q, A> method, Q request, Needs needs, boolean isFirst) {
    return begin(task)
        .then(numbered -> {
          if (numbered.isEmpty()) {
            return task.write(method, request);
          }
          var write = numbered.get();
          var result = write.send(task, method, request, needs);
          result.whenEnded(write::end);
          return result.recover(why ->
              isFirst && write.cameTooLate
                  ? once(task, method, request, needs, false)
                  : Promise.failed(why));
        });
  }

  /// The ID of the transaction across groups that is committed with this number: the numbers of
  /// group, session and write.
  public String transactionId() {
    return session.id().substring(session.id().indexOf('-') + 1) + "-" + Long.toHexString(number);
  }

  /// A call that carries this number.
  public <Q, A> Call<Q, A> call(Task task, MethodDescriptor<Q, A> method, Q request) {
    return task.call(Call.Kind.IDEMPOTENT_WRITE, method, request)
        .with(Headers.SESSION, session.id() + "/" + number + "/" + session.acknowledged());
  }

  /// Sends the write until it has a final answer. Otherwise settles it.
  public <Q, A> Promise<A> send(Task task, MethodDescriptor<Q, A> method, Q request, Needs needs) {
    var persistent = task.persistent();
    long settling = Math.min((task.deadline() - task.now()) / 4, MAX_SETTLING);
    var call = call(persistent.until(task.deadline() - settling), method, request);
    return answer(call, needs)
        .recover(why -> {
          if (call.sent() == 0 || call.isSettled() || why.effect() == Effect.APPLIED) {
            return Promise.failed(why);
          }
          return settle(persistent)
              .then(
                  settled ->
                      settled.getTookEffect()
                          ? storedAnswer(call(persistent, method, request), needs)
                          : Promise.failed(why.with(Effect.NONE)),
                  unsettled ->
                      Promise.failed(why.with(effectWithoutSettling(call, why, unsettled))));
        });
  }

  private static <A> Promise<A> answer(Call<?, A> call, Needs needs) {
    return call.start()
        .then(response ->
            needs == Needs.WHOLE_ANSWER && call.exchange().has(Headers.CUT)
                ? Promise.failed(CallError.CUT)
                : Promise.of(response));
  }

  private static <A> Promise<A> storedAnswer(Call<?, A> call, Needs needs) {
    return answer(call, needs).recover(why -> Promise.failed(why.with(Effect.APPLIED)));
  }

  /// Cancels the write, unless it has taken effect.
  private Promise<SettleResponse> settle(Task task) {
    var request =
        SettleRequest.newBuilder()
            .setSession(session.id())
            .setSequence(number)
            .setAcknowledged(session.acknowledged())
            .build();
    return task.call(Call.Kind.IDEMPOTENT_WRITE, SessionsGrpc.getSettleMethod(), request).start();
  }

  private Effect effectWithoutSettling(Call<?, ?> call, CallError why, CallError unsettled) {
    if (unsettled.is(Status.Code.NOT_FOUND)) {
      session.onMissing();
      cameTooLate = call.sent() == 1 && why.is(Status.Code.NOT_FOUND);
    }
    return cameTooLate ? Effect.NONE : Effect.UNKNOWN;
  }

  /// Tells the store that no answer is needed any more.
  public void end() {
    session.end(number);
  }
}
