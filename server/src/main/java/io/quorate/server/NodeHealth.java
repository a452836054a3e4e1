package io.quorate.server;

import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.server.http.Health;
import io.quorate.store.command.Alarm;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The health checks of a node. They look at the group `default`, so that a problem of another
/// group does not take the whole node out of a load balancer.
final class NodeHealth implements Health {
  private final Server server;

  NodeHealth(Server server) {
    this.server = server;
  }

  @Override
  public boolean hasLeader() {
    return server.node().group().leadership().leader() != null;
  }

  @Override
  public boolean hasBegun() {
    return server.outOfService() == null && server.node().group().replica().hasBegun();
  }

  @Override
  public boolean isLearner() {
    return server.outOfService() == null
        && server.node().group().replica().isLearner(server.node().id());
  }

  @Override
  public List<String> alarms() {
    var store = server.store();
    return store == null ? List.of() : store.alarms().stream().map(Alarm::name).distinct().toList();
  }

  @Override
  public @Nullable String outOfService() {
    return server.outOfService();
  }

  @Override
  public void read(boolean linearizable, Result result) {
    if (server.outOfService() != null) {
      result.onResult(server.outOfService());
    } else if (linearizable) {
      server.node().group().barrier(new BarrierCallback(result));
    } else {
      result.onResult(null); // the store is open, because this process owns it
    }
  }

  private record BarrierCallback(Result result) implements Callback<Long> {
    @Override
    public void onResult(Long index) {
      result.onResult(null);
    }

    @Override
    public void onFailure(CallFailure why) {
      result.onResult(
          why == CallFailure.STOPPED
              ? "etcdserver: server stopped"
              : "etcdserver: request timed out");
    }
  }
}
