package io.quorate.server;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.InspectStatusResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Adds the warnings of the process to the node's status. The node does not know files and
/// certificates.
final class StatusWarnings {
  private static final String STATUS = InspectGrpc.SERVICE_NAME + "/Status";

  private StatusWarnings() {}

  static RpcMethods addTo(RpcMethods rpcs, Supplier<List<String>> warnings) {
    var unary = new TreeMap<>(rpcs.unary());
    unary.computeIfPresent(
        STATUS,
        (_, status) ->
            (metadata, request, reply) ->
                status.call(metadata, request, new Extended(reply, warnings)));
    return new RpcMethods(unary, rpcs.streams());
  }

  private record Extended(Rpc.Reply reply, Supplier<List<String>> warnings) implements Rpc.Reply {
    @Override
    public void metadata(String key, String value) {
      reply.metadata(key, value);
    }

    @Override
    public void whenCancelled(Runnable action) {
      reply.whenCancelled(action);
    }

    @Override
    public void complete(Bytes response) {
      var status = InspectStatusResponse.newBuilder();
      try {
        status.mergeFrom(response.array(), response.offset(), response.length());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("the node's status is not readable", e);
      }
      reply.complete(Bytes.of(status.addAllWarnings(warnings.get()).build().toByteArray()));
    }

    @Override
    public void fail(RpcError why) {
      reply.fail(why);
    }
  }
}
