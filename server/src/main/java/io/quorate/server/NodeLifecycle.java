package io.quorate.server;

import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.journal.Identity;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.node.settings.Protocols;
import io.quorate.server.config.Membership;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.metrics.ActivityRecorder;
import io.quorate.server.metrics.GroupMetrics;
import io.quorate.server.metrics.NodeMetrics;
import io.quorate.server.metrics.ServerMetrics;
import io.quorate.server.zookeeper.FourLetterWords;
import io.quorate.services.ServiceWiring;
import io.quorate.services.dev.NodeControl;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One life of a node, that is, one run from the opening of its data directory to its [Shutdown].
final class NodeLifecycle {
  /// Receives the events of a node's lifecycle. The methods are called on the node loop, so none of
  /// them may block.
  interface Listener {
    /// Called when the node begins to serve clients.
    void onReady();

    /// The node has joined a cluster, and must restart to use the ids that it has stored.
    void onJoined();

    /// The node was removed from the cluster, and must stop for good.
    void onRemoved();
  }

  private static final Logger LOG = LoggerFactory.getLogger(Server.class);
  private static final long CATCH_UP_MILLIS = 2_000;

  private final ServerConfig config;
  private final Parts parts;
  private final Listener listener;
  private final Optional<NodeControl> control;
  private final Shutdown shutdown;
  private final Started started;

  /// Counts down when the node is no longer [Node.Service#UNCONFIRMED].
  private final CountDownLatch confirmed = new CountDownLatch(1);

  /// Whether the node serves clients. The event loops of client connections read this flag.
  private volatile boolean isServing;

  /// Starts the node and returns when it listens. See [Server#start] for the exceptions.
  ///
  /// @param failed called once if the node must stop
  /// @param control empty unless the node belongs to `quorate dev`
  NodeLifecycle(
      ServerConfig config,
      Listener listener,
      Consumer<Throwable> failed,
      Optional<NodeControl> control)
      throws IOException, InterruptedException {
    this.config = config;
    this.listener = listener;
    this.control = control;
    parts = new Parts(config, failed);
    shutdown = new Shutdown(parts, config.consensus().electionMillis());
    try {
      parts.tls.start();
      started = startNode();
      listen();
    } catch (IOException | InterruptedException | RuntimeException e) {
      shutdown.release();
      throw e;
    }
  }

  private Started startNode() throws InterruptedException {
    try {
      return parts.loop.ask(this::startOnLoop, 60).get();
    } catch (TimeoutException e) {
      throw new IllegalStateException("the journal was not read within a minute", e);
    }
  }

  /// Starts the node on its loop.
  ///
  /// @return a supplier of the result, which throws if the node could not start. The exception is
  ///   deferred, because on the loop it would count as the failure of a running node
  private Supplier<Started> startOnLoop() {
    try {
      var result = startOrStayOut();
      return () -> result;
    } catch (RuntimeException e) {
      return () -> {
        throw e;
      };
    }
  }

  private Started startOrStayOut() {
    try {
      return Started.serving(startGroups());
    } catch (DamageException e) {
      return Started.damaged(e);
    } catch (EngineException e) {
      if (e.isDamage()) {
        return Started.damaged(e);
      }
      throw new DiskException(
          ("%s; this node did not start: check the free space, the number of open files"
                  + " (ulimit -n) and the permissions there, then start it again")
              .formatted(e.getMessage()),
          e);
    }
  }

  private ServiceWiring startGroups() throws DamageException {
    var node = parts.node;
    node.start();

    var replica = node.group().replica();
    if (replica.hasBegun()) {
      StartupChecks.requireSameOptions(config, replica.era());
    }
    // The services must be wired before the node loop first runs the node, because that first run
    // already calls their listeners.
    var groups =
        new ServiceWiring(
            node,
            parts.stores,
            parts.accounts,
            GroupSettings.of(config),
            parts.measurements.reports(LOG::info, LOG::warn),
            parts.auth.start(
                new ThreadWorker(parts.passwords, parts.loop::submit), parts.tls.revocations()));
    control.ifPresent(groups.dev()::use);
    if (!node.isWithoutIds()) {
      Membership.keep(parts.disk, node.members());
    }
    node.onEnd(why -> {
      switch (why) {
        case JOINED -> listener.onJoined();
        case REMOVED -> listener.onRemoved();
      }
    });
    node.onService(this::onService);
    return groups;
  }

  private void onService(Node.Service now) {
    isServing = now == Node.Service.SERVING;
    if (now != Node.Service.UNCONFIRMED) {
      confirmed.countDown();
    }
    if (!isServing) {
      parts.listeners.dismissClients();
    }
  }

  private void listen() throws IOException, InterruptedException {
    if (started.isInService()) {
      meetOtherNodes();
      catchUp();
    } else {
      LOG.error(
          "{}; this node stays out of the cluster, and the others continue without it; {}",
          started.outOfService(),
          Server.afterDamage(config.name()));
    }
    parts.network.nameBy(id -> parts.node.members().label(id));
    var unverified = new PeerWarning(config, started.groups());
    unverified.logOn(parts.loops.next());
    var words =
        new FourLetterWords(
            config.zooKeeper(),
            config.tls().client().certAuth(),
            started.groups(),
            parts.listeners.calls());
    Supplier<List<String>> warnings =
        () ->
            Stream.of(
                    parts.tls.warnings().stream(),
                    parts.auth.warning().stream(),
                    unverified.text().stream(),
                    words.warnings().stream(),
                    parts.network.troubles().stream())
                .flatMap(lines -> lines)
                .toList();
    started.groups().ifPresent(groups -> groups.warnOf(warnings));
    parts.listeners.open(
        started,
        new NodeHealth(parts.node, started),
        metrics()::text,
        new GroupMetrics(started.groups())::text,
        words,
        () -> !isServing);
    if (started.isInService()) {
      parts.disk.expect(Identity.FILE);
      parts.fileCheck.start();
      started.groups().ifPresent(groups -> parts.listeners.takeOver(groups.takeovers()));
      parts.loop.submit(this::recordActivity);
      parts.loop.submit(words::start);
      parts.loop.submit(this::awaitService);
    }
  }

  private void recordActivity() {
    var recorder =
        new ActivityRecorder(config, parts.listeners.calls(), parts.readers.readers().background());
    recorder.startOn(parts.loops.next());
    parts
        .node
        .group()
        .questions()
        .activity()
        .answerWith((_, then) -> then.accept(recorder.report()));
  }

  /// Opens the peer port, and gives the other voters time to report that this node's data are an
  /// older copy. This happens before the client ports open, because a node with outdated data must
  /// serve nothing.
  private void meetOtherNodes() throws IOException, InterruptedException {
    openPeerPort();
    // The node loop starts only now, because the node's timeouts for hearing from other nodes begin
    // with the loop's first iteration.
    parts.loop.submit(parts.loop::start);
    // The wait for confirmation by the other nodes has a time limit, because a loop that has failed
    // no longer runs the node and would never end the wait.
    var _ = confirmed.await(2 * config.consensus().electionMillis(), TimeUnit.MILLISECONDS);
  }

  /// Keeps the client ports closed for a moment, until the node has the entries that it has missed.
  /// Clients would otherwise send it calls that only wait for those entries. The wait is short,
  /// because a node without a quorum must still answer health checks and serializable reads.
  private void catchUp() throws InterruptedException {
    var isOver = new CountDownLatch(1);
    parts.loop.submit(() -> {
      var node = parts.node;
      if (node.isFounding()
          || node.outOfService() != null
          || node.members().others(node.id()).stream()
              .noneMatch(other -> parts.network.isConnected(other.id()))) {
        isOver.countDown();
      } else {
        node.group().barrier(Callback.of(_ -> isOver.countDown(), _ -> isOver.countDown()));
        parts.loop.onInput();
      }
    });
    var _ = isOver.await(CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
  }

  List<NodeMetrics.Declaration> declaredMetrics() {
    return Stream.of(metrics().declarations(), new GroupMetrics(started.groups()).declarations())
        .flatMap(List::stream)
        .toList();
  }

  private ServerMetrics metrics() {
    return new ServerMetrics(
        new ServerMetrics.Sources(
            parts.node,
            started.groups(),
            parts.measurements,
            parts.disk.times(),
            parts.engines.times(),
            parts.engines::cachedBytes,
            parts.network,
            parts.listeners.calls(),
            parts.listeners.probes(),
            parts.listeners::clients,
            parts.tls),
        config);
  }

  private void openPeerPort() throws IOException, InterruptedException {
    try {
      var bound =
          parts.network.start(
              new LoopListener(parts.loop, parts.node.networkListener()),
              Addresses.toBind(config.urls().listenPeer()));
      Addresses.chosenPorts("listen-peer-urls", config.urls().listenPeer(), bound)
          .ifPresent(LOG::info);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw Addresses.cannotBind("peer", config.urls().listenPeer(), e);
    }
  }

  /// Repeats a linearizable read until it succeeds, and then reports that the node serves clients.
  private void awaitService() {
    parts
        .node
        .group()
        .barrier(
            Callback.of(
                _ -> {
                  parts.listeners.serving();
                  LOG.info(
                      "ready to serve client requests at {}",
                      Addresses.urls(config.urls().advertiseClient()));
                  listener.onReady();
                },
                why -> {
                  if (why != CallFailure.STOPPED) {
                    LOG.info("waiting for {}", missingRequirement());
                    awaitService();
                  }
                }));
    parts.loop.onInput();
  }

  private String missingRequirement() {
    var node = parts.node;
    var why = node.outOfService();
    if (why != null && !node.isFounding()) {
      return "the cluster, because this node is out of service: " + why;
    }
    var missing =
        node.members().others(node.id()).stream()
            .filter(other -> !parts.network.isConnected(other.id()))
            .map(this::describeMissing)
            .toList();
    if (node.isFounding()) {
      return "more than half of the other nodes, as every node's first start requires; missing: "
          + String.join(", ", missing);
    }
    return missing.isEmpty() ? "a leader" : "a quorum; missing: " + String.join(", ", missing);
  }

  private String describeMissing(Members.Member other) {
    var refusal = parts.node.refusedBy().get(other.id());
    return "%s at %s%s"
        .formatted(
            other.label(),
            String.join(" or ", other.peerUrls()),
            refusal == null ? "" : " (the handshake fails: %s)".formatted(refusal));
  }

  /// Returns the reason why the node is permanently out of service, or null. See
  /// [Server#outOfService].
  @Nullable String outOfService() {
    return started.outOfService();
  }

  ClientListeners listeners() {
    return parts.listeners;
  }

  Server.Summary summary() throws InterruptedException {
    try {
      return parts.loop.ask(this::summaryNow, 5);
    } catch (TimeoutException | RejectedExecutionException e) {
      return new Server.Summary(config.name(), "busy", "", "", 0, 0);
    }
  }

  private Server.Summary summaryNow() {
    int clients = parts.listeners.clients();
    if (!started.isInService()) {
      return new Server.Summary(config.name(), "out of service", "", "", 0, clients);
    }
    var group = parts.node.group();
    var leader = group.leadership().leader();
    var known = leader == null ? null : parts.node.members().nodes().get(leader.node());
    return new Server.Summary(
        config.name(),
        group.replica().status().role(),
        known == null ? "" : known.name(),
        Protocols.termOf(group.replica().era().protocol(), group.leadership().term()),
        group.replica().decided(),
        clients);
  }

  /// Returns a latch that opens when the cluster can lose this node. See [Server#awaitTurnToStop].
  CountDownLatch requestTurnToStop() {
    var turn = new CountDownLatch(started.isInService() ? 1 : 0);
    started
        .groups()
        .map(groups -> groups.members().redundancy())
        .ifPresent(each -> parts.loop.submit(() -> each.awaitTurnToStop(turn::countDown)));
    return turn;
  }

  /// Shuts the node down as [Server#stop] describes. Only the first call has an effect.
  void end(boolean handsOver) throws InterruptedException {
    shutdown.run(started.isInService(), handsOver);
  }

  /// Whether all calls have ended and the journal is closed. See [Server#isSafe].
  boolean isSafe() {
    return shutdown.isSafe();
  }
}
