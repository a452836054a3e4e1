package io.quorate.services.groups;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Outcome;
import java.util.Objects;

/// Passes each call to the group that its metadata names.
public final class GroupRouting {
  private final Node<Outcome> node;
  private final GroupKeeper groups;

  private GroupRouting(Node<Outcome> node, GroupKeeper groups) {
    this.node = node;
    this.groups = groups;
  }

  /// The methods of all groups.
  ///
  /// @param ofDefault those of the group `default`
  public static RpcMethods of(Node<Outcome> node, RpcMethods ofDefault, GroupKeeper groups) {
    var routing = new GroupRouting(node, groups);
    return ofDefault.map(ClientApi::named, routing::unary, routing::stream);
  }

  private static boolean isDefault(Rpc.Metadata metadata) {
    return metadata.group() == null || metadata.group().equals(GroupEntry.DEFAULT);
  }

  private Rpc unary(ApiMethod<?> method, Rpc ofDefault) {
    boolean isRouted = method.scope().isRouted();
    boolean isDiagnostic = method.scope() == Scope.DIAGNOSTIC;
    return (metadata, request, reply) -> {
      var why = node.outOfService();
      if (why != null && !(isDiagnostic && isDefault(metadata))) {
        RpcError.outOfService(why).sendTo(reply);
      } else if (!isRouted || isDefault(metadata)) {
        ofDefault.call(metadata, request, reply);
      } else {
        call(method, metadata, request, reply);
      }
    };
  }

  private void call(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request, Rpc.Reply reply) {
    var name = Objects.requireNonNull(metadata.group());
    groups.find(
        name,
        why -> reply.fail(why),
        services -> {
          if (services == null) {
            unknown(name).sendTo(reply);
          } else {
            var rpc = services.served().rpcs().unary().get(method.name());
            Objects.requireNonNull(rpc).call(metadata, request, reply);
          }
        });
  }

  private StreamRpc stream(ApiMethod<?> method, StreamRpc ofDefault) {
    return (metadata, responses) -> {
      var why = node.outOfService();
      if (why != null) {
        fail(RpcError.outOfService(why), responses);
        return IgnoredRequests.INSTANCE;
      } else if (!method.scope().isRouted() || isDefault(metadata)) {
        return ofDefault.open(metadata, responses);
      }
      var name = Objects.requireNonNull(metadata.group());
      var services = groups.named(name);
      if (services != null) {
        var rpc = services.served().rpcs().streams().get(method.name());
        return Objects.requireNonNull(rpc).open(metadata, responses);
      }
      refuse(name, responses);
      return IgnoredRequests.INSTANCE;
    };
  }

  /// If the group exists, it is open here when the client tries again.
  private void refuse(String name, StreamRpc.Responses responses) {
    groups.find(
        name,
        why -> fail(RpcError.of(why), responses),
        services ->
            fail(
                services == null
                    ? unknown(name)
                    : new RpcError(
                        Code.UNAVAILABLE.number(),
                        "quorate: the group has just started on this node: try again"),
                responses));
  }

  public static RpcError unknown(String name) {
    return new RpcError(
        Failure.GROUP_NOT_FOUND.code().number(),
        "quorate: there is no group \"%s\": see quorate group list".formatted(name));
  }

  private static void fail(RpcError why, StreamRpc.Responses responses) {
    responses.fail(why.code(), why.text());
  }
}
