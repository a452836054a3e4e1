package io.quorate.client.core.machine;

import io.quorate.client.core.CallError;

/// A command or a read whose caller waits. Only the loop uses it.
public final class Pending {
  private final Reply<?> reply;
  private final long deadline;

  /// What the caller is told about the command's effect (none, unknown or applied) if the call
  /// fails at this moment.
  private CallError.Effect effect = CallError.Effect.NONE;

  Pending(Reply<?> reply, long deadline) {
    this.reply = reply;
    this.deadline = deadline;
  }

  long deadline() {
    return deadline;
  }

  boolean isDone() {
    return reply.isDone();
  }

  CallError.Effect effect() {
    return effect;
  }

  void setEffect(CallError.Effect now) {
    effect = now;
  }

  /// Fails the call, which ends the caller's wait. A command that was not sent yet is never sent.
  public void fail(CallError why) {
    reply.fail(why.with(effect));
  }
}
