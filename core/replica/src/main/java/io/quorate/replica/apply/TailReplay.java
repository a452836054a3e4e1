package io.quorate.replica.apply;

import io.quorate.base.Bytes;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.Commands;
import io.quorate.replica.ports.StateMachine;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Applies the end of a log to a state, without consensus and without answers. The entries need not
/// be decided, so the state must never take part in its group again.
public final class TailReplay {
  private final StateMachine<?> machine;
  private final BatchWindows windows;
  private final BooleanSupplier isOver;
  private Point applied;

  /// How many commands of the next entry the state machine has already applied.
  private int appliedCommands;

  /// Whether the state machine has reported that it is ready for the commands of the next entry.
  private boolean isAdmitted;

  /// Creates a replay that applies all commands of the log.
  ///
  /// @param machine a state machine that has applied nothing since it was opened
  public TailReplay(StateMachine<?> machine) {
    this(machine, () -> false);
  }

  /// Creates a replay that can stop applying commands before the end of the log.
  ///
  /// @param isOver is tested before each command of the log. While it is true, commands are skipped
  ///   instead of applied
  public TailReplay(StateMachine<?> machine, BooleanSupplier isOver) {
    this.isOver = isOver;
    var state = machine.durableState();
    this.machine = machine;
    this.windows = BatchWindows.of(state);
    this.applied = state.applied();
    this.appliedCommands = state.appliedCommands();
  }

  /// Returns the entries before the first stop-sign, and before the first batch with a command that
  /// matches `isEnd`.
  public static List<Entry> upTo(List<Entry> tail, Predicate<Bytes> isEnd) {
    return tail.stream()
        .takeWhile(entry -> !(entry.payload() instanceof Payload.StopSign))
        .takeWhile(entry -> commandsOf(entry).stream().noneMatch(isEnd))
        .toList();
  }

  /// Whether any of these entries has a command, so that replaying them may change the state.
  public static boolean hasCommands(List<Entry> tail) {
    return tail.stream().anyMatch(entry -> !commandsOf(entry).isEmpty());
  }

  /// The commands of an entry, whether or not they take effect.
  public static List<Bytes> commandsOf(Entry entry) {
    return entry.payload() instanceof Payload.Batch batch ? Commands.of(batch) : List.of();
  }

  public Point applied() {
    return applied;
  }

  /// Applies those of the entries that the state machine lacks, so that each batch takes effect
  /// once. A call must have completed before the next one is made.
  ///
  /// @param era the era of all these entries
  public void run(List<Entry> entries, Era era, Runnable then) {
    var left = new ArrayDeque<>(entries);
    left.removeIf(entry -> entry.index() <= applied.index());
    resume(left, era, then);
  }

  private void resume(Queue<Entry> entries, Era era, Runnable then) {
    for (var entry = entries.peek(); entry != null; entry = entries.peek()) {
      var batch = windows.effectOf(entry, era);
      if (!apply(Commands.of(batch), isOver, () -> resume(entries, era, then))) {
        return;
      }
      windows.onApplied(entries.remove(), batch);
      finish(entry.point());
    }
    then.run();
  }

  /// Applies a command that is not in the log, as if it were one more entry at the end of the
  /// replayed log.
  public void append(Bytes command, Runnable then) {
    if (apply(List.of(command), () -> false, () -> append(command, then))) {
      finish(new Point(applied.index() + 1, applied.term()));
      then.run();
    }
  }

  /// Applies those commands of the next entry that are not applied yet.
  ///
  /// @param again if the machine is not ready, this runs once it is
  /// @return false if the machine is not ready
  private boolean apply(List<Bytes> commands, BooleanSupplier dropsRest, Runnable again) {
    while (appliedCommands < commands.size() && !dropsRest.getAsBoolean()) {
      var rest = commands.subList(appliedCommands, commands.size());
      if (isAdmitted
          ? !machine.hasRoom(rest.getFirst(), false, again)
          : !machine.isReady(rest, false, again)) {
        return false;
      }
      isAdmitted = true;
      machine.apply(commands.get(appliedCommands++), false);
    }
    return true;
  }

  private void finish(Point point) {
    applied = point;
    appliedCommands = 0;
    isAdmitted = false;
    machine.onEntryApplied(point, () -> Bytes.EMPTY);
  }
}
