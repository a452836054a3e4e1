package io.quorate.simulation.zookeeper;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.zookeeper.wire.ConnectRequest;
import io.quorate.store.zookeeper.wire.EventType;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A simulated ZooKeeper client. It pings, closes a silent connection, and reconnects with its
/// session and its watches. It repeats no write except the one that was passed to [#insistOn]. Each
/// reply is checked against the model (ZK2).
public final class TreeClient {
  static final long TIMEOUT = 4_000_000_000L;

  private static final long MILLISECOND = 1_000_000;
  private static final long READ_TIMEOUT = 2 * TIMEOUT / 3;
  private static final int EVENT_XID = -1;
  private static final int PING_XID = -2;

  /// A request that waits for its reply.
  ///
  /// @param currentZxid the highest zxid that any client had seen when the request was sent; used
  ///   to check `sync`
  private record Pending(int xid, TreeRequest request, long currentZxid) {}

  /// One connection of the client to a node.
  final class Link implements TreeSocket.Receiver {
    private final SimulatedHost host;
    private final TreeSocket socket;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final int number = ++links;

    /// Whether the node may forward this connection to another node. The age of a forwarded reply
    /// is unknown, so the checks do not take such a reply as evidence for the client that its
    /// session is alive.
    private boolean mayBeForwarded;

    private boolean isConnected;
    private long heardAt = now();
    private long nodeSentAt;
    private long sentAt = now();

    private Link(SimulatedHost host) {
      this.host = host;
      this.socket = new TreeSocket(world, host, caller, draw, this);
      noteForwarding();
    }

    private void noteForwarding() {
      var node = host.node();
      mayBeForwarded |=
          node == null
              || node.groups().stream()
                  .noneMatch(each -> each.number() == group && each.fitness().refusal() == null);
    }

    /// Returns whether the client has seen a later connection succeed after this one.
    boolean isReplaced() {
      return number < lastConnected;
    }

    /// Whether the client has given up this connection before the reply to its handshake.
    boolean isAbandoned() {
      return !isConnected && !this.equals(link);
    }

    @Override
    public void onFrames(Bytes frames, long at) {
      try {
        for (var frame : Frames.split(frames)) {
          if (this.equals(link)) {
            heardAt = now();
            nodeSentAt = at;
            onFrame(this, new WireReader(frame));
          }
        }
      } catch (MalformedException e) {
        throw new ViolationException("ZK2", "a node has sent a malformed frame: " + frames);
      }
    }

    @Override
    public void onClose(String why) {
      if (this.equals(link)) {
        world.trace().line(() -> "%s closes a tree's connection: %s".formatted(host, why));
        disconnect();
      }
    }
  }

  private final World world;
  private final Caller caller;
  private final int group;
  private final Draw draw;
  private final TreeHistory history;
  private Supplier<SimulatedHost> hosts;

  private @Nullable Link link;
  private int links;
  private int lastConnected;
  private ExpectedEvents events;
  private long session;
  private Bytes password = Bytes.EMPTY;
  private int lastXid;
  private long lastZxid;

  /// The lowest zxid that the client's next read must see, because of an earlier `sync`.
  private long syncedZxid;

  private long frozenUntil;

  /// Whether the client sends requests right after its request to reconnect, without waiting for
  /// the reply, as ZooKeeper's client with Netty does.
  private boolean isEager;

  private TreeRequest.@Nullable Write insisted;

  private int answered;
  private int unknown;
  private int notified;

  /// Creates a client, which begins to connect at once.
  public TreeClient(
      SimulatedCluster cluster, Draw draw, TreeHistory history, Supplier<SimulatedHost> hosts) {
    this.world = cluster.world;
    this.caller = cluster.root.in(TreeWorkload.GROUP);
    this.group = cluster.numberOf(TreeWorkload.GROUP);
    this.draw = draw;
    this.history = history;
    this.hosts = hosts;
    this.events = new ExpectedEvents(history.events());
    tick();
  }

  private long now() {
    return world.timeline().now();
  }

  private void tick() {
    if (frozenUntil == Long.MAX_VALUE) {
      return;
    }
    world.timeline().in(draw.between(20 * MILLISECOND, 100 * MILLISECOND), this::tick);
    if (now() < frozenUntil) {
      return;
    } else if (link == null) {
      connect(0);
    } else if (now() - link.heardAt >= READ_TIMEOUT) {
      world.coverage().record("client of a tree leaves a silent node");
      disconnect();
    } else if (link.isConnected && now() - link.sentAt >= TIMEOUT / 3 - 100 * MILLISECOND) {
      link.sentAt = now();
      link.socket.send(new TreeRequest.Empty(OpCode.PING).frame(PING_XID));
    }
  }

  private void connect(long delayNanos) {
    var out = new WireWriter();
    new ConnectRequest(lastZxid, (int) (TIMEOUT / MILLISECOND), session, password, false)
        .write(out);
    link = new Link(hosts.get());
    link.socket.holdRequests(delayNanos);
    link.socket.send(out.toBytes());
    if (sendsEarly()) {
      send(events.onReconnect(lastZxid));
      repeatInsisted();
    }
  }

  private void repeatInsisted() {
    if (insisted != null) {
      send(insisted);
    }
  }

  private boolean sendsEarly() {
    return isEager && session != 0;
  }

  // The methods below let a workload or a scenario drive the client.

  public boolean isConnected() {
    return link != null && link.isConnected;
  }

  public boolean isIdle() {
    return link != null && link.isConnected && link.pending.isEmpty();
  }

  /// Returns the id of the client's session, or 0 while it has none.
  public long session() {
    return session;
  }

  public int answered() {
    return answered;
  }

  int unknown() {
    return unknown;
  }

  /// Returns the number of watch events that the client has received.
  public int notified() {
    return notified;
  }

  /// Makes the client send requests without waiting for the reply to a reconnect, from now on.
  public void beEager() {
    isEager = true;
  }

  /// Sends this write first on each new connection, until it is answered.
  public void insistOn(TreeRequest.Write write) {
    insisted = write;
  }

  public boolean insists() {
    return insisted != null;
  }

  /// The password of the last reply to a handshake.
  public Bytes password() {
    return password;
  }

  /// Opens a new connection now, whose requests reach the node only after the given delay.
  public void reconnect(long delayNanos) {
    if (now() >= frozenUntil) {
      disconnect();
      connect(delayNanos);
    }
  }

  /// Makes the client open all later connections to the given host.
  public void use(SimulatedHost host) {
    hosts = () -> host;
  }

  /// Sends a request, or does nothing if the client has no connection.
  public void send(TreeRequest request) {
    if (link != null && (link.isConnected || sendsEarly()) && now() >= frozenUntil) {
      int xid = ++lastXid;
      if (request instanceof TreeRequest.Write write) {
        history.onSent(session, xid, write, link);
      }
      link.pending.addLast(new Pending(xid, request, history.answeredZxid()));
      link.sentAt = now();
      link.socket.send(request.frame(xid));
    }
  }

  public void ping() {
    if (link != null && link.isConnected) {
      link.socket.send(new TreeRequest.Empty(OpCode.PING).frame(PING_XID));
    }
  }

  /// Closes the client's connection. The outcome of the pending requests stays unknown.
  public void disconnect() {
    if (link != null) {
      unknown +=
          (int)
              link.pending.stream()
                  .filter(each -> each.request instanceof TreeRequest.Write)
                  .count();
      link.socket.close();
      link = null;
    }
  }

  /// Disconnects the client and keeps it idle for the given time, as in a long pause of its
  /// process.
  public void freeze(long nanos) {
    disconnect();
    frozenUntil = Math.max(frozenUntil, now() + nanos);
  }

  /// Stops the client for good, without closing its session.
  public void die() {
    disconnect();
    frozenUntil = Long.MAX_VALUE;
  }

  public void holdRequests(long nanos) {
    if (link != null) {
      link.socket.holdRequests(nanos);
    }
  }

  public void holdResponses(long nanos) {
    if (link != null) {
      link.socket.holdResponses(nanos);
    }
  }

  /// Returns whether the client relies on the given session: it is connected with that session, and
  /// has heard from its node so recently that it assumes that the session is alive.
  boolean reliesOn(long id) {
    return id == session
        && link != null
        && link.isConnected
        && !link.mayBeForwarded
        && now() - link.nodeSentAt < READ_TIMEOUT;
  }

  // The methods below handle replies and watch events.

  private void onFrame(Link from, WireReader in) throws MalformedException {
    if (!from.isConnected) {
      onHandshake(from, in);
      return;
    }
    int xid = in.u32();
    var reply = new ModelTree.Reply(in.u64(), in.u32(), in.raw(in.remaining()));
    if (xid == EVENT_XID) {
      onEvent(reply.zxid(), new WireReader(reply.body()));
      return;
    }
    var asked = xid == PING_XID ? null : from.pending.pollFirst();
    check(
        xid == PING_XID || (asked != null && asked.xid == xid),
        "ZK2",
        "the reply %s arrives instead of %s",
        xid,
        asked);
    if (asked != null && asked.request.opCode() == OpCode.CLOSE_SESSION) {
      forgetSession();
      return;
    }
    check(reply.zxid() >= lastZxid, "ZK2", "the zxid falls from %s to %s", lastZxid, reply.zxid());
    if (reply.zxid() > lastZxid) {
      events.onReply(reply.zxid());
    }
    lastZxid = reply.zxid();
    history.onReply(lastZxid);
    if (asked != null) {
      answered++;
      onReply(asked, reply);
    }
  }

  private void onHandshake(Link from, WireReader in) throws MalformedException {
    in.u32();
    if (in.u32() == 0) {
      check(history.hasEnded(session), "ZK4", "a node calls a living session expired");
      forgetSession();
      return;
    }
    from.isConnected = true;
    from.noteForwarding();
    lastConnected = from.number;
    boolean isNew = session == 0;
    session = in.u64();
    password = Jute.string(in);
    history.onSession(session, this);
    if (!isNew) {
      world.coverage().record("session of a tree continued on a new connection");
      if (!isEager) {
        send(events.onReconnect(lastZxid));
      }
    }
    if (isNew || !isEager) {
      repeatInsisted();
    }
  }

  /// Disconnects and forgets the session, so that the next connection opens a new session.
  private void forgetSession() {
    disconnect();
    session = 0;
    lastZxid = 0;
    events = new ExpectedEvents(history.events());
  }

  private void onEvent(long zxid, WireReader in) throws MalformedException {
    int number = in.u32();
    var type =
        Stream.of(EventType.values())
            .filter(each -> each.number() == number)
            .findAny()
            .orElseThrow();
    in.u32();
    var path = Jute.string(in).toUtf8();
    notified++;
    if (zxid < 0) {
      world.coverage().record("missed event of a tree fired at a reconnect");
      events.onMissed(type, path);
    } else {
      events.onEvent(new ModelTree.Event(zxid, type, path));
    }
  }

  private void onReply(Pending asked, ModelTree.Reply reply) {
    switch (asked.request) {
      case TreeRequest.Write write -> {
        requireEqual(write, reply, history.replyTo(session, asked.xid));
        insisted = write.equals(insisted) ? null : insisted;
      }
      case TreeRequest.Read read -> {
        check(
            reply.zxid() >= syncedZxid,
            "ZK2",
            "a read after sync sees zxid %s instead of %s",
            reply.zxid(),
            syncedZxid);
        requireEqual(read, reply, history.at(reply.zxid()).read(read));
        if (read.watches() && (reply.error() == 0 || read.opCode() == OpCode.EXISTS)) {
          events.add(kindOf(read, reply), read.path(), reply.zxid());
        }
      }
      case TreeRequest.AddWatch(var path, boolean isRecursive) ->
          events.add(
              isRecursive ? ExpectedEvents.Kind.RECURSIVE : ExpectedEvents.Kind.PERSISTENT,
              path,
              Long.MAX_VALUE);
      case TreeRequest.SetWatches _ -> events.onWatchesSet();
      case TreeRequest.Sync _ -> syncedZxid = asked.currentZxid;
      case TreeRequest.Empty _ -> {}
    }
  }

  private static ExpectedEvents.Kind kindOf(TreeRequest.Read read, ModelTree.Reply reply) {
    if (read.opCode() == OpCode.GET_CHILDREN_WITH_STAT) {
      return ExpectedEvents.Kind.CHILDREN;
    }
    return reply.error() == 0 ? ExpectedEvents.Kind.DATA : ExpectedEvents.Kind.EXIST;
  }

  private static void requireEqual(
      TreeRequest request, ModelTree.Reply got, ModelTree.@Nullable Reply expected) {
    check(got.equals(expected), "ZK2", "%s gets %s instead of %s", request, got, expected);
  }
}
