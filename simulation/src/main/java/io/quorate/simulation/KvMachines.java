package io.quorate.simulation;

import static java.util.Objects.requireNonNull;

import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.node.Node;
import io.quorate.node.commit.TransactionLatencies;
import io.quorate.node.etcd.EtcdServices;
import io.quorate.node.etcd.ReadLatencies;
import io.quorate.node.groups.KvStores;
import io.quorate.node.groups.ServedGroups;
import io.quorate.node.rpc.RpcMethods;
import io.quorate.store.KvStore;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.engine.Engines;
import io.quorate.store.engine.GroupEngines;
import io.quorate.store.engine.HeapEngines;
import io.quorate.store.request.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The real key-value store of each host. Its storage survives restarts.
final class KvMachines implements World.Machines<Outcome> {
  private static final KvStore.Limits SMALL =
      new KvStore.Limits(4 << 10, 2 << 10, 8 << 10, 4, 1 << 10, 1 << 20, 2);

  /// The first group that is created.
  static final int TESTED_GROUP = Node.DEFAULT_GROUP + 1;

  private static final int MAX_LEARNERS = 2;

  private final KvStore.Limits limits;
  private final boolean compared;

  /// Negative: none.
  private long quotaBytes = -1;

  /// Nanoseconds; 0: never.
  private long corruptionChecks;

  private final Map<Long, HeapEngines> engines = new TreeMap<>();
  private final Map<Long, HeapEngines> groupEngines = new TreeMap<>();
  private final Map<Long, KvStores> openers = new TreeMap<>();

  /// The stores of each host by the number of their group.
  private final Map<Long, Map<Integer, KvStore>> stores = new TreeMap<>();

  /// The services of the latest run of each node, if they start with the node.
  private final Map<Long, RpcMethods> started = new TreeMap<>();

  private boolean servesFromStart;
  private boolean autoJoin;

  /// The name of the tested group.
  private String group = GroupEntry.DEFAULT;

  /// Stores with little memory, so that all of their storage code is used. Their states are
  /// compared.
  KvMachines() {
    this(SMALL, true);
  }

  private KvMachines(KvStore.Limits limits, boolean compared) {
    this.limits = limits;
    this.compared = compared;
  }

  /// Stores with production limits. Their states are not compared, because that gets slower with
  /// each write.
  static KvMachines ofProduction() {
    return new KvMachines(KvStore.Limits.DEFAULT, false);
  }

  /// Tests another group than the default one.
  void setGroup(String name) {
    group = name;
  }

  /// From now on, the services of a node start with it, as in a server. They steer all changes.
  ///
  /// @param joinsWithoutCommand the value of `--auto-join`
  void serveFromStart(boolean joinsWithoutCommand) {
    servesFromStart = true;
    autoJoin = joinsWithoutCommand;
  }

  @Override
  public void onStarted(SimulatedHost<Outcome> host, Node<Outcome> node) {
    if (servesFromStart) {
      started.put(host.id(), serve(host, node));
    }
  }

  /// The services that have started with the node of a host, for the clients of all groups.
  RpcMethods started(SimulatedHost<Outcome> host) {
    return requireNonNull(started.get(host.id()));
  }

  /// Sets a storage quota from the next restarts on.
  void quota(long bytes) {
    quotaBytes = bytes;
  }

  /// Sets the interval of the corruption check for nodes that start from now on.
  void checkCorruption(long interval) {
    corruptionChecks = interval;
  }

  @Override
  public Node.StateMachines<Outcome> onHost(SimulatedHost<Outcome> host) {
    var opened = new TreeMap<Integer, KvStore>();
    stores.put(host.id(), opened);
    var ports =
        new KvStore.Ports(storage(host, Node.DEFAULT_GROUP), host.storage(), host.readers(), null);
    var opener = new KvStores(ports, storageOfOthers(host), limits, opened::put);
    openers.put(host.id(), opener);
    return opener;
  }

  /// What a host has stored of a group.
  Engines storage(SimulatedHost<Outcome> host, int number) {
    return number == Node.DEFAULT_GROUP
        ? engines.computeIfAbsent(host.id(), id -> new HeapEngines(mediumOf(host)))
        : storageOfOthers(host).of(number);
  }

  private GroupEngines storageOfOthers(SimulatedHost<Outcome> host) {
    return new GroupEngines(
        groupEngines.computeIfAbsent(host.id(), id -> new HeapEngines(mediumOf(host))));
  }

  /// The storage is on the host's disk and sometimes flushes by itself.
  private static HeapEngines.Medium mediumOf(SimulatedHost<Outcome> host) {
    return new HeapEngines.Medium() {
      @Override
      public void onWrite(String what) {
        host.onWrite(what);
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

  KvStore of(SimulatedHost<Outcome> host) {
    var opened = stores.getOrDefault(host.id(), Collections.emptyMap());
    var store = opened.get(group.equals(GroupEntry.DEFAULT) ? Node.DEFAULT_GROUP : TESTED_GROUP);
    if (store == null) {
      throw new IllegalStateException("host %s has not opened group %s".formatted(host, group));
    }
    return store;
  }

  /// Whether a host has opened the tested group.
  boolean hasGroup(SimulatedHost<Outcome> host) {
    return all(host)
        .containsKey(group.equals(GroupEntry.DEFAULT) ? Node.DEFAULT_GROUP : TESTED_GROUP);
  }

  /// The stores of a host by the number of their group.
  Map<Integer, KvStore> all(SimulatedHost<Outcome> host) {
    return Collections.unmodifiableMap(stores.getOrDefault(host.id(), Collections.emptyMap()));
  }

  @Override
  public void onWipe(SimulatedHost<Outcome> host) {
    engines.remove(host.id());
    groupEngines.remove(host.id());
  }

  @Override
  public long digest(SimulatedHost<Outcome> host) {
    return of(host).digest();
  }

  @Override
  public OptionalLong digest(SimulatedHost<Outcome> host, int number) {
    var store = requireNonNull(all(host).get(number));
    return isAtEntry(store) ? OptionalLong.of(store.digest()) : OptionalLong.empty();
  }

  /// Whether the state is exactly that of the last applied entry.
  private static boolean isAtEntry(KvStore store) {
    return !store.isWithinEntry() && !store.hasPendingDeletes();
  }

  @Override
  public boolean hasPendingDeletes(SimulatedHost<Outcome> host) {
    return all(host).values().stream().anyMatch(KvStore::hasPendingDeletes);
  }

  @Override
  public boolean isComparable(SimulatedHost<Outcome> host) {
    return compared && isAtEntry(of(host));
  }

  /// The services of a node for the clients of the tested group, created anew at each start.
  RpcMethods services(SimulatedHost<Outcome> host, Node<Outcome> node) {
    var all = servesFromStart ? started(host) : serve(host, node);
    return group.equals(GroupEntry.DEFAULT) ? all : new GroupCalls(group).over(all);
  }

  private RpcMethods serve(SimulatedHost<Outcome> host, Node<Outcome> node) {
    var self = node.members().nodes().get(node.id());
    var settings =
        new ServedGroups.Settings(
            self == null ? "" : self.name(),
            List.of("http://client"),
            new EtcdServices.Settings(
                "simulated", 1 << 20, 128, 1_000_000_000L, quotaBytes, MAX_LEARNERS, autoJoin),
            null,
            corruptionChecks);
    var reports =
        new ServedGroups.Reports(new ReadLatencies(), new TransactionLatencies(), node::log);
    try {
      return new ServedGroups(
              node,
              requireNonNull(openers.get(host.id())),
              settings,
              reports,
              SimulatedAuth.on(host))
          .rpcs();
    } catch (DamageException e) {
      throw new DiskException("the data of a group are damaged: " + e.getMessage());
    }
  }
}
