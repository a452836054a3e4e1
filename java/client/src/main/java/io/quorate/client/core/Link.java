package io.quorate.client.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// One connection to an [Endpoint], and the watch for its silent death. A connection dies without
/// an error if a gateway or a load balancer loses its state.
///
/// | state | begins | action |
/// | --- | --- | --- |
/// | quiet | half a second after a request, if nothing has arrived | ping the connection |
/// | silent | the ping has no answer after half a second | dial the same address again |
/// | dead | the new connection works, and this one is still silent | its calls move over |
///
/// A paused node accepts no new connection either, so its calls keep waiting. Anything that arrives
/// ends the first two states.
final class Link {
  private static final long MIN_QUIET = 500 * Loop.MILLISECOND;

  /// While only pings are answered, as during the wait for a lock, their interval grows to this.
  private static final long MAX_QUIET = 8 * Loop.SECOND;

  /// The client cannot see the bytes in the buffers of its kernel and of proxies. It assumes that
  /// they drain at this many bytes per second, and within [#MAX_BACKLOG].
  private static final long NARROW_RATE = 128 << 10;

  private static final long MAX_BACKLOG = 4 * Loop.SECOND;

  private final Loop loop;
  private final Transport.Connection connection;
  private final LongSupplier answerPatience;
  private final Consumer<Link> onSilent;
  private final Set<Exchange<?, ?>> open = new LinkedHashSet<>();
  private Loop.Timer timer = Loop.Timer.NONE;
  private long timerAt = Loop.FOREVER;
  private Runnable cancelPing = () -> {};
  private long quiet = MIN_QUIET;
  private long heardAt;

  /// When the oldest request was sent that nothing has followed from the node.
  private long unheardSince = Loop.FOREVER;

  private long pingedAt = Loop.FOREVER;
  private boolean isSilent;
  private boolean isWatched = true;

  /// Creates the link for a connection that has just become ready.
  ///
  /// @param answerPatience supplies the time within which this node usually answers
  /// @param onSilent is called when the connection has become silent
  Link(
      Loop loop,
      Transport.Connection connection,
      LongSupplier answerPatience,
      Consumer<Link> onSilent) {
    this.loop = loop;
    this.connection = connection;
    this.answerPatience = answerPatience;
    this.onSilent = onSilent;
    this.heardAt = loop.nanos();
  }

  Transport.Connection connection() {
    return connection;
  }

  boolean isSilent() {
    return isSilent;
  }

  boolean hasCalls() {
    return !open.isEmpty();
  }

  /// When the connection last delivered something, including the answer to a ping.
  long heardAt() {
    return heardAt;
  }

  /// How long the large requests that are still unanswered may keep a narrow link busy.
  long backlog() {
    long bytes = 0;
    for (var exchange : open) {
      bytes += exchange.unansweredLargeBytes();
    }
    return Math.min(MAX_BACKLOG, bytes / (NARROW_RATE / 1_000) * Loop.MILLISECOND);
  }

  void onSent(Exchange<?, ?> exchange) {
    open.add(exchange);
    quiet = MIN_QUIET;
    unheardSince = Math.min(unheardSince, loop.nanos());
    checkAt(unheardSince + quiet);
  }

  void onEnd(Exchange<?, ?> exchange) {
    open.remove(exchange);
  }

  void onHeard() {
    heardAt = loop.nanos();
    unheardSince = Loop.FOREVER;
    if (pingedAt < Loop.FOREVER) {
      pingedAt = Loop.FOREVER;
      isSilent = false;
      cancelPing.run();
      checkAt(heardAt + quiet);
    }
  }

  private void checkAt(long time) {
    if (isWatched && time < timerAt) {
      timer.cancel();
      timerAt = time;
      timer = loop.at(time, this::check);
    }
  }

  private void check() {
    timerAt = Loop.FOREVER;
    if (isSilent || !connection.isReady()) {
      return;
    }
    long due = nextStep();
    if (loop.nanos() < due) {
      checkAt(due);
    } else if (pingedAt == Loop.FOREVER) {
      pingedAt = loop.nanos();
      cancelPing = connection.ping(this::onPingAnswer);
      checkAt(nextStep());
    } else {
      isSilent = true;
      onSilent.accept(this);
    }
  }

  /// When the connection becomes quiet or, after a ping, silent.
  private long nextStep() {
    if (pingedAt < Loop.FOREVER) {
      return pingedAt + Math.max(MIN_QUIET, answerPatience.getAsLong()) + backlog();
    } else if (unheardSince < Loop.FOREVER) {
      return unheardSince + MIN_QUIET;
    }
    return open.stream().anyMatch(Exchange::isUnanswered) ? heardAt + quiet : Loop.FOREVER;
  }

  private void onPingAnswer() {
    // A request that is still leaving relies on frequent signs of life: see Exchange.movesUntil.
    quiet = backlog() > 0 ? MIN_QUIET : Math.min(2 * quiet, MAX_QUIET);
    onHeard();
  }

  /// Ends the watch of a connection that another one has replaced. If it is still silent, its calls
  /// are told that it is dead.
  void judge() {
    boolean isDead = isSilent;
    endWatch();
    if (isDead) {
      List.copyOf(open).forEach(Exchange::onDeadConnection);
    }
  }

  void endWatch() {
    isWatched = false;
    timer.cancel();
    cancelPing.run();
  }
}
