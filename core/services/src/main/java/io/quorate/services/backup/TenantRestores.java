package io.quorate.services.backup;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Prices;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.LoadingReplica;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.restore.HistoryCheck;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps a restore by the administrator of a tenant within that tenant. The snapshot is untrusted
/// input, and must not store what the tenant's ordinary calls could not.
public final class TenantRestores {
  /// The right to begin a restore. A tenant may only ask to replace its own group. A request with
  /// any further settings needs `root`.
  static final Right<BeginRestoreRequest> TO_BEGIN =
      call -> {
        var name = call.request().getGroup().getName();
        var plain = BeginRestoreRequest.newBuilder().setReplace(true);
        plain.getGroupBuilder().setName(name).getSettingsBuilder();
        var asked = call.request().toBuilder();
        // Data from etcd may keep all history. This also creates the settings if they are missing,
        // so that empty and missing settings compare equal.
        var settings = asked.getGroupBuilder().getSettingsBuilder();
        if (!settings.getFitsHistory()) {
          settings.clearFitsHistory();
        }
        return asked.build().equals(plain.build()) ? Demand.toMaintain(name) : Demand.ROOT;
      };

  /// The minimum time between two restores of a tenant, because each restore changes the directory
  /// on all nodes, and makes them erase a group.
  private static final long PAUSE_SECONDS = 10;

  /// The divisor of the allowance by which a tenant's snapshot may exceed its quota: the allowance
  /// is the quota divided by this number. A full group may exceed its quota by that much, and must
  /// still be able to restore its own snapshot.
  private static final int SLACK_PART = 8;

  private final ServedGroup served;
  private final GroupLimits ofNode;
  private final AccountTree accounts;

  /// The names of the tenants that have begun a restore at this node within the last
  /// [#PAUSE_SECONDS] seconds.
  private final Set<String> recent = new TreeSet<>();

  /// Creates the checks for restores by tenants.
  ///
  /// @param served the group `default`
  /// @param ofNode the limits of groups that have none of their own
  public TenantRestores(ServedGroup served, GroupLimits ofNode, AccountTree accounts) {
    this.served = served;
    this.ofNode = ofNode;
    this.accounts = accounts;
  }

  static boolean isOfTenant(Caller caller) {
    return !caller.permit().rights().isRoot();
  }

  /// Whether a caller may continue or end a restore. A tenant may also use a restore that is
  /// finished, if the restored group has become the tenant's own group.
  boolean mayUse(Caller caller, int restore) {
    var begun = served.store().groups().restores().pending().get(restore);
    return !isOfTenant(caller)
        || restore == caller.home()
        || (begun != null && begun.tenant() != 0 && begun.tenant() == caller.home());
  }

  /// Why a tenant cannot use a restore. If the restore's group is deleted, the answer is "not
  /// found" instead of a denial, because it may have been the tenant's own restore that was
  /// cancelled.
  Failure denial(int restore) {
    var directory = served.store().groups();
    boolean isDeleted =
        restore > Node.DEFAULT_GROUP
            && restore <= directory.lastNumber()
            && directory.withReplicas(restore) == null;
    return isDeleted ? Failure.RESTORE_NOT_FOUND : Failure.PERMISSION_DENIED;
  }

  /// Whether a tenant may begin a restore. If not, this method fails the call.
  boolean admitsBegin(BeginRestoreRequest request, Rpc.Reply reply) {
    var name = request.getGroup().getName();
    if (!recent.add(name)) {
      reply.fail(
          Failure.TOO_MANY_REQUESTS,
          "quorate: a tenant may begin one restore in %s seconds: try again"
              .formatted(PAUSE_SECONDS));
      return false;
    }
    served.node().after(PAUSE_SECONDS * 1_000_000_000, () -> recent.remove(name));
    return true;
  }

  /// Proposes a part of a tenant's snapshot if it stays within the tenant's limits. The part is
  /// checked against the state to which it will be applied, so parts that are sent together, or to
  /// several nodes, cannot exceed a limit.
  void admitPart(
      int home, LoadingReplica replica, Bytes encoded, Rpc.Reply reply, Runnable propose) {
    LoadPart part;
    try {
      part = LoadPart.CODEC.decode(encoded);
    } catch (MalformedException e) {
      reply.fail(Failure.MALFORMED_REQUEST);
      return;
    }
    if (part.leases().size() + part.changes().size() > PartWriter.Size.DEFAULT.items()) {
      // A part with more leases and changes than the usual limit of a part is refused, because
      // applying so many items at once would hold up other groups.
      reply.fail(Failure.MALFORMED_REQUEST);
      return;
    }
    Runnable check = () -> check(home, replica, part, reply, propose);
    replica.parts().forbidOverlap();
    replica
        .parts()
        .add(
            part.index(),
            () -> replica.group().barrier(Callback.of(_ -> check.run(), reply::fail)));
  }

  private void check(
      int home, LoadingReplica replica, LoadPart part, Rpc.Reply reply, Runnable propose) {
    var store = replica.store();
    var refusal = store.subject(GroupLoader.class).has(part) ? null : refusal(home, store, part);
    if (refusal != null) {
      reply.fail(refusal);
      return;
    }
    store
        .reads()
        .query(
            new HistoryCheck(part),
            () -> false,
            follows -> {
              if (follows == null) {
                reply.fail(Failure.RESTORE_NOT_FOUND);
              } else if (follows || store.subject(GroupLoader.class).has(part)) {
                propose.run();
              } else {
                reply.fail(
                    Failure.MALFORMED_REQUEST, "quorate: the snapshot has an inconsistent history");
              }
            });
  }

  private @Nullable RpcError refusal(int home, KvStore store, LoadPart part) {
    if (part.index() > store.subject(GroupLoader.class).progress().parts()) {
      return RpcError.of(Failure.PART_OUT_OF_ORDER);
    }
    long bytes =
        part.changes().stream()
            .mapToLong(each -> each.key().length() + (long) each.value().length())
            .sum();
    var directory = served.store().groups();
    long quota = directory.limitsOf(home).effective(false, ofNode).quotaBytes();
    long leases = (long) store.leases().ttls().size() + part.leases().size();
    long leaseShare = accounts.limit() / 2 / Math.max(1, directory.withReplicas().size());
    int longestKey = part.changes().stream().mapToInt(each -> each.key().length()).max().orElse(0);
    if (quota >= 0 && store.disk().bytesInUse() + bytes - quota / SLACK_PART > quota) {
      return needsRoot(Failure.NO_SPACE, "exceeds the quota of the group");
    } else if (!part.leases().isEmpty() && leases * Prices.LEASE_BYTES > leaseShare) {
      return needsRoot(
          Failure.NO_SPACE, "has more leases than fit into the group's share of memory");
    } else if (part.highestRevision() > RevisionFloor.limitOfTenants(served.node().wallMillis())) {
      return needsRoot(
          Failure.PERMISSION_DENIED, "would get a revision that is ahead of the node's clock");
    } else if (part.changes().stream().anyMatch(each -> each.key().equals(GroupKind.TREE_MARK))) {
      // A tenant may not restore a tree, because the nodes rely on the consistency of a tree's
      // keys, and stop if it is broken.
      return needsRoot(Failure.PERMISSION_DENIED, "is a tree of znodes");
    }
    return store.admitsKey(longestKey) ? null : RpcError.of(Failure.TOO_MANY_LONG_KEYS);
  }

  private static RpcError needsRoot(Failure failure, String why) {
    return RpcError.of(
        failure, "quorate: the snapshot %s, so only root can restore it".formatted(why));
  }
}
