package io.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.simulation.machines.LogEntry;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.machines.MachineUnderTest;
import io.quorate.simulation.machines.Observation;
import io.quorate.simulation.machines.Reference;
import io.quorate.testing.MachineSimulation.Read;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies a log in another JVM. All copies of a simulation share one JVM, which hides their
/// dependence on its clock, time zone, locale, charset and hash codes.
///
/// The other JVM applies the log twice. Its clock is first long before all commands, and then long
/// after them.
final class SecondJvm {
  private static final int READ_EVERY = 10;
  private static final int PATIENCE_SECONDS = 120;

  /// How far the clock of the second JVM is shifted. The shift also changes the day of the week and
  /// the hour.
  private static final Duration FAR = Duration.ofDays(11_000).plusHours(7);

  /// A result that differs between this JVM and the second one.
  ///
  /// @param read which result differs, numbered as in [Observation]
  record Difference(long position, int read, String here, String there) {}

  private record Command(String base64, long millis, int version) implements Serializable {}

  private record Result(long position, int read, String text) implements Serializable {}

  /// The work that is sent to the second JVM: a log to apply, and the reads to run.
  ///
  /// @param holder the class whose static field has the machine's type
  /// @param reads an element is null if that read cannot be sent to the other JVM
  private record Job(
      Class<?> holder,
      String field,
      int firstVersion,
      List<Command> log,
      List<@Nullable Read<?>> reads)
      implements Serializable {}

  private SecondJvm() {}

  /// Applies the log in a second JVM, and returns a difference from the results in this JVM, if
  /// there is one.
  ///
  /// @param notes receives the reason if the comparison is not possible
  static <M extends Machine<C, A>, C, A extends @Nullable Object> Optional<Difference> compare(
      MachineHistory<M, C, A> history,
      List<Read<M>> reads,
      Class<?> machineClass,
      Consumer<String> notes) {
    var field = fieldWith(history.subject().type(), machineClass);
    if (field.isEmpty()) {
      notes.accept("no check in a second JVM, because no static field holds the MachineType");
      return Optional.empty();
    }
    var log = new ArrayList<Command>();
    for (var entry : history.log()) {
      var bytes = Base64.getEncoder().encodeToString(entry.command().toArray());
      log.add(new Command(bytes, entry.context().time().toEpochMilli(), entry.context().version()));
    }
    var sent = new ArrayList<@Nullable Read<?>>();
    reads.forEach(read -> sent.add(isSerializable(read) ? read : null));
    var job =
        new Job(
            field.get().getDeclaringClass(),
            field.get().getName(),
            history.subject().firstVersion(),
            log,
            sent);
    try {
      var here = run(history.subject().type(), job);
      return runInChild(job).stream()
          .flatMap(there -> firstDifference(here, there).stream())
          .findFirst();
    } catch (IOException | ClassNotFoundException e) {
      notes.accept("no check in a second JVM: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static Optional<Difference> firstDifference(List<Result> here, List<Result> there) {
    for (int i = 0; i < here.size(); i++) {
      var own = here.get(i);
      if (!own.equals(there.get(i))) {
        return Optional.of(new Difference(own.position, own.read, own.text, there.get(i).text));
      }
    }
    return Optional.empty();
  }

  /// Finds the static field that holds the machine's type. It searches the machine's class, and the
  /// classes on the call stack.
  private static Optional<Field> fieldWith(MachineType<?, ?, ?> type, Class<?> machineClass) {
    var classes = new ArrayList<Class<?>>(List.of(machineClass, machineClass.getNestHost()));
    StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .forEach(frame -> classes.add(frame.getDeclaringClass()));
    return classes.stream()
        .flatMap(each -> Stream.of(each.getDeclaredFields()))
        .filter(each -> Modifier.isStatic(each.getModifiers()))
        .filter(each -> each.getType().equals(MachineType.class))
        .filter(each -> type.equals(Values.valueOf(each, null)))
        .findFirst();
  }

  private static boolean isSerializable(Object value) {
    try (var out = new ObjectOutputStream(OutputStream.nullOutputStream())) {
      out.writeObject(value);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @SuppressWarnings("unchecked")
  private static List<List<Result>> runInChild(Job job) throws IOException, ClassNotFoundException {
    var file = Files.createTempFile("quorate-simulation-", ".log");
    var output = Files.createTempFile("quorate-simulation-", ".txt");
    var agent = Files.createTempFile("quorate-simulation-", ".jar");
    try {
      ShiftedClock.writeAgent(agent);
      write(file, job);
      var child =
          new ProcessBuilder(command(file, agent))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      child.environment().put("CLASSPATH", System.getProperty("java.class.path"));
      var process = child.start();
      process.onExit().completeOnTimeout(process, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
      if (process.destroyForcibly().onExit().join().exitValue() != 0) {
        throw new IOException("it has failed\n" + new String(Files.readAllBytes(output), UTF_8));
      }
      return (List<List<Result>>) read(file);
    } finally {
      Files.delete(file);
      Files.delete(output);
      Files.delete(agent);
    }
  }

  /// The command that starts the second JVM. Its initial time zone is far from that of this JVM,
  /// because a machine may keep the initial zone in a constant.
  private static List<String> command(Path file, Path agent) {
    boolean isEast = TimeZone.getDefault().getRawOffset() > 0;
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-javaagent:" + agent,
        "-Duser.timezone=" + (isEast ? "GMT-11:30" : "GMT+13:45"),
        "-Duser.language=" + (Locale.getDefault().getLanguage().equals("tr") ? "en" : "tr"),
        "-Dfile.encoding=ISO-8859-1",
        SecondJvm.class.getName(),
        file.toString());
  }

  /// The entry point of the Java agent, which installs the [ShiftedClock].
  public static void premain(@Nullable String options, Instrumentation jvm)
      throws UnmodifiableClassException {
    ShiftedClock.install(jvm);
  }

  /// The entry point of the second JVM. It reads a job from a file, runs it, and overwrites the
  /// file with the results.
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    var file = Path.of(arguments[0]);
    var job = (Job) read(file);
    ShiftedClock.setTo(Instant.ofEpochMilli(job.log.getFirst().millis).minus(FAR));
    var type =
        (MachineType<?, ?, ?>)
            requireNonNull(Values.valueOf(job.holder.getDeclaredField(job.field), null));
    var early = run(type, job);
    ShiftedClock.setTo(Instant.ofEpochMilli(job.log.getLast().millis).plus(FAR));
    TimeZone.setDefault(TimeZone.getTimeZone("America/St_Johns"));
    write(file, List.of(early, run(type, job)));
    System.exit(0); // exits explicitly, because the machine's libraries may have started threads
  }

  @SuppressWarnings("unchecked")
  private static <M extends Machine<C, A>, C, A extends @Nullable Object> List<Result> run(
      MachineType<M, C, A> type, Job job) {
    var results = new ArrayList<Result>();
    try (var reference = new Reference<>(type, job.firstVersion)) {
      var values = new Values(reference.machine().getClass());
      for (int position = 1; position <= job.log.size(); position++) {
        var command = job.log.get(position - 1);
        var context =
            new Machine.Context(position, Instant.ofEpochMilli(command.millis), command.version);
        var entry = new LogEntry(Bytes.of(Base64.getDecoder().decode(command.base64)), context);
        var answer = MachineUnderTest.resultOf(() -> reference.apply(entry), values::describe);
        results.add(new Result(position, Observation.ANSWER, answer));
        for (int number = 0; number < job.reads.size() && position % READ_EVERY == 0; number++) {
          var read = (Read<M>) job.reads.get(number);
          if (read != null) {
            var text =
                MachineUnderTest.resultOf(() -> read.from(reference.machine()), values::describe);
            results.add(new Result(position, number, text));
          }
        }
      }
    }
    return results;
  }

  private static void write(Path file, Object value) throws IOException {
    try (var out = new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.writeObject(value);
    }
  }

  private static Object read(Path file) throws IOException, ClassNotFoundException {
    try (var in = new ObjectInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      return in.readObject();
    }
  }
}
