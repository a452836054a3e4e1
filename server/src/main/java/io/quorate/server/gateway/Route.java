package io.quorate.server.gateway;

import com.google.protobuf.Descriptors;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.api.WatchGrpc;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.server.rpc.Response;
import java.io.InputStream;
import java.util.Objects;
import java.util.Set;

/// A method that the gateway serves.
record Route(MethodDescriptor<?, ?> method, ServerMethodDefinition<InputStream, Response> served) {
  private static final Set<MethodDescriptor<?, ?>> WAITING =
      Set.of(
          WatchGrpc.getWatchMethod(),
          LockGrpc.getLockMethod(),
          ElectionGrpc.getCampaignMethod(),
          ElectionGrpc.getObserveMethod());

  boolean streamsRequests() {
    return !method.getType().clientSendsOneMessage();
  }

  boolean streamsResponses() {
    return !method.getType().serverSendsOneMessage();
  }

  /// Whether a call of this method may wait for other clients without a time limit, as a watch or a
  /// lock does.
  boolean waitsForOthers() {
    return WAITING.contains(method);
  }

  /// The method's protobuf descriptor. The first call loads protobuf's descriptors, which is too
  /// slow for the loop. That call always happens on the parser's thread, because a request precedes
  /// every response.
  Descriptors.MethodDescriptor schema() {
    var supplier = Objects.requireNonNull(method.getSchemaDescriptor());
    return ((ProtoMethodDescriptorSupplier) supplier).getMethodDescriptor();
  }
}
