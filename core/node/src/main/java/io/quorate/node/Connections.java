package io.quorate.node;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.journal.Journal;
import io.quorate.node.calls.PeerCalls;
import io.quorate.node.calls.Segment;
import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.Admission;
import io.quorate.node.peers.FailureDetector;
import io.quorate.node.peers.FoundingGuard;
import io.quorate.node.peers.Handshake;
import io.quorate.node.peers.Hello;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.KnownGroups;
import io.quorate.node.peers.Network;
import io.quorate.node.peers.PeerDiskIds;
import io.quorate.node.peers.PeerTransport;
import io.quorate.node.peers.Peers;
import io.quorate.node.peers.Retirement;
import io.quorate.node.peers.Roster;
import io.quorate.node.peers.SilentHosts;
import io.quorate.node.settings.NodePorts;
import io.quorate.node.settings.NodeSettings;
import io.quorate.replica.ports.Outbox;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// A node's links to other nodes: who they are, whether they are up, and where their messages go.
final class Connections {
  final PeerDiskIds peerDiskIds = new PeerDiskIds();
  final Admission admission = new Admission();
  final PeerCalls calls = new PeerCalls(new ForCalls());
  final FailureDetector detector;
  final SilentHosts silentHosts;
  final PeerLinks links;
  final PeerHealth health;
  final Peers peers;
  final Enrolment enrolment;
  final FoundingGuard guard;
  final Retirement retirement;
  final Handshake handshake;
  final PeerTransport transport;
  Join.Handler joinHandler = join -> new Join.NotYet("");
  private final Node<?> node;
  private final Network network;
  private boolean sendsHeartbeats;
  private long leadersKnownUntil = Long.MIN_VALUE;

  /// Creates the links of a node.
  ///
  /// @param onJoined runs when an empty node has got its ids
  Connections(Node<?> node, NodeSettings settings, NodePorts ports, Runnable onJoined) {
    this.node = node;
    this.network = ports.network();
    this.health = new PeerHealth(node, this, network);
    this.detector = new FailureDetector(settings.timing(), this::overloadNanos, this::onLiveness);
    this.links = new PeerLinks(node, ports, detector.intervalNanos());
    this.silentHosts = new SilentHosts(network, settings.timing(), links::probe);
    this.peers = new Peers(settings.self(), settings.members(), ports.network(), detector::add);
    this.enrolment = new Enrolment(settings, ports, peers, node, onJoined);
    var subject = new ForHandshake(settings.start().isAutomatic());
    this.guard = new FoundingGuard(subject, peers, ports.disk(), ports.clock(), ports.log());
    this.retirement = new Retirement(ports.disk(), ports.log());
    this.handshake =
        new Handshake(
            subject, peers, peerDiskIds, admission, retirement, settings.version(), ports.log());
    this.transport =
        new PeerTransport(
            peers::self, ports.network(), peerDiskIds, handshake, new FromPeers(), ports.log());
  }

  /// Returns the view of this node that its [GroupTable] and its groups use.
  GroupTable.NodeAccess forGroups() {
    return new ForGroups();
  }

  void follow(Roster roster) {
    peers.follow(roster);
    roster.removed().forEach(admission::forget);
    if (roster.usesPlacement()) {
      // With placement, heartbeats are needed even if this node has only one group. Otherwise the
      // other nodes would count this node as down.
      beginHeartbeats();
    }
  }

  private void beginHeartbeats() {
    if (!sendsHeartbeats) {
      sendsHeartbeats = true;
      node.after(0, this::heartbeat);
      node.watchLeaders();
    }
  }

  private void heartbeat() {
    node.after(detector.intervalNanos(), this::heartbeat);
    if (!node.table().isWithheld()) {
      node.group().sendToOthers(new GroupMessage.Ping());
    }
    // A frame that is still arriving counts as a sign of life, because on a narrow link the
    // heartbeat of a node may wait behind one long frame.
    node.members().nodes().keySet().stream()
        .filter(network::isReceivingFrom)
        .forEach(detector::onHeard);
    detector.tick();
  }

  /// Watches whether the hosts that lead this node's awake groups still acknowledge TCP data.
  void watchHosts(long now) {
    if (now >= leadersKnownUntil && network.seesAcknowledgements()) {
      leadersKnownUntil = now + silentHosts.stepNanos();
      var leaders = new TreeSet<Long>();
      for (var each : node.table().awake()) {
        var leader = each.leadership().leader();
        if (leader != null && !each.isLeader()) {
          leaders.add(leader.node());
        }
      }
      silentHosts.watch(now, leaders);
    }
    var silent = silentHosts.nodes();
    silentHosts.turn(now);
    if (silentHosts.nodes().size() > silent.size()) {
      node.leaderSpread().onLivenessChange();
      silentHosts.nodes().stream()
          .filter(each -> !silent.contains(each))
          .forEach(links.cutLinks::onSilent);
    }
  }

  private long overloadNanos(long other) {
    return links.overloadNanos(other);
  }

  private void onLiveness(long other, boolean isDown) {
    node.leaderSpread().onLivenessChange();
    if (!isDown) {
      node.table().tellDeletions(each -> each == other);
    }
    for (var each : node.groups()) {
      if (isDown) {
        each.replica().onNodeDown(other);
      } else {
        each.replica().onNodeUp();
      }
    }
  }

  private final class ForHandshake implements Handshake.NodeState {
    private final boolean joinsAutomatically;

    ForHandshake(boolean joinsAutomatically) {
      this.joinsAutomatically = joinsAutomatically;
    }

    @Override
    public String replacementOf(String member) {
      return joinsAutomatically && !joinHandler.distrustsPeers()
          ? "let --auto-join replace %s, which needs no command".formatted(member)
          : "run quorate member replace " + member;
    }

    @Override
    public Era era() {
      return node.group().replica().era();
    }

    @Override
    public boolean hasBegun() {
      return node.group().replica().hasBegun();
    }

    @Override
    public boolean isFounder() {
      return enrolment.isFounder();
    }

    @Override
    public boolean isWithoutIds() {
      return enrolment.isWithoutIds();
    }

    @Override
    public long featureLevel() {
      return node.group().replica().featureLevel();
    }

    @Override
    public KnownGroups knownGroups() {
      return node.table().known();
    }

    @Override
    public void learn(KnownGroups known) {
      node.table().learn(known);
    }

    @Override
    public Join.Answer onJoin(Join join) {
      return hasBegun() && node.outOfService() == null
          ? joinHandler.onJoin(join)
          : new Join.NotYet("");
    }

    @Override
    public boolean isExpectedElsewhere(Hello hello) {
      return guard.isExpectedElsewhere(hello, node.disk());
    }

    @Override
    public void onWelcome(Hello hello) {
      guard.onWelcome(hello);
    }
  }

  private final class ForGroups implements GroupTable.NodeAccess {
    @Override
    public long id() {
      return peers.self();
    }

    @Override
    public long incarnation() {
      return peerDiskIds.incarnation();
    }

    @Override
    public Journal journal() {
      return node.journal();
    }

    @Override
    public Outbox outboxOf(int group, ReplicaId from) {
      return transport.outboxOf(group, from);
    }

    @Override
    public void send(int group, ReplicaId from, ReplicaId to, GroupMessage message) {
      GroupMessage.CODEC.write(
          message, transport.begin(group, PeerTransport.GROUP_LAYER, from, to));
      transport.end();
    }

    @Override
    public Links links() {
      return links;
    }

    @Override
    public Distances distances() {
      return links.distances;
    }

    @Override
    public void onOtherGroup() {
      beginHeartbeats();
    }

    @Override
    public boolean isDown(long other) {
      return detector.isDown(other);
    }

    @Override
    public SortedSet<Long> silentNodes() {
      return silentHosts.nodes();
    }

    @Override
    public boolean isReachable(long other) {
      return node.isReachable(other);
    }

    @Override
    public boolean hasAnswered(long other) {
      return node.startup().hasAnswered(other);
    }

    @Override
    public boolean isFull(long other) {
      return node.diskStates().isFull(other);
    }

    @Override
    public boolean hasSlowDisks() {
      return node.diskStates().hasSlowDisks();
    }

    @Override
    public long diskDelayNanos(long other) {
      return node.diskStates().delayNanosOf(other);
    }

    @Override
    public boolean isReceivingFrom(long other) {
      return network.isReceivingFrom(other);
    }
  }

  private final class ForCalls implements PeerCalls.Links {
    @Override
    public Self.Timing timing() {
      return node.timing();
    }

    @Override
    public void after(long delayNanos, Runnable action) {
      node.after(delayNanos, action);
    }

    @Override
    public long incarnation() {
      return peerDiskIds.incarnation();
    }

    @Override
    public long underWayNanos(long other) {
      return links.underWayNanos(other);
    }

    @Override
    public OptionalLong incarnationOf(long other) {
      return node.isReachable(other) ? handshake.incarnationOf(other) : OptionalLong.empty();
    }

    @Override
    public void send(long other, Segment segment) {
      var from = new ReplicaId(peers.self(), 0);
      var to = new ReplicaId(other, 0);
      Segment.CODEC.write(
          segment, transport.begin(PeerDiskIds.NODE_GROUP, PeerTransport.CALL_LAYER, from, to));
      transport.end();
    }
  }

  private final class FromPeers implements PeerTransport.Listener {
    private final BiConsumer<Long, GroupMessage.OfNode> toNode = this::onNodeMessage;

    @Override
    public void onMessage(int number, int layer, ReplicaId from, ReplicaId to, WireReader content)
        throws MalformedException {
      detector.onHeard(from.node());
      if (layer == PeerTransport.CALL_LAYER) {
        calls.onSegment(from.node(), Segment.CODEC.read(content));
        return;
      }
      var receiver = node.table().get(number);
      if (receiver == null || !to.equals(receiver.replica().id())) {
        return; // the group may not have begun here yet, or is deleted
      }
      switch (layer) {
        case PeerTransport.REPLICA_LAYER -> receiver.replica().onMessage(from, content);
        case PeerTransport.GROUP_LAYER -> receiver.onMessage(from, content, toNode);
        default -> throw new MalformedException("unknown message layer: " + layer);
      }
    }

    private void onNodeMessage(long other, GroupMessage.OfNode message) {
      switch (message) {
        case GroupMessage.Existing(var groups) -> node.table().learn(groups);
        case GroupMessage.Leading report -> node.leaderSpread().onReport(other, report);
        case GroupMessage.DiskState state -> node.diskStates().onState(other, state);
        case GroupMessage.Verdicts verdicts -> node.fullDisks().onVerdicts(other, verdicts);
        case GroupMessage.OfLinks ofLinks -> links.onMessage(other, ofLinks);
      }
    }

    @Override
    public void onSent(long other, int frameBytes) {
      links.backlogs.onSent(other, frameBytes);
    }

    @Override
    public void onReceived(long other, int frameBytes) {
      links.backlogs.onReceived(other, frameBytes);
      silentHosts.onHeard(node.now(), other);
    }

    @Override
    public void onLinkFrom(long other) {
      detector.onLinkFrom(other);
    }

    @Override
    public void onSuspicion(long other, Suspicion suspicion) {
      if (suspicion == Suspicion.REFUSED) {
        admission.onUnreachable(other);
      } else if (suspicion == Suspicion.BROKEN) {
        // Saving the disk ids of the peers is delayed, because a flush now would delay the votes
        // for the next leader.
        node.after(4 * node.timing().electionNanos(), peerDiskIds::saveDurable);
      }
      detector.onSuspicion(other, suspicion);
      node.leaderSpread().onSuspicion(other, suspicion);
      if (suspicion != Suspicion.WITHDRAWN) {
        calls.onLinkBroken(other);
      } else {
        silentHosts.onHeard(node.now(), other);
      }
      node.groups().forEach(each -> each.onSuspicion(other, suspicion));
    }
  }
}
