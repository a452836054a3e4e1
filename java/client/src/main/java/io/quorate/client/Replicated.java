package io.quorate.client;

import static java.util.Objects.requireNonNull;

import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.machine.Copy;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// This program's copy of a [Machine]. It is thread-safe.
///
/// A command takes effect at most once, however often the client has to repeat it. A call that
/// fails throws a [QuorateException]: `Refused` if the command never takes effect, and `Unknown` if
/// it may. A copy that cannot be sure that its state is correct stops, and refuses all further
/// calls.
///
/// @param <M> the machine
/// @param <C> its commands
/// @param <A> their answers
public final class Replicated<M extends Machine<C, A>, C, A extends @Nullable Object>
    implements AutoCloseable {
  private final RunningCopy<M, C, A> copy;
  private final MachineType<M, C, A> type;
  private final ReadLevel level;

  private Replicated(RunningCopy<M, C, A> copy, MachineType<M, C, A> type, ReadLevel level) {
    this.copy = copy;
    this.type = type;
    this.level = level;
  }

  static <M extends Machine<C, A>, C, A extends @Nullable Object> Replicated<M, C, A> begin(
      Calls calls, String group, String protocol, MachineType<M, C, A> type) {
    var view = calls.view().inGroup(group);
    if (group.equals(View.DEFAULT_GROUP)) {
      throw new IllegalArgumentException(
          "a machine needs a group of its own: name a group other than \"default\"");
    } else if (view.namespace() != null) {
      throw new IllegalStateException(
          "a machine fills a whole group, so it cannot be in a namespace: use a client without"
              + " one");
    }
    var copy = new RunningCopy<>(calls.with(view.reading(null)), protocol, type);
    return new Replicated<>(
        copy, type, Objects.requireNonNullElse(view.level(), ReadLevel.LINEARIZABLE));
  }

  /// Adds a command to the log, and returns its answer when this copy has applied it.
  ///
  /// @throws IllegalArgumentException if the command has more than 512 KiB, or if the codec cannot
  ///   decode its own bytes
  /// @throws IllegalStateException if the machine itself calls this method, because the call would
  ///   never return
  public A apply(C command) {
    var bytes = Copy.encode(type, command);
    return copy.await((core, reply) -> core.submit(bytes, reply));
  }

  /// Adds a command to the log without waiting for its answer. The commands of a thread are applied
  /// in the order of its calls, except for those that fail. Functions that depend on the future may
  /// block.
  ///
  /// At most 64 MiB of commands may wait in a copy. Further ones are refused.
  public CompletableFuture<A> submit(C command) {
    var bytes = Copy.encode(type, command);
    return copy.start((core, reply) -> core.submit(bytes, reply));
  }

  /// Runs a function on the machine, between two commands. The function must not change the
  /// machine, and its result must not share anything mutable with it. An exception from the
  /// function is rethrown to the caller.
  ///
  /// The read is linearizable, unless the client or [#reading] has set another level.
  public <R extends @Nullable Object> R read(Function<? super M, R> query) {
    requireNonNull(query);
    return copy.await((core, reply) -> core.read(level, query, reply));
  }

  /// Runs a function that reads the machine, without waiting for its result.
  public <R extends @Nullable Object> CompletableFuture<R> readAsync(Function<? super M, R> query) {
    requireNonNull(query);
    return copy.start((core, reply) -> core.read(level, query, reply));
  }

  /// Returns the same copy with another level for its reads. Sequential and eventual reads call no
  /// node. Here, [Consistency#atLeast] takes the [#position] of another copy.
  public Replicated<M, C, A> reading(Consistency consistency) {
    return new Replicated<>(copy, type, consistency.level());
  }

  /// The number of commands that this copy has applied.
  public long position() {
    return copy.core().position();
  }

  /// Returns the machine's version in this copy. A command that older code cannot apply must not be
  /// sent before the version has risen.
  public int version() {
    return copy.core().version();
  }

  /// Returns a future that completes when the copy is closed. It fails with a [QuorateException] if
  /// the copy stops by itself.
  public CompletableFuture<Void> ended() {
    return copy.ended();
  }

  /// Waits for the calls that have begun and for a snapshot that is being stored, at most for the
  /// client's timeout. Then it ends this copy. The machine's state stays in the cluster.
  @Override
  public void close() {
    copy.close();
  }
}
