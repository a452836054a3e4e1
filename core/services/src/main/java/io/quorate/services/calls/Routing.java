package io.quorate.services.calls;

import io.quorate.api.errors.Failure;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.Verdict;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Outcome;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The stages that find the node and the group that serve a call.
final class Routing {
  /// The group number that stands for a name that this node does not know. No real group has this
  /// number.
  private static final int UNKNOWN = Integer.MAX_VALUE;

  private final Node<?> node;
  private final GroupRegistry groups;
  private final ForwardWindow window = new ForwardWindow();

  Routing(GroupRegistry groups) {
    this.node = groups.ofDefault().node();
    this.groups = groups;
  }

  /// Chooses this node, unless the call needs a replica that this node lacks or that is unavailable
  /// here. A call is forwarded only once, and a stream stays where it was opened.
  Verdict node(Call call) {
    if (call.isOpenStream()) {
      return Verdict.PASS;
    } else if (call.isFromNode()
        || !groups.mayLackSome()
        || !call.method().mayBeForwarded(call.metadata().by(call))
        || node.outOfService() != null) {
      call.serveHere();
      return Verdict.PASS;
    }
    int number = neededGroup(call);
    if (!(groups.locate(number) instanceof GroupLocation.NotYetKnown)) {
      return choose(call, number);
    }
    return Verdict.await(
        Phase.OTHER,
        waiter ->
            groups
                .ofDefault()
                .afterBarrier(
                    Callback.<Outcome>of(_ -> {}, why -> waiter.refuse(RpcError.of(why))),
                    () ->
                        groups.whenCurrent(() -> waiter.resume(choose(call, neededGroup(call))))));
  }

  private Verdict choose(Call call, int number) {
    if (groups.isElsewhere(number)) {
      call.forwardFor(number);
    } else {
      call.serveHere();
    }
    return Verdict.PASS;
  }

  /// Returns the number of the group whose replica a call needs. If the call needs none, returns
  /// `default`, which each node has.
  private int neededGroup(Call call) {
    return call.method()
        .neededGroup(
            call.metadata(),
            call.request(),
            name -> OptionalInt.of(groups.numberOf(name, call).orElse(UNKNOWN)))
        .orElse(Node.DEFAULT_GROUP);
  }

  Verdict link(Call call) {
    return call.isForwarded() && call.method().isUnary() ? window.enter(call) : Verdict.PASS;
  }

  /// Called when a forwarded call has its answer, or has ended without one.
  void leaveLink(Call call) {
    window.leave(call);
  }

  /// Finds the group that the call's metadata name, or `default` for a method of the whole cluster.
  /// A node that is out of service answers only requests for its status.
  Verdict group(Call call) {
    var scope = call.method().scope();
    boolean namesDefault = call.metadata().groupName().equals(GroupEntry.DEFAULT);
    boolean isDefault = namesDefault && call.home() == User.NO_HOME;
    var why = node.outOfService();
    if (why != null && !(scope == Scope.DIAGNOSTIC && isDefault)) {
      return Verdict.refuse(RpcError.outOfService(why));
    } else if (call.isOpenStream()) {
      return Verdict.PASS;
    } else if (!scope.isRouted() || isDefault) {
      call.serveIn(groups.ofDefault());
      return Verdict.PASS;
    }
    var name = call.metadata().groupName();
    var known = namesDefault ? groups.numbered(call.home()) : groups.named(name);
    if (known != null) {
      return enter(call, known, namesDefault);
    }
    return Verdict.await(
        Phase.OTHER,
        waiter -> {
          Consumer<CallFailure> missed = failure -> waiter.refuse(RpcError.of(failure));
          Consumer<@Nullable ServedGroup> found =
              served -> waiter.resume(enter(call, served, namesDefault));
          if (namesDefault) {
            groups.find(call.home(), missed, found);
          } else {
            groups.find(name, missed, found);
          }
        });
  }

  /// The rights are checked again, because the name may have passed to a new group since the first
  /// check.
  private static Verdict enter(Call call, @Nullable ServedGroup served, boolean isOfTenant) {
    if (served == null) {
      return Verdict.refuse(
          isOfTenant
              ? RpcError.of(Failure.HOME_LOST)
              : RpcError.unknownGroup(call.metadata().groupName()));
    } else if (!isOfTenant && !call.permit().rights().mayUse(served.number())) {
      return Verdict.refuse(Failure.PERMISSION_DENIED);
    }
    call.serveIn(served);
    return Verdict.PASS;
  }
}
