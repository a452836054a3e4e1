package io.quorate.simulation.world;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;
import io.quorate.simulation.checks.Onlooker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/// Simulated links between nodes. Frames are encoded bytes and may be delayed, lost, repeated,
/// reordered and damaged. Links can be cut in either direction.
public final class SimulatedNetwork {
  private static final long MICROSECOND = 1_000;
  private static final long MILLISECOND = 1_000_000;
  private static final long REDIAL = 20 * MILLISECOND;

  /// The time after which TCP first retransmits a lost packet.
  private static final long RETRANSMISSION = 200 * MILLISECOND;

  /// The conditions of the network, as probabilities and times.
  ///
  /// @param delayNanos typical one-way delay
  /// @param lateBy maximum additional delay of a repeated frame
  public record Conditions(
      long delayNanos, double loss, double duplication, long lateBy, double corruption) {
    static final Conditions CALM = new Conditions(100 * MICROSECOND, 0, 0, 0, 0);

    /// Network conditions without random delays or faults, under which the frames of a link arrive
    /// in order.
    public static final Conditions IDEAL = new Conditions(0, 0, 0, 0, 0);
  }

  /// What a node learns from its kernel about the data that it has sent.
  public enum Acknowledgements {
    TRUE,
    /// The kernel reports all sent data as acknowledged, as it does behind a proxy.
    ALWAYS,
    /// The kernel reports no sent data as acknowledged, so each pause of the receiver looks like a
    /// silent host.
    NEVER
  }

  /// A node as the network sees it.
  interface Host {
    /// Returns the id of the host, which is the id of the first node that ran on it.
    long id();

    /// Returns the id of the node that runs on this host now.
    default long nodeId() {
      return id();
    }

    boolean isUp();

    /// The true time on the node, which is ahead of the world's during a blocking flush.
    long trueTime();

    /// Runs an event at the node and schedules a turn, unless the node crashes before.
    void deliver(long delayNanos, Consumer<Network.Listener> event);
  }

  /// Observes every sent frame.
  interface Tap {
    void onSent(long from, long to, Bytes frame);
  }

  private static final class Link {
    final Host from;
    final Host to;
    boolean up;
    long dialed;

    /// The id of the node that the sender expects at the other end of this link, or 0 if the sender
    /// is not trying to connect.
    long expected;

    /// The peer URLs at which the sender tries to reach the expected node.
    List<String> urls = List.of();

    /// The pings on this link, or null until the sending node first asks for the link's lag.
    @Nullable SimulatedPings pings;

    Link(Host from, Host to) {
      this.from = from;
      this.to = to;
    }
  }

  /// The link from one node to another.
  private static final class LinkState {
    final Overridable<Boolean> cut = new Overridable<>(false);

    /// Additional delay in nanoseconds.
    final Overridable<Long> slow = new Overridable<>(0L);

    /// The bandwidth of the link in bytes per second, or 0 for no limit.
    final Overridable<Long> bandwidth = new Overridable<>(0L);

    /// The probability that TCP has to repeat a packet.
    final Overridable<Double> packetLoss = new Overridable<>(0.0);

    /// What the sender's kernel says about acknowledgements.
    final Overridable<Acknowledgements> acknowledgements = new Overridable<>(Acknowledgements.TRUE);

    /// The amount by which the sender overestimates the link's round-trip time.
    final Overridable<Long> overestimate = new Overridable<>(0L);

    /// When the link was cut.
    long cutAt;

    /// The time until which a lost packet holds up all frames of the link. The stall began at
    /// `stalledAt`.
    long stalledUntil;

    long stalledAt;

    /// When the link will have carried all frames that wait for its bandwidth.
    long busyUntil;

    long carriedBytes;

    boolean isBusy(long now) {
      return bandwidth.now() > 0 && busyUntil > now;
    }

    /// For how long the link has carried nothing, because it is cut or has lost a packet.
    long blockedNanos(long now) {
      return cut.now() ? now - cutAt : now < stalledUntil ? now - stalledAt : 0;
    }

    /// Queues a frame behind the earlier frames of the link.
    ///
    /// @return the time from `now` until its last byte has left
    long queue(long now, int bytes) {
      carriedBytes += bytes;
      if (bandwidth.now() == 0) {
        return 0;
      }
      busyUntil = Math.max(busyUntil, now) + bytes * 1_000L * MILLISECOND / bandwidth.now();
      return busyUntil - now;
    }
  }

  private final Timeline timeline;
  private final Draw draw;
  private final Onlooker onlooker;
  private final Tap tap;
  private final Map<Long, Host> hosts = new TreeMap<>();
  private final Map<String, Host> byUrl = new TreeMap<>();
  private final Map<Long, Map<Long, List<Link>>> links = new TreeMap<>();
  private final Map<Long, Map<Long, LinkState>> linkStates = new TreeMap<>();
  private final Overridable<Conditions> conditions = new Overridable<>(Conditions.CALM);
  private final Counts counts = new Counts();

  /// The hosts whose node has finished starting.
  private final Set<Long> started = new TreeSet<>();

  /// The peer URLs at which their hosts no longer listen.
  private final Set<String> closed = new TreeSet<>();

  /// The number of crashes of each machine.
  private final Map<Long, Integer> crashes = new TreeMap<>();

  /// The permanent one-way delay between two hosts, which healing does not change.
  private LongBinaryOperator distances = (_, _) -> 0;

  /// The upper limit on the round-trip times that the nodes measure.
  private long measuredAtMost = Long.MAX_VALUE;

  /// Whether the nodes can measure the lag of their links.
  private boolean showsLags = true;

  /// Whether the nodes can detect that sent data remain unacknowledged.
  private boolean showsSilence = true;

  /// The number of times that the network has been healed.
  private int healings;

  /// The numbers of frames that were sent, delivered, lost, repeated and damaged so far.
  static final class Counts {
    long sent;
    long delivered;
    long lost;
    long repeated;
    long damaged;
  }

  SimulatedNetwork(Timeline timeline, Draw draw, Onlooker onlooker, Tap tap) {
    this.timeline = timeline;
    this.draw = draw;
    this.onlooker = onlooker;
    this.tap = tap;
  }

  Counts counts() {
    return counts;
  }

  /// Overrides the conditions of the network, and returns an action that ends the override.
  public Runnable begin(Conditions now) {
    return conditions.begin(now);
  }

  /// Makes a host listen at a peer URL.
  void listen(String url, Host host) {
    byUrl.put(url, host);
  }

  /// New connections to a peer URL are refused from now on.
  void stopListening(String url) {
    closed.add(url);
  }

  /// Called when a node has started. It connects to its peers at once, and they reconnect to it at
  /// their next attempt.
  void onStart(Host host) {
    hosts.put(host.id(), host);
    started.add(host.id());
    for (var other : hosts.values()) {
      if (other.id() != host.id()) {
        between(host, other).forEach(link -> redial(link, 0));
        between(other, host).forEach(link -> redial(link, REDIAL));
      }
    }
  }

  /// Called when a node has crashed. Its links break in both directions.
  void onCrash(Host host) {
    started.remove(host.id());
    crashes.merge(host.id(), 1, Integer::sum);
    for (var other : hosts.values()) {
      if (other.id() != host.id()) {
        breakLinks(other, host);
      }
    }
    for (var toOne : links.getOrDefault(host.id(), Collections.emptyMap()).values()) {
      for (var link : toOne) {
        link.expected = 0;
        link.up = false;
        link.pings = null;
      }
    }
  }

  private int crashesOf(Host host) {
    return crashes.getOrDefault(host.id(), 0);
  }

  /// Returns the link from a host to the node with the given id, or null if there is none.
  private @Nullable Link linkTo(Host from, long node) {
    for (var toOne : links.getOrDefault(from.id(), Collections.emptyMap()).values()) {
      for (var link : toOne) {
        if (link.expected == node) {
          return link;
        }
      }
    }
    return null;
  }

  /// The links from one machine to another. A node and its replacement have the same address, so
  /// there may be several.
  private List<Link> between(Host from, Host to) {
    return links
        .computeIfAbsent(from.id(), id -> new TreeMap<>())
        .computeIfAbsent(to.id(), id -> new ArrayList<>(List.of(new Link(from, to))));
  }

  private Link unusedLink(Host from, Host to) {
    var all = between(from, to);
    if (all.stream().allMatch(link -> link.expected != 0)) {
      all.add(new Link(from, to));
    }
    return all.stream().filter(link -> link.expected == 0).findFirst().orElseThrow();
  }

  private void breakLinks(Host who, Host gone) {
    for (var link : between(who, gone)) {
      if (link.up) {
        link.up = false;
        long node = link.expected;
        if (!isCut(gone.id(), who.id())) {
          who.deliver(latency(gone, who), owner -> owner.onLinkBroken(node));
        }
        redial(link, REDIAL);
      }
    }
  }

  private LinkState linkState(long from, long to) {
    return linkStates
        .computeIfAbsent(from, id -> new TreeMap<>())
        .computeIfAbsent(to, id -> new LinkState());
  }

  /// Cuts the link from one node to another. The reverse direction is not affected.
  ///
  /// @return an action that ends this cut
  public Runnable cut(long from, long to) {
    var state = linkState(from, to);
    state.cutAt = state.cut.now() ? state.cutAt : timeline.now();
    var end = state.cut.begin(true);
    onlooker.onLink(from, to, true);
    return () -> {
      end.run();
      onlooker.onLink(from, to, isCut(from, to));
    };
  }

  /// Breaks the connection from one node to another, and tells both. The reverse one stays open.
  public void reset(long from, long to) {
    var sender = requireNonNull(hosts.get(from));
    var receiver = requireNonNull(hosts.get(to));
    breakLinks(sender, receiver);
    receiver.deliver(0, owner -> owner.onLinkBroken(sender.nodeId()));
  }

  /// Ends all cuts of the link from one node to another.
  public void mend(long from, long to) {
    linkState(from, to).cut.endAll();
    onlooker.onLink(from, to, false);
  }

  /// Adds a delay to the link from one node to another.
  ///
  /// @return an action that ends the delay
  public Runnable slow(long from, long to, long by) {
    return linkState(from, to).slow.begin(by);
  }

  /// Lets the link from one node to another lose packets. TCP repeats them, so frames only wait.
  ///
  /// @return an action that ends the losses
  public Runnable losePackets(long from, long to, double probability) {
    return linkState(from, to).packetLoss.begin(probability);
  }

  /// Sets what a node's kernel says about the data that it sends to another node.
  ///
  /// @return an action that makes the kernel report the truth again
  public Runnable acknowledge(long from, long to, Acknowledgements how) {
    return linkState(from, to).acknowledgements.begin(how);
  }

  /// Returns how long a frame that is sent now is delayed by the retransmission of lost packets,
  /// which may be those of earlier frames or its own.
  private long stall(LinkState state) {
    long now = timeline.now();
    if (now >= state.stalledUntil) {
      state.stalledAt = now;
      state.stalledUntil = now;
      for (int i = 0; i < 4 && draw.chance(state.packetLoss.now()); i++) {
        state.stalledUntil += RETRANSMISSION << i;
      }
    }
    return state.stalledUntil - now;
  }

  /// Limits the bandwidth of the link from one node to another. Its frames wait for each other.
  ///
  /// @return an action that ends the limit
  public Runnable narrow(long from, long to, long bytesPerSecond) {
    return linkState(from, to).bandwidth.begin(bytesPerSecond);
  }

  /// The bytes that the link from one node to another has carried since the last healing.
  public long carriedBytes(long from, long to) {
    return linkState(from, to).carriedBytes;
  }

  /// Heals the network. Repeated and queued frames in transit are dropped, because they could
  /// arrive later than any other frame.
  public void heal() {
    healings++;
    linkStates.forEach((from, all) -> all.keySet().forEach(to -> onlooker.onLink(from, to, false)));
    linkStates.clear();
    conditions.endAll();
  }

  boolean isCut(long from, long to) {
    return linkState(from, to).cut.now();
  }

  /// Sets the one-way delay between all nodes in nanoseconds.
  public void apart(long oneWay) {
    apart((_, _) -> oneWay);
  }

  /// Sets the one-way delay between two hosts, by their ids.
  public void apart(LongBinaryOperator oneWay) {
    distances = oneWay;
  }

  /// Caps the round trips that the nodes measure, however long their messages really take.
  public void measureAtMost(long nanos) {
    measuredAtMost = nanos;
  }

  /// Lets a node measure too long a round trip to another one, as it does if all its pings wait for
  /// a CPU.
  ///
  /// @return an action that ends the error
  public Runnable overestimate(long from, long to, long nanos) {
    return linkState(from, to).overestimate.begin(nanos);
  }

  /// Sets whether the nodes see the lag of their links. If not, all links seem to have none.
  public void showLags(boolean isShown) {
    showsLags = isShown;
  }

  /// Hides from all nodes whether their sent data were acknowledged, so that they can detect a
  /// silent host only by timeouts.
  public void hideSilence() {
    showsSilence = false;
  }

  private long latency(Host from, Host to) {
    return distances.applyAsLong(from.id(), to.id())
        + draw.delay(conditions.now().delayNanos)
        + linkState(from.id(), to.id()).slow.now();
  }

  private long roundTrip(long one, long other) {
    return 2 * distances.applyAsLong(one, other)
        + 2 * conditions.now().delayNanos
        + linkState(one, other).slow.now()
        + linkState(other, one).slow.now();
  }

  // The code below sets up the connections between nodes.

  private void redial(Link link, long wait) {
    long attempt = ++link.dialed;
    timeline.in(
        wait + draw.below(MILLISECOND),
        () -> {
          if (link.dialed == attempt && !link.up && link.from.isUp() && link.expected != 0) {
            dial(link);
          }
        });
  }

  private void dial(Link link) {
    var from = link.from;
    var to = link.to;
    long node = link.expected;
    if (isCut(from.id(), to.id()) || isCut(to.id(), from.id())) {
      redial(link, 10 * REDIAL); // the connection attempt got no answer
    } else if (!to.isUp() || closed.containsAll(link.urls)) {
      from.deliver(2 * latency(from, to), owner -> owner.onLinkRefused(node));
      redial(link, REDIAL);
    } else {
      from.deliver(
          latency(from, to),
          owner -> {
            var hello = owner.hello(node);
            int life = crashesOf(from);
            to.deliver(latency(from, to), asked -> asked.onHello(hello, new Greeting(link, life)));
          });
      // Dials again later, in case the hello message that opens the handshake is lost. The wait
      // allows for the three one-way delays that the handshake needs.
      redial(link, 10 * REDIAL + 2 * roundTrip(from.id(), to.id()));
    }
  }

  private final class Greeting implements Network.Greeting {
    private final Link link;
    private final long attempt;

    /// The crash count of the sender when it sent the hello. An answer is valid only for that run
    /// of the node, which may have restarted since, even with another disk.
    private final int life;

    Greeting(Link link, int life) {
      this.link = link;
      this.attempt = link.dialed;
      this.life = life;
    }

    @Override
    public void accept(long from, Bytes answer) {
      answer(answer);
    }

    @Override
    public void refuse(Bytes answer) {
      answer(answer);
    }

    private void answer(Bytes answer) {
      if (isCut(link.to.id(), link.from.id())
          || link.dialed != attempt
          || crashesOf(link.from) != life) {
        return;
      }
      link.from.deliver(
          latency(link.to, link.from),
          owner -> {
            if (link.dialed == attempt && link.to.isUp() && link.expected != 0) {
              link.up = owner.onAnswer(link.expected, answer) && link.dialed == attempt;
            }
          });
    }
  }

  // The code below carries frames between nodes.

  Network portOf(Host host) {
    return new Port(host);
  }

  private final class Port implements Network {
    private final Host host;

    Port(Host host) {
      this.host = host;
    }

    /// Connects to a node. Only one host is tried: the one at the first of the given URLs that the
    /// simulated network knows.
    @Override
    public void connect(long node, List<String> urls) {
      var to = urls.stream().map(byUrl::get).filter(Objects::nonNull).findFirst().orElse(null);
      if (to == null || to.id() == host.id()) {
        return;
      }
      var link = linkTo(host, node);
      if (link == null || link.to.id() != to.id()) {
        close(link);
        link = unusedLink(host, to);
        link.expected = node;
        if (started.contains(host.id()) && hosts.containsKey(to.id())) {
          redial(link, 0);
        }
      }
      link.urls = urls;
    }

    @Override
    public void disconnect(long node) {
      close(linkTo(host, node));
      drop(node);
    }

    private static void close(@Nullable Link link) {
      if (link != null && link.expected != 0) {
        link.expected = 0;
        link.up = false;
        link.dialed++;
      }
    }

    @Override
    public void ask(String url, Bytes request, Consumer<Bytes> then) {
      var to = byUrl.get(url);
      if (to == null || to.id() == host.id() || closed.contains(url) || isCut(host.id(), to.id())) {
        return;
      }
      int life = crashesOf(host);
      var greeting =
          new Network.Greeting() {
            @Override
            public void accept(long from, Bytes answer) {
              throw new IllegalStateException("a question opens no link");
            }

            @Override
            public void refuse(Bytes answer) {
              if (!isCut(to.id(), host.id()) && crashesOf(host) == life) {
                host.deliver(latency(to, host), owner -> then.accept(answer));
              }
            }
          };
      to.deliver(latency(host, to), asked -> asked.onHello(request, greeting));
    }

    @Override
    public void send(long node, Bytes frame) {
      var link = linkTo(host, node);
      if (link != null && hosts.containsKey(link.to.id())) {
        SimulatedNetwork.this.send(link, Bytes.of(frame.toArray()));
      }
    }

    @Override
    public long roundTripNanos(long node) {
      var link = linkTo(host, node);
      return link == null || !isOpen(link)
          ? 0
          : Math.min(measuredAtMost, roundTrip(host.id(), link.to.id()))
              + linkState(host.id(), link.to.id()).overestimate.now();
    }

    @Override
    public long lagNanos(long node) {
      var link = linkTo(host, node);
      if (link == null || !showsLags) {
        return 0;
      } else if (link.pings == null) {
        link.pings = new SimulatedPings(timeline, new PingPath(link));
      }
      return link.pings.lagNanos();
    }

    @Override
    public boolean seesAcknowledgements() {
      return showsSilence;
    }

    /// Returns for how long the data sent to a node have been unacknowledged. Only a blocked link
    /// leaves data unacknowledged. The kernel of a paused node still acknowledges them, and so does
    /// the host of a node that has crashed.
    @Override
    public long unacknowledgedNanos(long node) {
      var link = linkTo(host, node);
      if (link == null || !link.up) {
        return 0;
      }
      var there = linkState(host.id(), link.to.id());
      var back = linkState(link.to.id(), host.id());
      long now = timeline.now();
      return switch (there.acknowledgements.now()) {
        case TRUE -> Math.max(there.blockedNanos(now), back.blockedNanos(now));
        case ALWAYS -> 0;
        case NEVER -> now;
      };
    }

    @Override
    public boolean isReceivingFrom(long node) {
      var from = hosts.values().stream().filter(each -> each.nodeId() == node).findFirst();
      return from.isPresent()
          && !isCut(from.get().id(), host.id())
          && linkState(from.get().id(), host.id()).isBusy(timeline.now());
    }

    @Override
    public void drop(long node) {
      for (var from : hosts.values()) {
        if (from.nodeId() == node) {
          breakLinks(from, host);
        }
      }
    }
  }

  private boolean isOpen(Link link) {
    return link.up && !isCut(link.from.id(), link.to.id()) && !isCut(link.to.id(), link.from.id());
  }

  /// The view of a link that [SimulatedPings] uses. It is valid until the sending node crashes.
  private final class PingPath implements SimulatedPings.Path {
    private final Link link;
    private final int life;

    PingPath(Link link) {
      this.link = link;
      this.life = crashesOf(link.from);
    }

    @Override
    public boolean isKept() {
      return crashesOf(link.from) == life;
    }

    @Override
    public boolean isOpen() {
      return SimulatedNetwork.this.isOpen(link);
    }

    @Override
    public long idleNanos() {
      return 2 * distances.applyAsLong(link.from.id(), link.to.id());
    }

    @Override
    public long travelNanos(boolean isAnswer) {
      long one = link.from.id();
      long other = link.to.id();
      var state = isAnswer ? linkState(other, one) : linkState(one, other);
      long queued = state.isBusy(timeline.now()) ? state.busyUntil - timeline.now() : 0;
      return idleNanos() / 2 + state.slow.now() + queued + stall(state);
    }

    @Override
    public long busyNanos(boolean isAtSender) {
      return (isAtSender ? link.from : link.to).trueTime() - timeline.now();
    }
  }

  private void send(Link link, Bytes frame) {
    var from = link.from;
    tap.onSent(from.nodeId(), link.expected, frame);
    counts.sent++;
    if (!link.up) {
      lose(link, frame, 0);
      return;
    }
    long leaves = Math.max(0, from.trueTime() - timeline.now());
    var state = linkState(from.id(), link.to.id());
    long queued = state.queue(timeline.now() + leaves, frame.length()) + stall(state);
    int healed = healings;
    leaves += queued;
    carry(link, frame, leaves, () -> queued > 0 && healings > healed);
    var now = conditions.now();
    if (draw.chance(now.duplication)) {
      counts.repeated++;
      int then = healings;
      carry(link, frame, leaves + draw.below(now.lateBy + 1), () -> healings > then);
    }
  }

  /// Sends one copy of a frame over a link, applying the network's faults.
  ///
  /// @param isLost whether the frame is lost
  private void carry(Link link, Bytes frame, long later, BooleanSupplier isLost) {
    var from = link.from;
    var to = link.to;
    if (isCut(from.id(), to.id()) || draw.chance(conditions.now().loss)) {
      lose(link, frame, later);
      return;
    }
    long sender = from.nodeId();
    long receiver = link.expected;
    var carried = draw.chance(conditions.now().corruption) ? damaged(frame) : frame;
    long delay = latency(from, to);
    var flight = onlooker.onFrame(from.id(), to.id(), frame, later, delay);
    to.deliver(
        later + delay,
        owner -> {
          if (isCut(from.id(), to.id())
              || isLost.getAsBoolean()
              || to.nodeId() != receiver
              || !flight.land()) {
            counts.lost++;
            return;
          }
          counts.delivered++;
          owner.onFrame(sender, carried);
        });
  }

  /// Loses a frame. The onlooker is still shown the frame, which never arrives.
  private void lose(Link link, Bytes frame, long later) {
    counts.lost++;
    long from = link.from.id();
    long to = link.to.id();
    onlooker.onFrame(from, to, frame, later, roundTrip(from, to) / 2);
  }

  private Bytes damaged(Bytes frame) {
    counts.damaged++;
    var bytes = Arrays.copyOf(frame.toArray(), frame.length());
    if (bytes.length > 0) {
      bytes[draw.below(bytes.length)] ^= (byte) (1 << draw.below(8));
    }
    return Bytes.of(bytes);
  }

  /// The host of a node, if the node has ever run.
  @Nullable Host host(long id) {
    return hosts.get(id);
  }
}
