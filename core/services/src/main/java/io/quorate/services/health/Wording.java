package io.quorate.services.health;

import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.Finding.Severity;
import io.quorate.api.quorate.Remedy;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.Locale;

/// Builds findings, and formats the names and figures in them.
final class Wording {
  static final String TELL_OPERATOR = "Tell the operator of the cluster.";

  static final String FULL_DISK =
      "A group goes on without a full node if its other voters have room, and refuses puts"
          + " otherwise. See \"A full disk\" in docs/operations/recovery.md.";

  private static final int MAX_NAMES = 10;

  private Wording() {}

  static Finding.Builder finding(Severity severity, String what, String remedy) {
    return Finding.newBuilder().setSeverity(severity).setWhat(what).setRemedy(remedy);
  }

  static Finding.Builder warning(String what, String remedy) {
    return finding(Severity.WARNING, what, remedy);
  }

  static Remedy command(String... words) {
    return Remedy.newBuilder().addAllWords(List.of(words)).build();
  }

  static Remedy commandIn(String group, String... words) {
    var option = group.equals(GroupEntry.DEFAULT) ? "" : group;
    return command(words).toBuilder().setGroup(option).build();
  }

  /// Lists the first names, and counts the others.
  static String some(List<String> names) {
    var first = String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)));
    int more = names.size() - MAX_NAMES;
    return more > 0 ? "%s and %s more".formatted(first, more) : first;
  }

  static String size(long bytes) {
    int unit = bytes < 1 << 20 ? 1 : bytes < 1 << 30 ? 2 : 3;
    return String.format(
        Locale.ROOT, "%.1f %siB", bytes / Math.pow(1024, unit), "KMG".charAt(unit - 1));
  }

  static String duration(long millis) {
    long seconds = millis / 1_000;
    if (seconds < 120) {
      return seconds + " s";
    }
    return seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h";
  }
}
