package io.quorate.server;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.quorate.base.accounts.AccountTree;
import io.quorate.consensus.Self;
import io.quorate.journal.Journal;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.node.settings.NodePorts;
import io.quorate.node.settings.NodeSettings;
import io.quorate.node.settings.Protocols;
import io.quorate.server.auth.ServerAuth;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.Membership;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.Version;
import io.quorate.server.disk.DiskThread;
import io.quorate.server.disk.FileDisk;
import io.quorate.server.metrics.Measurements;
import io.quorate.server.metrics.ProcessFacts;
import io.quorate.server.net.NettyNetwork;
import io.quorate.server.restore.GroupStores;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.server.rpc.ClientLoops;
import io.quorate.server.rpc.LoopPorts;
import io.quorate.server.tls.PeerGuard;
import io.quorate.server.tls.Tls;
import io.quorate.server.zookeeper.sasl.SaslAcceptor;
import io.quorate.services.groups.KvStores;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.groups.GroupEngines;
import io.quorate.store.storage.values.PointerCache;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The threads, files and sockets of one [NodeLifecycle] of a node, and the node that uses them.
final class Parts {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);
  private static final long MILLISECOND = 1_000_000;
  private static final int HELLO_MILLIS = 5_000;

  /// How long a node that would found a cluster alone first waits to hear from an existing cluster.
  /// The nodes of such a cluster try to connect to it at least every second.
  private static final long SOLE_FOUNDER_MILLIS = 2_000;

  final Tls tls;
  final EventLoopGroup loops;

  /// The event loops that own the connections of clients. They are the same as [#loops] if the node
  /// loop owns these connections itself.
  final EventLoopGroup clientLoops;

  final NodeLoop loop;
  final FileDisk disk;
  final DiskThread storage;
  final ReaderThreads readers;
  final DiskThread passwords;
  final ServerAuth auth;
  final NettyNetwork network;
  final RocksEngines engines;
  final FileCheck fileCheck;
  final Measurements measurements;
  final KvStores stores;
  final Node<Outcome> node;
  final AccountTree accounts;
  final ClientListeners listeners;

  /// Locks the data directory and connects the parts. Nothing runs or listens yet.
  ///
  /// @param failed called if the node must stop
  Parts(ServerConfig config, Consumer<Throwable> failed) {
    var sasl = config.zooKeeper().sasl().map(SaslAcceptor::new);
    measurements = new Measurements(config.monitoring().slowApply());
    var memory = config.storage().memory();
    tls = new Tls(config);
    auth = new ServerAuth(config.auth());
    var sockets = Sockets.ofThisMachine();
    loops = sockets.newLoop("quorate-" + config.name());
    int count = config.calls().loops();
    clientLoops = count == 0 ? loops : sockets.newLoops("quorate-clients", count);
    var thread = (SingleThreadEventLoop) loops.next();
    loop = new NodeLoop(thread, new NodeTurns(), failed);
    disk = new FileDisk(config.dataDir(), loop::submit, failed);
    storage = new DiskThread("storage", failed);
    readers =
        new ReaderThreads(
            Runtime.getRuntime().availableProcessors(),
            memory.store().responseBytes(),
            loop::submit,
            failed);
    passwords = new DiskThread("passwords", failed);
    var membership = Membership.of(config, disk);
    var guard = new PeerGuard(tls.peers(), config, id -> peerUrls(id, membership.members()));
    network =
        new NettyNetwork(
            new NettyNetwork.Sockets(thread, sockets.clientType(), sockets.serverType(), guard),
            new NettyNetwork.Patience(
                HELLO_MILLIS, Math.toIntExact(2 * config.consensus().electionMillis())));
    engines =
        new RocksEngines(
            config.dataDir().resolve(GroupStores.STORE),
            ConnectionLimit.filesOfEngine(ProcessFacts.maxOpenFiles()),
            memory.caches().storage());
    fileCheck =
        new FileCheck(
            config.name(),
            () -> {
              engines.checkFlushes();
              return disk.findLostFile().or(engines::findLostFile);
            },
            failed);
    var storageWorker = new ThreadWorker(storage, loop::submit);

    stores =
        new KvStores(
            new StorePorts(
                engines,
                storageWorker,
                readers.readers(),
                null,
                new PointerCache(memory.caches().pointers()).of(Node.DEFAULT_GROUP)),
            new GroupEngines(
                engines.in(config.dataDir().resolve(GroupStores.GROUPS)),
                GroupEngines.Limits.DEFAULT,
                LOG::info),
            memory.store(),
            memory.caches().otherGroups(),
            measurements::observe);
    node =
        new Node<>(
            settings(config, membership),
            new NodePorts(
                disk,
                network,
                storageWorker,
                readers.readers().background(),
                System::nanoTime,
                () -> MILLISECOND * System.currentTimeMillis(),
                new SecureRandom(),
                LOG::warn),
            stores);
    var connections = new ClientLoops(loops, clientLoops);
    accounts =
        new AccountTree(
            memory.clientBytes(),
            ConnectionLimit.forAccounts(ProcessFacts.maxOpenFiles()),
            new LoopPorts(thread, loop::take));
    listeners = new ClientListeners(config, tls.clients(), sasl, connections, loop, accounts);
  }

  /// The peer URLs of a node, both from the current members and from the members at the start.
  private List<String> peerUrls(long id, Members first) {
    return Stream.of(node.members(), first)
        .flatMap(members -> Stream.ofNullable(members.nodes().get(id)))
        .flatMap(member -> member.peerUrls().stream())
        .distinct()
        .toList();
  }

  private static NodeSettings settings(ServerConfig config, Membership membership) {
    return new NodeSettings(
        membership.self(),
        membership.members(),
        config.consensus().firstEra(),
        group -> Protocols::named,
        Version.QUORATE,
        new Self.Timing(
            config.consensus().heartbeatMillis() * MILLISECOND,
            config.consensus().electionMillis() * MILLISECOND),
        Self.Limits.DEFAULT,
        config.storage().memory().log(),
        new Journal.Options(
            config.storage().segmentBytes(), config.storage().journalRetentionBytes()),
        config.storage().snapshotBytes(),
        new NodeSettings.Start(
            config.cluster().existing(),
            mayHaveGrown(config) ? SOLE_FOUNDER_MILLIS * MILLISECOND : 0,
            config.cluster().autoJoin()),
        config.storage().catchUpRate());
  }

  /// Whether this node may belong to a cluster that has gained further nodes, so that it should
  /// wait for them before it founds a cluster alone. A single node for development or tests starts
  /// without that wait.
  private static boolean mayHaveGrown(ServerConfig config) {
    return config.cluster().hasInitialCluster()
        || !config.urls().listenPeer().stream().allMatch(Endpoint::isLoopback);
  }

  private final class NodeTurns implements NodeLoop.Turns {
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
      if (node.hasStarted() && node.group().isLeader()) {
        measurements.onLateHeartbeats();
      }
    }
  }
}
