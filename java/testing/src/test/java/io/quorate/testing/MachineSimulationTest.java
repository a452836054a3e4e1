package io.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.testing.MachineSimulation.Upgrade;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each planted bug is found by the first seed, and explained.
class MachineSimulationTest {

  /// A correct state machine. Its subclasses each have one bug.
  static class Sum implements Machine<Long, Long> {
    static final MachineType<Sum, Long, Long> TYPE = type(Sum::new);

    long total;
    long count;

    @Override
    public Long apply(Long step, Context context) {
      count++;
      return total += step;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(total);
      out.writeLong(count);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      total = in.readLong();
      count = in.readLong();
    }
  }

  private static MachineType<Sum, Long, Long> type(Supplier<Sum> factory) {
    return MachineType.of("sum", factory, Codec.LONG);
  }

  private static MachineSimulation<Sum, Long, Long> simulation(MachineType<Sum, Long, Long> type) {
    return MachineSimulation.of(type)
        .commands(random -> random.nextLong(100))
        .reads(sum -> List.of(sum.total, sum.count));
  }

  private static AbstractThrowableAssert<?, ?> failureOf(MachineSimulation<?, ?, ?> simulation) {
    return assertThatThrownBy(() -> simulation.runSeeds(1))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("\"sum\" fails with seed 1", ".replay(1)")
        .satisfies(failure -> System.out.println(failure.getMessage()));
  }

  private static AbstractThrowableAssert<?, ?> failureOf(Supplier<Sum> factory) {
    return failureOf(simulation(type(factory)));
  }

  @Test
  void aRightMachinePasses() {
    var lines = new ByteArrayOutputStream();
    new Trial<>(
            Sum.TYPE,
            new Upgrade<>(1, random -> 1L),
            random -> 1L,
            List.of(sum -> sum.total),
            new PrintStream(lines, true, UTF_8))
        .run(1, 2);

    assertThat(lines.toString(UTF_8).lines())
        .hasSize(2)
        .allMatch(line -> line.matches("sum: seed . passes .*: [1-9]\\d+ commands, [1-9].*"));
  }

  static final class UnsavedField extends Sum {
    long fees;

    @Override
    public Long apply(Long step, Context context) {
      return super.apply(step - fees++ % 7, context);
    }
  }

  @Test
  void anUnsavedField() {
    failureOf(UnsavedField::new)
        .hasMessageContainingAll(
            "has loaded the snapshot", "do not keep the field UnsavedField.fees", "becomes 0");
  }

  @Test
  void aCodecThatChangesCommands() {
    var lossy =
        Codec.<Long>ofFields(
            (out, step) -> out.writeByte((int) (step % 50)), in -> (long) in.readByte());

    failureOf(simulation(MachineType.of("sum", Sum::new, lossy)))
        .hasMessageContainingAll("sent command", "decoded command", "The codec");
  }

  /// A machine whose version 2 also accepts negative steps, and saves how many it has applied.
  static class WithRefunds extends Sum {
    int version;
    long refunds;

    @Override
    public void onVersion(int now) {
      version = now;
    }

    @Override
    public Long apply(Long step, Context context) {
      if (step < 0 && version < 2) {
        throw new IllegalStateException("version 1 has no refunds");
      }
      refunds += step < 0 ? 1 : 0;
      return super.apply(step, context) + refunds;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      super.save(out);
      if (version >= 2) {
        out.writeLong(refunds);
      }
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      super.load(in);
      refunds = version >= 2 ? in.readLong() : 0;
    }
  }

  static final class BlindToOldSnapshots extends WithRefunds {
    @Override
    public void load(DataInputStream in) throws IOException {
      total = in.readLong();
      count = in.readLong();
      refunds = in.readLong();
    }
  }

  private static MachineSimulation<Sum, Long, Long> upgrade(Supplier<Sum> factory) {
    return simulation(type(factory).version(2))
        .commands(random -> random.nextLong(-100, 100))
        .upgradingFrom(1, random -> random.nextLong(100));
  }

  @Test
  void anUpgradeGetsTheCommandsOfEachVersion() {
    assertThatCode(() -> upgrade(WithRefunds::new).runSeeds(1)).doesNotThrowAnyException();
    assertThatThrownBy(() -> simulation(Sum.TYPE).upgradingFrom(1, random -> 1L))
        .hasMessage("the type has version 1, so it cannot upgrade from version 1");
  }

  @Test
  void newCodeThatCannotLoadAnOldSnapshot() {
    failureOf(upgrade(BlindToOldSnapshots::new)).hasMessageContaining("load does not read exactly");
  }

  static final class WithClock extends Sum {
    @Override
    public Long apply(Long step, Context context) {
      return super.apply(LongStream.of(step).map(any -> System.currentTimeMillis()).sum(), context);
    }
  }

  @Test
  void aClock() {
    failureOf(WithClock::new)
        .hasMessageContainingAll(
            "the answer to command 1\n",
            "(MachineSimulationTest.java:",
            "reads a clock: System.currentTimeMillis");
  }

  static final class WithChance extends Sum {
    @Override
    public Long apply(Long step, Context context) {
      return super.apply(step + ThreadLocalRandom.current().nextInt(), context);
    }
  }

  @Tag("slow")
  @Test
  void aRandomNumber() {
    failureOf(WithChance::new).hasMessageContaining("draws a random number: ThreadLocalRandom");
  }

  static final class WithStatic extends Sum {
    static final AtomicLong IDS = new AtomicLong();

    @Override
    public Long apply(Long step, Context context) {
      return super.apply(IDS.incrementAndGet(), context);
    }
  }

  @Tag("slow")
  @Test
  void aStaticField() {
    failureOf(WithStatic::new).hasMessageContaining("The static field WithStatic.IDS changes");
  }

  /// A machine that depends on the iteration order of a hash set. A set that was loaded from a
  /// snapshot has a smaller table than one that was once full, and so another order.
  static final class WithHashSet extends Sum {
    final Set<Long> open = new HashSet<>();

    @Override
    public Long apply(Long step, Context context) {
      if (context.position() == 1) {
        LongStream.range(0, 100).forEach(open::add);
        open.clear();
      }
      open.add(step);
      long first = open.iterator().next();
      if (open.size() > 5) {
        open.remove(first);
      }
      return first;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      for (long each : open) {
        out.writeByte((int) each);
      }
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      for (byte each : in.readAllBytes()) {
        open.add((long) each);
      }
    }
  }

  @Test
  void theOrderOfAHashSet() {
    failureOf(WithHashSet::new)
        .hasMessageContainingAll("the order in the field WithHashSet.open", "use a TreeSet");
  }

  static final class WithIdentityHashes extends Sum {
    @Override
    public Long apply(Long step, Context context) {
      var queue = new HashSet<AtomicLong>();
      LongStream.range(0, 10).forEach(each -> queue.add(new AtomicLong(each)));
      return super.apply(queue.iterator().next().get(), context);
    }
  }

  @Tag("slow")
  @Test
  void hashCodesOfObjects() {
    failureOf(WithIdentityHashes::new).hasMessageContaining("order of a hash set or map: HashSet");
  }

  static final class WithCoin extends Sum {
    @Override
    public Long apply(Long step, Context context) {
      return super.apply(ThreadLocalRandom.current().nextLong(2), context);
    }
  }

  /// The test is repeated because two runs of a machine that tosses a coin agree by chance, up to
  /// the first difference found, in about half of the repetitions.
  @Tag("slow")
  @RepeatedTest(8)
  void chanceIsNotBlamedOnSaveOrOnARead() {
    failureOf(WithCoin::new)
        .hasMessageContainingAll("Two new machines differ", "draws a random number");
  }

  static final class WithDate extends Sum {
    static final MachineType<Sum, Long, Long> TYPE = type(WithDate::new);

    @Override
    public Long apply(Long step, Context context) {
      var date = LocalDate.ofInstant(context.time(), ZoneId.systemDefault());
      count += "harmless".getBytes(UTF_8).length;
      return super.apply(date.atStartOfDay(ZoneId.systemDefault()).toEpochSecond(), context);
    }
  }

  @Test
  void theTimeZoneOfTheJvm() {
    failureOf(simulation(WithDate.TYPE))
        .hasMessageContainingAll("a second JVM", "ZoneId.systemDefault")
        .hasMessageNotContaining("getBytes");
  }

  @Tag("slow")
  @Test
  void aReadThatWrites() {
    failureOf(simulation(Sum.TYPE).reads(sum -> sum.total++))
        .hasMessageContaining("Read 2 changes the field Sum.total");
  }

  static final class Throwing extends Sum {
    @Override
    public Long apply(Long step, Context context) {
      return super.apply(100 / (step % 10), context);
    }
  }

  @Tag("slow")
  @Test
  void anException() {
    failureOf(Throwing::new)
        .hasMessageMatching("(?s).*command \\d+ +\\d?0\n.*ordinary answer.*")
        .hasCauseInstanceOf(ArithmeticException.class);
  }

  static final class ShortSnapshot extends Sum {
    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(total);
    }
  }

  @Tag("slow")
  @Test
  void aLoadThatReadsTooMuch() {
    failureOf(ShortSnapshot::new).hasMessageContaining("load does not read exactly what save");
  }

  @Test
  void aSimulationNeedsCommands() {
    assertThatThrownBy(() -> MachineSimulation.of(Sum.TYPE).runSeeds(1))
        .hasMessageContaining("call commands(");
  }
}
