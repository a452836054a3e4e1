package io.quorate.services.calls;

import static java.util.Objects.requireNonNullElse;

import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Need;
import io.quorate.base.accounts.Prices;
import io.quorate.node.Node;
import io.quorate.services.auth.AuthPorts;
import io.quorate.services.auth.Authorizer;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Entry;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.services.rpc.Verdict;
import io.quorate.services.traffic.RateLimits;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.User;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The methods and the [Entry] of a node for its transports, and what all calls share.
public final class Calls implements Entry {
  /// Where calls are recorded.
  ///
  /// @param audit null if there is no audit log
  public record Records(Traffic traffic, SlowCalls slowCalls, AuthPorts.@Nullable Audit audit) {}

  final Node<?> node;
  final GroupRegistry groups;
  final Authorizer authorizer;
  final Forwarder forwarder;
  final AccountTree accounts;
  final Records records;
  final int maxTxnOps;
  final Gate gate;
  final Routing routing;
  final TreeGuard trees;
  final Stages stages;
  final Driver driver;

  public Calls(
      GroupRegistry groups,
      Authorizer authorizer,
      Forwarder forwarder,
      AccountTree accounts,
      RateLimits rates,
      TreeGuard.Settings treeGuard,
      Records records,
      int maxTxnOps) {
    this.node = groups.ofDefault().node();
    this.groups = groups;
    this.authorizer = authorizer;
    this.forwarder = forwarder;
    this.accounts = accounts;
    this.records = records;
    this.maxTxnOps = maxTxnOps;
    this.gate = new Gate(node);
    this.routing = new Routing(groups);
    this.trees = new TreeGuard(groups, forwarder, treeGuard);
    this.stages = new Stages(gate, routing, trees, rates, maxTxnOps);
    this.driver = new Driver(node);
  }

  /// Returns all methods that `default` offers, each behind the stages.
  ///
  /// @param declared gives the declaration of a method by its full name
  /// @param isFromNode whether another node forwards the calls. That node counts their traffic
  public RpcMethods methods(Function<String, ApiMethod<?>> declared, boolean isFromNode) {
    var offered = groups.ofDefault().rpcs();
    var all = new RpcMethods();
    for (var name : offered.unary().keySet()) {
      var method = declared.apply(name);
      all.unary()
          .put(
              name,
              (metadata, request, reply) ->
                  new ServedCall(this, method, metadata, reply, isFromNode).begin(request));
    }
    for (var name : offered.streams().keySet()) {
      var method = declared.apply(name);
      all.streams()
          .put(
              name,
              (metadata, responses) ->
                  new ServedStream(this, method, metadata, responses, isFromNode).begin());
    }
    return all;
  }

  @Override
  public void identify(Charge charge, Rpc.Metadata metadata) {
    chargeTo(charge, metadata, authorizer.userOf(metadata.credentials()));
  }

  /// A tenant's user is charged in the tenant's own group, whichever group the call names.
  ///
  /// @return the name of the group to which the account belongs
  String chargeTo(Charge charge, Rpc.Metadata metadata, @Nullable User user) {
    var group = metadata.groupName();
    if (user != null && user.hasHome()) {
      group = requireNonNullElse(directory().nameOf(user.home()), AccountTree.STRANGERS);
    } else if ((user == null && policy().isEnabled())
        || (!group.equals(GroupEntry.DEFAULT) && directory().named(group) == null)) {
      group = AccountTree.STRANGERS;
    }
    var name = user == null ? "" : user.name();
    charge.chargeTo(group, name);
    gate.onCall(group, name);
    return group;
  }

  GroupDirectory directory() {
    return groups.ofDefault().store().groups();
  }

  Policy policy() {
    return groups.ofDefault().store().policy();
  }

  @Override
  public void admit(Charge charge, long heldBytes, Runnable work, Consumer<RpcError> refused) {
    var call = new OtherWork(charge, refused);
    var room =
        heldBytes == 0 || charge.takeRoom(Need.PRESENT, 0)
            ? Verdict.PASS
            : Stages.awaitRoom(call, Need.PRESENT, 0, heldBytes, () -> Verdict.PASS);
    long price = Prices.DECODING + Prices.of(heldBytes);
    driver.follow(call, room, () -> driver.follow(call, stages.turn(charge, price, false), work));
  }

  private record OtherWork(Charge charge, Consumer<RpcError> refused) implements Driver.Driven {
    @Override
    public boolean isOver() {
      return !charge.isOpen();
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public boolean neverGivesUp() {
      return true;
    }

    @Override
    public void enter(Phase phase) {}

    @Override
    public void refuse(Verdict.Refuse refusal) {
      refused.accept(refusal.error());
    }
  }
}
