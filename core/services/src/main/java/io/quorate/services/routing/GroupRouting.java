package io.quorate.services.routing;

import io.quorate.api.errors.Failure;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Outcome;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes each call of a routed method to the group that its metadata name. For a user with a home
/// group, such as a tenant's user, `default` means that group. The group `default` serves all other
/// methods.
public final class GroupRouting {
  private final Node<Outcome> node;
  private final GroupRegistry groups;

  private GroupRouting(Node<Outcome> node, GroupRegistry groups) {
    this.node = node;
    this.groups = groups;
  }

  /// Returns methods that pass a call on to the services of the group that the call names if the
  /// method's scope is routed, and otherwise to those of `default`.
  ///
  /// @param ofDefault the methods of the group `default`
  public static RpcMethods of(
      Node<Outcome> node,
      RpcMethods ofDefault,
      GroupRegistry groups,
      Function<String, ApiMethod<?>> declared) {
    var routing = new GroupRouting(node, groups);
    return ofDefault.map(declared, routing::unary, routing::stream);
  }

  private static boolean namesDefault(Rpc.Metadata metadata) {
    return metadata.group() == null || metadata.group().equals(GroupEntry.DEFAULT);
  }

  private static boolean isDefault(Rpc.Metadata metadata) {
    return namesDefault(metadata) && metadata.caller().home() == User.NO_HOME;
  }

  private Rpc unary(ApiMethod<?> method, Rpc ofDefault) {
    boolean isRouted = method.scope().isRouted();
    boolean hasTerm = WithoutTerm.appliesTo(method);
    boolean isDiagnostic = method.scope() == Scope.DIAGNOSTIC;
    return (metadata, request, reply) -> {
      var why = node.outOfService();
      if (why != null && !(isDiagnostic && isDefault(metadata))) {
        reply.fail(RpcError.outOfService(why));
      } else if (!isRouted) {
        boolean hidesTerm =
            hasTerm && (metadata.isGroupOfUrl() || metadata.caller().home() != User.NO_HOME);
        ofDefault.call(metadata, request, hidesTerm ? WithoutTerm.of(reply) : reply);
      } else if (isDefault(metadata)) {
        count(method, groups.ofDefault());
        ofDefault.call(metadata, request, reply);
      } else {
        find(
            metadata,
            reply::fail,
            services -> {
              count(method, services);
              var rpc = services.rpcs().unary().get(method.name());
              Objects.requireNonNull(rpc).call(metadata, request, reply);
            });
      }
    };
  }

  /// Counts a call as load of its group. A request for the status does not count, because `status`
  /// would otherwise show an idle group as busy.
  private void count(ApiMethod<?> method, ServedGroup services) {
    if (method.scope() != Scope.DIAGNOSTIC) {
      services.load().onCall(node.now());
    }
  }

  /// Finds a group other than `default`. The rights are checked again, because the name may have
  /// passed to a new group since the first check.
  private void find(Rpc.Metadata metadata, Consumer<RpcError> failed, Consumer<ServedGroup> then) {
    var caller = metadata.caller();
    boolean isHome = namesDefault(metadata);
    Consumer<CallFailure> missed = why -> failed.accept(RpcError.of(why));
    Consumer<@Nullable ServedGroup> found =
        services -> {
          if (services == null) {
            failed.accept(
                isHome
                    ? RpcError.of(Failure.HOME_LOST)
                    : RpcError.unknownGroup(metadata.groupName()));
          } else if (!isHome && !caller.permit().rights().mayUse(services.number())) {
            failed.accept(RpcError.of(Failure.PERMISSION_DENIED));
          } else {
            then.accept(services);
          }
        };
    if (isHome) {
      groups.find(caller.home(), missed, found);
    } else {
      groups.find(metadata.groupName(), missed, found);
    }
  }

  private StreamRpc stream(ApiMethod<?> method, StreamRpc ofDefault) {
    return (metadata, responses) -> {
      var why = node.outOfService();
      if (why != null) {
        responses.fail(RpcError.outOfService(why));
        return IgnoredRequests.INSTANCE;
      } else if (!method.scope().isRouted() || isDefault(metadata)) {
        return ofDefault.open(metadata, responses);
      }
      var services =
          namesDefault(metadata)
              ? groups.numbered(metadata.caller().home())
              : groups.named(metadata.groupName());
      if (services != null) {
        services.load().onCall(node.now());
        var rpc = services.rpcs().streams().get(method.name());
        return Objects.requireNonNull(rpc).open(metadata, responses);
      }
      // The stream fails whether or not the group is found. `find` is called because it makes this
      // node catch up, so that a group that exists is open here when the client tries again.
      find(metadata, responses::fail, _ -> responses.fail(Failure.GROUP_JUST_STARTED));
      return IgnoredRequests.INSTANCE;
    };
  }
}
