package io.quorate.client.core;

import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The connection to one address. It connects on demand, so a node that has returned is reached at
/// once.
final class Endpoint {
  /// The shortest time between two attempts to connect. It protects a node from a program that
  /// repeats failed calls without a pause.
  private static final long MIN_DIAL_INTERVAL = 20 * Loop.MILLISECOND;

  /// The time after which a new attempt to connect begins, although an earlier one is still
  /// pending. TCP itself retransmits a lost handshake at ever longer intervals.
  private static final long REDIAL_INTERVAL = Loop.SECOND;

  /// A node counts as silent only after this time, or after a multiple of its usual answer time if
  /// that is longer.
  private static final long MIN_SILENCE = 150 * Loop.MILLISECOND;

  private static final int SILENT_ANSWER_TIMES = 4;

  /// How long a silent connection may still answer after a new one has become ready. A node that
  /// resumes after a pause serves its connections in any order.
  private static final long GRACE = 250 * Loop.MILLISECOND;

  private final Loop loop;
  private final Transport transport;
  private final String address;
  private final String url;
  private final Set<Promise<Link>> waiters = new LinkedHashSet<>();

  /// The pending attempts to connect: at most the oldest and the newest one. The oldest one is
  /// kept, because it may only be slow.
  private final Deque<Dial> dials = new ArrayDeque<>();

  private @Nullable Link link;

  /// The connection that `link` has just replaced, until it is judged.
  private @Nullable Link former;

  private Loop.Timer verdict = Loop.Timer.NONE;
  private Loop.Timer timer = Loop.Timer.NONE;
  private long lastDial = -Loop.FOREVER;
  private long lastProbe = -Loop.FOREVER;
  private boolean isInDoubt;
  private long heardAt = -Loop.FOREVER;

  /// The moving average of the answer times; 0 before the first answer.
  private long usualNanos;

  Endpoint(Loop loop, Transport transport, String address) {
    this.loop = loop;
    this.transport = transport;
    this.address = address;
    this.url = address.startsWith("https://") ? address : "http://" + address;
  }

  String address() {
    return address;
  }

  /// Returns the error for a call to which this endpoint has not answered in time.
  CallError late() {
    return CallError.late(transport.describe(address));
  }

  /// Returns the endpoint's address as a URL with a scheme, which is the form in which members
  /// advertise their addresses.
  String url() {
    return url;
  }

  /// Whether the endpoint has failed or was silent, and has answered no call since.
  boolean isInDoubt() {
    return isInDoubt;
  }

  void doubt() {
    isInDoubt = true;
  }

  void onAnswer() {
    isInDoubt = false;
    lastProbe = -Loop.FOREVER;
  }

  /// Records the answer time of a call, which must not be one that waits at the node by design.
  void onAnswerTime(long nanos) {
    usualNanos = usualNanos == 0 ? nanos : usualNanos + (nanos - usualNanos) / 8;
  }

  /// Records that the connection has just delivered something, for any call.
  void onHeard() {
    heardAt = loop.nanos();
  }

  /// The time from which the node counts as silent, unless it sends something before then. That
  /// time never comes while the node's usual answer time is unknown.
  ///
  /// @param sentAt when a request was sent to it
  long silentAt(long sentAt) {
    return usualNanos == 0
        ? Loop.FOREVER
        : Math.max(sentAt, heardAt) + Math.max(MIN_SILENCE, SILENT_ANSWER_TIMES * usualNanos);
  }

  /// Returns whether the caller may probe this endpoint. While the endpoint does not answer, that
  /// is true once per interval, so that all groups share the probes.
  boolean claimProbe(long interval) {
    boolean isDue = loop.nanos() >= lastProbe + interval;
    if (isDue) {
      lastProbe = loop.nanos();
    }
    return isDue;
  }

  boolean wasDialled() {
    return lastDial > -Loop.FOREVER;
  }

  /// Returns a connection that is ready. A caller that stops waiting fails the promise.
  ///
  /// A silent connection is used until another one is ready, because a node at its limit of
  /// connections accepts no other.
  Promise<Link> connect() {
    if (link != null && link.connection().isReady()) {
      if (link.isSilent() && !link.hasCalls()) {
        planDial();
      }
      return Promise.of(link);
    }
    var waiter = new Promise<Link>();
    waiters.add(waiter);
    waiter.whenEnded(() -> waiters.remove(waiter));
    if (waiters.size() == 1) {
      planDial();
    }
    return waiter;
  }

  private void planDial() {
    timer.cancel();
    timer = loop.at(lastDial + (dials.isEmpty() ? MIN_DIAL_INTERVAL : REDIAL_INTERVAL), this::dial);
  }

  private void dial() {
    if (!waiters.isEmpty() || (link != null && link.isSilent() && link.hasCalls())) {
      dialNow();
    }
  }

  private void dialNow() {
    if (dials.size() > 1) {
      dials.removeLast().pending.close();
    }
    dials.addLast(new Dial());
    lastDial = loop.nanos();
    planDial();
  }

  /// Begins to use a connection that has become ready.
  private Link adopt(Transport.Connection ready) {
    judgeFormer();
    former = link;
    if (former != null) {
      former.connection().close();
      verdict = loop.after(GRACE, this::judgeFormer);
    }
    var fresh = new Link(loop, ready, () -> SILENT_ANSWER_TIMES * usualNanos, this::onSilent);
    link = fresh;
    return fresh;
  }

  private void onSilent(Link silent) {
    if (silent.equals(link)) {
      dialNow();
    }
  }

  private void judgeFormer() {
    verdict.cancel();
    var judged = former;
    former = null;
    if (judged != null) {
      judged.judge();
    }
  }

  private final class Dial {
    final Transport.Connection pending = transport.connect(address, this::onReady, this::onFailure);

    private void onReady() {
      if (dials.remove(this)) {
        endDials();
        if (link == null || !link.connection().isReady() || link.isSilent()) {
          var fresh = adopt(pending);
          takeWaiters().forEach(each -> each.complete(fresh));
        } else {
          pending.close(); // the silent connection has answered meanwhile
        }
      }
    }

    private void onFailure(CallError why) {
      if (dials.contains(this)) {
        endDials();
        if (link != null && !link.connection().isReady()) {
          link.connection().close();
        } else if (link != null) {
          timer = loop.after(REDIAL_INTERVAL, Endpoint.this::dial);
        }
        takeWaiters().forEach(each -> each.fail(why));
      }
    }
  }

  private List<Promise<Link>> takeWaiters() {
    var taken = List.copyOf(waiters);
    waiters.clear();
    return taken;
  }

  /// Closes the connection of an endpoint that is no longer a member's address, and lets the calls
  /// that wait for a connection move on to other endpoints.
  void drop() {
    close();
    var why = Status.UNAVAILABLE.withDescription(address + " is no longer the address of a member");
    takeWaiters().forEach(each -> each.fail(CallError.unavailable(why)));
  }

  /// Closes the connection and ends all attempts to connect.
  void close() {
    endDials();
    verdict.cancel();
    if (former != null) {
      former.endWatch();
      former = null;
    }
    if (link != null) {
      link.endWatch();
      link.connection().close();
      link = null;
    }
  }

  private void endDials() {
    timer.cancel();
    dials.forEach(each -> each.pending.close());
    dials.clear();
  }
}
