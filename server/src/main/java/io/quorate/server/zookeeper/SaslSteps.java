package io.quorate.server.zookeeper;

import io.quorate.server.config.SaslConfig;
import io.quorate.server.rpc.OnDemandThread;
import io.quorate.server.zookeeper.sasl.SaslAcceptor;
import io.quorate.server.zookeeper.sasl.SaslExchange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Runs the steps of all SASL exchanges outside the event loops, because the steps read files and
/// decrypt.
///
/// No step is refused, because some clients never try again. A connection has only one step under
/// way, so the limits on connections also limit the queue. The addresses take turns, so the clients
/// behind one address do not delay all others.
final class SaslSteps {
  private final SaslAcceptor acceptor;
  private final Executor worker;

  /// The waiting SASL steps by client address, in the round-robin order in which the addresses are
  /// served. No set is empty.
  private final SequencedMap<String, SequencedSet<Runnable>> waiting = new LinkedHashMap<>();

  SaslSteps(SaslAcceptor acceptor) {
    this(acceptor, new OnDemandThread("quorate-sasl", Duration.ofSeconds(10)));
  }

  SaslSteps(SaslAcceptor acceptor, Executor worker) {
    this.acceptor = acceptor;
    this.worker = worker;
  }

  SaslConfig config() {
    return acceptor.config();
  }

  SaslExchange newExchange() {
    return acceptor.newExchange();
  }

  /// Queues a SASL step for the worker. The worker takes steps from the client addresses in
  /// round-robin order.
  void add(String address, Runnable step) {
    synchronized (this) {
      waiting.computeIfAbsent(address, _ -> new LinkedHashSet<>()).add(step);
    }
    worker.execute(() -> {
      var next = takeNext();
      if (next != null) {
        next.run();
      }
    });
  }

  /// Forgets a step that has not begun, because its connection has ended.
  synchronized void remove(String address, Runnable step) {
    waiting.computeIfPresent(
        address, (_, steps) -> steps.remove(step) && steps.isEmpty() ? null : steps);
  }

  private synchronized @Nullable Runnable takeNext() {
    var turn = waiting.pollFirstEntry();
    if (turn == null) {
      return null;
    }
    var steps = turn.getValue();
    var step = steps.removeFirst();
    if (!steps.isEmpty()) {
      waiting.putLast(turn.getKey(), steps);
    }
    return step;
  }
}
