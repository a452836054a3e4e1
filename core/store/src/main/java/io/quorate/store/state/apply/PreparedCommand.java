package io.quorate.store.state.apply;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.keys.Write;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.Memtables;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.MetaKey;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.TreeCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effect of a command that scans many keys. A reader thread computes it before the command is
/// applied, so that the scan neither blocks the loop nor delays heartbeats.
///
/// No other command is applied meanwhile, and the reader uses an engine that contains everything
/// applied before. So the result is the same as on the loop, on every replica and in every replay.
///
/// The keys of a large delete are only counted here. `DeleteWriter` writes their changes later.
///
/// @param changes the changes of all writes of the command
/// @param writes the command's writes, one for each revision
/// @param inTree what the writes have done to znodes, if the store is a tree
/// @param outcome the outcome, unless an alarm or an invalid request rejects the command first
public record PreparedCommand(
    Memtable changes, List<AppliedWrite> writes, List<TreeChange> inTree, Outcome outcome) {
  /// The changes of one revision.
  ///
  /// @param changes the changes, except those of the pending deletes
  public record AppliedWrite(long revision, List<Change> changes, List<PendingDelete> pending) {
    static AppliedWrite of(Write write) {
      return new AppliedWrite(
          write.revision(), List.copyOf(write.changes()), write.pendingDeletes());
    }
  }

  /// Computes the effect of a command without changing the store.
  ///
  /// @param state a view that contains everything applied before the command
  /// @param slice a delete that exceeds this size becomes a pending one, whose changes are written
  ///   later
  /// @param budget limits the size of the response
  /// @param responseNeeded whether a local caller waits for the response
  static PreparedCommand of(
      Bytes command,
      StoreView state,
      DeleteRules.Slice slice,
      ResponseBudget budget,
      boolean responseNeeded) {
    long featureLevel = Meta.featureLevel(state.engine());
    var rules = DeleteRules.of(featureLevel, slice);
    var changed = new Memtables();
    var parts = new ArrayList<AppliedWrite>();
    var writes =
        new KvWrites(
            new LayeredKeys(changed, new LiveKeyCache(0, 0), state.keys()),
            changed,
            lease -> state.engine().get(Family.META, MetaKey.LEASE.with(lease)) != null,
            () -> after(parts, state.revisions()),
            () -> rules,
            write -> parts.add(AppliedWrite.of(write)));
    var inTree = new ArrayList<TreeChange>();
    var request = CommandTable.requestOf(command);
    var outcome =
        request instanceof KeyCommands.KeyWrite(var op)
            ? writes.apply(op, budget, responseNeeded)
            : KindRules.endLeases(
                GroupKind.of(writes.keys(), featureLevel),
                writes,
                endedLeases(request),
                inTree::add);
    return new PreparedCommand(changed.active(), parts, inTree, outcome);
  }

  private static Revisions after(List<AppliedWrite> writes, Revisions before) {
    return writes.isEmpty() ? before : before.withNewest(writes.getLast().revision());
  }

  private static List<Long> endedLeases(@Nullable Object request) {
    return switch (request) {
      case LeaseCommands.Revoke revoke -> List.of(revoke.request().id());
      case LeaseExpiry expiry -> expiry.leases();
      case TreeCommand.Close close -> List.of(close.session());
      case null, default ->
          throw new IllegalArgumentException("not a command that scans keys: " + request);
    };
  }

  /// Returns an action with which the command's handler adds the prepared changes to the store, on
  /// the loop.
  ApplyContext.PreparedWrite in(ApplyContext context) {
    return () -> {
      context.storage().layers().memtables().adopt(changes);
      var keys = context.get(KeyCommands.class);
      writes.forEach(write -> keys.onWrite(write.revision(), write.changes(), write.pending()));
      inTree.forEach(context.get(TreeChange.Observer.class));
      return outcome;
    };
  }
}
