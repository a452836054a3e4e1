package io.quorate.services.members;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.journal.DiskId;
import io.quorate.node.Node;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.Members;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Roles;
import io.quorate.store.etcd.request.Outcome;
import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers empty nodes that ask to join. The first data directory that asks with the peer URLs of
/// an added id is bound to that id. A founder's id is never bound in this way, because it may have
/// voted.
///
/// A request starts at most one step of the join, and is answered at once. The joining node repeats
/// its request until it is accepted.
final class JoinService implements Join.Handler {
  /// The maximum number of members that an answer names. The answer has to fit into the frame of a
  /// hello.
  private static final int MAX_NAMED = 9;

  private static final String DISTRUST =
      "With users or client certificates, --auto-join needs TLS with --peer-trusted-ca-file on the"
          + " running nodes, or --auto-join-unverified";

  private final Node<Outcome> node;
  private final ServedGroup served;
  private final ClusterView store;
  private final Planner planner;
  private final EtcdServices.PeerRules rules;

  /// The members at whose address a node with a different data directory has asked to join.
  private final Set<Long> withOtherDisk = new TreeSet<>();

  private boolean isBusy;

  /// The reason why the last step of a join has failed, with the data directory of the node that
  /// asked to join.
  private @Nullable Setback setback;

  private record Setback(DiskId disk, String reason) {}

  /// Creates the service that answers requests to join.
  ///
  /// @param served the group `default`
  JoinService(ServedGroup served, Planner planner, EtcdServices.PeerRules rules) {
    this.node = served.node();
    this.served = served;
    this.store = served.store();
    this.planner = planner;
    this.rules = rules;
  }

  /// Whether automatic joins are refused because clients must prove who they are and peers are not
  /// trusted. A member gets all data without a login, so it would bypass the checks of clients.
  @Override
  public boolean distrustsPeers() {
    return rules.autoJoin()
        && !rules.areTrusted()
        && (rules.clientsNeedCertificates() || served.store().policy().isEnabled());
  }

  @Override
  public Join.Answer onJoin(Join join) {
    var invalid = PeerUrls.check(join.peerUrls());
    if (join.understands() < store.featureLevel()) {
      return new Join.NotYet(
          "the cluster has feature level %s, but this version supports only up to %s: install a newer version"
              .formatted(store.featureLevel(), join.understands()));
    } else if (invalid != null) {
      return new Join.NotYet(invalid.reason());
    }
    var plan = planner.plan();
    var staying = planner.staying();
    for (var entry : staying) {
      if (entry.disk().equals(join.disk().bytes())) {
        return welcome(entry, join, plan);
      }
    }
    var namesake =
        staying.stream()
            .filter(entry -> !Collections.disjoint(entry.peerUrls(), join.peerUrls()))
            .findFirst()
            .or(() ->
                staying.stream()
                    .filter(entry -> planner.nameOf(entry).equals(join.name()))
                    .findFirst());
    var urls = PeerUrls.sorted(join.peerUrls());
    var plain = planner.checkScheme(urls);
    boolean isAutomatic = rules.autoJoin() && !distrustsPeers();
    var whyNot = distrustsPeers() ? ". " + DISTRUST : "";
    if (plain != null) {
      return new Join.NotYet(plain.reason());
    } else if (namesake.isEmpty()) {
      return isAutomatic
          ? automatically(
              join,
              (_, result) ->
                  planner.propose(new PlanChange.Add(planner.newId(), urls, false, 0), result))
          : new Join.NotYet(
              "no member has the peer URLs %s: run quorate member add %s --peer-urls %s%s"
                  .formatted(String.join(",", urls), join.name(), String.join(",", urls), whyNot));
    }
    var entry = namesake.get();
    boolean isHere = !Collections.disjoint(entry.peerUrls(), urls);
    if (staying.stream()
        .anyMatch(other -> other.id() != entry.id() && other.name().equals(join.name()))) {
      return new Join.NotYet(
          "another member is called %s: start this node with another --name"
              .formatted(join.name()));
    } else if (isHere && !plan.isMember(entry.id())) {
      return step(
          join,
          result -> planner.propose(new PlanChange.Bind(entry.id(), join.disk().bytes()), result));
    } else if (isAutomatic) {
      return automatically(
          join,
          (check, result) ->
              MembersService.replace(
                  planner,
                  new PlanChange.Replace(entry.id(), planner.newId(), urls),
                  check,
                  result));
    }
    withOtherDisk.retainAll(plan.seats().keySet());
    if (isHere) {
      withOtherDisk.add(entry.id());
    }
    // The suggested `member replace` command names the member by its id, unless the member already
    // has its role in all groups. Before that, the member may itself be an unfinished replacement.
    // A node that has not seen this join request would then mistake a replacement by name for a
    // repetition of that unfinished one.
    boolean isClear = !planner.nameOf(entry).isEmpty() && new Roles(plan).hasItsRole(entry.id());
    var name = isClear ? planner.nameOf(entry) : Long.toHexString(entry.id());
    return new Join.NotYet(
        "member %s is registered with a different data directory: if its data are lost, run quorate member replace %s%s%s"
            .formatted(name, name, isHere ? "" : " --peer-urls " + String.join(",", urls), whyNot));
  }

  /// Proposes the change of members that an automatic join needs. It first checks again whether
  /// peers are trusted, because a node that lags learns only within [Planner#consider] that
  /// authentication is on.
  private Join.Answer automatically(Join join, BiConsumer<QuorumCheck, Planner.Result> change) {
    return step(
        join,
        result ->
            planner.consider(
                result,
                check -> {
                  if (distrustsPeers()) {
                    result.onRefused(new Objection(Failure.WRONG_STATE, DISTRUST));
                  } else {
                    change.accept(check, result);
                  }
                }));
  }

  /// Whether an empty node has asked to join at the address of this member, which shows that the
  /// member's data are lost.
  boolean hasOtherDisk(long member) {
    return withOtherDisk.contains(member);
  }

  private Join.Answer welcome(NodeEntry entry, Join join, ClusterPlan plan) {
    var era = plan.of(Node.DEFAULT_GROUP).confirmed();
    var own = era.memberOn(entry.id());
    if (own == null || own.era() == 1) {
      return new Join.NotYet("the cluster is adding this node");
    }
    var named = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
    named.put(node.id(), requireNonNull(node.members().nodes().get(node.id())));
    for (var replica : era.members()) {
      var known = node.members().nodes().get(replica.node());
      if (known != null && named.size() < MAX_NAMED) {
        named.put(known.id(), known);
      }
    }
    return new Join.Accepted(
        entry.id(), join.disk(), new Members(node.members().cluster(), named), era);
  }

  private Join.Answer step(Join join, Consumer<Planner.Result> action) {
    var last = setback;
    if (!isBusy) {
      isBusy = true;
      action.accept(new Step(join.disk()));
    }
    return new Join.NotYet(
        last != null && last.disk.equals(join.disk())
            ? last.reason
            : "the cluster is adding this node");
  }

  private final class Step implements Planner.Result {
    private final DiskId disk;

    Step(DiskId disk) {
      this.disk = disk;
    }

    @Override
    public void onPlanned(PlanChange planned) {
      end(null);
    }

    @Override
    public void onRefused(Objection objection) {
      end(new Setback(disk, objection.reason()));
    }

    @Override
    public void onFailure(RpcError error) {
      // The three errors below mean that another node has already made the change of members that
      // this join needs.
      boolean isRace =
          Stream.of(Failure.MEMBER_EXISTS, Failure.PEER_URL_EXISTS, Failure.MEMBER_NOT_FOUND)
              .anyMatch(error::is);
      end(isRace ? null : new Setback(disk, error.text()));
    }

    private void end(@Nullable Setback now) {
      setback = now;
      isBusy = false;
    }
  }
}
