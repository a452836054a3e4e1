package io.quorate.services.rpc;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The client API of a node: methods by full name, such as `etcdserverpb.KV/Put`.
///
/// @param unary methods with one request and one response
/// @param streams methods that stream requests, responses or both
public record RpcMethods(Map<String, Rpc> unary, Map<String, StreamRpc> streams) {
  /// An empty API.
  public RpcMethods() {
    this(new TreeMap<>(), new TreeMap<>());
  }

  /// Returns these methods, each wrapped by a function that also gets the method's declaration.
  public RpcMethods map(
      Function<String, ApiMethod<?>> declared,
      BiFunction<ApiMethod<?>, Rpc, Rpc> ofUnary,
      BiFunction<ApiMethod<?>, StreamRpc, StreamRpc> ofStream) {
    var all = new RpcMethods();
    unary.forEach((name, rpc) -> all.unary.put(name, ofUnary.apply(declared.apply(name), rpc)));
    streams.forEach(
        (name, rpc) -> all.streams.put(name, ofStream.apply(declared.apply(name), rpc)));
    return all;
  }

  public boolean offers(String method) {
    return unary.containsKey(method) || streams.containsKey(method);
  }

  /// Wraps a method, so that each new call first asks `reason`, and fails if that returns an error.
  public void refuseWhile(String method, Supplier<@Nullable RpcError> reason) {
    unary.computeIfPresent(
        method,
        (_, rpc) ->
            (metadata, request, reply) -> {
              var why = reason.get();
              if (why == null) {
                rpc.call(metadata, request, reply);
              } else {
                reply.fail(why);
              }
            });
    streams.computeIfPresent(
        method,
        (_, rpc) ->
            (metadata, responses) -> {
              var why = reason.get();
              if (why == null) {
                return rpc.open(metadata, responses);
              }
              responses.fail(why);
              return IgnoredRequests.INSTANCE;
            });
  }
}
