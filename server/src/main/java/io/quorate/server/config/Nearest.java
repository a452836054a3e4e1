package io.quorate.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/// Suggests a known name for a mistyped one.
final class Nearest {
  private record Candidate(String name, int distance) {}

  private Nearest() {}

  /// The known name with the smallest edit distance, if the distance is small.
  static Optional<String> to(String mistyped, Collection<String> known) {
    int most = Math.max(2, mistyped.length() / 4);
    return known.stream()
        .map(name -> new Candidate(name, distance(mistyped.toLowerCase(Locale.ROOT), name)))
        .filter(candidate -> candidate.distance <= most)
        .min(Comparator.comparingInt(Candidate::distance).thenComparing(Candidate::name))
        .map(Candidate::name);
  }

  /// Returns the hint ` (did you mean "NAME"?)` for a mistyped name, or an empty string if no known
  /// name is close.
  static String hint(String mistyped, Collection<String> known) {
    return to(mistyped, known).map(" (did you mean \"%s\"?)"::formatted).orElse("");
  }

  /// The Levenshtein distance, with a swap of two neighbours as one edit.
  static int distance(String a, String b) {
    var above = new int[b.length() + 1];
    var twoAbove = above;
    for (int j = 0; j <= b.length(); j++) {
      above[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      var row = new int[b.length() + 1];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          row[j] = Math.min(row[j], twoAbove[j - 2] + 1);
        }
      }
      twoAbove = above;
      above = row;
    }
    return above[b.length()];
  }
}
