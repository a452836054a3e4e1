package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.rpc.RpcError;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Serves clients in the node's own process, without a connection. Their calls reach the same
/// handlers as the calls of gRPC, so they share rights, limits and counters. Any thread may call
/// it.
public final class DirectPort {
  /// Receives the node's side of a call, mostly on the node loop. It must not block.
  public interface Listener {
    void onResponse(byte[] response);

    /// Called once, when the call ends.
    ///
    /// @param code gRPC's status code
    void onClose(int code, String text, Map<String, String> trailers);
  }

  static final Status STOPPED = Statuses.of(RpcError.of(Failure.STOPPED));

  private final Map<String, ServerMethodDefinition<InputStream, Response>> methods;
  private final Executor node;
  private final int maxMessageBytes;
  private final Set<DirectCall> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean isOpen = true;

  public DirectPort(RpcServices services, ClientLoops loops, int maxRequestBytes) {
    this.methods = services.methods();
    this.node = loops.node();
    this.maxMessageBytes = maxRequestBytes + EtcdServices.MESSAGE_OVERHEAD;
  }

  /// Whether the port accepts new calls.
  public boolean isOpen() {
    return isOpen;
  }

  /// Starts a call of a method.
  ///
  /// @param method the full name, such as `etcdserverpb.KV/Put`
  public DirectCall open(String method, Map<String, String> metadata, Listener listener) {
    var headers = new Metadata();
    metadata.forEach((name, value) -> headers.put(MetadataKeys.named(name), value));
    var call = new DirectCall(node, maxMessageBytes, listener, calls::remove);
    calls.add(call);
    var served = methods.get(method);
    if (!isOpen) {
      call.report(STOPPED, new Metadata());
    } else if (served == null) {
      call.report(
          Status.UNIMPLEMENTED.withDescription(Failure.UNKNOWN_METHOD.text() + ": " + method),
          new Metadata());
    } else {
      call.start(served, headers);
    }
    return call;
  }

  /// Stops accepting new calls. Running calls are still answered.
  public void shutDown() {
    isOpen = false;
  }

  /// Fails the calls that the node has not answered.
  public void close() {
    shutDown();
    calls.forEach(call -> call.report(STOPPED, new Metadata()));
  }
}
