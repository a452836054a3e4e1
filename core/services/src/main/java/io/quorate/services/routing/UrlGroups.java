package io.quorate.services.routing;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.Member;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.store.cluster.directory.NodeEntry;
import java.util.List;

/// Rewrites each list of members for a client that has connected at the URL of a group, so that the
/// list shows the nodes' URLs for that group. With the ordinary URLs, a client that updates its
/// endpoints from the list would move to `default`.
public final class UrlGroups {
  private static final String MEMBERS = "members";

  private UrlGroups() {}

  /// Returns the response for a client at the URL of a group.
  public static Bytes of(ApiMethod<?> method, Bytes response, String group, List<NodeEntry> nodes) {
    if (!ClusterGrpc.SERVICE_NAME.equals(method.descriptor().getServiceName())) {
      return response;
    }
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<?>) method.descriptor().getResponseMarshaller();
    var prototype = (Message) requireNonNull(marshaller.getMessagePrototype());
    return withUrlsOf(group, nodes, parse(prototype, response));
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
