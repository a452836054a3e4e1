package io.quorate.server.config;

import io.quorate.server.config.ConfigFile.Form;
import io.quorate.server.config.FlagType.Notation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads settings like etcd: flags (`--name value`, `--name=value`, `-name value`), environment
/// variables (`QUORATE_NAME`, then `ETCD_NAME`; etcd-F1), and a file.
///
/// Unlike in etcd, flags and variables override the file. Unknown flags and keys are errors. An
/// unknown variable is an error if it is a misspelling or concerns TLS, and otherwise causes a
/// warning.
final class Flags {
  /// Variables that have the prefix of flags, but belong to the launcher, the other commands or
  /// etcd's container images.
  private static final Set<String> NO_FLAGS =
      Set.of(
          "QUORATE_JAVA_OPTS",
          "QUORATE_COMPILER",
          "QUORATE_ENDPOINTS",
          "QUORATE_DEFAULT_ENDPOINTS",
          "QUORATE_GROUP",
          "QUORATE_TOKEN_FILE",
          "ETCD_VERSION");

  private static final String OURS = "QUORATE_";
  private static final String ETCDS = "ETCD_";

  /// The prefix of the variables with which packages and container images set defaults. All other
  /// settings override them.
  private static final String DEFAULTS = OURS + "DEFAULT_";

  private static final Pattern ABOUT_TLS =
      Pattern.compile("\\b(ca|cacert|cert|crl|m?tls|ssl|auth|allowed)\\b");

  /// Recognizes the `ETCD_` variables that concern TLS. It is narrower than the pattern for
  /// Quorate's variables, because scripts for etcdctl often have variables such as `ETCD_CERT`.
  private static final Pattern ABOUT_ETCDS_TLS =
      Pattern.compile("\\b(trusted|crl|client-(cert-)?auth|allowed)\\b");

  private static final char UNDECODED = '\ufffd';

  /// A flag's value from one of the sources: the command line, a variable or the configuration
  /// file.
  ///
  /// @param origin ` (SOURCE)` for messages; empty for the command line
  private record Given(String text, String origin) {}

  private final Map<String, Flag<?>> known = new LinkedHashMap<>();
  private final Map<String, Given> given = new TreeMap<>();
  private final Map<String, Given> defaults = new TreeMap<>();

  /// The values of the flags that only etcd uses, from all sources.
  private final Map<String, List<String>> unused = new TreeMap<>();

  private final List<String> warnings = new ArrayList<>();

  Flags(List<Flag<?>> flags) {
    flags.forEach(flag -> known.put(flag.name(), flag));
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
        defaults.put(flag.name(), variable(variable, value));
      }
    }
    refuseMisspellings(environment);
    new TreeMap<>(environment).forEach(this::otherVariable);
    var file = get(ServerFlags.CONFIG_FILE);
    if (!file.isEmpty()) {
      var settings = ConfigFile.read(file);
      if (settings.isEmpty()) {
        warnings.add(
            "--config-file: %s contains no settings; check that it was written completely"
                .formatted(file));
      }
      settings.forEach(setting -> fromFile(file, setting));
    }
  }

  // The methods below read the command line.

  /// Reads the flag at one position of the command line.
  ///
  /// @return the number of further arguments that the flag consumes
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
        flag == null
            ? EtcdFlags.isSwitch(name)
            : flag.type().notation() == Notation.SWITCH && !isValue(arguments, at + 1);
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
          "flag needs an argument: --%s %s"
              .formatted(name, flag == null ? "VALUE" : flag.type().placeholder()));
    }
    if (flag != null) {
      given.put(flag.name(), new Given(bare(value), ""));
    } else {
      withoutUse(name, bare(value), "--%s is an etcd flag".formatted(name), "");
    }
    return further;
  }

  private static boolean isValue(List<String> arguments, int at) {
    return at < arguments.size() && !arguments.get(at).startsWith("-");
  }

  /// The flag with this name, or with its former experimental name in etcd.
  private @Nullable Flag<?> flagOrNull(String name) {
    return known.get(EtcdFlags.withoutExperimentalPrefix(name));
  }

  /// Handles a flag that only etcd uses.
  ///
  /// @param what the subject and verb with which the warning begins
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

  // The methods below read the environment variables.

  private static String suffix(Flag<?> flag) {
    return flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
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

  private void fromEnvironment(Flag<?> flag, Map<String, String> environment) {
    var suffix = suffix(flag);
    for (var variable : List.of(OURS + suffix, ETCDS + suffix, ETCDS + "EXPERIMENTAL_" + suffix)) {
      var value = environment.get(variable);
      if (value == null || value.isEmpty()) {
        continue;
      }
      if (given.containsKey(flag.name())) {
        throw new UsageException(
            "--%s and %s are both set: remove one of them".formatted(flag.name(), variable));
      }
      given.put(flag.name(), variable(variable, value));
      return;
    }
  }

  private void refuseMisspellings(Map<String, String> environment) {
    var read = new ArrayList<String>();
    for (var flag : known.values()) {
      Stream.of(OURS, DEFAULTS, ETCDS, ETCDS + "EXPERIMENTAL_")
          .forEach(prefix -> read.add(prefix + suffix(flag)));
    }
    var others = new ArrayList<>(NO_FLAGS);
    environment.keySet().stream()
        .filter(
            variable -> variable.startsWith(ETCDS) && EtcdFlags.isKnown(nameOf(variable, ETCDS)))
        .forEach(others::add);
    Misspellings.refuse(environment, read, others);
  }

  private static String nameOf(String variable, String prefix) {
    return variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Handles a variable that is not a known flag.
  private void otherVariable(String variable, String value) {
    boolean ours = variable.startsWith(OURS);
    if (value.isEmpty()
        || !(ours || variable.startsWith(ETCDS))
        || NO_FLAGS.contains(variable)
        || Misspellings.isOfService(variable)) {
      return;
    }
    var prefix = variable.startsWith(DEFAULTS) ? DEFAULTS : ours ? OURS : ETCDS;
    var name = nameOf(variable, prefix);
    if (known.containsKey(name) || (!ours && flagOrNull(name) != null)) {
      return;
    }
    if (!ours && EtcdFlags.isKnown(name)) {
      withoutUse(
          name,
          bare(value),
          "%s is an etcd variable".formatted(variable),
          " (set by %s)".formatted(variable));
    } else if ((ours ? ABOUT_TLS : ABOUT_ETCDS_TLS).matcher(name).find()) {
      throw new UsageException(
          "the variable %s has no effect, because there is no flag --%s%s: correct or unset it"
              .formatted(variable, name, Nearest.hint(name, known.keySet())));
    } else {
      warnings.add(
          "%s has no effect: unknown flag --%s%s"
              .formatted(variable, name, Nearest.hint(name, known.keySet())));
    }
  }

  // The methods below read the configuration file.

  private void fromFile(String file, ConfigFile.Setting setting) {
    var place = "%s, line %s".formatted(file, setting.line());
    var flag = flagOrNull(EtcdFlags.flagOfKey(setting.key()));
    if (flag == null) {
      keyOfEtcds(setting, place);
    } else if (flag.equals(ServerFlags.CONFIG_FILE)) {
      throw new UsageException(place + ": a configuration file cannot include another one");
    } else if (setting.form() == Form.LIST && flag.type().notation() != Notation.LIST) {
      throw new UsageException(
          "%s: \"%s\" takes one value, not a list".formatted(place, setting.key()));
    } else if (setting.form() != Form.NOTHING) {
      given.putIfAbsent(
          flag.name(), new Given(text(flag.type().notation(), setting), " (%s)".formatted(place)));
    }
  }

  private static String text(Notation notation, ConfigFile.Setting setting) {
    if (notation == Notation.DURATION && setting.form() == Form.NUMBER) {
      return setting.number() + Quantities.NANOSECONDS;
    }
    return notation == Notation.NUMBER ? setting.number() : bare(setting.text());
  }

  private void keyOfEtcds(ConfigFile.Setting setting, String place) {
    var key = setting.key();
    if (!EtcdFlags.isKnownKey(key)) {
      throw new UsageException("%s: unknown key \"%s\"%s".formatted(place, key, hintForKey(key)));
    }
    if (setting.form() == Form.NOTHING) {
      return;
    }
    if (key.contains(".") && !key.startsWith("socket-options.")) {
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

  // The methods below give access to the values that were read.

  void warn(String sentence) {
    warnings.add(sentence);
  }

  /// Whether a flag has a value other than its default.
  boolean isChanged(Flag<?> flag) {
    return !text(flag).equals(flag.fallback());
  }

  /// The values of a flag that only etcd uses.
  List<String> unused(String name) {
    return unused.getOrDefault(name, List.of());
  }

  boolean isGiven(Flag<?> flag) {
    return given.containsKey(flag.name());
  }

  /// The value of a flag as it is written.
  String text(Flag<?> flag) {
    return valueOf(flag).text;
  }

  /// Returns the parsed value of a flag.
  ///
  /// @throws UsageException if the value does not fit the flag's type; the message names the
  ///   value's source
  <T> T get(Flag<T> flag) {
    return get(flag, value -> value);
  }

  /// Converts the value of a flag whose meaning depends on other settings.
  ///
  /// @throws UsageException if the type or the conversion refuses the value; the source of the
  ///   value is added to the message
  <T, R> R get(Flag<T> flag, Function<T, R> conversion) {
    var value = valueOf(flag);
    try {
      return conversion.apply(flag.type().parse(flag.name(), value.text));
    } catch (UsageException e) {
      throw new UsageException(e.getMessage() + value.origin);
    }
  }

  private Given valueOf(Flag<?> flag) {
    var fallback = defaults.getOrDefault(flag.name(), new Given(flag.fallback(), ""));
    return given.getOrDefault(flag.name(), fallback);
  }
}
