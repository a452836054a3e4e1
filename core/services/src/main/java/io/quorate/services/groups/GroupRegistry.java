package io.quorate.services.groups;

import io.quorate.base.InvariantException;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DamageException;
import io.quorate.node.Fitness;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.peers.KnownGroups;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.etcd.request.Outcome;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens and deletes this node's replicas of other groups, as the directory in the group `default`
/// says.
///
/// A node has only the replicas that the confirmed eras assign to it. So while it joins or leaves,
/// it may lack a group that exists. Only the directory records whether a group is deleted.
public final class GroupRegistry {
  /// Starts the services that serve the clients of a group on this node.
  public interface Starter {
    ServedGroup start(String name, Group<Outcome> group);
  }

  private final Node<Outcome> node;
  private final ServedGroup ofDefault;
  private final KvStore store;
  private final KvStores stores;
  private final Starter starter;
  private final Consumer<LoadingReplica> onLoading;

  /// The guard that keeps this node from serving a group that was recovered without it; null if the
  /// operator has turned the guard off.
  private final @Nullable OldVoterGuard oldVoters;

  /// The groups that are open here, by number, with `default` as the first one.
  private final Map<Integer, ServedGroup> served = new TreeMap<>();

  /// The numbers of the open groups whose replica is unavailable.
  private final Set<Integer> unfit = new TreeSet<>();

  /// The open groups by name.
  private final Map<String, ServedGroup> byName = new TreeMap<>();

  /// The replicas of restored groups that are not served yet, by number.
  private final Map<Integer, LoadingReplica> loading = new TreeMap<>();

  /// The version of the directory of groups that [#served] was last updated to.
  private GroupDirectory directory = GroupDirectory.EMPTY;

  /// The groups of [#directory], indexed by number and by name, because each forwarded call looks
  /// them up.
  private final Map<Integer, GroupEntry> listed = new TreeMap<>();

  private final Map<String, GroupEntry> listedByName = new TreeMap<>();

  private ClusterPlan plan = ClusterPlan.NONE;
  private boolean isPlanned;

  /// Whether a replica was deleted since the last update. If so, the plan may assign a newer
  /// replica of the same group to this node, which can be opened now.
  private boolean mayOpenSuccessor;

  /// The listener of each group, by its number. It runs when the group's limits may have changed.
  private final Map<Integer, Runnable> limitListeners = new TreeMap<>();

  /// Creates a registry that serves only the group `default` until [#open] is called.
  ///
  /// @param onLoading takes each replica of a restored group when it is opened
  /// @param servesWithoutDefault whether to skip the [OldVoterGuard]
  public GroupRegistry(
      Node<Outcome> node,
      ServedGroup ofDefault,
      KvStores stores,
      Starter starter,
      Consumer<LoadingReplica> onLoading,
      boolean servesWithoutDefault) {
    this.oldVoters = servesWithoutDefault ? null : new OldVoterGuard(node, this::whenCurrent);
    this.stores = stores;
    this.onLoading = onLoading;
    this.node = node;
    this.ofDefault = ofDefault;
    this.store = ofDefault.store();
    this.starter = starter;
    serve(ofDefault);
  }

  /// Opens the groups that this node knows from before its restart, and follows the directory from
  /// now on.
  ///
  /// @throws DamageException if the data of a group are damaged
  public void open() throws DamageException {
    // In a restored cluster, the other groups are opened only after the replica of `default` has
    // started its first era, which waits until the node is admitted to the cluster.
    if (node.group().replica().hasBegun()) {
      update();
      node.table().deleteRemains(directory.lastNumber());
    }
    node.group().onProgress(this::check);
  }

  private void serve(ServedGroup services) {
    served.put(services.number(), services);
    byName.put(services.name(), services);
    services.group().onFitness(() -> onFitness(services));
  }

  private void onFitness(ServedGroup services) {
    if (services.group().fitness() == Fitness.FIT
        || !services.equals(served.get(services.number()))) {
      unfit.remove(services.number());
    } else {
      unfit.add(services.number());
    }
  }

  /// Passes the limits of a group to a listener, now and after each change.
  public void followLimits(int number, Consumer<GroupLimits> listener) {
    limitListeners.put(number, () -> listener.accept(directory.limitsOf(number)));
    listener.accept(directory.limitsOf(number));
  }

  private void check() {
    if (!isCurrent() && !isPlanned) {
      isPlanned = true;
      whenCurrent(() -> isPlanned = false);
    }
  }

  private boolean isCurrent() {
    return !mayOpenSuccessor && store.groups().equals(directory) && store.plan().equals(plan);
  }

  /// Runs an action at the beginning of the next turn of the node loop, after this node has opened
  /// all groups that its directory has by then. The action has to wait because the node's set of
  /// groups cannot change while the node applies entries.
  public void whenCurrent(Runnable action) {
    node.after(
        0,
        () -> {
          try {
            if (!isCurrent()) {
              update();
            }
          } catch (DamageException e) {
            throw new InvariantException("the data of a group are damaged: " + e.getMessage());
          }
          action.run();
        });
  }

  private void update() throws DamageException {
    var limits = directory.limits();
    if (!store.groups().equals(directory)) {
      index(store.groups());
    }
    plan = store.plan();
    mayOpenSuccessor = false;
    if (!limits.equals(directory.limits())) {
      limitListeners.values().forEach(Runnable::run);
    }
    var ended = new TreeSet<Integer>();
    for (var group : node.groups()) {
      // A group whose number is above the directory's last number is not treated as deleted. After
      // a restart, the journal may know groups whose creation this node has not applied again yet.
      if (group.number() != Node.DEFAULT_GROUP && group.number() <= directory.lastNumber()) {
        ended.add(group.number());
      }
    }
    var existing = new TreeSet<Integer>();
    for (var entry : directory.withReplicas()) {
      existing.add(entry.number());
      if (keep(entry)) {
        ended.remove(entry.number());
      }
    }
    if (!ended.isEmpty()) {
      ended.forEach(number -> retire(number, existing.contains(number)));
      // The deletion waits until the directory is durable, because a restart takes the directory
      // back to its durable state, which must not name deleted replicas.
      store.makeDurable(() -> ended.forEach(this::delete));
    }
    existing.add(Node.DEFAULT_GROUP);
    node.table().learn(new KnownGroups(directory.lastNumber(), existing));
    node.eraser().check();
  }

  private void index(GroupDirectory now) {
    directory = now;
    listed.clear();
    listedByName.clear();
    for (var entry : now.groups()) {
      listed.put(entry.number(), entry);
      listedByName.put(entry.name(), entry);
    }
  }

  /// Stops serving a group on this node, and ends its streams.
  ///
  /// @param hasMoved whether the group still exists, on other nodes
  private void retire(int number, boolean hasMoved) {
    limitListeners.remove(number);
    loading.remove(number);
    unfit.remove(number);
    stores.forget(number);
    var gone = served.remove(number);
    if (gone != null) {
      var name = gone.name();
      byName.remove(name, gone);
      if (hasMoved) {
        gone.store().markMoved();
        gone.leaderless().endAll();
      } else {
        boolean isReplaced = directory.named(name) != null;
        gone.leaderless()
            .endAll(isReplaced ? RpcError.replacedGroup(name) : RpcError.unknownGroup(name));
      }
    }
    node.table().retire(number);
  }

  private void delete(int number) {
    node.table()
        .delete(
            number,
            () -> {
              mayOpenSuccessor = true;
              check();
            });
  }

  /// Opens this node's replica of a group, if the group's confirmed era assigns one to this node.
  ///
  /// A node has one replica of a group at a time. A newer one waits until the older one is deleted.
  ///
  /// @return whether this node keeps the replica that is open
  private boolean keep(GroupEntry entry) throws DamageException {
    var confirmed = plan.confirmed(entry);
    var own = confirmed.memberOn(node.id());
    var group = node.table().get(entry.number());
    if (own == null) {
      // The confirmed era has no replica on this node. An open replica is still kept if a later era
      // has added it, because after a restart the journal may be ahead of this directory.
      if (group == null || confirmed.number() > group.replica().id().era()) {
        return false;
      }
    } else if (group != null && own.era() > group.replica().id().era()) {
      // This node was removed from the group and added again without noticing, so its open replica
      // is outdated.
      return false;
    } else if (node.table().isRetired(entry.number())) {
      return false;
    } else if (group == null && own.era() == 1) {
      group = node.table().begin(entry.number(), entry.firstEra());
    } else if (group == null) {
      var joining = node.table().join(entry.number(), own, confirmed);
      joining.onEra(era -> node.after(joining, 0, () -> serveIfBegun(entry, joining)));
      return true;
    }
    serveIfBegun(entry, group);
    return true;
  }

  private void serveIfBegun(GroupEntry entry, Group<Outcome> group) {
    int number = entry.number();
    if (!group.replica().hasBegun() || served.containsKey(number)) {
      return;
    }
    if (directory.restores().contains(number) && !loading.containsKey(number)) {
      follow(LoadingReplica.of(node, entry, group, stores.unserved(number)));
    }
    if (!loading.containsKey(number) || isLoaded(number)) {
      loading.remove(number);
      serve(starter.start(entry.name(), group));
      if (oldVoters != null) {
        oldVoters.guard(group);
      }
    }
  }

  private void follow(LoadingReplica replica) {
    var group = replica.group();
    loading.put(group.number(), replica);
    group.onProgress(() -> {
      if (isLoaded(group.number())) {
        node.after(group, 0, () -> serveIfBegun(replica.entry(), group));
      }
    });
    onLoading.accept(replica);
  }

  /// Whether the replica of a restored group may be served. It is not enough that the restore is
  /// finished and the group has its name, because this replica may lag behind the quorum.
  private boolean isLoaded(int number) {
    var replica = loading.get(number);
    return replica != null
        && directory.restores().finished().contains(number)
        && replica.isComplete();
  }

  /// Whether this node serves all groups of its directory.
  private boolean isComplete() {
    return served.size() > directory.groups().size();
  }

  /// Whether this node's directory has a group, with or without a replica here.
  public boolean exists(int number) {
    return served.containsKey(number) || listed.containsKey(number);
  }

  /// Whether the calls for some group may have to be forwarded. If false, no group that has a name
  /// is [GroupLocation.Elsewhere].
  public boolean mayLackSome() {
    var seat = plan.seats().get(node.id());
    return !isComplete()
        || !unfit.isEmpty()
        || plan.topology().isInUse()
        || (seat != null && seat.isLeaving());
  }

  /// Finds out where a group is served. All calls that need a group use this lookup.
  public GroupLocation locate(int number) {
    var here = served.get(number);
    var restored = loading.get(number);
    if (here != null) {
      return isBetterElsewhere(here) ? new GroupLocation.Elsewhere() : new GroupLocation.Here(here);
    } else if (restored != null) {
      return new GroupLocation.Loading(restored);
    } else if (exists(number) || directory.restores().pending().containsKey(number)) {
      return new GroupLocation.Elsewhere();
    }
    return number > directory.lastNumber()
        ? new GroupLocation.NotYetKnown()
        : new GroupLocation.Deleted();
  }

  /// Whether calls should go to another node, although this node has a replica. A replica without a
  /// quorum stays in use, because its state may be all that is left. Calls for `default` are never
  /// forwarded, because this node checks their rights with its own replica.
  private boolean isBetterElsewhere(ServedGroup here) {
    var group = here.group();
    return here.number() != Node.DEFAULT_GROUP
        && switch (group.fitness()) {
          case FIT, NO_QUORUM, AWAITS_DEFAULT -> group.isStopped();
          case GONE -> true;
          case CORRUPT ->
              group.replica().voters().stream()
                  .map(ReplicaId::node)
                  .anyMatch(id -> !here.store().alarms().isCorrupt(id) && node.isReachable(id));
          case BEHIND, DISK_HANGS, DISK_FULL ->
              group.replica().voters().stream()
                  .anyMatch(voter -> voter.node() != node.id() && node.isReachable(voter.node()));
        };
  }

  /// Whether the calls for a group are forwarded to another node.
  public boolean isElsewhere(int number) {
    return locate(number) instanceof GroupLocation.Elsewhere;
  }

  /// The groups whose replica on this node is unavailable.
  public List<ServedGroup> unfit() {
    return unfit.stream().map(served::get).toList();
  }

  /// The number of the group that a caller means by a name; empty if this node knows none.
  public OptionalInt numberOf(String name, Caller caller) {
    boolean isHome = GroupDirectory.meansHome(name, caller.home());
    return isHome ? OptionalInt.of(caller.home()) : numberOf(name);
  }

  /// The number of a group; empty if this node knows no group with this name.
  public OptionalInt numberOf(String name) {
    var here = byName.get(name);
    if (here != null) {
      return OptionalInt.of(here.number());
    }
    var entry = listedByName.get(name);
    return entry == null ? OptionalInt.empty() : OptionalInt.of(entry.number());
  }

  /// The name of a group; empty if this node knows no group with this number.
  public String nameOf(int number) {
    return Objects.requireNonNullElse(directory.nameOf(number), "");
  }

  /// The groups that exist, but that this node does not serve.
  public List<GroupEntry> unserved() {
    return directory.groups().stream()
        .filter(entry -> !(locate(entry.number()) instanceof GroupLocation.Here))
        .toList();
  }

  /// The number of transactions across groups that have locked keys on this node. One that has
  /// locked keys in several groups counts once for each.
  public int unfinishedTransactions() {
    return served.values().stream()
        .mapToInt(each -> each.store().transactions().holding().size())
        .sum();
  }

  /// The number of groups that are open here, with `default`.
  public int count() {
    return served.size();
  }

  /// The number of groups of which this node knows no leader.
  public int withoutLeader() {
    return (int)
        served.values().stream().filter(each -> each.group().leadership().leader() == null).count();
  }

  /// The number of groups in which an alarm is raised.
  public int withAlarm() {
    return (int)
        served.values().stream().filter(each -> !each.store().alarms().raised().isEmpty()).count();
  }

  /// The groups that are open here, with `default` as the first one.
  public Collection<ServedGroup> all() {
    return Collections.unmodifiableCollection(served.values());
  }

  public ServedGroup ofDefault() {
    return ofDefault;
  }

  /// Returns this node's replica of a group, even if it is unavailable; null if it is not open
  /// here. A call that any replica can serve uses [#locate] instead.
  public @Nullable ServedGroup named(String name) {
    return byName.get(name);
  }

  /// Returns this node's replica of the group with the given number, even if it is unavailable;
  /// null if it is not open here.
  public @Nullable ServedGroup numbered(int number) {
    return served.get(number);
  }

  /// Finds a group that this node may not have heard of yet. Fails if the group exists without a
  /// replica here.
  ///
  /// @param then takes the group; null if there is none with this name
  public void find(
      String name, Consumer<CallFailure> failed, Consumer<@Nullable ServedGroup> then) {
    find(() -> named(name), () -> directory.numberOf(name), failed, then);
  }

  /// Finds a group that exists or existed by its number, even if this node has not heard of it yet.
  /// Fails if the group exists without a replica here.
  ///
  /// @param then takes the group; null if it is deleted
  public void find(int number, Consumer<CallFailure> failed, Consumer<@Nullable ServedGroup> then) {
    find(
        () -> numbered(number),
        () -> exists(number) ? OptionalInt.of(number) : OptionalInt.empty(),
        failed,
        then);
  }

  private void find(
      Supplier<@Nullable ServedGroup> look,
      Supplier<OptionalInt> listed,
      Consumer<CallFailure> failed,
      Consumer<@Nullable ServedGroup> then) {
    var known = look.get();
    if (known != null) {
      then.accept(known);
      return;
    } else if (ofDefault.group().fitness() != Fitness.FIT && listed.get().isPresent()) {
      // This node's replica of `default` is unavailable, so the call fails at once: a read barrier
      // would not pass.
      failed.accept(CallFailure.NO_REPLICA);
      return;
    }
    ofDefault
        .group()
        .barrier(
            Callback.of(
                _ ->
                    whenCurrent(() -> {
                      var found = look.get();
                      var number = listed.get();
                      if (found == null && number.isPresent()) {
                        awaitLoading(number.getAsInt(), failed, then);
                      } else {
                        then.accept(found);
                      }
                    }),
                failed));
  }

  /// Waits until the replica of a restored group has caught up. Fails if there is no such replica.
  private void awaitLoading(
      int number, Consumer<CallFailure> failed, Consumer<@Nullable ServedGroup> then) {
    var replica = loading.get(number);
    if (replica == null) {
      failed.accept(CallFailure.NO_REPLICA);
      return;
    }
    Runnable look =
        () -> {
          if (isLoaded(number)) {
            serveIfBegun(replica.entry(), replica.group());
          }
          var found = numbered(number);
          if (found == null) {
            failed.accept(CallFailure.NO_REPLICA);
          } else {
            then.accept(found);
          }
        };
    replica
        .group()
        .barrier(Callback.of(_ -> whenCurrent(look), _ -> failed.accept(CallFailure.NO_REPLICA)));
  }
}
