package io.quorate.simulation.machines;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The reference for the copies of a state machine: one instance that applies the log from its
/// start, without any snapshot.
public final class Reference<M extends Machine<C, A>, C, A extends @Nullable Object>
    implements AutoCloseable {
  private final MachineType<M, C, A> type;
  private final M machine;
  private int version;

  /// An observation of a copy that differs from the result of the reference machine.
  public record Difference(Observation observed, String expected) {}

  /// Creates a reference machine that has applied no command yet.
  ///
  /// @param version the version of the new machine
  public Reference(MachineType<M, C, A> type, int version) {
    this.type = type;
    this.machine = type.create();
    riseTo(version);
  }

  public M machine() {
    return machine;
  }

  public int version() {
    return version;
  }

  private void riseTo(int now) {
    if (now > version) {
      version = now;
      machine.onVersion(now);
    }
  }

  public A apply(LogEntry entry) {
    riseTo(entry.context().version());
    return machine.apply(type.commands().decode(entry.command().toArray()), entry.context());
  }

  /// Finds the earliest observation of a copy that the reference machine does not reproduce.
  public static <M extends Machine<C, A>, C, A extends @Nullable Object>
      Optional<Difference> firstDifference(MachineHistory<M, C, A> history) {
    var subject = history.subject();
    var log = history.log();
    var sorted = history.observations().stream().sorted(Observation.IN_ORDER).toList();
    int first = sorted.isEmpty() ? subject.firstVersion() : sorted.getFirst().version();
    try (var reference = new Reference<>(subject.type(), first)) {
      int applied = 0;
      var answer = "";
      for (var observed : sorted) {
        while (applied < observed.position()) {
          answer = subject.describe().apply(reference.apply(log.get(applied++)));
        }
        reference.riseTo(observed.version());
        var expected =
            observed.read() == Observation.ANSWER
                ? answer
                : subject.read(observed.read(), reference.machine);
        if (!expected.equals(observed.result())) {
          return Optional.of(new Difference(observed, expected));
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    close(machine);
  }

  /// Closes a machine if it is [AutoCloseable].
  public static void close(Object machine) {
    try {
      if (machine instanceof AutoCloseable closeable) {
        closeable.close();
      }
    } catch (Exception e) {
      throw new IllegalStateException("the machine has failed to close", e);
    }
  }
}
