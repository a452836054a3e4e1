package io.quorate.store.etcd.compaction;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.MachineHead;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.hash.HashJobs;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.Storage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that discard old revisions.
public final class CompactionCommands {
  public static final Subject<CompactionCommands> SUBJECT =
      new Subject<>(CompactionCommands.class, CompactionCommands::new);

  public static final CommandType COMPACT =
      SUBJECT
          .ofClients(4, "Compaction", Request.Compact::read)
          .changes(CompactionCommands::compact);

  /// Discards the tombstones at the compacted revision, which an ordinary compaction keeps. To do
  /// so it compacts up to the next revision, and creates that revision without changes if it does
  /// not exist yet. The request is the compacted revision. The command needs the feature level
  /// [FeatureLevel#FULL_DISKS].
  public static final CommandType COMPACT_DELETE =
      SUBJECT
          .ofNodes(41, "CompactDelete", Command::number)
          .changes(CompactionCommands::compactDelete);

  private final ApplyContext context;
  private final Storage storage;
  private final Alarms alarms;
  private final HashJobs hashJobs;

  private CompactionCommands(ApplyContext context) {
    this.context = context;
    this.storage = context.storage();
    this.alarms = context.get(Alarms.class);
    var layers = storage.layers();
    this.hashJobs =
        new HashJobs(
            layers.engine(),
            layers.readers(),
            layers.flusher(),
            storage.disk().held(),
            storage::revisions);
    context.provide(HashJobs.class, hashJobs);
  }

  /// Returns the encoded command with which a node, on its own authority, compacts up to a
  /// revision.
  public static Bytes ofNode(long revision) {
    return Command.ofNode(COMPACT, new Request.Compact(revision, false).encode()).encode();
  }

  private @Nullable Failure compact(Request.Compact compact) {
    var revisions = storage.revisions();
    var refusal = alarms.refusal(compact);
    if (refusal != null) {
      return refusal;
    } else if (compact.revision() > revisions.newest()) {
      return Failure.FUTURE_REVISION;
    } else if (compact.revision() <= revisions.compacted()) {
      return Failure.COMPACTED;
    } else if (context.hasLevel(FeatureLevel.MACHINES)
        && compact.revision() > MachineHead.compactable(context.keys())) {
      return Failure.LOG_OF_MACHINE;
    }
    discardUpTo(compact.revision());
    return null;
  }

  /// Compacts the history up to a revision, without checking the alarms or the revision.
  public void discardUpTo(long revision) {
    context.observers().tell(WriteObserver.class, by -> by.beforeCompaction(revision));
    hashJobs.onCompaction(revision);
    storage.setRevisions(storage.revisions().withCompacted(revision));
  }

  private @Nullable Failure compactDelete(long revision) {
    var next = new Request.Compact(revision + 1, false);
    if (storage.revisions().compacted() != revision) {
      return Failure.COMPACTED;
    } else if (context.revision() == revision
        && alarms.refusal(next) == null
        && next.revision() <= MachineHead.compactable(context.keys())) {
      context.get(KeyCommands.class).onWrite(next.revision(), List.of(), List.of());
    }
    return compact(next);
  }
}
