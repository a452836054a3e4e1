package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.quorate.base.Bytes;
import io.quorate.node.Rpc;
import io.quorate.node.RpcMethods;
import io.quorate.store.request.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Exposes the node's calls as gRPC services. Messages stay byte strings: there are no generated
/// stubs and no other threads.
///
/// gRPC answers UNIMPLEMENTED for methods that the node does not provide.
final class RpcServices {
  private static final Metadata.Key<String> CLIENT_VERSION =
      MetadataKeys.named("client-api-version");

  private final Executor node;
  private final RpcCounters counters;
  private final Unread unread;
  private final OpenCalls open;

  /// @param node runs the handlers; a stopped node runs none and never answers
  /// @param unread counts responses that clients have not read
  /// @param open tracks the open calls
  RpcServices(Executor node, RpcCounters counters, Unread unread, OpenCalls open) {
    this.node = node;
    this.counters = counters;
    this.unread = unread;
    this.open = open;
  }

  /// The described services that have at least one method of the node.
  ///
  /// @param rpcs by full method name, such as `etcdserverpb.KV/Put`
  List<ServerServiceDefinition> define(List<ServiceDescriptor> described, RpcMethods rpcs) {
    var definitions = new ArrayList<ServerServiceDefinition>();
    for (var service : described) {
      var offered =
          service.getMethods().stream()
              .filter(method -> rpcs.offers(method.getFullMethodName()))
              .map(RpcServices::raw)
              .toList();
      if (offered.isEmpty()) {
        continue;
      }
      var descriptor =
          ServiceDescriptor.newBuilder(service.getName())
              .setSchemaDescriptor(service.getSchemaDescriptor());
      offered.forEach(descriptor::addMethod);
      var definition = ServerServiceDefinition.builder(descriptor.build());
      for (var method : offered) {
        definition.addMethod(method, handler(method, rpcs));
      }
      definitions.add(definition.build());
    }
    return definitions;
  }

  private static MethodDescriptor<Bytes, Bytes> raw(MethodDescriptor<?, ?> method) {
    return MethodDescriptor.<Bytes, Bytes>newBuilder()
        .setType(method.getType())
        .setFullMethodName(method.getFullMethodName())
        .setRequestMarshaller(BytesMarshaller.INSTANCE)
        .setResponseMarshaller(BytesMarshaller.INSTANCE)
        .setSchemaDescriptor(method.getSchemaDescriptor())
        .build();
  }

  private ServerCallHandler<Bytes, Bytes> handler(
      MethodDescriptor<Bytes, Bytes> method, RpcMethods rpcs) {
    var counter = counters.of(method);
    var unary = rpcs.unary().get(method.getFullMethodName());
    if (unary != null) {
      return (call, headers) -> {
        onStarted(counter, headers);
        call.request(1);
        var unaryCall =
            new UnaryCall(
                call,
                counter,
                node,
                open,
                unread,
                (request, reply) -> take(unary, headers, request, reply));
        UnfinishedRequests.ofThisCall(unaryCall::fail);
        return unaryCall;
      };
    }
    var stream = rpcs.streams().get(method.getFullMethodName());
    if (stream == null) {
      throw new IllegalArgumentException("no handler for " + method.getFullMethodName());
    }
    return (call, headers) -> {
      onStarted(counter, headers);
      var streamCall = new StreamCall(call, counter, node, open, unread);
      UnfinishedRequests.ofThisCall(streamCall::end);
      try {
        return streamCall.open(stream, metadata(headers));
      } catch (IllegalArgumentException e) {
        streamCall.fail(Code.INVALID_ARGUMENT.number(), "quorate: " + e.getMessage());
        return streamCall;
      }
    };
  }

  private void onStarted(RpcCounters.Method counter, Metadata headers) {
    counter.countStarted();
    counters.countClient(counter.isUnary(), headers.get(CLIENT_VERSION));
  }

  private void take(Rpc rpc, Metadata headers, Bytes request, Rpc.Reply reply) {
    if (open.refuses(reply::fail)) {
      return;
    }
    try {
      var metadata = metadata(headers);
      node.execute(() -> rpc.call(metadata, request, reply));
    } catch (IllegalArgumentException e) {
      reply.fail(Code.INVALID_ARGUMENT.number(), "quorate: " + e.getMessage());
    }
  }

  /// @throws IllegalArgumentException if a value is not valid
  private static Rpc.Metadata metadata(Metadata headers) {
    return Rpc.Metadata.parse(key -> headers.get(MetadataKeys.named(key)));
  }
}
