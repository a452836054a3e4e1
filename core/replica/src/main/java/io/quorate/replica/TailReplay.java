package io.quorate.replica;

import io.quorate.base.Bytes;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;

/// Applies the undecided end of a running replica's log to a copy of its state. It does on the
/// node's loop what [LogReplay] does for a stopped node, and the copy must never take part in the
/// group either.
public final class TailReplay {
  private final StateMachine<?> copy;
  private final BatchWindows windows;
  private final Queue<Entry> entries;
  private final Runnable then;

  /// The commands of the first entry that are not applied yet.
  private final Queue<Bytes> commands = new ArrayDeque<>();

  private TailReplay(StateMachine<?> copy, List<Entry> tail, Runnable then) {
    var state = copy.durableState();
    this.copy = copy;
    this.windows = LogReplay.windowsOf(state);
    this.entries = new ArrayDeque<>(tail);
    this.then = then;
    entries.removeIf(entry -> entry.index() <= state.applied().index());
  }

  /// The entries before the first stop-sign, and before the first batch with a certain command.
  public static List<Entry> upTo(List<Entry> tail, Predicate<Bytes> isEnd) {
    return tail.stream()
        .takeWhile(entry -> !(entry.payload() instanceof Payload.StopSign))
        .takeWhile(entry -> commandsOf(entry).stream().noneMatch(isEnd))
        .toList();
  }

  /// Whether a replay may change the state.
  public static boolean hasCommands(List<Entry> tail) {
    return tail.stream().anyMatch(entry -> !commandsOf(entry).isEmpty());
  }

  private static List<Bytes> commandsOf(Entry entry) {
    return entry.payload() instanceof Payload.Batch(_, var all) ? LogReplay.split(all) : List.of();
  }

  /// Applies each batch once.
  ///
  /// @param copy was made from an image, and has applied nothing since
  public static void run(StateMachine<?> copy, List<Entry> tail, Runnable then) {
    new TailReplay(copy, tail, then).resume();
  }

  private void resume() {
    for (var entry = entries.peek(); entry != null; entry = entries.peek()) {
      if (commands.isEmpty() && !begin(entry)) {
        return;
      }
      while (!commands.isEmpty()) {
        if (!copy.hasRoom(commands.element(), false, this::resume)) {
          return;
        }
        copy.apply(commands.remove(), false);
      }
      copy.onEntryApplied(entries.remove().point(), () -> Bytes.EMPTY);
    }
    then.run();
  }

  /// Applies the first command of an entry.
  ///
  /// @return false if the copy is not ready, and will resume the replay
  private boolean begin(Entry entry) {
    var all = commandsOf(entry);
    if (entry.payload() instanceof Payload.Batch(var id, _)
        && windows.admits(id)
        && !all.isEmpty()) {
      if (!copy.isReady(all, false, this::resume)) {
        return false;
      }
      windows.add(id);
      commands.addAll(all);
      copy.apply(commands.remove(), false);
    }
    return true;
  }
}
