package io.quorate.services.members;

import io.quorate.api.errors.Failure;
import io.quorate.base.MalformedException;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeReport;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.NumberedChange;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.SessionCommands;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes changes into the plan in the group `default`, and waits until the groups have carried
/// them out.
final class Planner {
  /// How long a call waits for its change to finish.
  private static final long PATIENCE_NANOS = 30_000_000_000L;

  /// The callback that receives the outcome of a request to change the plan.
  interface Result {
    /// Returns the call for which the plan is changed.
    default NumberedChange change() {
      return NumberedChange.OF_NODE;
    }

    /// Called when the change has become part of the plan.
    ///
    /// @param planned what the first attempt of the call has planned, which may be another attempt
    void onPlanned(PlanChange planned);

    void onRefused(Objection objection);

    /// Called when writing the change into the plan has failed, or may have failed.
    void onFailure(RpcError error);
  }

  /// The step that decides which change a request makes. It runs once this node's directory is up
  /// to date.
  interface Intent {
    /// Either refuses the request with [Result#onRefused], or proposes its change with
    /// [Planner#propose].
    void decide(QuorumCheck check);
  }

  private record Waiter(BooleanSupplier isDone, Runnable then) {}

  private final Node<Outcome> node;
  private final ServedGroup served;
  private final ClusterView store;
  private final Reports reports;
  private final boolean needsTls;
  private final Set<Waiter> waiters = new LinkedHashSet<>();

  /// Creates the planner of a node.
  ///
  /// @param served the group `default`
  /// @param needsTls whether this node accepts peers only with TLS
  Planner(ServedGroup served, Reports reports, boolean needsTls) {
    this.needsTls = needsTls;
    this.node = served.node();
    this.served = served;
    this.store = served.store();
    this.reports = reports;
  }

  /// Returns the cluster's plan. If no change has been made yet, returns the plan with which the
  /// first change will begin.
  ClusterPlan plan() {
    return store.plan().hasBegun()
        ? store.plan()
        : ClusterPlan.first(node.group().replica().era(), store.groups());
  }

  /// Returns the nodes of the cluster, ordered by id. Until the directory of nodes is decided,
  /// these are the founding nodes.
  List<NodeEntry> nodes() {
    if (store.plan().hasBegun()) {
      return store.directory();
    }
    var nodes = new ArrayList<NodeEntry>();
    for (var founder : node.members().nodes().values()) {
      var listed = store.directory().stream().filter(each -> each.id() == founder.id()).findAny();
      // A founder's peer URLs come from the flags, because the directory has only the URLs with
      // which the cluster began.
      nodes.add(
          listed
              .orElse(
                  new NodeEntry(founder.id(), NodeEntry.NO_DISK, "", List.of(), List.of(), "", 0))
              .withPeerUrls(founder.peerUrls()));
    }
    return nodes;
  }

  /// The nodes that are not leaving.
  List<NodeEntry> staying() {
    var ids = plan().nodes(seat -> !seat.isLeaving());
    return nodes().stream().filter(entry -> ids.contains(entry.id())).toList();
  }

  /// Checks that peer URLs have an allowed scheme ([#checkScheme]) and that no other member uses
  /// them ([PeerUrls#checkFree]). Returns null if they pass.
  @Nullable Objection checkUrls(List<String> urls, long owner) {
    var plain = checkScheme(urls);
    return plain != null ? plain : PeerUrls.checkFree(urls, staying(), owner, node.members());
  }

  /// Checks that the URLs use TLS, if this node accepts peers only with TLS. A cluster that moves
  /// to TLS, or back from it, listens with both schemes, and may mix them.
  @Nullable Objection checkScheme(List<String> urls) {
    return needsTls ? PeerUrls.checkTls(urls) : null;
  }

  /// The name of a node. A replacement has the name of its predecessor until it has published its
  /// own.
  String nameOf(NodeEntry entry) {
    var seat = store.plan().seats().get(entry.id());
    var known = node.members().nodes().get(entry.id());
    if (!entry.name().isEmpty()) {
      return entry.name();
    } else if (seat != null && !seat.formerName().isEmpty()) {
      return seat.formerName();
    }
    return known == null ? "" : known.name();
  }

  /// A random id for a new member.
  long newId() {
    long id = node.random().nextLong();
    return id == 0 ? 1 : id;
  }

  /// Finds out which nodes are up, and passes the result to `then` as a [QuorumCheck]. This needs
  /// no quorum.
  void survey(Consumer<QuorumCheck> then) {
    reports.collect(up -> then.accept(new QuorumCheck(plan(), store.groups(), node.members(), up)));
  }

  /// Like [#survey], but without asking the other nodes: those with a link count as up.
  QuorumCheck estimate() {
    var up = new TreeMap<Long, NodeReport>();
    node.members().nodes().keySet().stream()
        .filter(node::isReachable)
        .forEach(each -> up.put(each, NodeReport.NONE));
    return new QuorumCheck(plan(), store.groups(), node.members(), up);
  }

  /// Finds out which nodes are up, brings this node's directory up to date, and then lets `intent`
  /// decide on the change, unless an earlier attempt of the call has. The request is refused if
  /// `default` has no quorum.
  void consider(Result result, Intent intent) {
    survey(check -> {
      var objection = check.ofEra(Node.DEFAULT_GROUP, node.group().replica().era());
      if (objection != null) {
        result.onRefused(objection);
      } else {
        var earlier = step(result, done -> onStored(done, result));
        Runnable decide =
            () ->
                intent.decide(new QuorumCheck(plan(), store.groups(), node.members(), check.up()));
        served.afterBarrier(earlier, () -> result.change().begin(served, earlier, decide));
      }
    });
  }

  /// Proposes a change of the plan. If this is the first change of the cluster, the command that
  /// creates the plan is proposed first.
  void propose(PlanChange change, Result result) {
    Runnable proposing = () -> propose(DirectoryCommands.CHANGE_PLAN, change, result);
    if (store.plan().hasBegun()) {
      proposing.run();
    } else {
      served.group().propose(beginning().command(), step(result, _ -> proposing.run()));
    }
  }

  /// Reports a change as planned that the plan has already. A numbered change still uses up its
  /// number, because a delayed copy of the call may find something to do.
  void skip(PlanChange change, Result result) {
    if (result.change().sequence() == null) {
      result.onPlanned(change);
    } else {
      propose(SessionCommands.SKIP, change, result);
    }
  }

  private void propose(CommandType type, PlanChange change, Result result) {
    var asked = result.change();
    var call =
        NumberedChange.unwrapping(
            step(
                result,
                done -> {
                  if (asked.sequence() == null) {
                    result.onPlanned(change);
                  } else {
                    onStored(done, result);
                  }
                }));
    var command = asked.number(Command.of(type, PlanChange.CODEC.encode(change)));
    served.authorize(
        asked.caller(), command, call, encoded -> served.group().propose(encoded, call));
  }

  /// Reports the change that a session has stored as its answer.
  private static void onStored(Outcome.Done done, Result result) {
    try {
      result.onPlanned(PlanChange.CODEC.decode(done.body()));
    } catch (MalformedException e) {
      result.onFailure(RpcError.of(Failure.NUMBER_REUSED));
    }
  }

  private PlanChange beginning() {
    var addresses =
        nodes().stream().map(each -> new PlanChange.Update(each.id(), each.peerUrls())).toList();
    return new PlanChange.Begin(plan().of(Node.DEFAULT_GROUP).confirmed(), addresses);
  }

  /// Proposes the creation of the plan, if there is none yet, for a change that no operator has
  /// asked for. The attempt may fail.
  void beginIfNeeded() {
    if (!store.plan().hasBegun()) {
      served.group().propose(beginning().command(), Callback.of(_ -> {}, _ -> {}));
    }
  }

  /// Proposes a change that takes a node out, unless the others cannot go on without it.
  void proposeWithout(long leaving, QuorumCheck check, PlanChange change, Result result) {
    var objection = check.ofRemoval(leaving);
    if (objection != null) {
      result.onRefused(objection);
    } else {
      propose(change, result);
    }
  }

  private static Callback<Outcome> step(Result result, Consumer<Outcome.Done> then) {
    return Callback.of(
        outcome -> {
          if (outcome instanceof Outcome.Failed(var why)) {
            result.onFailure(RpcError.of(why));
          } else {
            then.accept((Outcome.Done) outcome);
          }
        },
        why -> result.onFailure(RpcError.of(why)));
  }

  /// Returns a [Result] that answers a client's call with the outcome of its change.
  ///
  /// @param refusal answers the call with an objection
  /// @param kind the kind of change that the call makes
  /// @param planned answers the call with what was planned
  <C extends PlanChange> Result replyTo(
      Rpc.Metadata metadata,
      Rpc.Reply reply,
      BiConsumer<Objection, Rpc.Reply> refusal,
      Class<C> kind,
      Consumer<C> planned) {
    return new Result() {
      @Override
      public NumberedChange change() {
        return NumberedChange.of(metadata);
      }

      @Override
      public void onPlanned(PlanChange change) {
        if (kind.isInstance(change)) {
          planned.accept(kind.cast(change));
        } else {
          reply.fail(Failure.NUMBER_REUSED);
        }
      }

      @Override
      public void onRefused(Objection objection) {
        node.log("refused a change: " + objection.reason());
        refusal.accept(objection, reply);
      }

      @Override
      public void onFailure(RpcError error) {
        reply.fail(error);
      }
    };
  }

  // The methods below let calls wait until the groups have carried out a change.

  /// Runs `then` once a condition holds, or fails the call after some time. The change for which
  /// the call waits continues in either case.
  ///
  /// @param what names the change in the error message
  void await(BooleanSupplier isDone, String what, Rpc.Reply reply, Runnable then) {
    if (isDone.getAsBoolean()) {
      then.run();
      return;
    }
    var waiter = new Waiter(isDone, then);
    waiters.add(waiter);
    Runnable giveUp =
        () -> {
          if (waiters.remove(waiter)) {
            reply.fail(
                Failure.UNFINISHED,
                "quorate: %s has not finished yet, and continues by itself: see quorate status"
                    .formatted(what));
          }
        };
    reply.whenCancelled(giveUp);
    node.after(PATIENCE_NANOS, giveUp);
  }

  /// Checks the conditions of the waiting calls, because something has changed that they may wait
  /// for.
  void onChange() {
    for (var waiter : List.copyOf(waiters)) {
      if (waiter.isDone.getAsBoolean() && waiters.remove(waiter)) {
        waiter.then.run();
      }
    }
  }
}
