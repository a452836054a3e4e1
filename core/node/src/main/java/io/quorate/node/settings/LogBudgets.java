package io.quorate.node.settings;

import io.quorate.consensus.Self;

/// The memory for log entries that all groups of a node share, in bytes.
///
/// @param undecided the entries that are not decided yet
/// @param unapplied the entries that wait to be applied. Those that do not fit are read back from
///   the journal later
/// @param early the messages of an era that their replica has not entered yet
/// @param windows the decided entries that are kept for peers that lag a little
public record LogBudgets(long undecided, long unapplied, long early, long windows) {
  /// Returns the budgets of a node with enough memory: the undecided entries of four groups, and
  /// the windows of 32.
  public static LogBudgets of(Self.Limits ofGroup) {
    return new LogBudgets(
        4 * ofGroup.undecidedBytes(), 32 << 20, 8 << 20, 32 * ofGroup.windowBytes());
  }

  public LogBudgets scaled(double factor) {
    return new LogBudgets(
        (long) (factor * undecided),
        (long) (factor * unapplied),
        (long) (factor * early),
        (long) (factor * windows));
  }

  public long total() {
    return undecided + unapplied + early + windows;
  }
}
