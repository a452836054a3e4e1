package io.quorate.client;

import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.client.core.CallError;
import org.jspecify.annotations.Nullable;

/// A failed call. The subclass says whether the call may have taken effect. If a node explains one
/// of etcd's errors in the trailer `quorate-reason`, the message has that reason. If the cluster
/// does not serve the call, the message ends with what is known about the cause, such as "no
/// quorum" or "none of 3 nodes answers".
///
/// A node takes about seven seconds to report that it cannot serve, so with a shorter timeout it
/// usually appears silent.
public abstract class QuorateException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String code;
  private final String reason;

  private QuorateException(Status status, @Nullable Failure reason) {
    super(
        status.getDescription() == null ? status.getCode().name() : status.getDescription(),
        status.getCause());
    this.code = status.getCode().name();
    this.reason = reason == null ? "" : reason.name();
  }

  static QuorateException of(CallError why) {
    return why.effect() == CallError.Effect.NONE
        ? new Refused(why.explained(), why.reason())
        : new Unknown(why.explained(), why.reason(), why.effect() == CallError.Effect.APPLIED);
  }

  /// The name of the gRPC status code, such as `UNAVAILABLE`.
  public String code() {
    return code;
  }

  /// The name of the error, such as `LEASE_NOT_FOUND` or `NO_SPACE`; empty if it has none. Unlike
  /// the message, it is the same in all versions.
  public String reason() {
    return reason;
  }

  /// A failed call that had no effect: the request was refused, or never arrived.
  public static final class Refused extends QuorateException {
    private static final long serialVersionUID = 1;

    Refused(Status status) {
      this(status, null);
    }

    Refused(Status status, @Nullable Failure reason) {
      super(status, reason);
    }
  }

  /// A failed write that may or may not have taken effect. Read the key with the same client to
  /// find out, because the client cancels the write before its next write or linearizable read.
  public static final class Unknown extends QuorateException {
    private static final long serialVersionUID = 1;

    private final boolean tookEffect;

    Unknown(Status status, @Nullable Failure reason, boolean tookEffect) {
      super(status, reason);
      this.tookEffect = tookEffect;
    }

    /// Whether the write is known to have run, so that only its result is missing. If the write was
    /// a transaction, either branch may have run.
    public boolean tookEffect() {
      return tookEffect;
    }
  }

  /// Thrown when the requested revision has been compacted.
  public static final class Compacted extends QuorateException {
    private static final long serialVersionUID = 1;

    private final long oldest;

    Compacted(long oldest) {
      super(
          Status.OUT_OF_RANGE.withDescription(
              "%s; revision %s is the oldest from which a watch can begin"
                  .formatted(Failure.COMPACTED.text(), oldest)),
          Failure.COMPACTED);
      this.oldest = oldest;
    }

    /// The oldest revision from which a watch can begin.
    public long oldest() {
      return oldest;
    }
  }

  /// Thrown when a lock is no longer held. If the failed call was an operation that the lock
  /// guards, that operation was not run.
  public static final class LockLost extends QuorateException {
    private static final long serialVersionUID = 1;

    LockLost(String name) {
      super(
          Status.FAILED_PRECONDITION.withDescription(
              "lock \"%s\" is no longer held: its lease has expired, or another client has broken the lock"
                  .formatted(name)),
          null);
    }
  }
}
