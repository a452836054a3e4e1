package io.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.testing.MachineSimulation.Upgrade;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.EnumMap;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Correct state machines that must pass the simulation, and faulty ones with what their failure
/// reports must name. Each is a static field, so that a second JVM finds it.
@Tag("slow")
@Tag("variants")
@SuppressWarnings({
  "FutureReturnValueIgnored",
  "JavaUtilDate",
  "JavaTimeDefaultTimeZone",
  "StringCaseLocaleUsage",
  "DefaultLocale",
  "DefaultCharset",
  "JdkObsolete"
})
class MachineTableTest {
  @Retention(RetentionPolicy.RUNTIME)
  @interface Cause {
    String value();
  }

  /// A machine that saves only its total and its deadline in a snapshot. Its other fields are lost,
  /// which does harm only if a result uses them.
  static class Till implements Machine<Long, Object> {
    final Function<Till, Object> answer;
    final Function<Till, Object> read;
    String report = "";
    long total;
    long deadline;
    long fees;
    Instant now = Instant.EPOCH;

    Till(Function<Till, Object> answer, Function<Till, Object> read) {
      this.answer = answer;
      this.read = read;
    }

    @Override
    public Object apply(Long cents, Context context) {
      total += cents;
      report = "";
      now = context.time();
      return answer.apply(this);
    }

    /// Returns whether the current period has ended at the given time, and if so begins a new one.
    boolean expires(long millis, Duration period) {
      boolean hasEnded = millis >= deadline;
      deadline = hasEnded ? now.plus(period).toEpochMilli() : deadline;
      return hasEnded;
    }

    String report() {
      report = report.isEmpty() ? "total " + total : report;
      return report;
    }

    /// Returns numbers that are the same in all copies of the machine, in an order that differs
    /// between the copies.
    List<Long> shuffled() {
      var numbers = new ArrayList<>(LongStream.range(total, total + 9).boxed().toList());
      Collections.shuffle(numbers);
      return numbers;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(total);
      out.writeLong(deadline);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      total = in.readLong();
      deadline = in.readLong();
    }
  }

  record Receipt(long total, Object detail) {}

  /// A result type that has no `equals`, and refers to itself.
  static final class Ring {
    final long value;
    final Ring next = this;

    Ring(long value) {
      this.value = value;
    }
  }

  /// A result type that caches its printed text in a field, which `equals` ignores.
  static final class Amount {
    final long cents;
    private String text = "";

    Amount(long cents) {
      this.cents = cents;
    }

    Amount printed() {
      text = text.isEmpty() ? cents + " cents" : text;
      return this;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Amount amount && amount.cents == cents;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(cents);
    }
  }

  /// A result type whose `equals` ignores the balance.
  static final class Account {
    final long balance;

    Account(long balance) {
      this.balance = balance;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Account;
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  enum Side {
    BUY;

    @Override
    public String toString() {
      return "side " + hashCode();
    }
  }

  private static final AtomicLong IDS = new AtomicLong();
  private static final Duration HOLD = Duration.ofMinutes(15);

  private static MachineType<Till, Long, Object> of(Supplier<Till> factory) {
    return MachineType.of("till", factory, Codec.LONG);
  }

  private static MachineType<Till, Long, Object> answering(Function<Till, Object> answer) {
    return of(() -> new Till(answer, Till::report));
  }

  private static MachineType<Till, Long, Object> reading(Function<Till, Object> read) {
    return of(() -> new Till(till -> till.total, read));
  }

  private static Struct struct(List<Long> numbers) {
    var struct = Struct.newBuilder();
    numbers.forEach(each ->
        struct.putFields("n" + each, Value.newBuilder().setNumberValue((double) each).build()));
    return struct.build();
  }

  private static Map<Long, Long> hashed(List<Long> numbers) {
    var map = new HashMap<Long, Long>(1 + (int) (numbers.getFirst() % 64));
    numbers.forEach(each -> map.put(each * 16, each));
    return map;
  }

  private static long checked(long total) {
    assertThat(total).as("the limit").isLessThan(1_000);
    return total;
  }

  static final MachineType<?, ?, ?> PROTOBUF = answering(till -> struct(till.shuffled()));
  static final MachineType<?, ?, ?> DATE =
      answering(till -> new Receipt(till.total, Date.from(till.now)));
  static final MachineType<?, ?, ?> TIMESTAMP =
      answering(till -> new Timestamp(till.now.toEpochMilli()));
  static final MachineType<?, ?, ?> CALENDAR =
      answering(till -> GregorianCalendar.from(till.now.atZone(ZoneOffset.UTC)));
  static final MachineType<?, ?, ?> NAMED_ZONE =
      answering(till -> till.now.atZone(ZoneId.of("Europe/Berlin")));
  static final MachineType<?, ?, ?> DURATION =
      answering(till -> Duration.between(Instant.EPOCH, till.now));
  static final MachineType<?, ?, ?> ENUM = answering(till -> Side.BUY);
  static final MachineType<?, ?, ?> ENUM_MAP =
      answering(till -> new EnumMap<>(Map.of(DayOfWeek.MONDAY, till.total)));
  static final MachineType<?, ?, ?> BUFFER =
      answering(till ->
          ByteBuffer.allocate(200)
              .position(till.shuffled().indexOf(till.total))
              .slice()
              .putLong(till.total)
              .flip());
  static final MachineType<?, ?, ?> BYTES = answering(till -> till.report().getBytes(UTF_8));
  static final MachineType<?, ?, ?> HASH_SET =
      answering(till -> new HashSet<>(hashed(till.shuffled()).keySet()));
  static final MachineType<?, ?, ?> HASH_MAP = answering(till -> hashed(till.shuffled()));
  static final MachineType<?, ?, ?> VALUES_OF_A_MAP =
      answering(till -> hashed(till.shuffled()).values());
  static final MachineType<?, ?, ?> IMMUTABLE_SET = answering(till -> Set.copyOf(till.shuffled()));
  static final MachineType<?, ?, ?> PRIORITY_QUEUE =
      answering(till -> new PriorityQueue<>(till.shuffled()));
  static final MachineType<?, ?, ?> OPTIONAL =
      answering(till -> Optional.of(new BigDecimal(till.total).movePointLeft(2)));
  static final MachineType<?, ?, ?> ATOMICS =
      answering(till -> new AtomicReference<>(new AtomicLong(till.total)));
  static final MachineType<?, ?, ?> BITS_AND_IDS =
      answering(till -> List.of(BitSet.valueOf(new long[] {till.total}), new UUID(1, till.total)));
  static final MachineType<?, ?, ?> CYCLE = answering(till -> new Ring(till.total));
  static final MachineType<?, ?, ?> REMEMBERED_TEXT =
      answering(
          till -> till.fees++ % 2 == 0 ? new Amount(till.total).printed() : new Amount(till.total));
  static final MachineType<?, ?, ?> MEASURES_ITSELF =
      answering(till -> (till.fees = System.nanoTime() + System.currentTimeMillis()) == 0);
  static final MachineType<?, ?, ?> EXPIRES_BY_CONTEXT =
      answering(till -> till.expires(till.now.toEpochMilli(), HOLD));

  @Cause("another clock")
  static final MachineType<?, ?, ?> DEADLINE_BY_MILLIS =
      answering(till -> till.expires(System.currentTimeMillis(), HOLD));

  @Cause("do not keep the field Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_BESIDE_A_CACHE =
      answering(till -> till.report() + ++till.fees);

  @Cause("another clock")
  static final MachineType<?, ?, ?> DEADLINE_BY_INSTANT =
      answering(till -> till.now.isBefore(Instant.now()));

  @Cause("another clock")
  static final MachineType<?, ?, ?> DEADLINE_BY_DATE =
      answering(till -> Date.from(till.now).before(new Date()));

  @Cause("another clock")
  static final MachineType<?, ?, ?> THIS_YEAR = answering(till -> Year.now(ZoneOffset.UTC));

  @Cause("another clock")
  static final MachineType<?, ?, ?> THIS_YEAR_BY_CALENDAR =
      answering(till -> Calendar.getInstance().get(Calendar.YEAR));

  @Cause("time zone")
  static final MachineType<?, ?, ?> DEFAULT_ZONE =
      answering(till -> LocalDate.ofInstant(till.now, ZoneId.systemDefault()));

  @Cause("locale")
  static final MachineType<?, ?, ?> DEFAULT_LOCALE = answering(till -> "title".toUpperCase());

  @Cause("charset")
  static final MachineType<?, ?, ?> DEFAULT_CHARSET = answering(till -> "€".getBytes());

  @Cause("Two new machines differ")
  static final MachineType<?, ?, ?> RANDOM = answering(till -> UUID.randomUUID());

  @Cause("Two new machines differ")
  static final MachineType<?, ?, ?> STATIC_FIELD = answering(till -> IDS.incrementAndGet());

  @Cause("Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_AFTER_MINUTES =
      answering(till -> till.expires(till.now.toEpochMilli(), HOLD) ? ++till.fees : 0);

  @Cause("Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_AFTER_DAYS =
      answering(
          till -> till.expires(till.now.toEpochMilli(), Duration.ofDays(7)) ? ++till.fees : 0);

  @Cause("Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_IN_A_BUFFER =
      answering(till -> ByteBuffer.allocate(8).putLong(0, ++till.fees));

  @Cause("Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_IN_PROTOBUF =
      answering(till -> struct(List.of(++till.fees)));

  @Cause("Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_MILLIS_OF_A_DATE =
      answering(till -> new Date(++till.fees));

  @Cause("Till.fees")
  static final MachineType<?, ?, ?> UNSAVED_BEHIND_EQUALS =
      answering(till -> new Account(++till.fees));

  @Cause("Two new machines differ")
  static final MachineType<?, ?, ?> ORDER_OF_A_LINKED_SET =
      answering(till -> new LinkedHashSet<>(till.shuffled()));

  @Cause("Two new machines differ")
  static final MachineType<?, ?, ?> ORDER_OF_A_QUEUE =
      answering(till -> new ArrayDeque<>(till.shuffled()));

  @Cause("Read 1 changes the field Till.total")
  static final MachineType<?, ?, ?> READ_THAT_WRITES = reading(till -> till.total++);

  @Cause("ArithmeticException")
  static final MachineType<?, ?, ?> READ_THAT_THROWS = reading(till -> 1 / (till.total % 7));

  @Cause("the limit")
  static final MachineType<?, ?, ?> READ_THAT_ASSERTS = reading(till -> checked(till.total));

  @Cause("cannot compare")
  static final MachineType<?, ?, ?> STREAM = answering(till -> Stream.of(till.total));

  @Cause("a java.util.concurrent.CompletableFuture")
  static final MachineType<?, ?, ?> FUTURE =
      answering(till -> CompletableFuture.completedFuture(till.total));

  @Cause("a function")
  static final MachineType<?, ?, ?> FUNCTION = answering(till -> (LongSupplier) () -> till.total);

  private static Stream<Named<Field>> rows(boolean isFaulty) {
    var rows =
        Stream.of(MachineTableTest.class.getDeclaredFields())
            .filter(field -> field.getType() == MachineType.class)
            .filter(field -> field.isAnnotationPresent(Cause.class) == isFaulty)
            .map(field -> Named.of(field.getName(), field))
            .toList();
    assertThat(rows).hasSizeGreaterThanOrEqualTo(20);
    return rows.stream().limit(Boolean.getBoolean("full") ? rows.size() : 2);
  }

  static Stream<Named<Field>> right() {
    return rows(false);
  }

  static Stream<Named<Field>> faulty() {
    return rows(true);
  }

  /// @return what the run has printed
  @SuppressWarnings("unchecked")
  private static String run(Field row) throws IllegalAccessException {
    var type = (MachineType<Till, Long, Object>) row.get(null);
    var start = new Upgrade<Long>(1, random -> random.nextLong(100));
    var lines = new ByteArrayOutputStream();
    new Trial<>(
            type,
            start,
            start.commands(),
            List.of(till -> till.read.apply(till)),
            new PrintStream(lines, true, UTF_8))
        .run(1, 1);
    return lines.toString(UTF_8);
  }

  @ParameterizedTest
  @MethodSource("right")
  void rightMachinePasses(Field row) throws IllegalAccessException {
    assertThat(run(row)).contains("seed 1 passes").doesNotContain("no check");
  }

  @ParameterizedTest
  @MethodSource("faulty")
  void reportNamesTheCause(Field row) {
    assertThatThrownBy(() -> run(row), row.getName())
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(row.getAnnotation(Cause.class).value());
  }
}
