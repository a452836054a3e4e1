package io.quorate.testing;

import io.quorate.client.Machine;
import io.quorate.simulation.machines.LogEntry;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.machines.Observation;
import io.quorate.simulation.machines.Reference;
import io.quorate.simulation.machines.Subject;
import io.quorate.testing.CodeScan.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the likely cause of a difference, by experiments on the log. Each experiment changes one
/// thing, and compares the machine's fields: it reads, it runs twice, or it saves and loads.
final class Diagnosis<M extends Machine<C, A>, C, A extends @Nullable Object> {
  /// Longer than a tick of the clock, so that a second run sees another time.
  private static final long PAUSE_NANOS = 20_000_000;

  private final MachineHistory<M, C, A> history;
  private final Subject<M, C, A> subject;
  private final Values values;
  private final CodeScan code;

  Diagnosis(MachineHistory<M, C, A> history, Class<?> machineClass) {
    this.history = history;
    this.subject = history.subject();
    this.values = new Values(machineClass);
    this.code = new CodeScan(machineClass);
  }

  String causeOf(Observation observed) {
    try {
      return readChangesState(observed.position())
          .or(() -> twoRunsDiffer(observed.position()))
          .or(() -> observed.loadedAt() == 0 ? Optional.empty() : snapshotDiffers(observed))
          .orElseGet(() -> outsideInfluence(List.of()));
    } catch (RuntimeException e) {
      return "Unknown: the machine throws %s when the commands are repeated.".formatted(e);
    }
  }

  /// For a difference that does not show each time.
  String causeOfChance(long position) {
    return twoRunsDiffer(position).orElseGet(() -> outsideInfluence(List.of()));
  }

  String causeInOtherJvm() {
    var suspects = code.describe(Kind.CLOCK, Kind.ENVIRONMENT, Kind.RANDOM, Kind.HASH_ORDER);
    return "The machine depends on its JVM. The second one has another date, time zone, locale and"
        + " charset,\nand another order in Set.of, Map.of and hash sets of enums."
        + suspects;
  }

  private Reference<M, C, A> machineAfter(long position) {
    var reference = new Reference<>(subject.type(), subject.firstVersion());
    history.log().stream().limit(position).forEach(reference::apply);
    return reference;
  }

  private Optional<String> readChangesState(long position) {
    try (var reference = machineAfter(0)) {
      for (int applied = 0; applied <= position; applied++) {
        if (applied > 0) {
          reference.apply(history.log().get(applied - 1));
        }
        for (int read = 0; read < subject.reads().size(); read++) {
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
    try (var reference = machineAfter(0)) {
      for (int i = 0; i < log.size(); i++) {
        if (fingerprint(reference, log.get(i)) != first.get(i)) {
          return Optional.of(
              "Two new machines differ after command %s, without any snapshot.\n%s"
                  .formatted(i + 1, outsideInfluence(changedStatics)));
        }
      }
    }
    return Optional.empty();
  }

  /// Applies a command, and sums up its answer and the state afterwards.
  private int fingerprint(Reference<M, C, A> reference, LogEntry entry) {
    var answer = values.describe(reference.apply(entry));
    var reads =
        IntStream.range(0, subject.reads().size())
            .mapToObj(read -> subject.read(read, reference.machine()))
            .toList();
    return Objects.hash(answer, reads, values.describe(reference.machine()));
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
      var bytes = new ByteArrayOutputStream();
      original.machine().save(new DataOutputStream(bytes));
      var changedBySave = before.changeTo(values.fieldsOf(original.machine()));
      if (changedBySave.isPresent()) {
        return Optional.of("save changes %s.".formatted(changedBySave.get()));
      }
      loaded.machine().load(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
      var changed = before.changeTo(values.fieldsOf(loaded.machine()));
      if (changed.isPresent()) {
        var when =
            subject.firstVersion() == subject.type().version()
                ? ""
                : " in version " + original.version();
        return Optional.of("save and load%s do not keep %s.".formatted(when, changed.get()));
      }
      return driftAfterLoad(original, loaded, observed).or(() -> Optional.of(incompleteSnapshot()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A loaded hash table may have another capacity, and so get another order later.
  private Optional<String> driftAfterLoad(
      Reference<M, C, A> original, Reference<M, C, A> loaded, Observation observed) {
    for (var entry : history.log().subList((int) observed.loadedAt(), (int) observed.position())) {
      original.apply(entry);
      loaded.apply(entry);
      var changed = values.fieldsOf(original.machine()).changeTo(values.fieldsOf(loaded.machine()));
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
