package io.quorate.server;

import io.quorate.api.errors.Failure;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.server.http.Health;
import io.quorate.services.members.Redundancy;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The health checks of a node. They look at the group `default`, so that a problem of another
/// group does not take the whole node out of a load balancer.
final class NodeHealth implements Health {
  private final Node<Outcome> node;
  private final Started started;

  NodeHealth(Node<Outcome> node, Started started) {
    this.node = node;
    this.started = started;
  }

  @Override
  public boolean hasLeader() {
    return node.group().leadership().leader() != null;
  }

  @Override
  public boolean hasBegun() {
    return started.isInService() && node.group().replica().hasBegun();
  }

  @Override
  public boolean isLearner() {
    return started.isInService() && node.isLearner(node.id());
  }

  @Override
  public boolean lacksVotes() {
    return started.groups().filter(groups -> !groups.isSettled()).isPresent();
  }

  @Override
  public List<String> alarms() {
    return started.groups().stream()
        .flatMap(groups -> groups.ofDefault().store().alarms().raised().stream())
        .map(Alarm::name)
        .distinct()
        .toList();
  }

  @Override
  public @Nullable String outOfService() {
    return started.outOfService();
  }

  @Override
  public @Nullable String absence() {
    return started.isInService() ? node.outOfService() : null;
  }

  @Override
  public void read(boolean linearizable, Result result) {
    var unfit = started.isInService() ? node.group().fitness().refusal() : null;
    if (!started.isInService()) {
      result.onResult(started.outOfService());
    } else if (linearizable && absence() != null) {
      result.onResult(absence());
    } else if (linearizable && unfit != null) {
      result.onResult(RpcError.of(unfit).text());
    } else if (linearizable) {
      node.group().barrier(new BarrierCallback(result));
    } else {
      // A serializable read is always possible: the store is open, because this process owns it.
      result.onResult(null);
    }
  }

  @Override
  public void checkRollout(Result result) {
    checkRedundancy(result, Redundancy::checkRollout);
  }

  @Override
  public void checkSize(int nodes, Result result) {
    checkRedundancy(result, (redundancy, then) -> redundancy.checkSize(nodes, then));
  }

  private void checkRedundancy(
      Result result, BiConsumer<Redundancy, Consumer<Optional<String>>> check) {
    started
        .groups()
        .ifPresentOrElse(
            groups ->
                check.accept(
                    groups.members().redundancy(),
                    obstacle -> result.onResult(obstacle.orElse(null))),
            () -> result.onResult(started.outOfService()));
  }

  private record BarrierCallback(Result result) implements Callback<Long> {
    @Override
    public void onResult(Long index) {
      result.onResult(null);
    }

    @Override
    public void onFailure(CallFailure why) {
      result.onResult(
          why == CallFailure.STOPPED ? Failure.STOPPED.text() : Failure.TIMED_OUT.text());
    }
  }
}
