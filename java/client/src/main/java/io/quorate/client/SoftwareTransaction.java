package io.quorate.client;

import io.grpc.Status;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.TransactionRetries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// A transaction that reads and writes keys, in one group or several. Its writes take effect
/// together, only if nothing that it has read has changed since. So it runs as if no other client
/// were active.
///
/// [QuorateClient#atomically] runs a function in a transaction, and repeats it after a conflict.
/// [QuorateClient#begin] leaves that to the program. Nothing is locked and no node knows the
/// transaction until it is committed, so an abandoned one costs nothing.
///
/// Reads see the transaction's own writes. All reads in a group see the same revision. Reads of
/// several groups may not fit together, but then the transaction is not committed.
///
/// Transactions are not thread-safe.
///
/// A commit that only reads also fails if a key was added to a range that it has read and deleted
/// again, or if a compaction could have hidden such a key.
public final class SoftwareTransaction {
  /// The number of keys that [#getAll] reads at a time.
  private static final int PARALLEL_READS = 64;

  /// The codes of failures that say nothing about the data that a function has read.
  private static final Set<String> UNANSWERED =
      Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED");

  /// A key in a group.
  public record Key(String group, ByteSequence key) {}

  private enum Stage {
    OPEN,
    /// It has ended without effect, and its reads are not confirmed.
    ABORTED,
    CONFLICTED,
    /// It has committed, or may have. So it must not run again.
    FINAL
  }

  /// The state that all `SoftwareTransaction` objects of one transaction share, whichever group
  /// each of them reads and writes.
  private static final class State {
    Stage stage = Stage.OPEN;
  }

  private final Calls calls;
  private final BufferedTransaction buffer;
  private final State state;

  SoftwareTransaction(Calls calls, BufferedTransaction buffer) {
    this(calls, buffer, new State());
  }

  private SoftwareTransaction(Calls calls, BufferedTransaction buffer, State state) {
    this.calls = calls;
    this.buffer = buffer;
    this.state = state;
  }

  /// Runs a function in a transaction, and repeats it until no other client has changed what it
  /// read.
  static <T> T run(Calls calls, Function<SoftwareTransaction, T> function) {
    var retries = new TransactionRetries(calls.view(), calls.shell().now());
    try {
      return repeat(calls, retries, function);
    } catch (QuorateException.Refused e) {
      if (!e.code().equals(Status.Code.DEADLINE_EXCEEDED.name())) {
        throw e;
      }
      throw retries
          .explainTimeout(String.valueOf(e.getMessage()))
          .map(QuorateException::of)
          .orElse(e);
    }
  }

  private static <T> T repeat(
      Calls calls, TransactionRetries retries, Function<SoftwareTransaction, T> function) {
    var next = retries.first();
    while (true) {
      var transaction = new SoftwareTransaction(calls, next);
      try {
        var result = function.apply(transaction);
        if (transaction.state.stage == Stage.OPEN
            ? transaction.commit()
            : transaction.isConfirmed()) {
          return result;
        }
      } catch (RuntimeException | Error e) {
        if (transaction.isGenuine(e)) {
          throw e;
        }
      } finally {
        transaction.release();
      }
      next = calls.run(task -> retries.afterConflict(task, transaction.buffer));
    }
  }

  /// Whether a function's failure has to reach the caller. It does not if stale or inconsistent
  /// reads may have caused it.
  private boolean isGenuine(Throwable failure) {
    if (state.stage == Stage.FINAL || failure instanceof QuorateException.Unknown) {
      return true;
    } else if (failure instanceof QuorateException e && UNANSWERED.contains(e.code())) {
      return true;
    } else if (failure instanceof QuorateException e
        && e.code().equals(Status.Code.OUT_OF_RANGE.name())) {
      return false; // the revision of the reads was compacted, or their group was replaced
    }
    try {
      return isConfirmed();
    } catch (QuorateException unconfirmed) {
      unconfirmed.addSuppressed(failure);
      throw unconfirmed;
    }
  }

  /// Ends the transaction without a further commit, and returns whether its reads were right.
  private boolean isConfirmed() {
    return switch (state.stage) {
      case FINAL -> true;
      case CONFLICTED -> false;
      case OPEN, ABORTED -> {
        state.stage = Stage.ABORTED;
        yield !buffer.hasReads() || calls.run(buffer::confirmReads);
      }
    };
  }

  private void release() {
    if (buffer.hasReservation()) {
      var release = calls.start(buffer::release);
      if (!Thread.currentThread().isInterrupted()) {
        release.awaitEnd();
      }
    }
  }

  /// Returns a view of the same transaction that reads and writes another group.
  public SoftwareTransaction in(String group) {
    return new SoftwareTransaction(calls.with(calls.view().inGroup(group)), buffer, state);
  }

  private void requireOpen() {
    if (state.stage != Stage.OPEN) {
      throw new IllegalStateException("the transaction has ended");
    }
  }

  private String group() {
    requireOpen();
    return calls.view().group();
  }

  private static List<KeyValue> keyValues(BufferedTransaction.Read read) {
    return read.keyValues().stream().map(Wire::keyValue).toList();
  }

  /// Returns a key with its value; empty if it does not exist.
  public Optional<KeyValue> get(ByteSequence key) {
    return get(KeyRange.single(key)).stream().findFirst();
  }

  public Optional<KeyValue> get(String key) {
    return get(ByteSequence.of(key));
  }

  /// Returns all keys of a range with their values, in key order. The transaction is not committed
  /// if another client adds or removes a key of the range meanwhile.
  public List<KeyValue> get(KeyRange range) {
    return get(Query.of(range));
  }

  /// Returns the keys of a range up to a limit, in ascending or descending key order. If the limit
  /// is reached, changes beyond the last returned key cause no conflict.
  ///
  /// @throws IllegalArgumentException if the query has a revision, is not sorted by key, or asks
  ///   for less than [Query.Part#ALL]
  public List<KeyValue> get(Query query) {
    requireOpen();
    if (query.revision() != 0 || query.sort() != Query.Sort.KEY || query.part() != Query.Part.ALL) {
      throw new IllegalArgumentException(
          "a query in a transaction can have only a limit and a descending order of keys");
    }
    var keys = Wire.keys(query.range());
    return keyValues(calls.run(task -> buffer.read(task, keys, query.limit(), query.descending())));
  }

  /// Names a key of this view's group, for [#getAll].
  public Key key(String key) {
    return new Key(calls.view().group(), ByteSequence.of(key));
  }

  /// Reads keys of any groups in parallel. The results have the order of the keys.
  public List<Optional<KeyValue>> getAll(Key... keys) {
    return getAll(List.of(keys));
  }

  public List<Optional<KeyValue>> getAll(List<Key> keys) {
    requireOpen();
    // An invalid name of a group has to throw on this thread, not on the client's loop.
    keys.forEach(each -> calls.view().inGroup(each.group));
    var found = new ArrayList<Optional<KeyValue>>();
    for (int from = 0; from < keys.size(); from += PARALLEL_READS) {
      var some = List.copyOf(keys.subList(from, Math.min(from + PARALLEL_READS, keys.size())));
      calls
          .run(task -> Promise.all(some.stream().map(each -> read(task, each)).toList()))
          .forEach(read -> found.add(keyValues(read).stream().findFirst()));
    }
    return found;
  }

  private Promise<BufferedTransaction.Read> read(Task task, Key key) {
    return buffer.read(task.inGroup(key.group), Keys.single(Wire.bytes(key.key)), 0, false);
  }

  /// Stores a value when the transaction is committed.
  public void put(Put put) {
    buffer.put(group(), Wire.request(put));
  }

  public void put(String key, String value) {
    put(Put.of(ByteSequence.of(key), ByteSequence.of(value)));
  }

  /// Adds to the number under a key when the transaction is committed. It does not read the key, so
  /// the additions of transactions within one group never conflict with each other.
  ///
  /// The number is stored as decimal text without a lease, and a missing key counts as 0. The
  /// commit is refused with the reason `NOT_A_NUMBER` or `SUM_OVERFLOWS` if the key holds something
  /// else, or if the sum exceeds the range of `long`. The user needs the rights to read and write
  /// the key.
  public void add(ByteSequence key, long amount) {
    buffer.add(group(), Wire.bytes(key), amount);
  }

  public void add(String key, long amount) {
    add(ByteSequence.of(key), amount);
  }

  /// Deletes a key when the transaction is committed.
  public void delete(String key) {
    delete(ByteSequence.of(key));
  }

  public void delete(ByteSequence key) {
    delete(KeyRange.single(key));
  }

  /// Deletes the keys that a range has when the transaction is committed, without reading them.
  /// Together with the keys that were read, these may be 10,000 in each group.
  public void delete(KeyRange range) {
    buffer.delete(group(), Wire.keys(range));
  }

  /// Ends the transaction without effect.
  public void abort() {
    if (state.stage == Stage.OPEN) {
      state.stage = Stage.ABORTED;
    }
  }

  /// Makes all writes take effect, and ends the transaction.
  ///
  /// @return false if nothing took effect, because another client has changed what this transaction
  ///   has read, or was committing writes of the same keys. In that case, begin a new transaction
  public boolean commit() {
    requireOpen();
    state.stage = Stage.FINAL;
    try {
      state.stage = calls.run(buffer::commit) ? Stage.FINAL : Stage.CONFLICTED;
    } catch (QuorateException.Refused e) {
      state.stage = Stage.ABORTED;
      throw e;
    }
    return state.stage == Stage.FINAL;
  }

  /// Returns the revision of the commit in each group that the transaction has written, by the name
  /// of the group. It is empty until the transaction has committed, and after an [early
  /// answer][QuorateClient#committingEarly]. If the commit's first answer was lost, a revision may
  /// be a later one.
  public Map<String, Long> revisions() {
    return buffer.revisions();
  }

  /// Returns where [#commit] has met a conflict. It is empty if there was none, or if the cluster
  /// has not named the place. The key is empty if the user may not read it, or if it is unknown.
  public Optional<Key> conflict() {
    return buffer.conflict().map(place -> new Key(place.getGroup(), Wire.bytes(place.getKey())));
  }

  /// The result of the only addition of a committed transaction in one group.
  long sum() {
    return buffer.sums().get(0);
  }
}
