package io.quorate.server.config;

import io.quorate.server.config.ConfigFile.Form;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads settings like etcd: flags (`--name value`, `--name=value`, `-name value`), environment
/// variables (`QUORATE_NAME`, then `ETCD_NAME`; etcd-F1), and a file.
///
/// Unlike in etcd, flags and variables override the file. Unknown flags and keys are errors,
/// unknown variables cause a warning.
final class Flags {
  /// A flag of this server.
  ///
  /// @param value placeholder for the value in the help
  record Flag(String name, String value, String fallback, String help) {
    /// Whether the value is a duration. In a file it may be a number of nanoseconds (etcd-F2).
    boolean isDuration() {
      return value.equals("DURATION");
    }

    /// Whether the value is a comma-separated list, which may be a YAML list in a file.
    boolean isList() {
      return value.equals("URLS") || value.endsWith(",…");
    }

    /// Whether the value is true or false. On the command line, the flag alone means true.
    boolean isBoolean() {
      return value.equals("true|false");
    }

    /// Whether the value is a number, which has several notations in YAML.
    boolean isNumber() {
      return Set.of("BYTES", "MS", "N", "PPM", "SECONDS", "TIME|N", "YEARS").contains(value);
    }
  }

  /// Variables with the prefix of flags that are not flags. Variables of the launcher, the other
  /// commands and etcd's images.
  private static final Set<String> NO_FLAGS =
      Set.of("QUORATE_JAVA_OPTS", "QUORATE_ENDPOINTS", "QUORATE_GROUP", "ETCD_VERSION");

  private static final String NANOSECONDS = "ns";
  private static final String CONFIG_FILE = "config-file";
  private static final String OURS = "QUORATE_";
  private static final String ETCDS = "ETCD_";

  /// Defaults for packages and images, which all other settings override.
  private static final String DEFAULTS = OURS + "DEFAULT_";

  private static final char UNDECODED = '\ufffd';

  /// A value from one of the sources.
  ///
  /// @param origin ` (SOURCE)` for messages; empty for the command line
  private record Given(String text, String origin) {}

  private static final Set<String> YES = Set.of("true", "t", "yes", "y", "on", "1");
  private static final Set<String> NO = Set.of("false", "f", "no", "n", "off", "0");

  /// Values that programs write for nothing, but that are names of files.
  private static final Set<String> MEANT_AS_NOTHING =
      Set.of("none", "null", "nil", "undefined", "~");

  /// Large numbers as printed by Go and Helm: 1.048576e+06.
  private static final Pattern FROM_GO = Pattern.compile("[-+]?\\d(\\.\\d+)?[eE]\\+\\d{1,2}");

  private static final Pattern BINARY_SIZE =
      Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?)\\s*([KMGTkmgt])[iI][bB]?");
  private static final Pattern SIZE = Pattern.compile("[0-9.]+\\s*[KMGTkmgt][iI]?[bB]?");
  private static final String UNITS = "KMGT";
  private static final String SIZES =
      "; write sizes like 8GiB (8589934592 bytes); 8GB is ambiguous";

  /// A positive duration below 100 ms.
  private static final Pattern SMALL_NUMBER = Pattern.compile("[1-9]\\d{0,7}" + NANOSECONDS);

  private final Map<String, Flag> known = new LinkedHashMap<>();
  private final Map<String, Given> given = new TreeMap<>();
  private final Map<String, Given> defaults = new TreeMap<>();

  /// The values of the flags that only etcd uses, from all sources.
  private final Map<String, List<String>> unused = new TreeMap<>();

  private final List<String> warnings = new ArrayList<>();

  Flags(List<Flag> flags) {
    flags.forEach(flag -> known.put(flag.name, flag));
  }

  /// Warnings about settings without effect, one sentence each.
  List<String> warnings() {
    return warnings;
  }

  /// Reads all sources, in this order of precedence: flags, `QUORATE_NAME`, `ETCD_NAME`, the file,
  /// `QUORATE_DEFAULT_NAME`.
  ///
  /// @throws UsageException if a setting is not valid; names the setting and its source
  void read(List<String> arguments, Map<String, String> environment) {
    for (int i = 0; i < arguments.size(); i++) {
      i += readOne(arguments, i);
    }
    for (var flag : known.values()) {
      fromEnvironment(flag, environment);
      var variable = DEFAULTS + suffix(flag);
      var value = environment.getOrDefault(variable, "");
      if (!value.isEmpty()) {
        defaults.put(flag.name, variable(variable, value));
      }
    }
    new TreeMap<>(environment).forEach(this::otherVariable);
    if (known.containsKey(CONFIG_FILE) && !text(CONFIG_FILE).isEmpty()) {
      var file = text(CONFIG_FILE);
      var settings = ConfigFile.read(file);
      if (settings.isEmpty()) {
        warnings.add(
            "--config-file: %s contains no settings; check that it was written completely"
                .formatted(file));
      }
      settings.forEach(setting -> fromFile(file, setting));
    }
  }

  // Command line

  /// @return the number of further arguments that it uses
  private int readOne(List<String> arguments, int at) {
    var argument = arguments.get(at);
    if (!argument.matches("(?s)--?[^-=].*")) {
      throw new UsageException(
          "\"%s\" is not a valid flag: flags are written --name value or --name=value"
              .formatted(argument));
    }
    var text = argument.substring(argument.startsWith("--") ? 2 : 1);
    int equals = text.indexOf('=');
    var name = equals < 0 ? text : text.substring(0, equals);
    var flag = flagOrNull(name);
    boolean isSwitch =
        flag == null ? EtcdFlags.isSwitch(name) : flag.isBoolean() && !isValue(arguments, at + 1);
    if (flag == null && !EtcdFlags.isKnown(name)) {
      throw new UsageException(
          "flag provided but not defined: -%s%s; see quorate server --help"
              .formatted(name, Nearest.hint(name, known.keySet())));
    }
    String value;
    int further = 0;
    if (equals >= 0) {
      value = text.substring(equals + 1);
    } else if (isSwitch) {
      value = "true";
    } else if (at + 1 < arguments.size()) {
      value = arguments.get(at + 1);
      further = 1;
    } else {
      throw new UsageException(
          "flag needs an argument: --%s %s".formatted(name, flag == null ? "VALUE" : flag.value));
    }
    if (flag != null) {
      given.put(flag.name, new Given(bare(value), ""));
    } else {
      withoutUse(name, bare(value), "--%s is an etcd flag".formatted(name), "");
    }
    return further;
  }

  private static boolean isValue(List<String> arguments, int at) {
    return at < arguments.size() && !arguments.get(at).startsWith("-");
  }

  /// The flag with this name, or with its former experimental name in etcd.
  private @Nullable Flag flagOrNull(String name) {
    return known.get(EtcdFlags.withoutExperimentalPrefix(name));
  }

  /// Handles a flag that only etcd uses.
  ///
  /// @param what subject and verb of the message
  private void withoutUse(String name, String value, String what, String origin) {
    EtcdFlags.unsupported(name, value)
        .ifPresent(lacking -> {
          throw new UsageException(
              "--%s%s requests a feature that is not supported yet: %s"
                  .formatted(name, origin, lacking));
        });
    unused.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    warnings.add(
        "%s that has no effect here%s"
            .formatted(what, EtcdFlags.instead(name).map(": "::concat).orElse("")));
  }

  // Environment

  private static String suffix(Flag flag) {
    return flag.name.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  private static Given variable(String name, String value) {
    if (value.indexOf(UNDECODED) >= 0) {
      throw new UsageException("%s is not written in UTF-8: \"%s\"".formatted(name, value));
    }
    return new Given(bare(value), " (set by %s)".formatted(name));
  }

  /// Removes quotes around a value, which `docker run --env-file` and YAML argument lists retain,
  /// and surrounding white space, such as Windows line ends.
  private static String bare(String value) {
    var text = value.strip();
    boolean isQuoted =
        text.length() > 1
            && (text.startsWith("\"") || text.startsWith("'"))
            && text.indexOf(text.charAt(0), 1) == text.length() - 1;
    return isQuoted ? text.substring(1, text.length() - 1) : text;
  }

  private void fromEnvironment(Flag flag, Map<String, String> environment) {
    var suffix = suffix(flag);
    for (var variable : List.of(OURS + suffix, ETCDS + suffix, ETCDS + "EXPERIMENTAL_" + suffix)) {
      var value = environment.get(variable);
      if (value == null || value.isEmpty()) {
        continue;
      }
      if (given.containsKey(flag.name)) {
        throw new UsageException(
            "--%s and %s are both set: remove one of them".formatted(flag.name, variable));
      }
      given.put(flag.name, variable(variable, value));
      return;
    }
  }

  /// Warns of a variable that is not a known flag.
  private void otherVariable(String variable, String value) {
    boolean ours = variable.startsWith(OURS);
    if (value.isEmpty() || !(ours || variable.startsWith(ETCDS)) || NO_FLAGS.contains(variable)) {
      return;
    }
    var prefix = variable.startsWith(DEFAULTS) ? DEFAULTS : ours ? OURS : ETCDS;
    var name = variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    if (known.containsKey(name) || (!ours && flagOrNull(name) != null)) {
      return;
    }
    if (!ours && EtcdFlags.isKnown(name)) {
      withoutUse(
          name,
          bare(value),
          "%s is an etcd variable".formatted(variable),
          " (set by %s)".formatted(variable));
    } else {
      warnings.add(
          "%s has no effect: unknown flag --%s%s"
              .formatted(variable, name, Nearest.hint(name, known.keySet())));
    }
  }

  // File

  private void fromFile(String file, ConfigFile.Setting setting) {
    var place = "%s, line %s".formatted(file, setting.line());
    var flag = flagOrNull(EtcdFlags.flagOfKey(setting.key()));
    if (flag == null) {
      keyOfEtcds(setting, place);
    } else if (flag.name.equals(CONFIG_FILE)) {
      throw new UsageException(place + ": a configuration file cannot include another one");
    } else if (setting.form() == Form.LIST && !flag.isList()) {
      throw new UsageException(
          "%s: \"%s\" takes one value, not a list".formatted(place, setting.key()));
    } else if (setting.form() != Form.NOTHING) {
      given.putIfAbsent(flag.name, new Given(text(flag, setting), " (%s)".formatted(place)));
    }
  }

  private static String text(Flag flag, ConfigFile.Setting setting) {
    if (flag.isDuration() && setting.form() == Form.NUMBER) {
      return setting.number() + NANOSECONDS;
    }
    return flag.isNumber() ? setting.number() : bare(setting.text());
  }

  private void keyOfEtcds(ConfigFile.Setting setting, String place) {
    var key = setting.key();
    if (!EtcdFlags.isKnownKey(key)) {
      throw new UsageException("%s: unknown key \"%s\"%s".formatted(place, key, hintForKey(key)));
    }
    if (setting.form() == Form.NOTHING) {
      return;
    }
    if (key.contains(".")) {
      EtcdFlags.unsupported(key, setting.text())
          .ifPresent(lacking -> {
            throw new UsageException(
                "%s: \"%s\" requests a feature that is not supported yet: %s"
                    .formatted(place, key, lacking));
          });
    } else {
      withoutUse(
          key,
          bare(setting.text()),
          "%s: \"%s\" is an etcd key".formatted(place, key),
          " (%s)".formatted(place));
    }
  }

  private String hintForKey(String key) {
    int dot = key.indexOf('.');
    if (dot >= 0) {
      return Nearest.hint(key.substring(dot + 1), EtcdFlags.keysOf(key.substring(0, dot)));
    }
    var names = new ArrayList<>(known.keySet());
    names.addAll(EtcdFlags.names());
    return Nearest.hint(key, names);
  }

  // Values

  void warn(String sentence) {
    warnings.add(sentence);
  }

  /// Whether a flag has another value than its default.
  boolean isChanged(String name) {
    return !text(name).equals(flag(name).fallback);
  }

  /// The values of a flag that only etcd uses.
  List<String> unused(String name) {
    return unused.getOrDefault(name, List.of());
  }

  boolean isGiven(String name) {
    return given.containsKey(name);
  }

  String text(String name) {
    var value = givenOrDefault(name);
    return value == null ? flag(name).fallback : value.text;
  }

  private @Nullable Given givenOrDefault(String name) {
    var value = given.get(name);
    return value == null ? defaults.get(name) : value;
  }

  private Flag flag(String name) {
    var flag = known.get(name);
    if (flag == null) {
      throw new IllegalArgumentException("unknown flag: " + name);
    }
    return flag;
  }

  /// Parses a value with a function of the flag's name and text.
  ///
  /// @throws UsageException of that function, with the source of the value added
  <T> T as(String name, BiFunction<String, String, T> parser) {
    try {
      return parser.apply(name, text(name));
    } catch (UsageException e) {
      var value = givenOrDefault(name);
      throw new UsageException(e.getMessage() + (value == null ? "" : value.origin));
    }
  }

  /// A whole number within bounds.
  long number(String name, long least, long most) {
    return as(
        name,
        (flag, text) -> {
          Long value = parse(text);
          if (value == null || value < least || value > most) {
            throw new UsageException(
                "--%s must be a whole number from %s to %s, not \"%s\"%s"
                    .formatted(flag, least, most, text, hint(flag(flag), text.strip())));
          }
          return value;
        });
  }

  private static @Nullable Long parse(String text) {
    var digits = text.strip();
    try {
      return Long.valueOf(
          FROM_GO.matcher(digits).matches() ? WholeNumber.parse(digits).orElse(digits) : digits);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /// How to write a value that has a unit.
  private static String hint(Flag flag, String text) {
    if (flag.value.equals("BYTES")) {
      return SIZE.matcher(text).matches() ? SIZES : "";
    }
    if (flag.value.equals("MS")) {
      try {
        var time = GoDuration.parse(text);
        return time.isZero() ? "" : "; write milliseconds without a unit: " + time.toMillis();
      } catch (IllegalArgumentException e) {
        return "";
      }
    }
    return "";
  }

  /// A number of bytes, also written like `8GiB`. `8GB` is refused because programs disagree about
  /// its meaning.
  long bytes(String name, long least, long most) {
    var size = BINARY_SIZE.matcher(text(name).strip());
    if (size.matches()) {
      int power = 1 + UNITS.indexOf(size.group(2).toUpperCase(Locale.ROOT));
      var bytes = new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1024).pow(power));
      if (bytes.compareTo(BigDecimal.valueOf(least)) >= 0
          && bytes.compareTo(BigDecimal.valueOf(most)) <= 0) {
        return bytes.longValue();
      }
      return as(
          name,
          (flag, text) -> {
            throw new UsageException(
                "--%s must be from %s to %s, not \"%s\""
                    .formatted(flag, inUnits(least), inUnits(most), text));
          });
    }
    return number(name, least, most);
  }

  /// A number of bytes in the largest unit that divides it, such as 32MiB.
  private static String inUnits(long bytes) {
    long rest = bytes;
    int power = 0;
    while (power < UNITS.length() && rest != 0 && rest % 1024 == 0) {
      rest /= 1024;
      power++;
    }
    return power == 0 ? String.valueOf(bytes) : "%s%siB".formatted(rest, UNITS.charAt(power - 1));
  }

  boolean isTrue(String name) {
    return as(
        name,
        (flag, text) -> {
          var word = text.strip().toLowerCase(Locale.ROOT);
          if (!YES.contains(word) && !NO.contains(word)) {
            throw new UsageException(
                "--%s must be true or false, not \"%s\"".formatted(flag, text));
          }
          return YES.contains(word);
        });
  }

  /// A duration in Go's notation.
  Duration duration(String name, Duration least) {
    return duration(name, least, Duration.ZERO);
  }

  /// @param zero the value for 0, which is valid even if it is below the minimum
  Duration duration(String name, Duration least, Duration zero) {
    return as(
        name,
        (flag, text) -> {
          requireNoSmallNumber(text);
          try {
            var value = GoDuration.parse(text.strip());
            if (value.isZero() && !zero.isZero()) {
              return zero;
            }
            if (value.compareTo(least) >= 0) {
              return value;
            }
          } catch (IllegalArgumentException e) {
            // Reported below.
          }
          throw new UsageException(
              "--%s must be a duration of at least %sms, such as 90s or 1h30m, not \"%s\""
                  .formatted(flag, least.toMillis(), text));
        });
  }

  /// Refuses numbers like 7200, which are probably meant as seconds but would be nanoseconds
  /// (etcd-F2).
  private static void requireNoSmallNumber(String text) {
    if (SMALL_NUMBER.matcher(text).matches()) {
      var number = text.substring(0, text.length() - NANOSECONDS.length());
      throw new UsageException(
          "%s would be %s nanoseconds: write %ss for seconds, or %sms for milliseconds"
              .formatted(number, number, number, number));
    }
  }

  /// The elements of a comma-separated list. Blank elements are left out.
  List<String> list(String name) {
    return Arrays.stream(text(name).split(",", -1))
        .map(String::strip)
        .filter(element -> !element.isEmpty())
        .toList();
  }

  /// The path of a file; empty if none is set.
  Optional<Path> file(String name) {
    return as(
        name,
        (flag, text) -> {
          if (EtcdFlags.requestsNothing(text)) {
            return Optional.empty();
          }
          if (MEANT_AS_NOTHING.contains(text.toLowerCase(Locale.ROOT))) {
            throw new UsageException(
                "--%s names the file \"%s\": remove the setting if none is meant"
                    .formatted(flag, text));
          }
          try {
            return Optional.of(FilePath.parse(text));
          } catch (UsageException e) {
            throw new UsageException("--%s: %s".formatted(flag, e.getMessage()));
          }
        });
  }

  /// One of several words. Case does not matter.
  String oneOf(String name, List<String> choices) {
    return as(
        name,
        (flag, text) -> {
          var word = text.strip().toLowerCase(Locale.ROOT);
          if (!choices.contains(word)) {
            throw new UsageException(
                "--%s must be one of %s, not \"%s\""
                    .formatted(flag, String.join(", ", choices), text));
          }
          return word;
        });
  }

  /// The help text of all flags.
  static String help(List<Flag> flags) {
    var text = new StringBuilder();
    for (var flag : flags) {
      text.append("  --%s %s%n".formatted(flag.name, flag.value));
      text.append("        %s".formatted(flag.help));
      if (!flag.fallback.isEmpty()) {
        text.append(" (default %s)".formatted(flag.fallback));
      }
      text.append(System.lineSeparator());
    }
    return text.toString();
  }
}
