package io.quorate.cli.admin.status;

import io.quorate.cli.admin.health.GroupHealth;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;

/// Shows a problem that several nodes have in one line. The JSON keeps an entry for each node.
final class ProblemLines {
  /// An endpoint, which ends with its port, and what it has reported.
  private static final Pattern OF_NODE = Pattern.compile("(\\S+:\\d+): (.*)", Pattern.DOTALL);

  private ProblemLines() {}

  static List<String> of(List<String> problems) {
    var endpoints = new LinkedHashMap<String, List<String>>();
    for (var problem : problems) {
      var parts = OF_NODE.matcher(problem);
      if (parts.matches()) {
        endpoints.computeIfAbsent(parts.group(2), _ -> new ArrayList<>()).add(parts.group(1));
      } else {
        endpoints.putIfAbsent(problem, new ArrayList<>());
      }
    }
    var lines = new ArrayList<String>();
    endpoints.forEach((text, all) ->
        lines.add(
            all.isEmpty()
                ? text
                : "%s%s: %s"
                    .formatted(all.size() > 1 ? "each of " : "", GroupHealth.names(all), text)));
    return lines;
  }
}
