package io.quorate.simulation.world;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Delivers the calls of simulated clients to nodes. A node that is down or crashes never answers.
///
/// @param stamp adds the metadata that this client sends with each call
public record Caller(SimulatedStores machines, UnaryOperator<Rpc.Metadata> stamp) {
  public Caller(SimulatedStores machines) {
    this(machines, metadata -> metadata);
  }

  /// A caller that names this group in each call.
  public Caller in(String group) {
    return group.equals(GroupEntry.DEFAULT)
        ? this
        : new Caller(machines, metadata -> stamp.apply(metadata).in(group));
  }

  /// A caller with a client certificate for the user `root`.
  Caller asRoot() {
    return new Caller(machines, metadata -> stamp.apply(metadata).from("", "root"));
  }

  /// Calls a method of etcd's API and ignores failures.
  ///
  /// @param method service and method, such as `KV/Put`
  public void call(SimulatedHost host, String method, MessageLite request, Consumer<Bytes> then) {
    call(host, "etcdserverpb." + method, Rpc.Metadata.NONE, request, Rpc.Reply.of(then, _ -> {}));
  }

  /// Calls a unary method at a node, unless the node takes no calls.
  ///
  /// @param method the full name of the method
  public void call(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Rpc.Reply reply) {
    if (host.takesCalls()) {
      host.onLoop(() -> callOnLoop(host, method, metadata, request, reply));
    }
  }

  /// Calls a unary method at a node, from code that already runs on that node's loop.
  public void callOnLoop(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Rpc.Reply reply) {
    requireNonNull(machines.services(host).unary().get(method), method)
        .call(stamp.apply(metadata), Bytes.of(request.toByteArray()), reply);
  }

  /// Opens a stream and sends its first request.
  ///
  /// @param method the full name of the method
  /// @param responses creates the receiver of the responses when the node takes the call
  /// @param then takes the open stream
  public void open(
      SimulatedHost host,
      String method,
      MessageLite first,
      Supplier<StreamRpc.Responses> responses,
      Consumer<StreamRpc.Requests> then) {
    open(host, method, Rpc.Metadata.NONE, first, responses, then);
  }

  public void open(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite first,
      Supplier<StreamRpc.Responses> responses,
      Consumer<StreamRpc.Requests> then) {
    if (host.takesCalls()) {
      host.onLoop(() -> {
        var rpc = requireNonNull(machines.services(host).streams().get(method), method);
        var requests = rpc.open(stamp.apply(metadata), responses.get());
        requests.onRequest(Bytes.of(first.toByteArray()));
        then.accept(requests);
      });
    }
  }
}
