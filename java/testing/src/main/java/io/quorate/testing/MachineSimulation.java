package io.quorate.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs a [Machine] on a simulated cluster, in virtual time. Nodes and programs crash, pause and
/// lose messages, while three copies apply random commands and load snapshots. All their answers
/// and reads must equal the answers of one machine that applies the same commands without a
/// snapshot.
///
/// ```java
/// - Each read also runs after each command, so a read that throws can check an invariant.
/// - A run has about a hundred commands. `context.time()` begins in 2020, and jumps by seconds,
///   hours, days and years.
/// - If a static field of the machine or the test holds the `MachineType`, a second JVM repeats the
///   first seed with a different time zone, locale, charset and clock.
///
/// Commands, answers and reads are compared by value, so your classes need no `equals`. They must
/// not contain streams, functions or futures.
///
/// @Test
/// void survivesFaults() {
///   MachineSimulation.of(Counter.TYPE)
///       .commands(random -> random.nextLong(100))
///       .reads(counter -> counter.value)
///       .runSeeds(20);
/// }
/// ```
///
/// A failure is an [AssertionError]. It names the first command that differs, the likely cause and
/// the seed. A simulation is immutable, and needs Java 25 to run.
public final class MachineSimulation<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private static final int JAVA = 25;

  /// A function that reads a part of a machine's state. It is serializable only so that a second
  /// JVM can repeat the read.
  @FunctionalInterface
  public interface Read<M> extends Serializable {
    @Nullable Object from(M machine);
  }

  private final MachineType<M, C, A> type;
  private final @Nullable Function<RandomGenerator, C> commands;
  private final List<Read<M>> reads;
  private final @Nullable Upgrade<C> upgrade;

  /// The settings for testing an upgrade: the version at which the state machine starts, and the
  /// source of its commands until the upgrade.
  record Upgrade<C>(int from, Function<RandomGenerator, C> commands) {}

  private MachineSimulation(
      MachineType<M, C, A> type,
      @Nullable Function<RandomGenerator, C> commands,
      List<Read<M>> reads,
      @Nullable Upgrade<C> upgrade) {
    this.upgrade = upgrade;
    this.type = requireNonNull(type);
    this.commands = commands;
    this.reads = List.copyOf(reads);
  }

  public static <M extends Machine<C, A>, C, A extends @Nullable Object>
      MachineSimulation<M, C, A> of(MachineType<M, C, A> type) {
    return new MachineSimulation<>(type, null, List.of(), null);
  }

  /// Sets the source of commands. It should draw from few accounts, names or keys, so that commands
  /// affect each other. It must use no other randomness, or a seed cannot be replayed.
  public MachineSimulation<M, C, A> commands(Function<RandomGenerator, C> source) {
    return new MachineSimulation<>(type, requireNonNull(source), reads, upgrade);
  }

  /// Adds a read of the machine's state, whose results are compared between the copies. A bug is
  /// found only if it shows in an answer or a read, so let the reads cover the whole state.
  public MachineSimulation<M, C, A> reads(Read<M> read) {
    var all = new ArrayList<>(reads);
    all.add(read);
    return new MachineSimulation<>(type, commands, all, upgrade);
  }

  /// Begins with an earlier [version][MachineType#version(int)] of the machine, and upgrades it
  /// during the faults. Without this call, the machine has its highest version from the start.
  ///
  /// @param oldCommands the source of commands while the machine has the earlier version
  public MachineSimulation<M, C, A> upgradingFrom(
      int version, Function<RandomGenerator, C> oldCommands) {
    if (version < 1 || version >= type.version()) {
      throw new IllegalArgumentException(
          "the type has version %s, so it cannot upgrade from version %s"
              .formatted(type.version(), version));
    }
    return new MachineSimulation<>(
        type, commands, reads, new Upgrade<>(version, requireNonNull(oldCommands)));
  }

  /// Runs the seeds from 1 to `count`, and prints a line for each. Each seed picks the consensus
  /// protocol at random.
  public void runSeeds(int count) {
    runSeeds(1, count);
  }

  /// Runs `count` seeds, beginning with `first`, and prints a line for each.
  public void runSeeds(long first, int count) {
    if (commands == null) {
      throw new IllegalStateException(
          "the simulation has no commands: call commands(random -> ...) first");
    } else if (count < 1) {
      throw new IllegalArgumentException("the number of seeds must be at least 1, not " + count);
    } else if (Runtime.version().feature() < JAVA) {
      throw new IllegalStateException(
          ("the simulator needs Java %s, but this is Java %s. Run this test on Java %1$s, or skip"
                  + " it here with @EnabledForJreRange(minVersion = %1$s)")
              .formatted(JAVA, Runtime.version().feature()));
    }
    var start = upgrade == null ? new Upgrade<>(type.version(), commands) : upgrade;
    new Trial<>(type, start, commands, reads, System.out).run(first, count);
  }

  /// Runs one seed, such as the seed of a failure. A deterministic machine gets the same commands
  /// and faults each time.
  public void replay(long seed) {
    runSeeds(seed, 1);
  }
}
