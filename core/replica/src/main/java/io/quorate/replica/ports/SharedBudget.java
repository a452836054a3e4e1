package io.quorate.replica.ports;

import static io.quorate.base.InvariantException.require;

/// A limit in bytes that the groups of a node share. Each group has a *part*, which may grow as
/// long as it holds no more than the budget still has free. So one busy part gets half of the
/// budget, and two get a third each. Each part may always hold a thousandth of the budget, so that
/// full parts cannot starve it.
public final class SharedBudget {
  private final long total;
  private long held;

  public SharedBudget(long total) {
    this.total = total;
  }

  /// Returns a new part of the budget for one group. It holds nothing yet.
  public Part part() {
    return new Part();
  }

  /// The bytes of the shared budget that one group holds.
  public final class Part {
    private long own;

    private Part() {}

    /// Whether this group's part of the budget may grow by `more` bytes.
    public boolean fits(long more) {
      return own + more <= Math.max(total - held, total / 1_000);
    }

    /// Adds to the bytes that this group's part of the budget holds, or releases bytes if the
    /// number is negative.
    public void add(long more) {
      own += more;
      held += more;
      require(own >= 0, "a group holds %d bytes of a budget, after a change by %d", own, more);
    }

    /// Sets the number of bytes that this group's part of the budget holds.
    public void set(long now) {
      add(now - own);
    }

    public void releaseAll() {
      set(0);
    }

    public boolean isEmpty() {
      return own == 0;
    }
  }
}
