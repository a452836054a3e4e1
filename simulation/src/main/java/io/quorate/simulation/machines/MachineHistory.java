package io.quorate.simulation.machines;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.base.Bytes;
import io.quorate.client.Machine;
import io.quorate.client.core.CallError.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Records what the copies of a state machine have applied, and what their callers were told.
public final class MachineHistory<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private final MachineUnderTest<M, C, A> subject;
  private final List<LogEntry> log = new ArrayList<>();

  /// The position of each command in the log, by its id.
  private final Map<Long, Long> positions = new TreeMap<>();

  private final Map<Long, Effect> failures = new TreeMap<>();
  private final Set<Observation> observations = new LinkedHashSet<>();
  private final SortedSet<Long> loads = new TreeSet<>();
  private long commands;

  public MachineHistory(MachineUnderTest<M, C, A> subject) {
    this.subject = subject;
  }

  public MachineUnderTest<M, C, A> subject() {
    return subject;
  }

  /// The commands that any copy has applied.
  public List<LogEntry> log() {
    return Collections.unmodifiableList(log);
  }

  public Set<Observation> observations() {
    return Collections.unmodifiableSet(observations);
  }

  /// The positions of the snapshots that copies have loaded.
  public SortedSet<Long> loads() {
    return Collections.unmodifiableSortedSet(loads);
  }

  /// Returns the id of a new command.
  public long nextCommand() {
    return ++commands;
  }

  void add(Observation observation) {
    observations.add(observation);
  }

  void onLoad(long position) {
    loads.add(position);
  }

  void onApplied(long id, Bytes command, Machine.Context context) {
    long position = context.position();
    var entry = new LogEntry(command, context);
    if (position > log.size()) {
      check(position == log.size() + 1, "Y1", "no copy has applied command %s", log.size() + 1);
      check(
          log.isEmpty() || !context.time().isBefore(log.getLast().context().time()),
          "Y1",
          "the time of command %s goes back",
          position);
      check(positions.put(id, position) == null, "Y2", "command %s is in the log twice", position);
      log.add(entry);
    }
    check(
        positions.getOrDefault(id, 0L) == position && log.get((int) position - 1).equals(entry),
        "Y1",
        "two copies disagree about command %s",
        position);
  }

  /// Checks that the answer that a caller got, which comes from the command at `position`, belongs
  /// to the caller's own command (Y2).
  public void onAnswered(long id, long position) {
    check(
        positions.getOrDefault(id, 0L) == position,
        "Y2",
        "a caller has got the answer of command %s, which is not its own",
        position);
  }

  public void onFailed(long id, Effect effect) {
    failures.put(id, effect);
  }

  /// Checks the complete history. By then, some copy must have applied the whole log.
  public void verify() {
    failures.forEach((id, effect) ->
        check(
            effect == Effect.UNKNOWN || positions.containsKey(id) == (effect == Effect.APPLIED),
            "Y2",
            "a command has failed with the effect %s, but its position is %s",
            effect,
            positions.get(id)));
    var difference = Reference.firstDifference(this);
    check(difference.isEmpty(), "Y6", "a copy differs from the reference: %s", difference);
  }
}
