package io.quorate.server.metrics;

import io.quorate.node.Node;
import io.quorate.services.ServiceWiring;
import io.quorate.services.commit.TransactionLatencies;
import io.quorate.services.etcd.ReadLatencies;
import io.quorate.store.KvStore;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// What a node counts and times only for its metrics. Used only on the node's loop.
public final class Measurements {
  private final ReadLatencies reads = new ReadLatencies();
  private final TransactionLatencies transactions = new TransactionLatencies();
  private final AllLocks locks = new AllLocks();
  private final Duration slowApply;
  private Optional<CommandCounts> commands = Optional.empty();
  private long lateHeartbeats;

  /// Creates the counters and timers of a node.
  ///
  /// @param slowApply a command that takes longer counts as slow
  public Measurements(Duration slowApply) {
    this.slowApply = slowApply;
  }

  /// Starts to observe the store of a group. Call it before the store applies a command.
  public void observe(int group, KvStore store) {
    var counts = new CommandCounts(store, locks, slowApply);
    if (group == Node.DEFAULT_GROUP) {
      commands = Optional.of(counts);
    }
  }

  /// Counts that the node has sent heartbeats late while it was the leader.
  public void onLateHeartbeats() {
    lateHeartbeats++;
  }

  /// Returns the receivers to which the groups report their durations and log lines.
  ///
  /// @param info takes log lines about normal operation
  /// @param slowCalls takes log lines about slow calls
  public ServiceWiring.Reports reports(Consumer<String> info, Consumer<String> slowCalls) {
    return new ServiceWiring.Reports(reads, transactions, info, slowCalls);
  }

  ReadLatencies reads() {
    return reads;
  }

  TransactionLatencies transactions() {
    return transactions;
  }

  /// Returns the counts of locks, added up over all groups.
  AllLocks locks() {
    return locks;
  }

  /// The counts of the commands of the group `default`; empty if its store could not be opened.
  Optional<CommandCounts> commands() {
    return commands;
  }

  long lateHeartbeats() {
    return lateHeartbeats;
  }
}
