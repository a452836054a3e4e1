package io.quorate.simulation;

import com.google.protobuf.MessageLite;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.rpc.Rpc;
import io.quorate.node.rpc.RpcMethods;
import io.quorate.node.rpc.StreamRpc;
import io.quorate.store.request.Outcome;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Calls nodes for clients. A node that is down or crashes never answers.
///
/// @param services the services of a running node
record Caller(BiFunction<SimulatedHost<Outcome>, Node<Outcome>, RpcMethods> services) {
  /// Calls a method of etcd's API and ignores failures.
  ///
  /// @param method service and method, such as `KV/Put`
  void call(SimulatedHost<Outcome> host, String method, MessageLite request, Consumer<Bytes> then) {
    call(
        host,
        "etcdserverpb." + method,
        Rpc.Metadata.NONE,
        request,
        new Rpc.Reply() {
          @Override
          public void complete(Bytes response) {
            then.accept(response);
          }

          @Override
          public void fail(int code, String text) {}
        });
  }

  /// @param method the full name
  void call(
      SimulatedHost<Outcome> host,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Rpc.Reply reply) {
    onServices(
        host,
        services -> {
          var rpc = services.unary().get(method);
          if (rpc == null) {
            throw new IllegalStateException(method);
          }
          rpc.call(metadata, Bytes.of(request.toByteArray()), reply);
        });
  }

  /// Opens a stream and sends its first request.
  ///
  /// @param method the full name
  /// @param responses created when the node takes the call
  /// @param then takes the open stream
  void open(
      SimulatedHost<Outcome> host,
      String method,
      MessageLite first,
      Supplier<StreamRpc.Responses> responses,
      Consumer<StreamRpc.Requests> then) {
    open(host, method, Rpc.Metadata.NONE, first, responses, then);
  }

  void open(
      SimulatedHost<Outcome> host,
      String method,
      Rpc.Metadata metadata,
      MessageLite first,
      Supplier<StreamRpc.Responses> responses,
      Consumer<StreamRpc.Requests> then) {
    onServices(
        host,
        services -> {
          var rpc = services.streams().get(method);
          if (rpc == null) {
            throw new IllegalStateException(method);
          }
          var requests = rpc.open(metadata, responses.get());
          requests.onRequest(Bytes.of(first.toByteArray()));
          then.accept(requests);
        });
  }

  private void onServices(SimulatedHost<Outcome> host, Consumer<RpcMethods> action) {
    var node = host.node();
    if (node != null && !node.isAwaitingAdmission()) {
      host.onLoop(() -> action.accept(services.apply(host, node)));
    }
  }
}
