package io.quorate.node.groups;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.rpc.IgnoredRequests;
import io.quorate.node.rpc.Rpc;
import io.quorate.node.rpc.RpcError;
import io.quorate.node.rpc.RpcMethods;
import io.quorate.node.rpc.StreamRpc;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Outcome;
import java.util.List;
import java.util.Objects;

/// Passes each call to the group that its metadata names.
public final class GroupRouting {
  /// These services concern the whole cluster.
  private static final List<String> OF_THE_CLUSTER =
      List.of(
          "etcdserverpb.Auth/",
          "quorate.v1.Backups/",
          "quorate.v1.Groups/",
          "quorate.v1.Members/",
          "quorate.v1.Transactions/");

  /// A node that is out of service still answers these, in the group `default`.
  private static final List<String> DIAGNOSTIC =
      List.of("quorate.v1.Inspect/Status", "etcdserverpb.Maintenance/Status");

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
    var all = new RpcMethods();
    ofDefault.unary().forEach((method, rpc) -> all.unary().put(method, routing.unary(method, rpc)));
    ofDefault
        .streams()
        .forEach((method, rpc) -> all.streams().put(method, routing.stream(method, rpc)));
    return all;
  }

  /// Whether a method is served alike whatever group the metadata name.
  public static boolean isOfCluster(String method) {
    return OF_THE_CLUSTER.stream().anyMatch(method::startsWith);
  }

  private static boolean isDefault(Rpc.Metadata metadata) {
    return metadata.group() == null || metadata.group().equals(GroupEntry.DEFAULT);
  }

  private Rpc unary(String method, Rpc ofDefault) {
    boolean isOfCluster = isOfCluster(method);
    boolean isDiagnostic = DIAGNOSTIC.contains(method);
    return (metadata, request, reply) -> {
      var why = node.outOfService();
      if (why != null && !(isDiagnostic && isDefault(metadata))) {
        RpcError.outOfService(why).sendTo(reply);
      } else if (isOfCluster || isDefault(metadata)) {
        ofDefault.call(metadata, request, reply);
      } else {
        call(method, metadata, request, reply);
      }
    };
  }

  private void call(String method, Rpc.Metadata metadata, Bytes request, Rpc.Reply reply) {
    var name = Objects.requireNonNull(metadata.group());
    groups.find(
        name,
        why -> reply.fail(why),
        services -> {
          var rpc = services == null ? null : services.rpcs().unary().get(method);
          if (services == null) {
            unknown(name).sendTo(reply);
          } else if (rpc == null) {
            reply.fail(
                Code.UNIMPLEMENTED.number(),
                "quorate: only the group %s has %s".formatted(GroupEntry.DEFAULT, method));
          } else {
            rpc.call(metadata, request, reply);
          }
        });
  }

  private StreamRpc stream(String method, StreamRpc ofDefault) {
    return (metadata, responses) -> {
      var why = node.outOfService();
      if (why != null) {
        fail(RpcError.outOfService(why), responses);
        return IgnoredRequests.INSTANCE;
      } else if (isDefault(metadata)) {
        return ofDefault.open(metadata, responses);
      }
      var name = Objects.requireNonNull(metadata.group());
      var services = groups.named(name);
      var rpc = services == null ? null : services.rpcs().streams().get(method);
      if (rpc != null) {
        return rpc.open(metadata, responses);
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
