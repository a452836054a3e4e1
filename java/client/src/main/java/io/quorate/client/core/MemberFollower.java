package io.quorate.client.core;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberListResponse;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Keeps a client's endpoints in step with the voting members, until the client stops. It lists the
/// members periodically, and soon after an endpoint has failed.
///
/// Only a linearizable member list causes endpoints to be dropped, because a node that is cut off
/// may list members that have left. The list of such a node is still used to add addresses, because
/// one of them may lead to a node with a quorum.
///
/// An address that the program has configured is never dropped, unless a member has once advertised
/// it. It may be the address of a load balancer, or the only one that the client can reach.
final class MemberFollower {
  /// The shortest time between two listings of the members when endpoints keep failing.
  private static final long MIN_PAUSE = Loop.SECOND;

  private static final long PATIENCE = 3 * Loop.SECOND;

  private final Task task;
  private final Endpoints endpoints;
  private final long interval;
  private final Function<String, Optional<String>> addressOfUrl;

  /// The configured addresses that no member has advertised.
  private final Set<String> unadvertised;

  private Loop.Timer timer = Loop.Timer.NONE;
  private long lastStart;
  private boolean isListing;

  /// Whether an endpoint has failed since the last listing of the members began.
  private boolean hasFailure;

  MemberFollower(ClientCore core, long interval, Function<String, Optional<String>> addressOfUrl) {
    this.task = core.begin(View.DEFAULT.within(PATIENCE));
    this.endpoints = core.endpoints();
    this.interval = interval;
    this.addressOfUrl = addressOfUrl;
    this.unadvertised = new LinkedHashSet<>(endpoints.addresses());
  }

  /// Starts to follow the members.
  ///
  /// @return a promise that completes or fails together with the first listing of the members
  Promise<Done> begin() {
    endpoints.onFailure(this::onFailure);
    return refresh();
  }

  private void onFailure() {
    if (!hasFailure) {
      hasFailure = true;
      plan();
    }
  }

  private void plan() {
    if (!isListing) {
      long pause = hasFailure ? Math.min(MIN_PAUSE, interval) : interval;
      timer.cancel();
      timer = task.after(lastStart + pause - task.now(), this::refresh);
    }
  }

  private Promise<Done> refresh() {
    isListing = true;
    hasFailure = false;
    lastStart = task.now();
    var listed = list(true).then(this::adopt, why -> list(false).then(this::extend));
    listed.whenEnded(() -> {
      isListing = false;
      plan();
    });
    return listed;
  }

  private Promise<Set<String>> list(boolean isLinearizable) {
    var request = MemberListRequest.newBuilder().setLinearizable(isLinearizable).build();
    return task.restarted().read(ClusterGrpc.getMemberListMethod(), request).map(this::addresses);
  }

  /// Returns the client addresses of the listed members. Learners are left out, because they refuse
  /// most calls.
  private Set<String> addresses(MemberListResponse response) {
    Set<String> addresses = new LinkedHashSet<>();
    for (var member : response.getMembersList()) {
      if (!member.getIsLearner()) {
        member
            .getClientURLsList()
            .forEach(url -> addressOfUrl.apply(url).ifPresent(addresses::add));
      }
    }
    return addresses;
  }

  private Promise<Done> adopt(Set<String> advertised) {
    if (!advertised.isEmpty()) {
      unadvertised.removeAll(advertised);
      advertised.addAll(unadvertised);
      endpoints.use(advertised);
    }
    return Promise.done();
  }

  private Promise<Done> extend(Set<String> advertised) {
    advertised.addAll(endpoints.addresses());
    endpoints.use(advertised);
    return Promise.done();
  }
}
