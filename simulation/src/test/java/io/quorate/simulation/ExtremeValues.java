package io.quorate.simulation;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Values at which arithmetic overflows, or at which a limit applies.
final class ExtremeValues {
  /// Includes the largest seconds and milliseconds that fit into nanoseconds, and the largest TTL.
  private static final List<Long> BOUNDS =
      List.of(
          0L,
          1L,
          -1L,
          128L,
          129L,
          (1L << 31) - 1,
          1L << 31,
          (1L << 32) - 1,
          1L << 32,
          9_000_000_000L,
          Long.MAX_VALUE / 1_000_000_000,
          Long.MAX_VALUE / 1_000_000,
          1L << 62,
          Long.MIN_VALUE,
          Long.MIN_VALUE + 1,
          Long.MAX_VALUE - 129,
          Long.MAX_VALUE);

  /// Also has the numbers from which a window of a usual size ends at the largest number.
  static final List<Long> NUMBERS =
      Stream.concat(
              BOUNDS.stream(),
              IntStream.rangeClosed(0, 8).mapToObj(bits -> Long.MAX_VALUE - (1L << bits)))
          .toList();

  private static final List<Long> IDS = List.of(0L, -1L, (1L << 32) - 1, Long.MAX_VALUE);

  /// For enums and booleans.
  static final List<Long> CHOICES = List.of(0L, 1L, 2L, 3L, 4L, 5L, -1L, 1L << 31, Long.MIN_VALUE);

  /// For the elements of a list, and for the depth of nested messages.
  static final List<Integer> COUNTS = List.of(0, 2, 127, 128, 129, 1_001, 20_000);

  /// The last ones are just below and above the largest command.
  static final List<ByteString> BYTES =
      List.of(
          filled(0, 0),
          filled(1, 0),
          filled(1, 0xff),
          filled(513, 0xff),
          filled(1 << 16, 0),
          filled((1 << 20) - 200, 'x'),
          filled(1 << 20, 0xff));

  private static final Pattern NUMBER = Pattern.compile("\\b\\p{XDigit}+\\b");

  private ExtremeValues() {}

  private static ByteString filled(int length, int with) {
    var bytes = new byte[length];
    Arrays.fill(bytes, (byte) with);
    return ByteString.copyFrom(bytes);
  }

  /// Changes that make a text like the example extreme, as a whole or in one of its numbers.
  static List<UnaryOperator<String>> changesOf(String example) {
    var changes = new ArrayList<UnaryOperator<String>>();
    for (var whole : List.of("", "%s/-", "9".repeat(63), "x".repeat(8_000))) {
      changes.add(text -> whole);
    }
    var places = NUMBER.matcher(example).results().toList();
    for (var found : places) {
      // The parts of ids are hexadecimal, and hyphens separate them.
      boolean isId =
          example.startsWith("-", found.start() - 1) || example.startsWith("-", found.end());
      for (long number : isId ? IDS : NUMBERS) {
        var digits = isId ? Long.toHexString(number) : Long.toString(number);
        changes.add(text -> withNumber(text, places.indexOf(found), digits));
      }
    }
    return changes;
  }

  private static String withNumber(String text, int place, String digits) {
    var found = NUMBER.matcher(text).results().toList().get(place);
    return text.substring(0, found.start()) + digits + text.substring(found.end());
  }
}
