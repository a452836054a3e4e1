package io.quorate.testing;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.machines.MachineUnderTest;
import io.quorate.simulation.machines.Reference;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Simulation;
import io.quorate.testing.MachineSimulation.Read;
import io.quorate.testing.MachineSimulation.Upgrade;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs the seeds of a [MachineSimulation]. Unlike [MachineSimulation], this class and the code
/// that it calls need Java 25.
final class Trial<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private static final int CHUNK_BYTES = 16 << 10;

  private final MachineType<M, C, A> type;
  private final Values values;
  private final LongFunction<MachineUnderTest<M, C, A>> subjects;
  private final List<Read<M>> reads;
  private final Class<?> machineClass;
  private final PrintStream out;

  Trial(
      MachineType<M, C, A> type,
      Upgrade<C> start,
      Function<RandomGenerator, C> commands,
      List<Read<M>> reads,
      PrintStream out) {
    var sample = type.create();
    Reference.close(sample);
    var functions = new ArrayList<Function<? super M, ? extends @Nullable Object>>();
    reads.forEach(read -> functions.add(read::from));
    this.machineClass = sample.getClass();
    this.type = type;
    this.values = new Values(machineClass);
    this.subjects =
        seed ->
            new MachineUnderTest<>(
                type,
                start.from(),
                (random, version) ->
                    (version < type.version() ? start.commands() : commands).apply(random),
                functions,
                values::describe,
                CHUNK_BYTES,
                new TimeJumps(seed)::addedAt);
    this.reads = reads;
    this.out = out;
  }

  void run(long first, int count) {
    for (int done = 0; done < count; done++) {
      long seed = first + done;
      var history = new MachineHistory<>(subjects.apply(seed));
      var report = Simulation.run(Plan.of(seed, Plan.protocolOf(seed)), history);
      var violation = report.violation();
      var failures = new FailureReport<>(history, machineClass, seed);
      var uncomparable = values.uncomparable();
      if (uncomparable.isPresent()) {
        throw failures.ofUncomparable(uncomparable.get());
      } else if (violation != null) {
        throw failures.of(violation);
      }
      requireReadsToReturn(history, failures);
      if (done == 0) {
        var difference = SecondJvm.compare(history, reads, machineClass, this::print);
        if (difference.isPresent()) {
          throw failures.of(difference.get());
        }
      }
      print(
          "seed %s passes under %s: %s commands, %s snapshots loaded, %s faults of nodes"
              .formatted(
                  seed,
                  report.plan().protocol().name(),
                  history.log().size(),
                  history.loads().size(),
                  report.faults().values().stream().mapToInt(times -> times).sum()));
    }
  }

  /// Fails if a read throws an exception at any position of the log. A read that throws alike in
  /// all copies does not count as a difference between them, but it may be a failed assertion of
  /// the test.
  private void requireReadsToReturn(
      MachineHistory<M, C, A> history, FailureReport<M, C, A> failures) {
    try (var reference = new Reference<>(type, history.subject().firstVersion())) {
      for (int position = 0; position <= history.log().size(); position++) {
        if (position > 0) {
          reference.apply(history.log().get(position - 1));
        }
        for (int read = 0; read < reads.size(); read++) {
          try {
            reads.get(read).from(reference.machine());
          } catch (RuntimeException | AssertionError e) {
            throw failures.ofThrowingRead(position, read, e);
          }
        }
      }
    }
  }

  private void print(String line) {
    out.println(type.name() + ": " + line);
  }
}
