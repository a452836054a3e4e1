package io.quorate.services.traffic;

import io.quorate.base.accounts.Charge;
import io.quorate.node.Node;
import io.quorate.store.cluster.directory.Rates;
import org.jspecify.annotations.Nullable;

/// The limits for the calls and the written bytes of one group on this node.
public final class RateLimit {
  private static final long LONGEST_WAIT_NANOS = 1_000_000_000;

  private final Node<?> node;
  private final Throttle calls;
  private final Throttle bytes;

  RateLimit(Node<?> node, Runnable refresh) {
    this.node = node;
    this.calls = new Throttle(node, refresh);
    this.bytes = new Throttle(node, refresh);
  }

  public Rates rates() {
    return new Rates(calls.rate(), bytes.rate());
  }

  void set(Rates rates) {
    calls.setRate(rates.calls());
    bytes.setRate(rates.writeBytes());
  }

  /// Counts calls and their written bytes against the group's rate limits, and makes them wait if a
  /// limit is exceeded. Reads never wait behind writes that exceed the limit on written bytes.
  ///
  /// @param later runs when the calls may run, unless this method returns true
  /// @param refused runs instead of `later` if the wait takes too long; null if the calls wait as
  ///   long as it takes
  /// @return whether the calls may run now
  public boolean admits(
      Charge charge, int count, long writtenBytes, Runnable later, @Nullable Runnable refused) {
    boolean isCounted = calls.passes(count);
    if (isCounted && bytes.passes(writtenBytes)) {
      return true;
    }
    var wait = new Throttle.Wait(charge, later, refused);
    Runnable admit = () -> wait.end(true);
    Runnable awaitBytes = () -> bytes.await(wait, writtenBytes, admit);
    if (isCounted) {
      awaitBytes.run();
    } else {
      calls.await(wait, count, () -> (bytes.passes(writtenBytes) ? admit : awaitBytes).run());
    }
    if (refused != null) {
      node.after(Math.min(LONGEST_WAIT_NANOS, charge.patience()), () -> wait.end(false));
    }
    return false;
  }
}
