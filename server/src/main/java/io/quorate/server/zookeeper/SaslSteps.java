package io.quorate.server.zookeeper;

import io.quorate.server.config.SaslConfig;
import io.quorate.server.rpc.OnDemandThread;
import io.quorate.server.zookeeper.sasl.SaslAcceptor;
import io.quorate.server.zookeeper.sasl.SaslExchange;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Runs the steps of all exchanges outside the loops, because they read files and decrypt. The
/// limits are the same as for logins with a password.
final class SaslSteps {
  private static final int WAITING_PER_ADDRESS = 256;
  private static final int WAITING = 4_096;

  private final SaslAcceptor acceptor;
  private final AddressLimit waiting = new AddressLimit(WAITING_PER_ADDRESS, WAITING);
  private final Executor worker = new OnDemandThread("quorate-sasl", Duration.ofSeconds(10));

  SaslSteps(SaslAcceptor acceptor) {
    this.acceptor = acceptor;
  }

  SaslConfig config() {
    return acceptor.config();
  }

  SaslExchange newExchange() {
    return acceptor.newExchange();
  }

  /// @param then runs on the worker
  /// @return false if too many steps wait
  boolean run(
      String address, SaslExchange exchange, byte[] token, Consumer<SaslExchange.Step> then) {
    if (!waiting.acquire(address)) {
      return false;
    }
    worker.execute(() -> {
      waiting.release(address);
      then.accept(exchange.step(token));
    });
    return true;
  }
}
