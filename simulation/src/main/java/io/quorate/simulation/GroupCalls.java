package io.quorate.simulation;

import io.quorate.node.rpc.RpcMethods;

/// Adds the name of a group to the metadata of all calls, as a client of that group does.
record GroupCalls(String group) {
  RpcMethods over(RpcMethods all) {
    var named = new RpcMethods();
    all.unary()
        .forEach((method, rpc) ->
            named
                .unary()
                .put(
                    method,
                    (metadata, request, reply) -> rpc.call(metadata.in(group), request, reply)));
    all.streams()
        .forEach((method, rpc) ->
            named
                .streams()
                .put(method, (metadata, responses) -> rpc.open(metadata.in(group), responses)));
    return named;
  }
}
