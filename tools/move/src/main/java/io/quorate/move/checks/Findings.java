package io.quorate.move.checks;

import io.quorate.base.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What the checks before a cut-over have found.
///
/// @param passed the checks that ran and passed. A check that could not run is a warning or a
///   problem
/// @param problems the findings that each forbid the cut-over
/// @param accepted the risks that the operator has accepted, so that their findings are only
///   warnings
// The warning is suppressed because this module does not depend on Error Prone's annotations.
@SuppressWarnings("AnnotateFormatMethod")
public record Findings(
    List<String> passed, List<String> warnings, List<String> problems, List<Risk> accepted) {
  public Findings(List<Risk> accepted) {
    this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), accepted);
  }

  void ok(String format, Object... values) {
    passed.add(String.format(Locale.ROOT, format, values));
  }

  void warn(String format, Object... values) {
    warnings.add(String.format(Locale.ROOT, format, values));
  }

  void problem(String format, Object... values) {
    problems.add(String.format(Locale.ROOT, format, values));
  }

  /// Adds a finding that widens access or leaves data behind. It is a problem, unless the operator
  /// has accepted its risk.
  void risk(Risk risk, String format, Object... values) {
    var finding = String.format(Locale.ROOT, format, values);
    if (accepted.contains(risk)) {
      warnings.add(finding);
    } else {
      problems.add(risk.refusal(finding));
    }
  }

  /// The number of warnings and problems.
  int count() {
    return warnings.size() + problems.size();
  }

  public List<String> lines() {
    return Stream.of(
            passed.stream().map("ok: "::concat),
            warnings.stream().map("warning: "::concat),
            problems.stream().map("problem: "::concat))
        .flatMap(lines -> lines)
        .toList();
  }
}
