package io.quorate.store.state.apply;

import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.keys.KeyCommands.KeyWrite;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.zookeeper.Tree;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.TreeCommand;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rules that depend on the [GroupKind]. They are collected here, so that the code for etcd's
/// data model need not know about ZooKeeper trees.
final class KindRules {
  private KindRules() {}

  /// Returns the reason why the kind of the group forbids a decoded request; null if the request
  /// may be applied.
  static @Nullable Failure refusal(ApplyContext context, @Nullable Object request) {
    if (!context.hasLevel(FeatureLevel.TREES)) {
      return request instanceof TreeCommand ? Failure.MALFORMED_REQUEST : null;
    }
    boolean isTree = context.kind() == GroupKind.TREE;
    if (request instanceof KeyWrite(var op)) {
      return refusal(op, isTree);
    } else if (request instanceof Action.OfPart ofPart) {
      return refusal(ofPart.part().writes(), isTree);
    }
    boolean isOfEtcd =
        request instanceof Request.LeaseGrant
            || request instanceof TransactionCommands.Reserve
            || (request instanceof SessionCommands.Open open
                && open.ttlSeconds() > 0
                && context.hasLevel(FeatureLevel.REVISION_FLOOR));
    return isTree && isOfEtcd ? Failure.WRITE_IN_TREE : null;
  }

  private static @Nullable Failure refusal(Request.Op op, boolean isTree) {
    if (isTree) {
      return Failure.WRITE_IN_TREE;
    }
    return putsMark(op) ? Failure.MARK_OF_TREE : null;
  }

  private static boolean putsMark(Request.Op op) {
    return switch (op) {
      case Request.Put put -> put.key().equals(GroupKind.TREE_MARK);
      case Request.Txn txn ->
          txn.success().stream().anyMatch(KindRules::putsMark)
              || txn.failure().stream().anyMatch(KindRules::putsMark);
      case Request.DeleteRange _, Request.Range _, Request.Nothing _ -> false;
    };
  }

  /// Deletes the keys that are attached to the given leases. In a ZooKeeper tree, this ends the
  /// sessions of those leases.
  static Outcome endLeases(
      GroupKind kind, KvWrites writes, List<Long> leases, Consumer<TreeChange> observer) {
    return kind == GroupKind.TREE
        ? Tree.endSessions(writes, leases, observer)
        : writes.revoke(leases);
  }
}
