package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleAdminRequest;
import io.quorate.base.FeatureLevel;
import io.quorate.node.Node;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.User;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens admin sessions, and settles their changes. The requests name their group, because a
/// tenant's administrator needs a session in the real `default`, which no metadata can reach.
public record AdminSessionService(GroupRegistry groups) {
  public static final MethodTable<AdminSessionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  SessionsGrpc.getOpenAdminMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_CLUSTER,
                  call -> toChange(call.request().getGroup()))
              .auditGroups((request, _) -> List.of(shown(request.getGroup())))
              .needsReplica((request, numberOf) -> needed(request.getGroup(), numberOf))
              .unary(AdminSessionService::open),
          ApiMethod.of(
                  SessionsGrpc.getSettleAdminMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_CLUSTER,
                  call -> toChange(call.request().getGroup()))
              .auditGroups((request, _) -> List.of(shown(request.getGroup())))
              .needsReplica((request, numberOf) -> needed(request.getGroup(), numberOf))
              .unary(AdminSessionService::settle));

  /// The longest TTL. It exceeds the day for which a client waits for the recovery of a group.
  private static final long MAX_TTL_SECONDS = 2 * 24 * 3_600;

  /// The number of admin sessions that `default` keeps, for all changes of the cluster.
  private static final int KEPT_BY_DEFAULT = 2_000;

  /// The number of admin sessions that each other group keeps, for compactions and alarms.
  private static final int KEPT_BY_OTHERS = 32;

  private static Demand toChange(String group) {
    return group.isEmpty() ? Demand.ofUser(User::isAdministrator) : Demand.toMaintain(group);
  }

  private static String shown(String group) {
    return group.isEmpty() ? GroupEntry.DEFAULT : group;
  }

  private static OptionalInt needed(String group, Function<String, OptionalInt> numberOf) {
    return group.isEmpty() ? OptionalInt.empty() : numberOf.apply(group);
  }

  private void open(Rpc.Metadata metadata, OpenAdminSessionRequest request, Rpc.Reply reply) {
    if (request.getTtl() <= 0 || request.getTtl() > MAX_TTL_SECONDS) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: the ttl of an admin session is 1 to %s seconds".formatted(MAX_TTL_SECONDS));
      return;
    }
    find(
        request.getGroup(),
        metadata.caller(),
        reply,
        served -> {
          int limit = served.number() == Node.DEFAULT_GROUP ? KEPT_BY_DEFAULT : KEPT_BY_OTHERS;
          whenReady(
              served,
              reply,
              () -> served.sessions().openAdmin(metadata.caller(), request.getTtl(), limit, reply));
        });
  }

  /// Runs `then` if the group has the feature level for admin sessions. A replica that lacks it may
  /// only be behind, so it first catches up.
  private static void whenReady(ServedGroup served, Rpc.Reply reply, Runnable then) {
    if (isReady(served)) {
      then.run();
    } else {
      served.afterBarrier(
          reply,
          () -> {
            if (isReady(served)) {
              then.run();
            } else {
              reply.fail(Failure.NO_ADMIN_SESSIONS_YET);
            }
          });
    }
  }

  private static boolean isReady(ServedGroup served) {
    return FeatureLevel.NUMBERED_CHANGES.isReachedAt(served.store().featureLevel());
  }

  private void settle(Rpc.Metadata metadata, SettleAdminRequest request, Rpc.Reply reply) {
    find(
        request.getGroup(),
        metadata.caller(),
        reply,
        served -> served.sessions().settle(metadata, request.getChange(), reply));
  }

  private void find(String name, Caller caller, Rpc.Reply reply, Consumer<ServedGroup> then) {
    boolean isHome = GroupDirectory.meansHome(name, caller.home());
    Consumer<@Nullable ServedGroup> found =
        served -> {
          if (served == null) {
            reply.fail(RpcError.unknownGroup(name));
          } else if (!caller.permit().rights().mayMaintain(served.number())) {
            // The name has passed to a new group since the caller's rights were checked.
            reply.fail(Failure.PERMISSION_DENIED);
          } else {
            then.accept(served);
          }
        };
    if (name.isEmpty() || (name.equals(GroupEntry.DEFAULT) && !isHome)) {
      then.accept(groups.ofDefault());
    } else if (isHome) {
      groups.find(caller.home(), reply::fail, found);
    } else {
      groups.find(name, reply::fail, found);
    }
  }
}
