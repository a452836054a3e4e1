package io.quorate.client.core;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberListRequest;
import java.util.List;
import java.util.function.IntPredicate;

/// The endpoints that have a replica of a group. The calls of the group try them first.
///
/// A node that has forwarded a call names the replicas in the response, as a *hint*. So the route
/// is empty until a call is forwarded, and the first call after the replicas have moved corrects
/// it. A route never adds an endpoint to the client.
///
/// Calls pass over a replica whose endpoint is in doubt. If that leaves none, other nodes forward
/// the calls, and probes in the background find out when a replica answers again.
final class Route {
  private static final long PROBE_INTERVAL = 5 * Loop.SECOND;
  private static final long PROBE_TIMEOUT = 3 * Loop.SECOND;

  /// Any user may make this call, and a node without a quorum fails it.
  private static final MemberListRequest PROBE =
      MemberListRequest.newBuilder().setLinearizable(true).build();

  private final ClientCore core;
  private final Endpoints endpoints;
  private final View view;

  /// The indexes of the endpoints, in the order of the hint. The first one is the replica that has
  /// served the forwarded call, so weak reads do not go back in time when the client switches to
  /// it.
  private List<Integer> replicas = List.of();

  /// The value of [Endpoints#moves] when the hint arrived.
  private int moves;

  /// @param view names the group
  Route(ClientCore core, View view) {
    this.core = core;
    this.endpoints = core.endpoints();
    this.view = view;
  }

  /// Adopts the hint of a forwarded call.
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

  /// The first replica that a view may call, that is not in doubt, and that passes a test; or
  /// [Endpoints#NONE].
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

  /// Probes the replicas if all are in doubt. An answer ends the doubt, as the answer of any call
  /// does.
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
