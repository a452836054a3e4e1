package io.quorate.replica.ports;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.consensus.Point;
import io.quorate.journal.DamageException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The replicated state machine of a group. Applies decided commands in order, with the same result
/// on all replicas.
///
/// All calls come from the loop that owns the replica, unless a method says otherwise. [#apply]
/// never throws because of a command's content: an invalid command has an error as its result.
///
/// @param <R> the result of a command
public interface StateMachine<R> extends AutoCloseable {

  /// The state that a crash would leave now.
  ///
  /// @param applied the last entry that was applied completely
  /// @param metadata the replica's metadata, written atomically with the state; empty at first
  /// @param appliedCommands number of applied commands of the next entry, usually 0
  record Durable(Point applied, Bytes metadata, int appliedCommands) {
    public static final Durable NOTHING = new Durable(Point.ORIGIN, Bytes.EMPTY);

    /// Creates the description of a state in which no entry is partly applied.
    public Durable(Point applied, Bytes metadata) {
      this(applied, metadata, 0);
    }
  }

  /// The stored form of a state machine, as a starting node finds it before it opens the state
  /// machine.
  ///
  /// @param database the name of the database that should hold the state, for error messages
  /// @param exists whether that database exists. If not, the state is empty
  /// @param origin see [StateMachine#origin]
  record Stored(String database, boolean exists, Durable state, long origin) {
    /// Checks that the stored state began with the snapshot `expected`.
    ///
    /// @throws DamageException if it did not
    public void requireOrigin(long expected) throws DamageException {
      if (origin != expected) {
        throw mismatch(
            "does not belong to this node: a group began with snapshot %x, but its state in this database began with snapshot %x (0 means none)"
                .formatted(expected, origin));
      }
    }

    /// Returns the exception for a database that is missing or does not match.
    ///
    /// @param what what is wrong with the database if it exists
    public DamageException mismatch(String what) {
      return new DamageException(
          "the database %s %s".formatted(database, exists ? what : "is missing"));
    }
  }

  /// The state that is durable now. The journal need not keep the entries that it includes.
  Durable durableState();

  /// The id of the snapshot from which the group was restored, or 0. The same on all replicas of a
  /// group (see [Era#origin]).
  long origin();

  /// The feature level of the state. Replicas of a version that does not support it cannot apply
  /// its commands.
  long featureLevel();

  /// The approximate disk space that a copy of the state takes, in bytes.
  long sizeBytes();

  /// A hint that a batch may be decided soon, so that the data it needs can be prefetched. The
  /// batch may also arrive without this call, or never.
  void expect(Iterable<Bytes> commands);

  /// Whether a batch can be applied without waiting for slow storage or for memory. If not,
  /// `whenReady` runs once, on the loop, when it is worth asking again.
  ///
  /// @param responseNeeded whether callers on this node wait for the results
  boolean isReady(Iterable<Bytes> commands, boolean responseNeeded, Runnable whenReady);

  /// Whether there is memory for the changes of the next command of a batch. This is asked for each
  /// command, because the batch as a whole may need too much. If not, `whenReady` runs once, on the
  /// loop, when it is worth asking again. Meanwhile, the state may be written with a part of the
  /// batch.
  ///
  /// @param responseNeeded whether a caller on this node waits for the result
  boolean hasRoom(Bytes next, boolean responseNeeded, Runnable whenReady);

  /// Whether the next command waits for work on many keys, which may take long even on healthy
  /// storage.
  boolean isPreparing();

  /// Applies one command.
  ///
  /// @param responseNeeded whether a caller on this node waits for the result; if not, null may be
  ///   returned
  @Nullable R apply(Bytes command, boolean responseNeeded);

  /// Called when the entry at `point` has been applied completely, whether or not it had commands.
  /// From now on the state may be written to storage as the state of `point`. Such a write includes
  /// what `metadata` returns at that time, and the number of commands applied since this call.
  void onEntryApplied(Point point, Supplier<Bytes> metadata);

  /// Whether all applied changes were written to the storage, durably or not. If not, [#flush] is
  /// called some milliseconds later.
  boolean isFlushed();

  /// Writes all applied changes to the storage, even if they are small.
  void flush();

  /// Makes all changes applied before this call durable, then runs `done` on the loop.
  void makeDurable(Runnable done);

  /// Takes an image of the state between two entries, at or after the last applied one, and passes
  /// it to `taken` in the loop.
  void image(Consumer<Image> taken);

  /// Prepares a state machine beside this one, to be filled from another replica's image.
  ///
  /// @param directory a name that no state machine of this replica has had
  Installation install(String directory);

  /// Replaces the current state by an installed one, and deletes the current one.
  void switchTo(Installation installed);

  /// Deletes the remains of unfinished installations.
  void deleteRemains();

  /// Whether nothing in the state depends on time, so that the group may sleep.
  boolean maySleep();

  @Override
  void close();

  /// Closes the state machine and deletes its data.
  void delete();

  /// An image of a state, read in pieces. Used by one worker at a time.
  interface Image extends AutoCloseable {
    Durable at();

    /// The next piece of about `bytes`, or null after the last one. May take long, so never call it
    /// in the loop.
    ///
    /// @throws StateException if the state cannot be read
    @Nullable Bytes next(int bytes);

    @Override
    void close();
  }

  /// A new state that is being filled from the pieces of an image. One worker at a time may use it.
  interface Installation {
    /// Adds the next piece. May take long, so never call it in the loop.
    ///
    /// @throws MalformedException if it is not the next piece of an image
    void add(Bytes piece) throws MalformedException;

    /// About how many bytes of the added pieces are still in memory, and will take disk space
    /// later.
    long bufferedBytes();

    /// How many bytes of the added pieces are only kept in memory, and so never take disk space.
    long memoryOnlyBytes();

    /// Checks that the image is complete and makes it durable. May take long, so never call it in
    /// the loop.
    ///
    /// @throws MalformedException if pieces are missing or damaged
    Durable finish() throws MalformedException;

    /// The directory name given to [StateMachine#install].
    String directory();

    /// Deletes the unfinished state.
    void abandon();
  }
}
