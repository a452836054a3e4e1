package io.quorate.services.groups;

import io.quorate.journal.DamageException;
import io.quorate.node.Node;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.StateMachine.Stored;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.SharedMemory;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.groups.GroupEngines;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Opens the key-value stores of a node's groups, from one start of the node until it stops.
public final class KvStores implements Node.StateMachines<Outcome> {
  private final StorePorts ports;
  private final GroupEngines ofOthers;
  private final StoreLimits limits;
  private final SharedMemory shared;
  private final BiConsumer<Integer, KvStore> onOpened;

  /// The stores of groups that are not served yet, by number.
  private final Map<Integer, KvStore> unserved = new TreeMap<>();

  /// Creates the stores of a node. The groups other than `default` together may cache as much as
  /// `default` does.
  public KvStores(
      StorePorts ports,
      GroupEngines ofOthers,
      StoreLimits limits,
      BiConsumer<Integer, KvStore> onOpened) {
    this(ports, ofOthers, limits, limits.versionCacheBytes() + limits.valueCacheBytes(), onOpened);
  }

  /// Creates the stores of a node, with an explicit limit for the caches of small groups.
  ///
  /// @param ports the ports of the group `default`
  /// @param ofOthers the storage of all other groups
  /// @param limits the limits of the group `default`. All other groups together get as much memory
  ///   for memtables
  /// @param otherCacheBytes the limit for the caches of all small groups together
  /// @param onOpened takes each store with the number of its group, before it applies a command
  public KvStores(
      StorePorts ports,
      GroupEngines ofOthers,
      StoreLimits limits,
      long otherCacheBytes,
      BiConsumer<Integer, KvStore> onOpened) {
    this.ports = ports;
    this.ofOthers = ofOthers;
    this.limits = limits;
    this.shared = SharedMemory.of(limits, otherCacheBytes);
    this.onOpened = onOpened;
  }

  @Override
  public Map<Integer, Stored> inspect(long node, Map<Integer, String> directories)
      throws DamageException {
    return StoreInspection.run(ports.engines(), ofOthers, node, directories);
  }

  @Override
  public KvStore open(int group, String directory, DiskRoom disk) {
    boolean isDefault = group == Node.DEFAULT_GROUP;
    var own =
        new StorePorts(
            isDefault ? ports.engines() : ofOthers.of(group, disk),
            ports.storage(),
            isDefault ? ports.readers() : ports.readers().rotated(group),
            isDefault ? shared.ofDefault() : shared,
            isDefault ? ports.pointers() : ports.pointers().ofGroup(group));
    var store = KvStore.open(own, isDefault ? limits : limits.ofOneGroup(), disk, directory);
    unserved.put(group, store);
    onOpened.accept(group, store);
    return store;
  }

  @Override
  public void deleteRemains(int from, int to) {
    ofOthers.deleteRemains(from, to);
  }

  @Override
  public void erase(int from, int to, Consumer<Boolean> done) {
    ofOthers.erase(from, to, done);
  }

  /// Returns the store of a group to the caller that starts the group's services, and removes it
  /// from the stores that wait for their services.
  public KvStore take(int group) {
    var store = unserved(group);
    forget(group);
    return store;
  }

  /// Drops the store of a group from the stores that wait for their services, because no services
  /// will ask for it.
  void forget(int group) {
    unserved.remove(group);
  }

  /// The store of a group that has no services yet.
  public KvStore unserved(int group) {
    var store = unserved.get(group);
    if (store == null) {
      throw new IllegalStateException(
          "group %s is not open, or is served already".formatted(group));
    }
    return store;
  }
}
