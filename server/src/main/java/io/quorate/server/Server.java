package io.quorate.server;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.quorate.consensus.Self;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.journal.Journal;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.node.Group;
import io.quorate.node.Members;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.node.RpcMethods;
import io.quorate.node.commit.TransactionLatencies;
import io.quorate.node.etcd.EtcdServices;
import io.quorate.node.etcd.ReadLatencies;
import io.quorate.node.groups.GroupKeeper;
import io.quorate.node.groups.KvStores;
import io.quorate.node.groups.ServedGroups;
import io.quorate.node.lease.Lessor;
import io.quorate.node.watch.WatchHub;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.DiskThread;
import io.quorate.server.disk.FileDisk;
import io.quorate.server.metrics.ProcessFacts;
import io.quorate.server.net.NettyNetwork;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.server.rocksdb.StorageTimes;
import io.quorate.store.KvStore;
import io.quorate.store.engine.EngineException;
import io.quorate.store.engine.GroupEngines;
import io.quorate.store.request.Outcome;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node in this process: its loop, disk, sockets and storage, which start and stop together.
public final class Server {
  /// What to do about a node whose files are damaged.
  public static final String AFTER_DAMAGE =
      "to get back to the full number of nodes, restore a snapshot of another node into a new"
          + " cluster";

  private static final Logger LOG = LoggerFactory.getLogger(Server.class);
  private static final long MILLISECOND = 1_000_000;
  private static final int HELLO_MILLIS = 5_000;

  /// How long running calls may take when the node stops.
  private static final long LAST_ANSWERS_MILLIS = 1_000;

  /// How long a handover of leadership may take at a stop. It needs one round trip.
  private static final long HAND_OVER_MILLIS = 1_000;

  /// How long other nodes keep what they lead, instead of giving some of it to a stopping node.
  private static final long LEADERS_STAY_MILLIS = 5_000;

  /// How long a stop waits for reads whose callers have gone.
  private static final long LAST_READ_MILLIS = 500;

  private final ServerConfig config;
  private final Members members;
  private final EventLoopGroup loops;
  private final SingleThreadEventLoop loop;
  private final FileDisk disk;
  private final RocksEngines engines;
  private final KvStores stores;
  private final DiskThread storage;
  private final DiskThread reader;
  private final NettyNetwork network;
  private final Node<Outcome> node;
  private final NodeLoop nodeLoop;
  private final ClientListeners clientListeners;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  private final ReadLatencies readTimes = new ReadLatencies();
  private final TransactionLatencies transactionTimes = new TransactionLatencies();

  private final AllLocks locks = new AllLocks();

  /// Null before the node has started.
  private @Nullable ServedGroups served;

  private @Nullable CommandCounts commands;
  private @Nullable RpcMethods rpcs;
  private @Nullable String outOfService;
  private long late;
  private volatile boolean isSafe;

  private Server(ServerConfig config, Consumer<Throwable> failed) {
    this.config = config;
    var sockets = Sockets.ofThisMachine();
    loops = sockets.newLoop("quorate-" + config.name());
    loop = (SingleThreadEventLoop) loops.next();
    disk = new FileDisk(config.dataDir(), this::onLoop, failed);
    var membership = Membership.of(config, disk);
    members = membership.members();
    long self = membership.self();
    storage = new DiskThread("storage", failed);
    reader = new DiskThread("reader", failed);
    network =
        new NettyNetwork(
            new NettyNetwork.Sockets(
                loop, sockets.clientType(), sockets.serverType(), channel -> {}),
            new NettyNetwork.Patience(HELLO_MILLIS, Math.toIntExact(2 * config.electionMillis())));
    engines =
        new RocksEngines(
            config.dataDir().resolve("store"),
            ConnectionLimit.filesOfEngine(ProcessFacts.maxOpenFiles()));
    var storageWorker = new ThreadWorker(storage, this::onLoop);
    var readerWorker = new ThreadWorker(reader, this::onLoop);
    stores =
        new KvStores(
            new KvStore.Ports(engines, storageWorker, readerWorker),
            new GroupEngines(engines.in(config.dataDir().resolve("groups"))),
            KvStore.Limits.forHeap(Runtime.getRuntime().maxMemory()),
            this::measure);
    node =
        new Node<>(
            new Node.Settings(
                self,
                members,
                config.firstEra(),
                Protocols::named,
                Version.QUORATE,
                new Self.Timing(
                    config.heartbeatMillis() * MILLISECOND, config.electionMillis() * MILLISECOND),
                Self.Limits.DEFAULT,
                new Journal.Options(config.segmentBytes()),
                config.snapshotBytes()),
            new Node.Ports(
                disk,
                network,
                storageWorker,
                readerWorker,
                System::nanoTime,
                () -> 1_000_000 * System.currentTimeMillis(),
                new SecureRandom(),
                LOG::warn),
            stores);
    nodeLoop =
        new NodeLoop(
            loop,
            new NodeLoop.Turns() {
              @Override
              public boolean turn() {
                return node.turn();
              }

              @Override
              public long nextDeadline() {
                return node.nextDeadline();
              }

              @Override
              public void late() {
                late += node.hasStarted() && node.group().isLeader() ? 1 : 0;
              }
            },
            failed);
    clientListeners = new ClientListeners(config, loops, nodeLoop);
  }

  /// Starts a node and returns when it listens. [#ready()] completes when it serves clients.
  ///
  /// @param failed called once if the node must stop; then the process should end
  /// @throws IOException if an address is not available; the message names it
  /// @throws DiskException if the data directory or its content is not usable
  /// @throws UsageException if the node has no data and the flags do not allow a new cluster
  public static Server start(ServerConfig config, Consumer<Throwable> failed)
      throws IOException, InterruptedException {
    StartupChecks.requireNewClusterAllowed(config);
    var server = new Server(config, failed);
    try {
      server.start();
      return server;
    } catch (IOException | RuntimeException e) {
      server.release();
      throw e;
    }
  }

  private void start() throws IOException, InterruptedException {
    startNode();
    clientListeners.open(services(), new NodeHealth(this), new ServerMetrics(this, config)::text);
    if (outOfService != null) {
      return;
    }
    openPeerPort();
    onLoop(this::awaitService);
  }

  private void startNode() throws InterruptedException {
    try {
      var refusal = ask(this::startOnLoop, 60);
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    } catch (TimeoutException e) {
      throw new IllegalStateException("the journal was not read within a minute", e);
    }
    if (outOfService != null) {
      LOG.error(
          "{}; this node stays out of the cluster, and the others continue without it; {}",
          outOfService,
          AFTER_DAMAGE);
    }
  }

  /// @return the reason why it cannot start, for the caller to report
  private Optional<RuntimeException> startOnLoop() {
    try {
      node.start();
      Membership.keep(disk, members);
      var replica = node.group().replica();
      if (replica.hasBegun()) {
        StartupChecks.requireSameOptions(config, replica.era());
      }
      // Must run before the first turn, which already calls the listeners.
      served =
          new ServedGroups(
              node,
              stores,
              GroupSettings.of(config),
              new ServedGroups.Reports(readTimes, transactionTimes, LOG::info));
      rpcs = served.rpcs();
      nodeLoop.start();
    } catch (DamageException e) {
      stayOut(e);
    } catch (EngineException e) {
      if (!RocksEngines.isDamage(e)) {
        return Optional.of(
            new DiskException(
                ("%s; this node did not start: check the free space, the number of open files"
                        + " (ulimit -n) and the permissions there, then start it again")
                    .formatted(e.getMessage()),
                e));
      }
      stayOut(e);
    } catch (RuntimeException e) {
      return Optional.of(e);
    }
    return Optional.empty();
  }

  /// Keeps the process running, so that it does not restart in vain, but refuses all requests.
  private void stayOut(Exception damage) {
    var why = String.valueOf(damage.getMessage());
    outOfService = why;
    rpcs = EtcdServices.outOfService(why);
  }

  private RpcMethods services() {
    if (rpcs == null) {
      throw new IllegalStateException("the node has not started");
    }
    return rpcs;
  }

  private void measure(int group, KvStore store) {
    var counts = new CommandCounts(store, locks);
    if (group == Node.DEFAULT_GROUP) {
      commands = counts;
    }
  }

  private void openPeerPort() throws IOException, InterruptedException {

    try {
      var bound =
          network.start(
              new LoopOwner(nodeLoop, node.networkOwner()), Addresses.toBind(config.listenPeer()));
      Addresses.chosenPorts("listen-peer-urls", config.listenPeer(), bound).ifPresent(LOG::info);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw Addresses.cannotBind("peer", config.listenPeer(), e);
    }
  }

  /// Repeats a read until it succeeds: then the node serves clients.
  private void awaitService() {
    node.group()
        .barrier(
            new Callback<>() {
              @Override
              public void onResult(Long index) {
                clientListeners.serving();
                LOG.info(
                    "ready to serve client requests at {}",
                    Addresses.urls(config.advertiseClient()));
                ready.complete(null);
              }

              @Override
              public void onFailure(CallFailure why) {
                if (why != CallFailure.STOPPED) {
                  LOG.info("waiting for {}", missingRequirement());
                  awaitService();
                }
              }
            });
    nodeLoop.onInput();
  }

  private String missingRequirement() {
    var missing =
        members.others(node.id()).stream()
            .filter(other -> !network.isConnected(other.id()))
            .map(this::describeMissing)
            .toList();
    if (node.isAwaitingAdmission()) {
      return "more than half of the other nodes, as every node's first start requires; missing: "
          + String.join(", ", missing);
    }
    return missing.isEmpty() ? "a leader" : "a quorum; missing: " + String.join(", ", missing);
  }

  private String describeMissing(Members.Member other) {
    var refusal = node.refusedBy().get(other.id());
    return "%s at %s%s"
        .formatted(
            other.name(),
            String.join(" or ", other.peerUrls()),
            refusal == null ? "" : " (it refuses this node: %s)".formatted(refusal));
  }

  /// Completes when the node serves clients. Never completes while the node is out of service.
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /// The reason why the node is permanently out of service, or null.
  public @Nullable String outOfService() {
    return outOfService;
  }

  // The loop

  /// Runs a task on the loop and schedules a turn.
  private void onLoop(Runnable task) {
    loop.execute(() -> nodeLoop.take(task));
  }

  private <T> T ask(Supplier<T> question, long seconds)
      throws InterruptedException, TimeoutException {
    var answer = new CompletableFuture<T>();
    loop.execute(() -> {
      try {
        answer.complete(question.get());
        nodeLoop.onInput();
      } catch (Throwable e) {
        answer.completeExceptionally(e);
        nodeLoop.fail(e);
      }
    });
    try {
      return answer.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  Node<Outcome> node() {
    return node;
  }

  NettyNetwork network() {
    return network;
  }

  StorageTimes storageTimes() {
    return engines.times();
  }

  TransactionLatencies transactionTimes() {
    return transactionTimes;
  }

  /// The locks in all groups.
  AllLocks locks() {
    return locks;
  }

  /// Null before the node has started.
  @Nullable GroupKeeper groups() {
    return served == null ? null : served.keeper();
  }

  ReadLatencies readTimes() {
    return readTimes;
  }

  /// Null before the node has started.
  @Nullable CommandCounts commands() {
    return commands;
  }

  /// Null before the node has started.
  @Nullable KvStore store() {
    return served == null ? null : served.ofDefault().store();
  }

  /// Null before the node has started.
  @Nullable WatchHub watches() {
    return served == null ? null : served.ofDefault().watches();
  }

  /// How often this node sent heartbeats late while it was the leader.
  long late() {
    return late;
  }

  /// Null before the node has started.
  @Nullable Lessor lessor() {
    return served == null ? null : served.ofDefault().lessor();
  }

  FileDisk disk() {
    return disk;
  }

  ClientListeners clientListeners() {
    return clientListeners;
  }

  /// A summary of the node's state.
  ///
  /// @param leader the leader's name, or empty if there is none
  /// @param clients number of gRPC connections
  public record Summary(
      String name, String role, String leader, long term, long decided, int clients) {}

  public Summary summary() throws InterruptedException {
    try {
      return ask(this::summaryNow, 5);
    } catch (TimeoutException e) {
      return new Summary(config.name(), "busy", "", 0, 0, 0);
    }
  }

  private Summary summaryNow() {
    if (outOfService != null) {
      return new Summary(config.name(), "out of service", "", 0, 0, clientListeners.clients());
    }
    var group = node.group();
    var status = group.replica().status();
    var leader = group.leadership().leader();
    var known = leader == null ? null : members.nodes().get(leader.node());
    return new Summary(
        config.name(),
        status.role(),
        known == null ? "" : known.name(),
        group.leadership().term(),
        group.replica().decided(),
        clientListeners.clients());
  }

  // The end

  /// Hands over leadership, waits briefly for running calls, cancels the rest, and closes
  /// everything. Acknowledged writes are durable in any case.
  public void stop() throws InterruptedException {
    clientListeners.shutDown();
    if (outOfService == null) {
      handOver();
      awaitAnswers();
    }
    try {
      ask(
          () -> {
            if (outOfService == null) {
              node.groups().forEach(Group::stop);
            }
            clientListeners.endCalls();
            return true;
          },
          5);
    } catch (TimeoutException e) {
      LOG.warn("the node is busy and is closed without waiting");
    }
    clientListeners.close();
    release();
  }

  /// Whether all calls have ended and the journal is closed. Then the process may end even if the
  /// storage is still busy.
  public boolean isSafe() {
    return isSafe;
  }

  private void awaitAnswers() throws InterruptedException {
    long end = System.nanoTime() + LAST_ANSWERS_MILLIS * MILLISECOND;
    try {
      ask(
          () -> {
            clientListeners.cancelWaiting();
            return true;
          },
          5);
      while (System.nanoTime() < end && ask(clientListeners.calls()::unanswered, 5) > 0) {
        Thread.sleep(5);
      }
    } catch (TimeoutException e) {
      LOG.warn("the node is busy: running calls are cancelled");
    }
  }

  private void handOver() throws InterruptedException {
    long end =
        System.nanoTime() + Math.min(config.electionMillis(), HAND_OVER_MILLIS) * MILLISECOND;
    try {
      if (!ask(this::transferAll, 5)) {
        return;
      }
      while (System.nanoTime() < end && ask(this::leads, 5)) {
        Thread.sleep(5);
      }
    } catch (TimeoutException e) {
      LOG.warn("leadership could not be handed over");
    }
  }

  /// @return whether there is a leadership to wait for
  private boolean transferAll() {
    node.keepLeaders(LEADERS_STAY_MILLIS * MILLISECOND);
    boolean isUnderWay = false;
    for (var group : node.groups()) {
      isUnderWay |= group.transferToMostUpToDate();
    }
    return isUnderWay;
  }

  private boolean leads() {
    return node.groups().stream().anyMatch(Group::isLeader);
  }

  private void release() {
    boolean atRest = false;
    try {
      ask(
          () -> {
            network.close();
            nodeLoop.stop();
            return true;
          },
          5);
      // Ignored: the part did not start or has failed.
      if (node.hasStarted() && !nodeLoop.isBroken()) {
        closeNode();
      }
      atRest = true;
    } catch (TimeoutException e) {
      LOG.warn("the node did not stop in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    endReader();
    storage.finish();
    if (atRest) {
      // Also closes the engines whose last task ended too late for the store to close them.
      engines.close();
    }
    disk.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private void endReader() {
    try {
      if (!reader.finishWithin(LAST_READ_MILLIS)) {
        LOG.info("the stop does not wait for a running read");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeNode() throws InterruptedException, TimeoutException {
    long end = System.nanoTime() + 5_000 * MILLISECOND;
    while (!ask(node::close, 5)) {
      if (System.nanoTime() > end) {
        return;
      }
      Thread.sleep(1);
    }
    isSafe = true;
  }
}
