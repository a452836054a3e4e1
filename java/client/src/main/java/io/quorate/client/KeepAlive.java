package io.quorate.client;

import io.quorate.client.core.CallError;
import io.quorate.client.core.Renewals;

/// Renews a lease every third of its TTL, until this is closed or [LeaseListener#onEnd] is called.
/// Closing it does not revoke the lease.
public final class KeepAlive implements AutoCloseable {
  private final Subscription subscription;

  KeepAlive(Calls calls, long id, LeaseListener listener) {
    subscription = new Subscription(calls.shell(), listener::onEnd);
    var events = new Events(subscription, listener);
    subscription.begin(calls.view(), task -> Renewals.keepAlive(task, id, events));
  }

  /// Ends the renewals. A call of the listener may still be running, but no further one begins.
  @Override
  public void close() {
    subscription.close();
  }

  private record Events(Subscription subscription, LeaseListener listener)
      implements Renewals.Listener {
    @Override
    public void onRenewal(long seconds) {
      subscription.tell(() -> listener.onRenewal(seconds));
    }

    @Override
    public void onInterruption(CallError why) {
      subscription.tell(() -> listener.onInterruption(QuorateException.of(why)));
    }

    @Override
    public void onEnd(CallError why) {
      subscription.tellLast(() -> listener.onEnd(QuorateException.of(why)));
    }
  }
}
