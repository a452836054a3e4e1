package io.quorate.node.calls;

import io.quorate.consensus.Self;
import io.quorate.node.calls.Segment.ConnectionId;
import java.util.ArrayList;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens calls to other nodes, and accepts theirs.
///
/// A repeated segment must not open a call again. So a connection is meant for one incarnation of
/// the called node, and that incarnation remembers the highest number of a connection from each
/// caller.
public final class PeerCalls {
  /// A connection breaks after this many election timeouts of silence.
  private static final int PATIENCE_TIMEOUTS = 2;

  /// The services that [PeerCalls] needs from its node.
  public interface Links {
    Self.Timing timing();

    /// Runs an action on the loop after a delay.
    void after(long delayNanos, Runnable action);

    /// Returns the incarnation of this node, a number that rises with each start.
    long incarnation();

    /// The incarnation of another node; empty if it is down, or if its version takes no calls.
    OptionalLong incarnationOf(long node);

    /// Returns how long a message to a node and its answer may be in flight. See
    /// [io.quorate.consensus.Links#underWayNanos].
    long underWayNanos(long node);

    /// Sends a segment, which may be lost, duplicated or reordered.
    void send(long node, Segment segment);
  }

  private final Links links;

  /// The connections that this node has opened, by the called node.
  private final Map<Long, CallChannel> outgoing = new TreeMap<>();

  /// The latest connection from each calling node, even if that connection is closed.
  private final Map<Long, CallChannel> incoming = new TreeMap<>();

  private @Nullable Function<Call, Call.Receiver> acceptor;
  private long opened;
  private boolean isTickPlanned;

  public PeerCalls(Links links) {
    this.links = links;
  }

  /// Sets the function that accepts calls from other nodes. Until it is set, the segments of those
  /// calls are treated as lost.
  public void acceptWith(Function<Call, Call.Receiver> own) {
    acceptor = own;
  }

  /// Opens a call. Returns null if the node is down, or if its version takes no calls.
  public @Nullable Call open(long to, Call.Receiver receiver) {
    var incarnation = links.incarnationOf(to);
    if (incarnation.isEmpty()) {
      return null;
    }
    var connection = outgoing.get(to);
    // An idle connection is replaced, because the other node may have closed its end unnoticed.
    if (connection == null || connection.isIdle()) {
      var id = new ConnectionId((links.incarnation() << 32) + ++opened, incarnation.getAsLong());
      connection = new CallChannel(id, to, segment -> links.send(to, segment), null);
      outgoing.put(to, connection);
    }
    planTick();
    return connection.open(receiver);
  }

  public void onSegment(long from, Segment segment) {
    if (segment.isFromCaller() && acceptor == null) {
      return;
    }
    var connection = segment.isFromCaller() ? accept(from, segment) : outgoing.get(from);
    if (connection != null
        && !connection.isClosed()
        && connection.id().equals(segment.connection())) {
      connection.onSegment(segment);
      planTick();
    } else if (!(segment.content() instanceof Segment.Reset)) {
      links.send(
          from, new Segment(segment.connection(), !segment.isFromCaller(), 0, new Segment.Reset()));
    }
  }

  /// Returns the newest connection from a calling node. If the segment belongs to a newer
  /// connection than the known one, and is meant for this incarnation of the node, that connection
  /// is opened first.
  private @Nullable CallChannel accept(long from, Segment segment) {
    var id = segment.connection();
    var last = incoming.get(from);
    if (id.calleeIncarnation() != links.incarnation()
        || (last != null && last.id().number() >= id.number())) {
      return last;
    }
    var accepted = new CallChannel(id, from, answer -> links.send(from, answer), acceptor);
    incoming.put(from, accepted);
    if (last != null) {
      last.close();
    }
    return accepted;
  }

  /// Ends the calls to and from a node, which has probably stopped.
  public void onLinkBroken(long other) {
    var from = incoming.get(other);
    var to = outgoing.get(other);
    if (from != null) {
      from.reset();
    }
    if (to != null) {
      to.reset();
    }
  }

  private void planTick() {
    if (!isTickPlanned) {
      isTickPlanned = true;
      links.after(links.timing().heartbeatNanos(), this::tick);
    }
  }

  /// Ticks each connection that is not idle, and resets those that have been silent for too long.
  /// Silence is counted in ticks instead of time, so that a node that was paused does not mistake
  /// its own pause for a failure of the others.
  private void tick() {
    isTickPlanned = false;
    var timing = links.timing();
    long patience = PATIENCE_TIMEOUTS * timing.electionNanos() / timing.heartbeatNanos();
    var all = new ArrayList<>(outgoing.values());
    all.addAll(incoming.values());
    all.removeIf(CallChannel::isIdle);
    for (var connection : all) {
      long underWay = links.underWayNanos(connection.peer()) / timing.heartbeatNanos();
      if (connection.silentTicks() >= patience + underWay) {
        connection.reset();
      } else {
        connection.tick(underWay);
        planTick();
      }
    }
  }
}
