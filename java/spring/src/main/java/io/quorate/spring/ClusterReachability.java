package io.quorate.spring;

import io.quorate.client.ConnectionListener;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tracks whether the cluster currently serves the client. The client checks that in the
/// background, so a health probe of the application does not hang during an outage.
final class ClusterReachability implements ConnectionListener, AutoCloseable {

  /// Whether the cluster is reachable, with details.
  ///
  /// @param details the details that the health endpoint shows
  record State(boolean isUp, Map<String, Object> details) {}

  /// How long to wait for the first connection state before the cluster counts as down. The client
  /// itself reports that state within three seconds.
  private static final long FIRST_STATE_SECONDS = 5;

  private final QuorateClient client;
  private final CompletableFuture<State> first = new CompletableFuture<>();
  private final Subscription subscription;
  private volatile CompletableFuture<State> state = first;

  ClusterReachability(QuorateClient client) {
    this.client = client;
    first.completeOnTimeout(down("no node has answered"), FIRST_STATE_SECONDS, TimeUnit.SECONDS);
    this.subscription = client.watchConnection(this);
  }

  /// Returns the latest connection state. It blocks only until the first state is known.
  State state() {
    return state.join();
  }

  @Override
  public void onConnected() {
    set(new State(true, Map.of("endpoints", client.addresses())));
  }

  @Override
  public void onDisconnected(QuorateException failure) {
    set(down(String.valueOf(failure.getMessage())));
  }

  private State down(String error) {
    return new State(false, Map.of("endpoints", client.addresses(), "error", error));
  }

  private void set(State next) {
    state = CompletableFuture.completedFuture(next);
    first.complete(next);
  }

  @Override
  public void close() {
    subscription.close();
  }
}
