package io.quorate.client;

import io.grpc.Status;
import io.quorate.api.RequestOp;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.TransactionRetries;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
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
/// A read-only transaction also fails if a key was added to a range that it has read and deleted
/// again, or if a compaction could have hidden such a key.
public final class SoftwareTransaction {
  /// The state that all `SoftwareTransaction` objects of one transaction share, whichever group
  /// each of them reads and writes.
  private static final class State {
    boolean hasEnded;
    boolean hasMetConflict;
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
    var retries = new TransactionRetries(calls.shell().now());
    var next = new BufferedTransaction();
    while (true) {
      var transaction = new SoftwareTransaction(calls, next);
      try {
        var result = function.apply(transaction);
        if (!transaction.state.hasEnded) {
          transaction.commit();
        }
        if (!transaction.state.hasMetConflict) {
          return result;
        }
      } catch (QuorateException e) {
        if (e instanceof QuorateException.Unknown
            || !e.code().equals(Status.Code.OUT_OF_RANGE.name())) {
          throw e;
        }
        // The function runs again, because the revision of its reads was compacted, or their group
        // was deleted and created again.
      } catch (RuntimeException | Error e) {
        if (transaction.sawOneMoment()) {
          throw e;
        }
      } finally {
        transaction.release();
      }
      next = calls.run(task -> retries.afterConflict(task, transaction.buffer));
    }
  }

  /// Whether the reads of a failed function were consistent with each other. If not, the
  /// inconsistency may have caused the failure.
  private boolean sawOneMoment() {
    try {
      return state.hasEnded || calls.run(buffer::confirmReads);
    } catch (QuorateException e) {
      return true; // consistency is unknown, so the caller gets the function's own failure
    }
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
    if (state.hasEnded) {
      throw new IllegalStateException("the transaction has ended");
    }
  }

  private Found read(KeyRange keys) {
    requireOpen();
    var range = new Keys(Wire.bytes(keys.key()), Wire.bytes(keys.end()));
    var response = calls.run(task -> buffer.read(task, range));
    return Wire.result(response);
  }

  /// Returns a key with its value; empty if it does not exist.
  public Optional<KeyValue> get(ByteSequence key) {
    requireOpen();
    var write = buffer.writes(calls.view().group()).get(Wire.bytes(key));
    if (write != null) {
      return written(write);
    }
    return read(KeyRange.single(key)).keyValues().stream().findFirst();
  }

  public Optional<KeyValue> get(String key) {
    return get(ByteSequence.of(key));
  }

  /// Returns all keys of a range with their values, in key order. The transaction is not committed
  /// if another client adds or removes a key of the range meanwhile.
  public List<KeyValue> get(KeyRange range) {
    var found = new TreeMap<ByteSequence, KeyValue>(ByteSequence.ORDER);
    read(range).keyValues().forEach(each -> found.put(each.key(), each));
    buffer
        .writes(calls.view().group())
        .forEach((bytes, write) -> {
          var key = Wire.bytes(bytes);
          if (range.contains(key)) {
            written(write).ifPresentOrElse(each -> found.put(key, each), () -> found.remove(key));
          }
        });
    return List.copyOf(found.values());
  }

  /// Returns the key as a buffered write would leave it, or nothing if the write is a delete. The
  /// key's revisions are not known yet.
  private static Optional<KeyValue> written(RequestOp write) {
    var put = write.getRequestPut();
    return write.hasRequestPut()
        ? Optional.of(
            new KeyValue(
                Wire.bytes(put.getKey()), Wire.bytes(put.getValue()), 0, 0, 0, put.getLease()))
        : Optional.empty();
  }

  private void write(ByteSequence key, Operation write) {
    requireOpen();
    buffer.write(calls.view().group(), Wire.bytes(key), Wire.operation(write));
  }

  /// Stores a value when the transaction is committed.
  public void put(Put put) {
    write(put.key(), put);
  }

  public void put(String key, String value) {
    put(Put.of(ByteSequence.of(key), ByteSequence.of(value)));
  }

  /// Deletes a key when the transaction is committed.
  public void delete(String key) {
    delete(ByteSequence.of(key));
  }

  public void delete(ByteSequence key) {
    write(key, Delete.of(KeyRange.single(key)));
  }

  /// Ends the transaction without effect.
  public void abort() {
    state.hasEnded = true;
  }

  /// Makes all writes take effect, and ends the transaction.
  ///
  /// @return false if nothing took effect, because another client has changed what this transaction
  ///   has read, or was committing writes of the same keys. In that case, begin a new transaction
  public boolean commit() {
    requireOpen();
    state.hasEnded = true;
    state.hasMetConflict = !calls.run(buffer::commit);
    return !state.hasMetConflict;
  }
}
