package io.quorate.store.cluster.following;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps a group equal to a running etcd, with the same revisions, versions and leases. Until the
/// group opens, [Follower#FEED] alone changes its keys and leases.
public final class Follower implements Subject.Digested {
  public static final Subject<Follower> SUBJECT = new Subject<>(Follower.class, Follower::new);

  public static final CommandType CHANGE_PHASE =
      SUBJECT.ofClients(42, "MovePhase", PhaseChange.CODEC::decode).changes(Follower::change);

  public static final CommandType FEED =
      SUBJECT
          .ofClients(43, "MoveFeed", FeedPart.CODEC::decode)
          .withKeys(FeedPart.class)
          .changes(Follower::feed);

  private final ApplyContext context;
  private final Leases leases;
  private Following state;

  private Follower(ApplyContext context) {
    this.context = context;
    this.leases = context.get(Leases.class);
    this.state = Following.RECORD.get(context.stored(), Following.NONE);
  }

  public Following state() {
    return state;
  }

  private void set(Following next) {
    state = next;
    Following.RECORD.set(context.memtable(), next);
  }

  private @Nullable Failure change(PhaseChange change) {
    if (!context.hasLevel(FeatureLevel.FOLLOWING) || change.nextToken() == change.token()) {
      return Failure.MALFORMED_REQUEST;
    } else if (change.nextToken() == state.token()) {
      return null;
    }
    var refusal = refusal(change);
    if (refusal != null) {
      return refusal;
    }
    set(state.after(change));
    // A change of phase drops the cached key counts, because a read may have counted a revision
    // that was still incomplete.
    context.storage().layers().spans().forgetCounts();
    if (change.phase() == Following.Phase.OPEN) {
      context.observers().tell(WriteObserver.class, WriteObserver::onReplace);
    }
    return null;
  }

  private @Nullable Failure refusal(PhaseChange change) {
    if (change.token() != state.token()) {
      return Failure.OVERTAKEN;
    } else if (!change.phase().mayFollow(state.phase())) {
      return Failure.WRONG_STATE;
    } else if (state.phase() == Following.Phase.NONE) {
      return isNew() ? null : Failure.NOT_NEW;
    } else if (change.source().cluster() != state.source().cluster()) {
      return Failure.WRONG_STATE;
    }
    boolean needsAll =
        change.phase() == Following.Phase.STOPPING || change.phase() == Following.Phase.OPEN;
    return needsAll && !state.position().equals(Position.endOf(change.revision()))
        ? Failure.PARTS_MISSING
        : null;
  }

  private boolean isNew() {
    return context.revision() == Position.START.revision()
        && leases.ttls().isEmpty()
        && context.get(Transactions.class).isIdle();
  }

  private @Nullable Failure feed(FeedPart part) {
    if (part.token() != state.token()) {
      return Failure.OVERTAKEN;
    } else if (!state.phase().isClosed() || state.phase() == Following.Phase.STOPPING) {
      return Failure.WRONG_STATE;
    }
    var missing =
        part.changes().stream()
            .filter(each -> Position.of(each.version()).isAfter(state.position()))
            .toList();
    if (!continuesHistory(part, missing)) {
      return Failure.PART_OUT_OF_ORDER;
    } else if (state.phase() != Following.Phase.COPYING && !followFromLiveKeys(missing)) {
      return Failure.DIVERGED;
    }
    part.leases().forEach(lease -> leases.load(lease.id(), lease.ttlSeconds()));
    missing.forEach(change -> change.addTo(context));
    set(state.after(part));
    var storage = context.storage();
    storage.setRevisions(storage.revisions().withNewest(state.position().revision()));
    long compacted = Math.min(part.compacted(), state.position().completeRevision());
    if (compacted > Math.max(0, storage.revisions().compacted())) {
      context.get(CompactionCommands.class).discardUpTo(compacted);
    }
    context.updateKind();
    return null;
  }

  /// Whether a batch of changes from etcd continues the group's history in order. Gaps are allowed
  /// only while etcd's snapshot is being copied.
  private boolean continuesHistory(FeedPart part, List<LoadPart.KeyChange> missing) {
    boolean mayHaveGaps = state.phase() == Following.Phase.COPYING;
    var last = state.position();
    for (var change : missing) {
      var next = Position.of(change.version());
      if (mayHaveGaps ? !next.isAfter(last) : !next.directlyFollows(last)) {
        return false;
      }
      last = next;
    }
    return !part.from().isAfter(state.position())
        && (missing.isEmpty() || !last.isAfter(part.to()))
        && (mayHaveGaps || part.to().revision() <= last.revision());
  }

  /// Whether each change from etcd is a valid successor of the previous version of its key. So a
  /// change that was lost is detected when its key changes the next time.
  private boolean followFromLiveKeys(List<LoadPart.KeyChange> changes) {
    var changed = new TreeMap<Bytes, Version>();
    for (var change : changes) {
      var before = changed.put(change.key(), change.version());
      if (before == null) {
        before = context.keys().live(change.key(), Keys.NEWEST);
      }
      if (!follows(change.version(), before)) {
        return false;
      }
    }
    return true;
  }

  private static boolean follows(Version next, @Nullable Version before) {
    if (before == null || before.isDelete()) {
      return next.isCreation() && next.create() == next.mod();
    }
    return next.isDelete()
        || (next.version() == before.version() + 1 && next.create() == before.create());
  }

  @Override
  public void write(WireWriter out) {
    if (!state.equals(Following.NONE)) {
      Following.CODEC.write(state, out);
    }
  }
}
