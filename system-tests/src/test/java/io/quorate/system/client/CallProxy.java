package io.quorate.system.client;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.system.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// A second address of a node, at which a test decides the fate of each call. It passes on the
/// first request and the first response of a call. [Empty] keeps their fields as unknown ones.
final class CallProxy extends HandlerRegistry implements AutoCloseable {
  interface Fault {
    /// Returns the answer for the client, or throws its error.
    ///
    /// @param method its name without the service
    /// @param send passes the request to the node, also after the client has given up
    Empty handle(String method, Callable<Empty> send) throws Exception;
  }

  private final Node node;
  private final Fault fault;
  private final Server server;

  CallProxy(String endpoint, Fault fault) throws IOException {
    this.node = Node.at(endpoint);
    this.fault = fault;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(this)
            .build()
            .start();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
    var bytes = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var method =
        MethodDescriptor.newBuilder(bytes, bytes)
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    return ServerMethodDefinition.create(
        method,
        (call, headers) -> {
          call.request(1);
          return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Empty request) {
              // The new thread has no context of gRPC, so the client cannot cancel what it sends.
              Thread.startVirtualThread(() -> answer(call, headers, request));
            }
          };
        });
  }

  private void answer(ServerCall<Empty, Empty> call, Metadata headers, Empty request) {
    var method = call.getMethodDescriptor();
    var name = method.getFullMethodName();
    var channel =
        ClientInterceptors.intercept(
            node.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    try {
      var response =
          fault.handle(
              name.substring(name.indexOf('/') + 1),
              () -> ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request));
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      call.close(Status.OK, new Metadata());
    } catch (Exception e) {
      call.close(Status.fromThrowable(e), new Metadata());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    node.close();
  }
}
