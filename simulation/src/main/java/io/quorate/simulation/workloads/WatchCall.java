package io.quorate.simulation.workloads;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.Trace;
import io.quorate.store.etcd.request.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A `Watch` stream to one node. It does not outlive a restart of that node.
public abstract class WatchCall implements StreamRpc.Responses {
  public final SimulatedHost host;
  public boolean ready = true;
  public boolean over;

  private final Caller caller;
  private final Trace trace;
  private final Node<Outcome> node;
  private StreamRpc.@Nullable Requests requests;

  public WatchCall(Caller caller, Trace trace, SimulatedHost host, Node<Outcome> node) {
    this.caller = caller;
    this.trace = trace;
    this.host = host;
    this.node = node;
  }

  /// Handles a response.
  protected abstract void take(WatchResponse response);

  public boolean isUp() {
    return !over && node.equals(host.node());
  }

  public void open(WatchCreateRequest.Builder create) {
    var request = WatchRequest.newBuilder().setCreateRequest(create).build();
    caller.open(host, "etcdserverpb.Watch/Watch", request, () -> this, opened -> requests = opened);
  }

  public void ask(WatchRequest request) {
    tell(to -> to.onRequest(Bytes.of(request.toByteArray())));
  }

  public void tell(Consumer<StreamRpc.Requests> what) {
    host.onLoop(() -> {
      var to = requests;
      if (isUp() && to != null) {
        what.accept(to);
      }
    });
  }

  @Override
  public void requestNext() {}

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public void send(Bytes response) {
    if (over) {
      return;
    }
    try {
      var parsed = WatchResponse.parseFrom(response.asByteBuffer());
      trace.line(() -> "node %s sends %s".formatted(host, brief(parsed)));
      take(parsed);
    } catch (InvalidProtocolBufferException e) {
      throw new ViolationException("api", "no response to a watch: " + e.getMessage());
    }
  }

  private static String brief(WatchResponse response) {
    return "%s events up to %s, watch %s%s%s"
        .formatted(
            response.getEventsCount(),
            response.getHeader().getRevision(),
            response.getWatchId(),
            response.getCreated() ? " created" : "",
            response.getCanceled() ? " cancelled" : "");
  }

  @Override
  public void complete() {
    throw new ViolationException("api", "a watch ended without an error");
  }

  @Override
  public void fail(RpcError why) {
    over = true;
  }
}
