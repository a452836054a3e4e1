package io.quorate.simulation.workloads;

/// Clients of a simulated cluster, and the checks of what they observe. A run calls the methods in
/// the order in which they are declared.
public interface Workload {
  /// What the clients have achieved.
  ///
  /// @param answered number of calls with a known result
  /// @param unknown number of writes with unknown outcome
  /// @param searched number of keys whose history the search has shown to be linearizable
  /// @param undecided number of keys for which the search was given up
  record Counts(int answered, int unknown, int searched, int undecided) {
    public static final Counts NONE = new Counts(0, 0, 0, 0);

    public Counts plus(Counts more) {
      return new Counts(
          answered + more.answered,
          unknown + more.unknown,
          searched + more.searched,
          undecided + more.undecided);
    }
  }

  /// Writes the initial data that the clients expect to find. It is called before the first fault.
  default void prepare() {}

  /// Makes calls from now until the faults end.
  void begin(long until);

  /// Lets the calls end on the healed cluster, and checks the history.
  void finish();

  /// Runs an optional trial, in which the workload injects faults of its own. It is called after
  /// the histories of all workloads and the final state have been checked.
  default void runTrial() {}

  default Counts counts() {
    return Counts.NONE;
  }
}
