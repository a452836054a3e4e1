package io.quorate.simulation.runs;

import io.quorate.simulation.workloads.Workload;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of a run.
///
/// @param violation null if no invariant was violated
/// @param faults number of faults by kind
/// @param coverage important situations that occurred
public record Report(
    Plan plan,
    @Nullable Violation violation,
    long events,
    long nanos,
    Map<String, Integer> faults,
    Map<String, Integer> coverage,
    int elections,
    int starts,
    long decided,
    Workload.Counts calls) {

  /// A violation of an invariant that a run has found.
  ///
  /// @param invariant the id of the invariant, as docs/internals/testing.md lists it
  /// @param what description of the violation
  /// @param at the virtual time of the violation in nanoseconds
  /// @param cluster the state of the cluster, with one line per node
  public record Violation(
      String invariant, String what, long at, String cluster, Throwable cause) {}
}
