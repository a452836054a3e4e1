package io.quorate.services.members;

import io.quorate.node.Node;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.etcd.request.Outcome;
import java.util.function.Consumer;

/// Writes into the plan what this node's flags and the directory of groups ask for. It records the
/// node's zone, and begins the plan once a group has a configured number of replicas.
final class PlacementRequests implements Planner.Result {
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final Node<Outcome> node;
  private final ClusterView store;
  private final Planner planner;
  private final String zone;
  private final Consumer<String> info;
  private boolean isBusy;

  /// Creates the task that writes this node's zone into the plan.
  ///
  /// @param store the store of the group `default`
  /// @param zone this node's zone; empty for none
  PlacementRequests(
      Node<Outcome> node, ClusterView store, Planner planner, String zone, Consumer<String> info) {
    this.info = info;
    this.node = node;
    this.store = store;
    this.planner = planner;
    this.zone = zone;
  }

  void begin() {
    node.group().onProgress(this::check);
    node.group().onLeadership(_ -> check());
  }

  private void check() {
    if (!isBusy && isNeeded()) {
      isBusy = true;
      node.after(0, () -> planner.propose(new PlanChange.Locate(node.id(), zone), this));
    }
  }

  private boolean isNeeded() {
    var plan = store.plan();
    if (node.group().leadership().leader() == null) {
      return false;
    } else if (plan.hasBegun()) {
      return !plan.topology().zoneOf(node.id()).equals(zone) && plan.isMember(node.id());
    }
    return !zone.isEmpty() || (node.group().isLeader() && store.groups().asksForPlacement());
  }

  private void checkLater() {
    node.after(
        PAUSE_NANOS,
        () -> {
          isBusy = false;
          check();
        });
  }

  @Override
  public void onPlanned(PlanChange planned) {
    if (!zone.isEmpty()) {
      info.accept("this node is in zone " + zone);
    }
    checkLater();
  }

  @Override
  public void onRefused(Objection objection) {
    checkLater();
  }

  @Override
  public void onFailure(RpcError error) {
    checkLater();
  }
}
