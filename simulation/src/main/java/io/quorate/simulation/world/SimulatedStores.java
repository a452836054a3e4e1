package io.quorate.simulation.world;

import static java.util.Objects.requireNonNull;

import io.quorate.base.accounts.AccountTree;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.node.Node;
import io.quorate.node.Scheduler;
import io.quorate.services.ServiceWiring;
import io.quorate.services.calls.TreeGuard;
import io.quorate.services.commit.TransactionLatencies;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.etcd.ReadLatencies;
import io.quorate.services.groups.KvStores;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.Retention;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.groups.GroupEngines;
import io.quorate.store.storage.values.PointerCache;
import io.quorate.store.storage.values.ValueLog;
import io.quorate.store.zookeeper.TreeRead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// The real key-value stores and services of each simulated host. A host's storage survives
/// restarts of its node.
public final class SimulatedStores {
  private static final StoreLimits SMALL =
      new StoreLimits(
          4 << 10, 2 << 10, 8 << 10, 4, 1 << 10, 1 << 20, 2, new ValueLog.Sizes(24, 64, 512));

  /// Limits that are so small that most groups migrate to a separate storage engine, while the
  /// others stay in the shared one.
  private static final GroupEngines.Limits SMALL_GROUPS = new GroupEngines.Limits(2 << 10, 256, 2);

  /// The limit for the memory that clients make a node hold.
  public static final long CLIENT_BYTES = 8 << 20;

  private static final int MAX_LEARNERS = 2;

  /// The settings of ZooKeeper trees. The sweeps that delete emptied container znodes are frequent,
  /// so that they overlap with the writes of clients.
  private static final TreeService.Settings TREES =
      new TreeService.Settings(40_000, "", 700_000_000, TreeRead.USUAL_CLIENT_BYTES);

  private final StoreLimits limits;
  private final GroupEngines.Limits groupLimits;

  /// The storage quota; negative for none.
  private long quotaBytes = -1;

  /// The interval of the corruption check in nanoseconds; 0 for never.
  private long corruptionChecks;

  private final Map<Long, HeapEngines> engines = new TreeMap<>();
  private final Map<Long, HeapEngines> groupEngines = new TreeMap<>();
  private final Map<Long, GroupEngines> openGroupEngines = new TreeMap<>();
  private final Map<Long, KvStores> openers = new TreeMap<>();

  /// The stores of each host by the number of their group.
  private final Map<Long, Map<Integer, KvStore>> stores = new TreeMap<>();

  /// The services of each running node.
  private final Map<Long, ServiceWiring> services = new TreeMap<>();

  private final Map<Long, RpcMethods> served = new TreeMap<>();
  private final Map<Long, List<StreamRpc.Requests>> streams = new TreeMap<>();
  private long clientBytes = CLIENT_BYTES;
  private final Map<Long, AccountTree> accounts = new TreeMap<>();

  private final Map<Integer, Consumer<KvStore>> storeListeners = new TreeMap<>();
  private Retention retention = Retention.EVERYTHING;
  private SlowCalls.Thresholds slowThresholds = SlowCalls.Thresholds.NEVER;
  private BiConsumer<SimulatedHost, String> slowLog = (_, _) -> {};
  private boolean servesOnDemand;
  private EtcdServices.PeerRules peerRules = new EtcdServices.PeerRules(false, false, false, false);
  private int migratedReplicas;
  private Function<SimulatedHost, PlacerTask.Settings> placement = _ -> PlacerTask.Settings.DEFAULT;
  private Function<SimulatedHost, String> clientUrl = _ -> "http://client";

  /// Creates stores with little memory, so that a run exercises all of their storage code.
  public SimulatedStores() {
    this(SMALL, SMALL_GROUPS);
  }

  private SimulatedStores(StoreLimits limits, GroupEngines.Limits groupLimits) {
    this.groupLimits = groupLimits;
    this.limits = limits;
  }

  public static SimulatedStores ofProduction() {
    return new SimulatedStores(StoreLimits.DEFAULT, GroupEngines.Limits.DEFAULT)
        .limitingClientsTo(256 << 20);
  }

  /// Sets the zones of the hosts, and the time after which a node counts as dead. Each node then
  /// advertises the address of its host, so that clients find the replicas.
  public void placeWith(Function<SimulatedHost, PlacerTask.Settings> ofHost) {
    placement = ofHost;
    clientUrl = host -> "http://" + host;
  }

  /// Makes the services of a node start only with its first call, unlike in a real server. This
  /// lets a scripted scenario control each entry of the log.
  public void serveOnDemand() {
    servesOnDemand = true;
  }

  /// Sets `--auto-join` for nodes that start from now on.
  public void allowAutoJoin() {
    peerRules = new EtcdServices.PeerRules(true, true, false, false);
  }

  /// Sets `--auto-compaction-retention` for nodes that start from now on.
  public void compactAfter(long nanos) {
    retention = new Retention.Time(nanos);
  }

  /// Leaves out `--auto-compaction-retention`, which is otherwise 0, for nodes that start from now
  /// on.
  public void leaveRetentionUnset() {
    retention = Retention.OF_NODE;
  }

  /// Sets a storage quota for nodes that start from now on.
  public void quota(long bytes) {
    quotaBytes = bytes;
  }

  /// Whether no node compacts by itself.
  public boolean keepsHistory() {
    return retention.equals(Retention.EVERYTHING);
  }

  public boolean hasQuota() {
    return quotaBytes >= 0;
  }

  /// Sets the interval of the corruption check for nodes that start from now on.
  public void checkCorruption(long interval) {
    corruptionChecks = interval;
  }

  /// Lets the nodes that start from now on log their slow calls.
  public void logSlowCalls(SlowCalls.Thresholds thresholds, BiConsumer<SimulatedHost, String> log) {
    slowThresholds = thresholds;
    slowLog = log;
  }

  /// Opens the stores with their durable state, at each start of a node.
  Node.StateMachines<Outcome> onHost(SimulatedHost host) {
    services.remove(host.id());
    served.remove(host.id());
    streams.remove(host.id());

    var opened = new TreeMap<Integer, KvStore>();
    stores.put(host.id(), opened);
    var ports =
        new StorePorts(
            storage(host, Node.DEFAULT_GROUP),
            host.storage(),
            host.readers(),
            null,
            PointerCache.small());
    var ofOthers = storageOfOthers(host);
    openGroupEngines.put(host.id(), ofOthers);
    var opener =
        new KvStores(
            ports,
            ofOthers,
            limits,
            (number, store) -> {
              opened.put(number, store);
              storeListeners.getOrDefault(number, _ -> {}).accept(store);
            });
    openers.put(host.id(), opener);
    return opener;
  }

  /// What a host has stored of a group.
  public Engines storage(SimulatedHost host, int number) {
    return number == Node.DEFAULT_GROUP
        ? engines.computeIfAbsent(host.id(), id -> new HeapEngines(mediumOf(host)))
        : storageOfOthers(host).of(number);
  }

  /// Returns whether a running node stores data of the given group, which must not be `default`.
  public boolean hasData(SimulatedHost host, int number) {
    return !directories(host, number).isEmpty();
  }

  /// Returns the directories in which a running node stores a group other than `default`.
  public List<String> directories(SimulatedHost host, int number) {
    return requireNonNull(openGroupEngines.get(host.id())).of(number).list();
  }

  private GroupEngines storageOfOthers(SimulatedHost host) {
    return new GroupEngines(
        groupEngines.computeIfAbsent(host.id(), id -> new HeapEngines(mediumOf(host))),
        groupLimits,
        line -> migratedReplicas += line.endsWith("is complete") ? 1 : 0);
  }

  /// How often a replica has migrated to a separate engine.
  public int migratedReplicas() {
    return migratedReplicas;
  }

  /// Returns a storage medium that is on the host's disk, and that sometimes flushes without being
  /// asked.
  private static HeapEngines.Medium mediumOf(SimulatedHost host) {
    return new HeapEngines.Medium() {
      @Override
      public void onWrite(String what) {
        host.onWrite(what);
      }

      @Override
      public void onGrowth(long bytes) {
        if (bytes > 0) {
          host.disk().requireRoom("the storage", bytes);
        }
      }

      @Override
      public void onRead() {
        host.onRead();
      }

      @Override
      public int batchesFound(int written) {
        return host.draw().chance(0.5) ? 0 : host.draw().below(written + 1);
      }
    };
  }

  public KvStore of(SimulatedHost host, int group) {
    return requireNonNull(all(host).get(group), () -> host + " has not opened group " + group);
  }

  /// Passes each store of a group to a listener: those that are open, and all that hosts open
  /// later.
  public void forEachStore(int group, Consumer<KvStore> listener) {
    storeListeners.put(group, listener);
    stores.values().stream()
        .map(ofHost -> ofHost.get(group))
        .filter(Objects::nonNull)
        .forEach(listener);
  }

  /// The stores of a host by the number of their group.
  public Map<Integer, KvStore> all(SimulatedHost host) {
    return Collections.unmodifiableMap(stores.getOrDefault(host.id(), Collections.emptyMap()));
  }

  /// The size of all engines of a host, with their dead space.
  long storedBytes(SimulatedHost host) {
    return Stream.of(engines.get(host.id()), groupEngines.get(host.id()))
        .filter(Objects::nonNull)
        .mapToLong(HeapEngines::bytes)
        .sum();
  }

  /// Sets the limit on the memory that clients may make a node hold, for the nodes that start from
  /// now on.
  public SimulatedStores limitingClientsTo(long bytes) {
    clientBytes = bytes;
    return this;
  }

  /// Returns the memory accounts of the callers of a node whose services are running.
  public AccountTree accounts(SimulatedHost host) {
    return requireNonNull(accounts.get(host.id()));
  }

  private AccountTree newAccounts(SimulatedHost host, Scheduler node) {
    var ports =
        new AccountTree.Ports() {
          @Override
          public long now() {
            return node.now();
          }

          @Override
          public void after(long delayNanos, Runnable action) {
            node.after(delayNanos, action);
          }

          @Override
          public void log(String line) {
            node.log(line);
          }
        };
    accounts.put(host.id(), new AccountTree(clientBytes, Long.MAX_VALUE, ports));
    return accounts(host);
  }

  /// Deletes the durable state of all stores of a host.
  void onWipe(SimulatedHost host) {
    engines.remove(host.id());
    groupEngines.remove(host.id());
  }

  /// Returns a hash of a group's state, or nothing unless the store holds exactly the state after
  /// its last applied entry.
  OptionalLong digest(SimulatedHost host, int group) {
    var store = of(host, group);
    return store.isWithinEntry() || store.disk().hasPendingDeletes()
        ? OptionalLong.empty()
        : OptionalLong.of(store.digest());
  }

  /// Whether a host still writes the slices of a large delete.
  boolean hasPendingDeletes(SimulatedHost host) {
    return all(host).values().stream().anyMatch(each -> each.disk().hasPendingDeletes());
  }

  /// Called when a node has started, before the first turn of its loop. Starts its services, unless
  /// they start on demand.
  void onStarted(SimulatedHost host) {
    if (!servesOnDemand) {
      services(host);
    }
  }

  /// The services of a running node.
  public RpcMethods services(SimulatedHost host) {
    var wiring = wiring(host);
    return served.computeIfAbsent(
        host.id(),
        _ -> {
          var streams = new TreeMap<>(wiring.rpcs().streams());
          streams.replaceAll((_, rpc) -> remembering(host, rpc));
          return new RpcMethods(wiring.rpcs().unary(), streams);
        });
  }

  private StreamRpc remembering(SimulatedHost host, StreamRpc rpc) {
    return (metadata, responses) -> {
      var requests = rpc.open(metadata, responses);
      streams.computeIfAbsent(host.id(), _ -> new ArrayList<>()).add(requests);
      return requests;
    };
  }

  /// Cancels all streams of a running node, as if their clients had gone.
  public void cancelStreams(SimulatedHost host) {
    var open = streams.remove(host.id());
    if (open != null) {
      host.onLoop(() -> open.forEach(StreamRpc.Requests::onCancel));
    }
  }

  /// All parts that serve the clients of a running node.
  public ServiceWiring wiring(SimulatedHost host) {
    return services.computeIfAbsent(host.id(), id -> serve(host, requireNonNull(host.node())));
  }

  private ServiceWiring serve(SimulatedHost host, Node<Outcome> node) {
    var self = node.members().nodes().get(node.id());
    var settings =
        new ServiceWiring.Settings(
            self == null ? "" : self.name(),
            List.of(clientUrl.apply(host)),
            new EtcdServices.Settings(
                "simulated", 1 << 20, 128, 1_000_000_000L, quotaBytes, MAX_LEARNERS, peerRules),
            retention,
            corruptionChecks,
            placement.apply(host),
            TREES,
            new TreeGuard.Settings(true, Collections.singleton("tree"), Collections.emptySet()),
            slowThresholds);
    var reports =
        new ServiceWiring.Reports(
            new ReadLatencies(),
            new TransactionLatencies(),
            node::log,
            line -> slowLog.accept(host, line));
    try {
      return new ServiceWiring(
          node,
          requireNonNull(openers.get(host.id())),
          newAccounts(host, node),
          settings,
          reports,
          SimulatedAuth.on(host));
    } catch (DamageException e) {
      throw new DiskException("the data of a group are damaged: " + e.getMessage());
    }
  }
}
