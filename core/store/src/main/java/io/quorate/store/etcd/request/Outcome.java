package io.quorate.store.etcd.request;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import org.jspecify.annotations.Nullable;

/// The result of a request.
public sealed interface Outcome {
  /// The revision at which the command has changed keys; 0 if it has changed none.
  default long changedAt() {
    return switch (this) {
      case Done done when done.newRevisions > 0 -> done.revision;
      case Settled settled -> settled.answer.changedAt();
      default -> 0;
    };
  }

  /// The outcome of a request that has succeeded.
  ///
  /// @param revision for the response header: the revision of the write, or the store's when it was
  ///   read
  /// @param body the encoded response without its header, which the answering node adds
  /// @param newRevisions how many revisions the command has added, up to `revision`. It is neither
  ///   stored on disk nor sent to other nodes
  record Done(long revision, Bytes body, long newRevisions) implements Outcome {
    public Done(long revision, Bytes body) {
      this(revision, body, 0);
    }

    /// Compares only what the client receives: the revision and the body.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Done done && revision == done.revision && body.equals(done.body);
    }

    @Override
    public int hashCode() {
      return 31 * Long.hashCode(revision) + body.hashCode();
    }

    /// The outcome of a command that answers with a position in the log.
    public static Done ofPosition(long revision, long position) {
      var body = new WireWriter(Long.BYTES);
      body.u64(position);
      return new Done(revision, body.toBytes());
    }

    /// Decodes the number in the body of an outcome that [#ofPosition] has created. The number is a
    /// position in the log or, for a step of a restore, the number of a group.
    public long position() {
      try {
        return new WireReader(body).u64();
      } catch (MalformedException e) {
        throw new IllegalStateException("the store returned an invalid position: " + body, e);
      }
    }
  }

  record Failed(Failure failure) implements Outcome {
    /// Decodes the name under which a failure is stored or sent.
    public static Failed named(String name) throws MalformedException {
      try {
        return new Failed(Failure.valueOf(name));
      } catch (IllegalArgumentException e) {
        throw new MalformedException("unknown failure: " + name);
      }
    }
  }

  /// The final answer to a command of a session: a repeated command gets the same one.
  ///
  /// @param answer [Done] or [Failed]
  /// @param isCut whether the response was too long to be stored, so that only the revision and,
  ///   for a transaction, the field `succeeded` are left
  record Settled(Outcome answer, boolean isCut) implements Outcome {}

  /// The outcome of a request for which a transaction across groups has locked a key. Nothing has
  /// changed, and the request can be tried again when the transaction has ended.
  record Locked(TransactionId by) implements Outcome {}
}
