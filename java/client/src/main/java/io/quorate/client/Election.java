package io.quorate.client;

import io.quorate.api.KVGrpc;
import io.quorate.api.RangeResponse;
import io.quorate.client.core.recipes.LockQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// An election of one leader among the clients of a cluster.
///
/// A leader that pauses for longer than its lease is replaced, and may not know that yet. Protect
/// its writes with [HeldLock#guarded].
public final class Election {
  private final LockQueue queue;
  private final Acquirer acquirer;

  Election(Calls calls, String name, Duration lease) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("an election needs a name");
    }
    queue = LockQueue.ofElection(name);
    acquirer = new Acquirer(calls, name, queue, lease.toSeconds());
  }

  /// The leader of an election.
  ///
  /// @param value what the leader said about itself, such as its address
  /// @param token its fencing token, larger than the token of each earlier leader
  public record Leader(String value, long token) {}

  public String name() {
    return acquirer.name();
  }

  /// Stands for election until the result is closed. If this client loses the leadership, it stands
  /// again.
  ///
  /// @param value what others read about this client if it leads, such as its address
  public Candidacy stand(String value, ElectionListener listener) {
    return new Candidacy(acquirer, value, listener);
  }

  /// Stands for election, with the host and process of this client as its value.
  public Candidacy stand(ElectionListener listener) {
    return stand(ProcessName.THIS, listener);
  }

  /// The present leader; empty if there is none.
  public Optional<Leader> leader() {
    return leaderIn(acquirer.calls().read(KVGrpc.getRangeMethod(), queue.head()));
  }

  static Optional<Leader> leaderIn(RangeResponse head) {
    return head.getKvsList().stream()
        .map(each -> new Leader(each.getValue().toStringUtf8(), each.getCreateRevision()))
        .findFirst();
  }

  /// Reports the present leader and every later one, until the result is closed. Leaders that
  /// follow each other within milliseconds may be skipped.
  ///
  /// @param listener receives an empty value when there is no leader
  public LeaderObserver observe(Consumer<Optional<Leader>> listener) {
    return observe(listener, failure -> Warnings.log("cannot observe election " + name(), failure));
  }

  /// Reports the present leader and every later one, and passes failures to a listener instead of
  /// logging a warning.
  ///
  /// @param onFailure receives the first of consecutive failures. The observer keeps trying
  public LeaderObserver observe(
      Consumer<Optional<Leader>> listener, Consumer<QuorateException> onFailure) {
    return new LeaderObserver(acquirer.calls(), queue, listener, onFailure);
  }
}
