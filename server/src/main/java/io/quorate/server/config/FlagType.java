package io.quorate.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/// The values that a flag accepts.
///
/// @param placeholder stands for the value in the help
/// @param parser takes the flag's name and text, and throws [UsageException] for a wrong text
record FlagType<T>(String placeholder, Notation notation, BiFunction<String, String, T> parser) {
  /// The notations in which a flag's value may be written, besides plain text.
  enum Notation {
    TEXT,
    /// A configuration file may give the value as a YAML list.
    LIST,
    /// On the command line, the flag alone means true.
    SWITCH,
    /// A configuration file may give the value in any of YAML's notations for numbers.
    NUMBER,
    /// A configuration file may give the duration as a number of nanoseconds (etcd-F2).
    DURATION,
  }

  private static final Set<String> YES = Set.of("true", "t", "yes", "y", "on", "1");
  private static final Set<String> NO = Set.of("false", "f", "no", "n", "off", "0");

  /// Words that programs write for a missing value, but that would be taken as file names.
  private static final Set<String> MEANT_AS_NOTHING =
      Set.of("none", "null", "nil", "undefined", "~");

  static final FlagType<Boolean> SWITCH =
      new FlagType<>("true|false", Notation.SWITCH, FlagType::isTrue);

  /// The type of a flag that names a file. The value is empty if no file is set.
  static final FlagType<Optional<Path>> FILE =
      new FlagType<>("FILE", Notation.TEXT, FlagType::file);

  static final FlagType<List<Endpoint>> URLS =
      new FlagType<>("URLS", Notation.LIST, Endpoint::list);
  static final FlagType<List<Endpoint>> LISTEN_URLS = URLS.parsedBy(Endpoint::listToBind);

  /// A duration in Go's notation that is not negative.
  static final FlagType<Duration> DURATION = duration(Duration.ZERO, Duration.ZERO);

  static FlagType<String> text(String placeholder) {
    return text(placeholder, Notation.TEXT);
  }

  static FlagType<String> text(String placeholder, Notation notation) {
    return new FlagType<>(placeholder, notation, (_, text) -> text);
  }

  /// Returns the type of a flag that takes a comma-separated list. Blank elements are left out.
  static FlagType<List<String>> list(String element) {
    return text(element + ",…", Notation.LIST)
        .map(text ->
            Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList());
  }

  /// Returns the type of a flag that takes one of several words. The input may have any case, and
  /// the value is in lower case.
  static FlagType<String> oneOf(List<String> choices) {
    return new FlagType<>(
        String.join("|", choices),
        Notation.TEXT,
        (flag, text) -> {
          var word = text.strip().toLowerCase(Locale.ROOT);
          if (!choices.contains(word)) {
            throw UsageException.mustBe(flag, "one of " + String.join(", ", choices), text);
          }
          return word;
        });
  }

  static FlagType<Integer> count(int least, int most) {
    return number(least, most).map(Math::toIntExact);
  }

  /// Returns the type of a flag that takes a count or `auto`. The value is empty for `auto`.
  static FlagType<Optional<Integer>> autoOrCount(int least, int most) {
    return count(least, most)
        .parsedBy((flag, text) -> {
          try {
            return count(least, most).parse(flag, text);
          } catch (UsageException e) {
            throw UsageException.mustBe(
                flag, "auto, or a whole number from %s to %s".formatted(least, most), text);
          }
        })
        .orAuto();
  }

  static FlagType<Long> number(long least, long most) {
    return new FlagType<>(
        "N", Notation.NUMBER, (flag, text) -> Quantities.number(flag, text, least, most, ""));
  }

  static FlagType<Long> millis(long least, long most) {
    return new FlagType<>(
        "MS", Notation.NUMBER, (flag, text) -> Quantities.millis(flag, text, least, most));
  }

  static FlagType<Long> bytes(long least, long most) {
    return new FlagType<>(
        "BYTES", Notation.NUMBER, (flag, text) -> Quantities.bytes(flag, text, least, most));
  }

  /// Returns the type of a flag that takes a duration of at least `least`.
  ///
  /// @param zero the value that the input 0 stands for. That input is valid even if it is below the
  ///   minimum
  static FlagType<Duration> duration(Duration least, Duration zero) {
    return new FlagType<>(
        "DURATION",
        Notation.DURATION,
        (flag, text) -> Quantities.duration(flag, text, least, zero));
  }

  T parse(String flag, String text) {
    return parser.apply(flag, text);
  }

  <R> FlagType<R> parsedBy(BiFunction<String, String, R> other) {
    return new FlagType<>(placeholder, notation, other);
  }

  FlagType<T> shownAs(String other) {
    return new FlagType<>(other, notation, parser);
  }

  <R> FlagType<R> map(Function<T, R> conversion) {
    return parsedBy(parser.andThen(conversion));
  }

  /// Returns a type like this one that also accepts certain texts, which all stand for the given
  /// value.
  FlagType<T> or(Predicate<String> texts, T value) {
    return parsedBy((flag, text) -> texts.test(text) ? value : parse(flag, text));
  }

  /// Returns a type like this one that also accepts `auto`, for which the value is empty.
  FlagType<Optional<T>> orAuto() {
    return map(Optional::of).or(text -> text.strip().equalsIgnoreCase("auto"), Optional.empty());
  }

  private static boolean isTrue(String flag, String text) {
    var word = text.strip().toLowerCase(Locale.ROOT);
    if (!YES.contains(word) && !NO.contains(word)) {
      throw UsageException.mustBe(flag, "true or false", text);
    }
    return YES.contains(word);
  }

  private static Optional<Path> file(String flag, String text) {
    if (EtcdFlags.requestsNothing(text)) {
      return Optional.empty();
    }
    if (MEANT_AS_NOTHING.contains(text.toLowerCase(Locale.ROOT))) {
      throw new UsageException(
          "--%s names the file \"%s\": remove the setting if you do not mean a file"
              .formatted(flag, text));
    }
    return Optional.of(FilePath.parse(flag, text));
  }
}
