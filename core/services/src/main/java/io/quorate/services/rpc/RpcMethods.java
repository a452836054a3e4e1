package io.quorate.services.rpc;

import java.util.Map;
import java.util.TreeMap;

/// The client API of a node: methods by full name, such as `etcdserverpb.KV/Put`.
///
/// @param unary methods with one request and one response
/// @param streams methods that stream requests, responses or both
public record RpcMethods(Map<String, Rpc> unary, Map<String, StreamRpc> streams) {
  /// An empty API.
  public RpcMethods() {
    this(new TreeMap<>(), new TreeMap<>());
  }

  public boolean offers(String method) {
    return unary.containsKey(method) || streams.containsKey(method);
  }
}
