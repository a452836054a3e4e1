package io.quorate.services.routing;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.Member;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.InterceptedReply;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.NodeEntry;
import java.util.List;
import java.util.function.Function;

/// Rewrites each list of members for a client that has connected at the URL of a group, so that the
/// list shows the nodes' URLs for that group. With the ordinary URLs, a client that updates its
/// endpoints from the list would move to `default`.
public final class UrlGroups {
  private static final String MEMBERS = "members";

  private UrlGroups() {}

  /// Wraps the methods that return lists of members, so that they rewrite the client URLs in those
  /// lists.
  ///
  /// @param directory the store of `default`
  public static RpcMethods of(
      RpcMethods all, ClusterView directory, Function<String, ApiMethod<?>> declared) {
    return all.map(
        declared,
        (method, rpc) -> listsMembers(method) ? rewriting(method, rpc, directory) : rpc,
        (_, stream) -> stream);
  }

  private static boolean listsMembers(ApiMethod<?> method) {
    return ClusterGrpc.SERVICE_NAME.equals(method.descriptor().getServiceName());
  }

  private static Rpc rewriting(ApiMethod<?> method, Rpc rpc, ClusterView directory) {
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<?>) method.descriptor().getResponseMarshaller();
    var prototype = (Message) requireNonNull(marshaller.getMessagePrototype());
    return (metadata, request, reply) ->
        rpc.call(
            metadata,
            request,
            metadata.isGroupOfUrl()
                ? new InterceptedReply(
                    reply,
                    response ->
                        reply.complete(
                            withUrlsOf(
                                metadata.groupName(),
                                directory.directory(),
                                parse(prototype, response))))
                : reply);
  }

  private static Message parse(Message prototype, Bytes response) {
    try {
      return prototype.getParserForType().parseFrom(response.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a list of members is malformed", e);
    }
  }

  private static Bytes withUrlsOf(String group, List<NodeEntry> nodes, Message response) {
    var field = response.getDescriptorForType().findFieldByName(MEMBERS);
    var rewritten = response.toBuilder();
    for (int i = 0; i < response.getRepeatedFieldCount(field); i++) {
      var member = ((Member) response.getRepeatedField(field, i)).toBuilder().clearClientURLs();
      nodes.stream()
          .filter(node -> node.id() == member.getID())
          .forEach(node -> member.addAllClientURLs(node.urlsOf(group)));
      rewritten.setRepeatedField(field, i, member.build());
    }
    return Bytes.of(rewritten.build().toByteArray());
  }
}
