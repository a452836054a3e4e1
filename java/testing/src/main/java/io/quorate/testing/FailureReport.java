package io.quorate.testing;

import io.quorate.client.Machine;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.machines.MachineUnderTest;
import io.quorate.simulation.machines.Observation;
import io.quorate.simulation.machines.Reference;
import io.quorate.simulation.runs.Report;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes the failure message for a simulation seed: what differs, why, and how to repeat the run.
final class FailureReport<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private static final Pattern FAILED_COMMAND = Pattern.compile("failed to apply command (\\d+)");

  private final MachineHistory<M, C, A> history;
  private final Class<?> machineClass;
  private final long seed;
  private final StringBuilder text = new StringBuilder();

  FailureReport(MachineHistory<M, C, A> history, Class<?> machineClass, long seed) {
    this.history = history;
    this.machineClass = machineClass;
    this.seed = seed;
  }

  /// Reports a violation. A difference between copies is reported in preference to an exception,
  /// because it may have led to the exception.
  AssertionError of(Report.Violation violation) {
    var thrown = violation.cause().getCause();
    var difference = firstDifference();
    if (violation.cause() instanceof MachineUnderTest.CodecException changed) {
      describeResults("sent command", changed.sent, "decoded command", changed.decoded);
      line("likely cause", "The codec does not read all fields that it writes, in the same order.");
      return error(null);
    } else if (difference.isPresent()) {
      describe(difference.get());
      return error(thrown);
    } else if (violation.invariant().equals("Y6") && thrown != null) {
      describeException(violation.what(), thrown);
      return error(thrown);
    } else if (violation.invariant().equals("Y6")) {
      line("difference", violation.what());
      line(
          "likely cause",
          new Diagnosis<>(history, machineClass).causeOfChance(history.log().size()));
      return error(null);
    }
    line("failure", violation.invariant().equals("stop") ? violation.cause() : violation.what());
    line(
        "likely cause",
        "The source of commands or the codec, if the stack trace below leads there. Otherwise this"
            + " is a bug of Quorate: please report it with the seed.");
    return error(violation.cause());
  }

  AssertionError of(SecondJvm.Difference difference) {
    describeCommand(difference.position(), difference.read());
    describeResults("this JVM", difference.here(), "a second JVM", difference.there());
    line("likely cause", new Diagnosis<>(history, machineClass).causeInOtherJvm());
    return error(null);
  }

  AssertionError ofUncomparable(String what) {
    line("cannot compare", what);
    line(
        "what to do",
        "Let commands, answers and reads hold only data: collect a stream, or return a summary.");
    return error(null);
  }

  AssertionError ofThrowingRead(long position, int read, Throwable thrown) {
    line("exception", thrown);
    line("thrown by", "read %s, after command %s".formatted(read + 1, position));
    if (position > 0) {
      line("command " + position, command(position));
    }
    return error(thrown);
  }

  private Optional<Reference.Difference> firstDifference() {
    try {
      return Reference.firstDifference(history);
    } catch (RuntimeException e) {
      // the exception is ignored here, because the report of the violation already shows it
      return Optional.empty();
    }
  }

  private void describe(Reference.Difference difference) {
    var observed = difference.observed();
    describeCommand(observed.position(), observed.read());
    describeResults("expected", difference.expected(), "a copy has", observed.result());
    line(
        "that copy",
        observed.loadedAt() == 0
            ? "has applied all commands, and loaded no snapshot"
            : "has loaded the snapshot of command " + observed.loadedAt());
    line("likely cause", new Diagnosis<>(history, machineClass).causeOf(observed));
  }

  private void describeException(String what, Throwable thrown) {
    var command = FAILED_COMMAND.matcher(what);
    line("exception", thrown);
    if (command.find()) {
      line("command " + command.group(1), command(Long.parseLong(command.group(1))));
      line(
          "likely cause",
          "apply throws, which stops every copy. Refuse a bad command by an ordinary answer.");
    } else {
      line("failure", what.substring(what.indexOf(' ') + 1));
      if (what.contains("failed to load")) {
        line("likely cause", "load does not read exactly what save writes, in the same order.");
      }
    }
  }

  private void describeCommand(long position, int read) {
    line(
        "first difference",
        read == Observation.ANSWER
            ? "the answer to command " + position
            : "read %s, after command %s".formatted(read + 1, position));
    if (position > 0) {
      line("command " + position, command(position));
    }
  }

  private String command(long position) {
    var subject = history.subject();
    var encoded = history.log().get((int) position - 1).command().toArray();
    return Values.excerpt(subject.describe().apply(subject.type().commands().decode(encoded)), "");
  }

  private void describeResults(String label, String result, String otherLabel, String other) {
    line(label, Values.excerpt(result, other));
    line(otherLabel, Values.excerpt(other, result));
  }

  private void line(String label, Object content) {
    var indented = content.toString().replace("\n", "\n" + " ".repeat(20));
    text.append(String.format(Locale.ROOT, "  %-17s %s\n", label, indented));
  }

  private AssertionError error(@Nullable Throwable cause) {
    line("repeat it with", ".replay(%s)".formatted(seed));
    return new AssertionError(
        "the machine \"%s\" fails with seed %s\n\n%s"
            .formatted(history.subject().type().name(), seed, text),
        cause);
  }
}
