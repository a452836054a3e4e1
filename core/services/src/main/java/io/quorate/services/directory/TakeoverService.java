package io.quorate.services.directory;

import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.TakeoverAddress;
import io.quorate.api.quorate.TakeoversRequest;
import io.quorate.api.quorate.TakeoversResponse;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.following.Following;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Tells the process when it may bind the addresses that it takes over from etcd, and tells
/// `quorate move` these addresses and the limits that their clients will meet.
public final class TakeoverService {
  public static final MethodTable<TakeoverService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  EtcdMoveGrpc.getTakeoversMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.ROOT_READS)
              .withoutLeader()
              .unary(TakeoverService::list));

  /// Whether this node should bind the addresses that a group takes over from etcd.
  public enum Due {
    NO,
    /// The addresses belong to this node for now, because the cut-over from etcd is stopping etcd.
    /// They cease to belong to it if the cut-over is undone.
    UNTIL_UNDONE,
    /// The addresses belong to this node permanently, because the group has opened for clients.
    FOR_GOOD
  }

  private final GroupRegistry groups;
  private final Forwarder forwarder;
  private final TakeoversResponse limits;
  private Supplier<List<TakeoverAddress>> addresses = List::of;

  public TakeoverService(
      GroupRegistry groups, Forwarder forwarder, int maxTxnOps, int maxRequestBytes) {
    this.groups = groups;
    this.forwarder = forwarder;
    this.limits =
        TakeoversResponse.newBuilder()
            .setMaxTxnOps(maxTxnOps)
            .setMaxRequestBytes(maxRequestBytes)
            .build();
  }

  /// Sets the source of the addresses that the node reports. Called before the first client
  /// connects.
  public void report(Supplier<List<TakeoverAddress>> ofProcess) {
    addresses = ofProcess;
  }

  private void list(Rpc.Metadata metadata, TakeoversRequest request, Rpc.Reply reply) {
    var response = limits.toBuilder().setHeader(groups.ofDefault().header(0));
    addresses.get().forEach(address -> response.addUrls(address.getUrl()).addAddresses(address));
    reply.complete(response);
  }

  /// Finds out whether the addresses of a group belong to this node now. They must not be bound
  /// earlier, because an etcd that restarts must find its ports free.
  ///
  /// @param then takes an empty result if no replica of the group answers
  public void askIfDue(String group, Consumer<Optional<Due>> then) {
    var here = groups.named(group);
    var number = groups.numberOf(group);
    if (here != null) {
      then.accept(Optional.of(dueIn(here.store().following().phase().label())));
    } else if (number.isEmpty()) {
      then.accept(Optional.of(Due.NO));
    } else {
      NodeApi.GROUP_STATUS.call(
          forwarder,
          number.getAsInt(),
          group,
          _ -> then.accept(Optional.empty()),
          status -> then.accept(Optional.of(dueIn(status.getFollowing().getPhase()))));
    }
  }

  private static Due dueIn(String phase) {
    if (phase.equals(Following.Phase.OPEN.label())) {
      return Due.FOR_GOOD;
    }
    return phase.equals(Following.Phase.STOPPING.label()) ? Due.UNTIL_UNDONE : Due.NO;
  }
}
