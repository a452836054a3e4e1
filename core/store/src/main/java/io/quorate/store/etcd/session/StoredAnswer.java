package io.quorate.store.etcd.session;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import org.jspecify.annotations.Nullable;

/// The form in which the answer to a command of a session is stored.
public final class StoredAnswer {
  /// The maximum size of a stored response. Of a longer response, only the revision and a
  /// transaction's field `succeeded` are stored.
  public static final int MAX_BYTES = 4 << 10;

  /// The field `succeeded` of a `TxnResponse`, which comes first if it is true.
  private static final Bytes SUCCEEDED = Bytes.of(new byte[] {2 << 3, 1});

  private static final int FAILED = 0;
  private static final int DONE = 1;
  private static final int CUT = 2;

  public static final Codec<Settled> CODEC =
      Codec.of(
          (settled, out) -> {
            switch (settled.answer()) {
              case Outcome.Done(long revision, Bytes body, _) -> {
                out.u8(settled.isCut() ? CUT : DONE);
                out.varint(revision);
                out.bytes(body);
              }
              case Outcome.Failed(Failure why) -> {
                out.u8(FAILED);
                out.string(why.name());
              }
              case Settled _, Outcome.Locked _ ->
                  throw new IllegalArgumentException("not a final answer: " + settled);
            }
          },
          in -> {
            int kind = in.u8();
            return switch (kind) {
              case FAILED -> new Settled(Outcome.Failed.named(in.string()), false);
              case DONE, CUT -> new Settled(new Outcome.Done(in.count(), in.bytes()), kind == CUT);
              default -> throw new MalformedException("unknown kind of stored answer: " + kind);
            };
          });

  public static final RecordType<Settled> RECORDS = RecordType.of(MetaKey.ANSWER, CODEC);

  private StoredAnswer() {}

  /// Writes the answer to a session's command to the memtable.
  ///
  /// @param answer null to delete the stored answer
  public static void put(Memtable memtable, long session, long number, @Nullable Settled answer) {
    int bytes =
        answer != null && answer.answer() instanceof Outcome.Done(_, Bytes body, _)
            ? body.length()
            : 0;
    RECORDS.put(memtable, MetaKey.ANSWER.with(session, number), answer, bytes);
  }

  /// The stored form of an answer. Of a long response, only the revision and, for a transaction,
  /// the field `succeeded` are kept.
  public static Settled of(boolean isTxn, Outcome answer) {
    if (answer instanceof Outcome.Done(long revision, Bytes body, long added)
        && body.length() > MAX_BYTES) {
      boolean succeeded = isTxn && body.slice(0, SUCCEEDED.length()).equals(SUCCEEDED);
      return new Settled(
          new Outcome.Done(revision, succeeded ? SUCCEEDED : Bytes.EMPTY, added), true);
    }
    return answer instanceof Settled cut ? cut : new Settled(answer, false);
  }
}
