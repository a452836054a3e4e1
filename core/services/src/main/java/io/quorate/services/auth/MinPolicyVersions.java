package io.quorate.services.auth;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.commit.Participants;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.cluster.users.MinPolicyVersion;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.User;
import io.quorate.store.cluster.users.UserCommands;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Raises each group's minimum policy version to the current version of the policy of users and
/// roles. A group refuses a client's command that was authorized under a version below its minimum.
/// This class also reports whether this node's copy of the policy is older than one of these
/// minimum versions.
public final class MinPolicyVersions {
  private static final long RETRY_NANOS = 1_000_000_000;

  private final Node<Outcome> node;
  private final ServedGroup ofDefault;
  private final GroupRegistry groups;
  private final Participants participants;

  /// The groups that this node leads, and whose minimum policy version it is currently raising.
  private final Set<Integer> raising = new TreeSet<>();

  /// The highest minimum policy version that this node has applied in any group.
  private long highest;

  /// The minimum policy versions, by group, that were newer than this node's policy when the node
  /// applied them.
  private final Map<Integer, Long> ahead = new TreeMap<>();

  private Runnable listener = () -> {};
  private long seenVersion;
  private boolean isPlanned;

  /// Creates the tracker of minimum policy versions.
  ///
  /// @param ofDefault the group `default`
  public MinPolicyVersions(ServedGroup ofDefault, GroupRegistry groups, Participants participants) {
    this.participants = participants;
    this.node = ofDefault.node();
    this.ofDefault = ofDefault;
    this.groups = groups;
  }

  /// Tracks the minimum policy version of a group, and raises it whenever this node leads the
  /// group.
  public void serve(ServedGroup group) {
    // An earlier replica of this group may have stopped while it was raising the minimum version,
    // and so have left the group in the set `raising`.
    raising.remove(group.number());
    group.store().observe(CommandAuthorizer.Observer.class, () -> onMinVersion(group));
    group.group().onLeadership(_ -> raiseIfLeader(group));
    onMinVersion(group);
    raiseIfLeader(group);
  }

  /// Sets the action that runs in the next turn of the loop after the policy of users and roles has
  /// changed.
  void onPolicyChange(Runnable action) {
    listener = action;
  }

  /// This node's copy of the policy of users and roles.
  Policy policy() {
    return ofDefault.store().policy();
  }

  /// Whether this node's policy is older than a minimum policy version that the node has applied in
  /// a group. That group's local replica may then hold data that a newer policy protects.
  ///
  /// @param home the group of the caller's tenant, if it has one. A tenant's user can reach no
  ///   other group, so only that group counts
  boolean isBehind(int home) {
    return policy().version() < (home > User.NO_HOME ? ahead.getOrDefault(home, 0L) : highest);
  }

  private void onMinVersion(ServedGroup group) {
    long minVersion = group.store().authorizer().minVersion();
    highest = Math.max(highest, minVersion);
    if (minVersion > policy().version()) {
      ahead.merge(group.number(), minVersion, Math::max);
    }
    if (policy().version() != seenVersion && !isPlanned) {
      isPlanned = true;
      groups.whenCurrent(this::onNewVersion);
    }
  }

  private void onNewVersion() {
    isPlanned = false;
    seenVersion = policy().version();
    ahead.values().removeIf(each -> each <= seenVersion);
    List.copyOf(groups.all()).forEach(this::raiseIfLeader);
    listener.run();
  }

  private boolean isLow(ServedGroup group) {
    return group.store().authorizer().minVersion() < policy().versionOf(group.number());
  }

  private void raiseIfLeader(ServedGroup group) {
    if (isLow(group) && group.group().isLeader() && raising.add(group.number())) {
      Runnable again =
          () -> {
            raising.remove(group.number());
            raiseIfLeader(group);
          };
      node.after(
          group.group(),
          0,
          () -> raise(group, again, _ -> node.after(group.group(), RETRY_NANOS, again)));
    }
  }

  private void raise(ServedGroup group, Runnable then, Consumer<RpcError> failed) {
    group.group().propose(raising(group.number()), step(then, failed));
  }

  private Bytes raising(int group) {
    var minVersion = new MinPolicyVersion(policy().versionOf(group), policy().isEnabled());
    return Command.of(UserCommands.RAISE_MIN_VERSION, MinPolicyVersion.CODEC.encode(minVersion))
        .encode();
  }

  private static Callback<Outcome> step(Runnable then, Consumer<RpcError> failed) {
    return Callback.of(
        outcome -> {
          if (outcome instanceof Outcome.Failed(var why)) {
            failed.accept(RpcError.of(why));
          } else {
            then.run();
          }
        },
        why -> failed.accept(RpcError.of(why)));
  }

  /// Runs `then` when the minimum policy versions of all groups cover the changes of the policy
  /// that this node has applied.
  public void whenRaised(Runnable then, Consumer<RpcError> failed) {
    whenRaised(User.NO_HOME, then, failed);
  }

  /// Runs `then` when the minimum policy version of one group, or of all groups, covers the changes
  /// of the policy that this node has applied.
  ///
  /// @param home the only group to wait for, after a tenant's change; [User#NO_HOME] to wait for
  ///   all groups
  void whenRaised(int home, Runnable then, Consumer<RpcError> failed) {
    groups.whenCurrent(() -> {
      var numbers = new TreeSet<Integer>();
      groups.all().stream().filter(this::isLow).forEach(group -> numbers.add(group.number()));
      groups.unserved().forEach(entry -> numbers.add(entry.number()));
      numbers.removeIf(number -> home != User.NO_HOME && number != home);
      var missed = new ArrayList<String>();
      Countdown.forAll(
          List.copyOf(numbers),
          (number, done) ->
              raise(
                  number,
                  done,
                  _ -> {
                    var name = ofDefault.store().groups().nameOf(number);
                    if (name != null) {
                      missed.add(name);
                    }
                    done.run();
                  }),
          () -> {
            if (missed.isEmpty()) {
              then.run();
            } else {
              failed.accept(
                  unfinished("the group %s has not confirmed it".formatted(missed.getFirst())));
            }
          });
    });
  }

  private void raise(int number, Runnable then, Consumer<RpcError> failed) {
    if (groups.locate(number) instanceof GroupLocation.Here(var here)) {
      raise(here, then, failed);
    } else {
      participants.proposeElsewhere(number, raising(number), step(then, failed));
    }
  }

  private static RpcError unfinished(String why) {
    return RpcError.of(
        Failure.UNFINISHED,
        "quorate: a change of users or roles may not be in force everywhere yet, because %s: see quorate status, and repeat the command"
            .formatted(why));
  }

  /// Runs `then` when this node has applied all changes of the policy that were answered before
  /// this call.
  void catchUp(Runnable then, Consumer<RpcError> failed) {
    var outOfService = node.outOfService();
    if (outOfService != null) {
      failed.accept(RpcError.outOfService(outOfService));
      return;
    }
    ofDefault.afterBarrier(step(then, failed), () -> groups.whenCurrent(then));
  }

  /// The number of a group; empty if this node knows none with this name.
  OptionalInt numberOf(String name) {
    var served = groups.named(name);
    if (served != null) {
      return OptionalInt.of(served.number());
    }
    return ofDefault.store().groups().numberOf(name);
  }

  /// Whether this node knows a leader of `default`.
  boolean knowsLeader() {
    return ofDefault.group().leadership().leader() != null;
  }
}
