package io.quorate.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Refuses environment variables that nearly have a known name. Such a variable has no effect, so a
/// node might run without its CA, or a command might write to another cluster.
public final class Misspellings {
  /// Matches the variables that Kubernetes and Docker set for each service, for example for a
  /// service called `quorate`.
  private static final Pattern OF_SERVICE =
      Pattern.compile(".*_(SERVICE_HOST|PORT|SERVICE_PORT_.*|PORT_\\d+_(TCP|UDP|SCTP).*)");

  /// The largest edit distance of a misspelling. A name that differs more is more likely a variable
  /// of another program.
  private static final int MAX_EDITS = 3;

  private static final int LETTERS_PER_EDIT = 5;

  private Misspellings() {}

  static boolean isOfService(String variable) {
    return OF_SERVICE.matcher(variable).matches();
  }

  /// Refuses misspelled variables. Names that begin in lower case are ignored, because they belong
  /// to scripts.
  ///
  /// @param read the variables that have an effect
  /// @param others the variables that are spelled correctly too, although they have no effect
  /// @throws UsageException for the first misspelled variable
  public static void refuse(
      Map<String, String> environment, Collection<String> read, Collection<String> others) {
    new TreeMap<>(environment)
        .forEach((variable, value) -> {
          if (value.isEmpty()
              || read.contains(variable)
              || others.contains(variable)
              || isOfService(variable)
              || Character.isLowerCase(variable.charAt(0))) {
            return;
          }
          var typed = variable.toUpperCase(Locale.ROOT).replace('-', '_');
          read.stream()
              .filter(name -> name.charAt(0) == typed.charAt(0) && isNear(typed, name))
              .min(Comparator.comparingInt(name -> Nearest.distance(typed, name)))
              .ifPresent(name -> {
                throw new UsageException(
                    "the variable %s has no effect: rename it to %s, or unset it"
                        .formatted(variable, name));
              });
        });
  }

  /// Whether a name looks like a misspelling of a known one. A typo in the prefix counts only for
  /// `QUORATE`, because scripts have variables such as `ETCD1_NAME`.
  private static boolean isNear(String typed, String name) {
    var given = typed.split("_", 2);
    var known = name.split("_", 2);
    if (given.length < 2) {
      return false;
    } else if (given[0].equals(known[0])) {
      int edits = Math.clamp(known[1].length() / LETTERS_PER_EDIT, 1, MAX_EDITS);
      return Nearest.distance(given[1], known[1]) <= edits;
    }
    return known[0].equals("QUORATE")
        && given[1].equals(known[1])
        && given[0].matches("[A-Z]+")
        && Nearest.distance(given[0], known[0]) == 1;
  }
}
