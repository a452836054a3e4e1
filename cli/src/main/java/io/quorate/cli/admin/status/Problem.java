package io.quorate.cli.admin.status;

import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Something that makes `quorate status` fail.
///
/// @param endpoint the node that has the problem; empty if the text stands alone
record Problem(String endpoint, String text) {
  /// Converts a failed call to a problem. The failure's message may already name the endpoint.
  static Problem of(String endpoint, QuorateException failure) {
    var line = ClusterOptions.problem(endpoint, failure);
    var prefix = endpoint + ": ";
    return line.startsWith(prefix)
        ? new Problem(endpoint, line.substring(prefix.length()))
        : new Problem("", line);
  }

  String line() {
    return endpoint.isEmpty() ? text : endpoint + ": " + text;
  }

  /// Returns the lines that describe the problems. A problem that several nodes share takes only
  /// one line.
  static List<String> lines(List<Problem> problems) {
    var endpoints = new LinkedHashMap<String, List<String>>();
    for (var problem : problems) {
      var ofText = endpoints.computeIfAbsent(problem.text, _ -> new ArrayList<>());
      if (!problem.endpoint.isEmpty()) {
        ofText.add(problem.endpoint);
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
