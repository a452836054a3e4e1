package io.quorate.testing;

import io.quorate.client.Machine;
import io.quorate.simulation.machines.LogEntry;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.machines.MachineUnderTest;
import io.quorate.simulation.machines.Observation;
import io.quorate.simulation.machines.Reference;
import io.quorate.testing.CodeScan.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the likely cause of a difference between copies, by experiments that replay the log. Each
/// experiment changes one thing: it runs the machine again, adds reads, or saves and loads it.
///
/// Only a change of the answers or reads counts, because a field that differs may be a harmless
/// cache. The fields are then compared to show where the change lies.
final class Diagnosis<M extends Machine<C, A>, C, A extends @Nullable Object> {
  /// The pause between two runs of the machine. It is longer than a tick of the clock, so that the
  /// second run sees a different time.
  private static final long PAUSE_NANOS = 20_000_000;

  /// How many further runs must agree with the first. Two runs of a machine that uses random
  /// numbers often agree by chance, and a later experiment would then wrongly blame the thing that
  /// it has changed.
  private static final int FURTHER_RUNS = 20;

  private final MachineHistory<M, C, A> history;
  private final MachineUnderTest<M, C, A> subject;
  private final Class<?> machineClass;
  private final Values values;
  private final CodeScan code;

  Diagnosis(MachineHistory<M, C, A> history, Class<?> machineClass) {
    this.history = history;
    this.subject = history.subject();
    this.machineClass = machineClass;
    this.values = new Values(machineClass);
    this.code = new CodeScan(machineClass);
  }

  String causeOf(Observation observed) {
    try {
      return twoRunsDiffer(observed.position())
          .or(() -> readChangesResults(observed.position()))
          .or(() -> saveChangesResults(observed.position()))
          .or(() -> observed.loadedAt() == 0 ? Optional.empty() : snapshotDiffers(observed))
          .orElseGet(() -> outsideInfluence(List.of()));
    } catch (RuntimeException e) {
      return "Unknown: the machine throws %s when the commands are repeated.".formatted(e);
    }
  }

  /// Finds the cause of a difference between copies that does not appear in every run.
  String causeOfChance(long position) {
    return twoRunsDiffer(position).orElseGet(() -> outsideInfluence(List.of()));
  }

  String causeInOtherJvm() {
    var suspects = code.describe(Kind.CLOCK, Kind.ENVIRONMENT, Kind.RANDOM, Kind.HASH_ORDER);
    return "The machine depends on its JVM. The second one has another clock, time zone, locale and"
        + " charset,\nand another order in Set.of, Map.of and hash sets of enums."
        + suspects;
  }

  private Reference<M, C, A> machineAfter(long position) {
    var reference = new Reference<>(subject.type(), subject.firstVersion());
    history.log().stream().limit(position).forEach(reference::apply);
    return reference;
  }

  /// Applies a range of the log's commands, and returns their answers, followed by the results of
  /// all reads.
  ///
  /// @param between runs before each command and before the reads
  private List<String> resultsOf(
      Reference<M, C, A> reference, long from, long to, Consumer<M> between) {
    var results = new ArrayList<String>();
    for (var entry : history.log().subList((int) from, (int) to)) {
      between.accept(reference.machine());
      results.add(MachineUnderTest.resultOf(() -> reference.apply(entry), values::describe));
    }
    between.accept(reference.machine());
    IntStream.range(0, subject.reads().size())
        .forEach(read -> results.add(subject.read(read, reference.machine())));
    return results;
  }

  private List<String> resultsUpTo(long position, Consumer<M> between) {
    try (var reference = machineAfter(0)) {
      return resultsOf(reference, 0, position, between);
    }
  }

  private Optional<String> readChangesResults(long position) {
    var undisturbed = resultsUpTo(position, unchanged -> {});
    return IntStream.range(0, subject.reads().size())
        .filter(read ->
            !resultsUpTo(position, machine -> subject.read(read, machine)).equals(undisturbed))
        .boxed()
        .flatMap(read -> changeByRead(read, position).stream())
        .findFirst();
  }

  private Optional<String> changeByRead(int read, long position) {
    try (var reference = machineAfter(0)) {
      for (int applied = 0; applied <= position; applied++) {
        if (applied > 0) {
          reference.apply(history.log().get(applied - 1));
        }
        var before = values.fieldsOf(reference.machine());
        subject.read(read, reference.machine());
        var changed = before.changeTo(values.fieldsOf(reference.machine()));
        if (changed.isPresent()) {
          return Optional.of(
              "Read %s changes %s.\nOnly one copy runs a read, so it must change nothing."
                  .formatted(read + 1, changed.get()));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> twoRunsDiffer(long position) {
    var log = history.log().subList(0, (int) position);
    var statics = code.staticValues(values);
    var first = new ArrayList<Integer>();
    try (var reference = machineAfter(0)) {
      log.forEach(entry -> first.add(fingerprint(reference, entry)));
    }
    var changedStatics = new ArrayList<String>();
    code.staticValues(values)
        .forEach((name, value) -> {
          if (!value.equals(statics.get(name))) {
            changedStatics.add(name);
          }
        });
    LockSupport.parkNanos(PAUSE_NANOS);
    for (int run = 0; run < FURTHER_RUNS; run++) {
      try (var reference = machineAfter(0)) {
        for (int i = 0; i < log.size(); i++) {
          if (fingerprint(reference, log.get(i)) != first.get(i)) {
            return Optional.of(
                "Two new machines differ after command %s, without any snapshot.\n%s"
                    .formatted(i + 1, outsideInfluence(changedStatics)));
          }
        }
      }
    }
    return Optional.empty();
  }

  /// Applies a command, and returns a hash of its answer and of the reads after it.
  private int fingerprint(Reference<M, C, A> reference, LogEntry entry) {
    var answer = values.describe(reference.apply(entry));
    var reads =
        IntStream.range(0, subject.reads().size())
            .mapToObj(read -> subject.read(read, reference.machine()))
            .toList();
    return Objects.hash(answer, reads);
  }

  private String outsideInfluence(List<String> changedStatics) {
    if (!changedStatics.isEmpty()) {
      return "The static field %s changes. No snapshot holds it: make it an instance field."
          .formatted(String.join(" and ", changedStatics));
    }
    var suspects = code.describe(Kind.STATIC, Kind.CLOCK, Kind.RANDOM);
    if (suspects.isEmpty()) {
      suspects = code.describe(Kind.HASH_ORDER, Kind.ENVIRONMENT);
    }
    return suspects.isEmpty()
        ? "Look for a clock, a random number, a static field or a hash order, also in libraries."
        : suspects.strip();
  }

  private Optional<String> snapshotDiffers(Observation observed) {
    try (var original = machineAfter(observed.loadedAt());
        var loaded = new Reference<>(subject.type(), original.version())) {
      var before = values.fieldsOf(original.machine());
      var bytes = save(original.machine());
      load(loaded.machine(), bytes);
      var culprit = fieldThatMatters(observed, original.version(), bytes);
      var suspects = culprit.map(before::only).orElse(before);
      var changed = suspects.changeTo(values.fieldsOf(loaded.machine()));
      if (changed.isPresent()) {
        var when =
            subject.firstVersion() == subject.type().version()
                ? ""
                : " in version " + original.version();
        return Optional.of("save and load%s do not keep %s.".formatted(when, changed.get()));
      }
      return driftAfterLoad(original, loaded, observed, culprit)
          .or(() -> Optional.of(incompleteSnapshot()));
    }
  }

  /// Looks for a field that alone changes the machine's results when it has the value that was
  /// loaded from the snapshot.
  private Optional<String> fieldThatMatters(Observation observed, int version, byte[] snapshot) {
    Function<Consumer<M>, List<String>> resultsAfter =
        change -> {
          try (var reference = machineAfter(observed.loadedAt())) {
            change.accept(reference.machine());
            return resultsOf(reference, observed.loadedAt(), observed.position(), unchanged -> {});
          }
        };
    var expected = resultsAfter.apply(unchanged -> {});
    for (var field : Values.instanceFields(machineClass)) {
      try (var loaded = new Reference<>(subject.type(), version)) {
        load(loaded.machine(), snapshot);
        if (!resultsAfter.apply(into -> copy(field, loaded.machine(), into)).equals(expected)) {
          return Optional.of(Values.nameOf(field));
        }
      }
    }
    return Optional.empty();
  }

  private static void copy(Field field, Object from, Object into) {
    try {
      field.set(into, Values.valueOf(field, from));
    } catch (IllegalAccessException e) {
      // The field cannot be copied, so this experiment cannot show whether it causes the
      // difference.
    }
  }

  private Optional<String> saveChangesResults(long position) {
    if (resultsUpTo(position, this::save).equals(resultsUpTo(position, unchanged -> {}))) {
      return Optional.empty();
    }
    try (var reference = machineAfter(position)) {
      var before = values.fieldsOf(reference.machine());
      save(reference.machine());
      var changed = before.changeTo(values.fieldsOf(reference.machine()));
      return Optional.of("save changes %s.".formatted(changed.orElse("the machine")));
    }
  }

  private byte[] save(M machine) {
    var bytes = new ByteArrayOutputStream();
    try {
      machine.save(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private void load(M machine, byte[] snapshot) {
    try {
      machine.load(new DataInputStream(new ByteArrayInputStream(snapshot)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Looks for a field that begins to differ only several commands after a snapshot was loaded. For
  /// example, a loaded hash table may have a different capacity, and so end up with a different
  /// order.
  private Optional<String> driftAfterLoad(
      Reference<M, C, A> original,
      Reference<M, C, A> loaded,
      Observation observed,
      Optional<String> culprit) {
    for (var entry : history.log().subList((int) observed.loadedAt(), (int) observed.position())) {
      original.apply(entry);
      loaded.apply(entry);
      var expected = values.fieldsOf(original.machine());
      var changed =
          culprit.map(expected::only).orElse(expected).changeTo(values.fieldsOf(loaded.machine()));
      if (changed.isPresent()) {
        return Optional.of(
            "After command %s, a loaded machine differs in %s."
                .formatted(entry.context().position(), changed.get()));
      }
    }
    return Optional.empty();
  }

  private String incompleteSnapshot() {
    return "save and load do not keep the whole state." + code.describe(Kind.values());
  }
}
