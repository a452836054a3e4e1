package io.quorate.client.core;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberListRequest;
import java.util.List;
import java.util.function.IntPredicate;

/// The endpoints that have a replica of a group. The calls of the group try them first.
///
/// A node that has forwarded a call names the replicas in the response, as a *hint*. The route is
/// therefore empty until a call is forwarded. After the replicas have moved, the first call
/// corrects the route. A route never adds an endpoint to the client.
///
/// Calls skip a replica whose endpoint is *in doubt*, which means that it has failed or was silent.
/// If no replica is left, other nodes forward the calls, and probes in the background find out when
/// a replica answers again.
final class Route {
  private static final long PROBE_INTERVAL = 5 * Loop.SECOND;
  private static final long PROBE_TIMEOUT = 3 * Loop.SECOND;

  /// The request with which a replica's endpoint is probed. Any user may make this call, and it
  /// fails at a node without a quorum.
  private static final MemberListRequest PROBE =
      MemberListRequest.newBuilder().setLinearizable(true).build();

  private final ClientCore core;
  private final Endpoints endpoints;
  private final View view;

  /// The indexes of the replicas' endpoints, in the order in which the forwarding node has named
  /// them. The first one is the replica that has served the forwarded call, so weak reads do not go
  /// back in time when the client switches to it.
  private List<Integer> replicas = List.of();

  /// The value of [Endpoints#moves] at the time when a forwarding node last named the replicas.
  private int moves;

  /// Creates an empty route.
  ///
  /// @param view names the group of the route
  Route(ClientCore core, View view) {
    this.core = core;
    this.endpoints = core.endpoints();
    this.view = view;
  }

  /// Adopts the list of replicas from the response to a forwarded call.
  ///
  /// @param forwarder the endpoint that has forwarded the call. It is left out even if it has one
  ///   of the URLs, as a load balancer may
  /// @param urls the client URLs of the replicas
  void onForwarded(int forwarder, List<String> urls) {
    replicas =
        urls.stream()
            .map(endpoints::indexOfUrl)
            .filter(index -> index != Endpoints.NONE && index != forwarder)
            .toList();
    moves = endpoints.moves();
    probeIfLost();
  }

  boolean contains(int index) {
    return replicas.contains(index);
  }

  /// Returns the endpoint of the first replica that a view may call, that has not failed or fallen
  /// silent, and that passes a test; or [Endpoints#NONE] if there is none.
  int find(View caller, IntPredicate isWanted) {
    if (moves != endpoints.moves()) {
      replicas = List.of();
    }
    for (int index : replicas) {
      if (endpoints.mayCall(caller, index)
          && !endpoints.get(index).isInDoubt()
          && isWanted.test(index)) {
        return index;
      }
    }
    return Endpoints.NONE;
  }

  /// The endpoint with which the next call begins.
  int first(View caller) {
    int replica = find(caller, any -> true);
    return replica == Endpoints.NONE ? endpoints.first(caller) : replica;
  }

  /// Probes the replicas if all their endpoints are in doubt, because they have failed or were
  /// silent. An answer to a probe makes an endpoint usable again, as the answer to any call does.
  void probeIfLost() {
    if (find(view, any -> true) != Endpoints.NONE) {
      return;
    }
    for (int index : replicas) {
      if (endpoints.mayCall(view, index) && endpoints.get(index).claimProbe(PROBE_INTERVAL)) {
        core.begin(view.only(index).within(PROBE_TIMEOUT))
            .read(ClusterGrpc.getMemberListMethod(), PROBE);
      }
    }
  }
}
