package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.node.Fitness;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Verdict;
import io.quorate.store.KvStore;

/// Answers whether this node's replica of a group may serve a call. The first row that applies
/// decides. An operator's method is one that is declared [ApiMethod#whileFollowing].
///
/// | state | a client's method | an operator's method | a command or a barrier |
/// | --- | --- | --- | --- |
/// | is restored, and awaits its [revision floor][FloorGate] | waits; a stream is refused | passes | |
/// | has the alarm `CORRUPT` | refused | passes; a backup is refused | passes |
/// | follows an etcd | refused | passes | |
/// | knows no leader, and the call requires one | refused | refused | |
/// | [awaits `default`][OldVoterGuard] | passes | passes | waits for one barrier |
/// | has any other [Fitness] than `FIT` | passes | passes | refused |
/// | is below the oldest feature level | passes | passes | a command waits |
///
/// The last column is a question of its own, because only the service knows whether a request needs
/// the leader. A serializable read does not.
public final class Availability {
  private static final Verdict CORRUPT = Verdict.refuse(RpcError.of(CallFailure.CORRUPT));

  private final Node<?> node;
  private final Group<?> group;
  private final KvStore store;
  private final FloorGate floor;

  Availability(Node<?> node, Group<?> group, KvStore store, FloorGate floor) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.floor = floor;
    // The group itself holds the commands back, because those of its background tasks must wait
    // too, until FeatureLevelRaiser has raised the level.
    group.requireFeatureLevel(FeatureLevel.OLDEST_PEER);
    group.judgeDataBy(id -> store.alarms().isCorrupt(id));
  }

  /// @param requiresLeader whether the call's metadata have `hasleader`
  public Verdict of(ApiMethod<?> method, boolean requiresLeader) {
    if (floor.isAwaited() && !method.servesWhileFollowing() && method.isUnary()) {
      return Verdict.await(
          Phase.OTHER, call -> floor.await(() -> call.resume(now(method, requiresLeader))));
    }
    return now(method, requiresLeader);
  }

  private Verdict now(ApiMethod<?> method, boolean requiresLeader) {
    if (!method.servesWhileFollowing() && forClients() instanceof Verdict.Refuse refusal) {
      return refusal;
    } else if (!method.isUnary() && isCorrupt()) {
      return CORRUPT; // the only streams of operators are backups
    }
    boolean lacksLeader =
        requiresLeader && method.heedsLeader() && group.leadership().leader() == null;
    return lacksLeader ? Verdict.refuse(Failure.NO_LEADER) : Verdict.PASS;
  }

  /// The verdict for a client's method that does not wait.
  public Verdict forClients() {
    if (isCorrupt()) {
      return CORRUPT;
    } else if (floor.isAwaited()) {
      return Verdict.refuse(Failure.JUST_RESTORED);
    }
    // The error must not be "no leader", because that ends the watches of etcd's clients for good.
    return store.following().phase().isClosed() ? Verdict.refuse(Failure.FOLLOWING) : Verdict.PASS;
  }

  private boolean isCorrupt() {
    return store.alarms().isCorrupt(node.id());
  }

  /// Runs `then` when the replica may take a command or a barrier. Otherwise the call fails without
  /// effect. A corrupt replica takes them, so that an operator can list and disarm its alarm.
  void whenLeaderIsUsable(Callback<?> call, Runnable then) {
    if (group.awaitsDefault()) {
      whenConfirmed(call, () -> whenLeaderIsUsable(call, then));
      return;
    }
    var refusal = group.fitness() == Fitness.CORRUPT ? null : group.fitness().refusal();
    if (refusal == null) {
      then.run();
    } else {
      call.onFailure(refusal);
    }
  }

  /// Runs `then` once the replica no longer [awaits `default`][Group#awaitsDefault]. After a usual
  /// start of the node, the wait lasts for one read barrier. If `default` has no quorum, the call
  /// fails without effect.
  public void whenConfirmed(Callback<?> call, Runnable then) {
    Runnable look =
        () -> {
          if (group.awaitsDefault()) {
            call.onFailure(CallFailure.AWAITS_DEFAULT);
          } else {
            then.run();
          }
        };
    if (group.awaitsDefault() && node.group().fitness() == Fitness.FIT) {
      node.group().barrier(Callback.of(_ -> node.after(0, look), _ -> look.run()));
    } else {
      look.run();
    }
  }
}
