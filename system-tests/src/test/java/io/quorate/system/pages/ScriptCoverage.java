package io.quorate.system.pages;

import java.util.Comparator;
import java.util.List;

/// Which parts of a page's scripts have run, as `Profiler.takePreciseCoverage` reports it.
record ScriptCoverage(List<Script> result) {
  record Script(String url, List<Function> functions) {}

  record Function(List<Range> ranges) {}

  record Range(int startOffset, int endOffset, long count) {}

  /// Whether the code at an offset has run. Ranges are nested, so the shortest one decides.
  boolean hasRun(String url, int offset) {
    return result.stream()
        .filter(script -> script.url.equals(url))
        .flatMap(script -> script.functions.stream())
        .flatMap(function -> function.ranges.stream())
        .filter(range -> range.startOffset <= offset && offset < range.endOffset)
        .min(Comparator.comparingInt(range -> range.endOffset - range.startOffset))
        .filter(range -> range.count > 0)
        .isPresent();
  }
}
