package io.quorate.store.zookeeper;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.TransactionCommands;
import io.quorate.store.etcd.command.TreeCommand;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.zookeeper.wire.Operation;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The part of a store that makes it a tree. It applies the [TreeCommand]s and the ends of
/// sessions.
public final class Tree {
  private final KvWrites writes;
  private final TreeView view;
  private final Consumer<TreeChange> observer;
  private boolean exists;

  /// @param observer takes the changes of each revision, after it is written
  public Tree(KvWrites writes, long featureLevel, Consumer<TreeChange> observer) {
    this.writes = writes;
    this.view = new TreeView(writes.keys());
    this.observer = observer;
    lookForMark(featureLevel);
  }

  /// Is called when the mark may have come without a session, as in a restore. Below the feature
  /// level, it is a key like any other.
  public void lookForMark(long featureLevel) {
    exists =
        FeatureLevel.TREES.isReachedAt(featureLevel)
            && Objects.equals(view.value(TreeKeys.MARK), TreeKeys.MARK_VALUE);
  }

  /// Whether the store is a tree. It then stays one.
  public boolean exists() {
    return exists;
  }

  /// Reports the keys that a command reads.
  public static void declareReads(TreeCommand command, Action.Reads reads) {
    switch (command) {
      case TreeCommand.Open _ -> {}
      case TreeCommand.Reconnect reconnect -> reads.valueOf(TreeKeys.session(reconnect.session()));
      case TreeCommand.Writes all -> {
        reads.valueOf(TreeKeys.session(all.session()));
        all.packets()
            .forEach(each -> ZnodeWrites.declareReads((Operation.Write) each.operation(), reads));
      }
      case TreeCommand.Close close -> {
        reads.valueOf(TreeKeys.session(close.session()));
        reads.keysOf(close.session());
      }
      case TreeCommand.Sweep(var due) ->
          due.forEach(each ->
              ZnodeWrites.declareReads(
                  new Operation.Delete(each.path(), Operation.ANY_VERSION), reads));
    }
  }

  /// Why an action of etcd's API must have no effect; null if it may be applied.
  public @Nullable Failure refusal(Action action, long featureLevel) {
    if (!FeatureLevel.TREES.isReachedAt(featureLevel)) {
      return action instanceof TreeCommand ? Failure.MALFORMED_REQUEST : null;
    }
    return switch (action) {
      case Action.Write(var op) -> refusal(op);
      case Action.OfPart ofPart -> refusal(ofPart.part().writes());
      case Action.Grant _, TransactionCommands.Reserve _ -> exists ? Failure.WRITE_IN_TREE : null;
      default -> null;
    };
  }

  private @Nullable Failure refusal(Request.Op op) {
    if (exists) {
      return Failure.WRITE_IN_TREE;
    }
    return putsMark(op) ? Failure.MARK_OF_TREE : null;
  }

  private static boolean putsMark(Request.Op op) {
    return switch (op) {
      case Request.Put put -> put.key().equals(TreeKeys.MARK);
      case Request.Txn txn ->
          txn.success().stream().anyMatch(Tree::putsMark)
              || txn.failure().stream().anyMatch(Tree::putsMark);
      case Request.DeleteRange _, Request.Range _, Request.Nothing _ -> false;
    };
  }

  /// Opens a session. The first one makes the store a tree. The response is the [TreeSession].
  ///
  /// @param grant grants its lease, and returns the failure if there is one
  public Outcome open(
      TreeCommand.Open open, Function<Request.LeaseGrant, @Nullable Failure> grant) {
    var session = new TreeSession(open.timeoutMillis(), open.passwordHash(), 1, 0, 0);
    var failure = grant.apply(new Request.LeaseGrant(session.leaseSeconds(), open.session()));
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    var draft = new Draft(writes);
    if (!exists) {
      draft.put(TreeKeys.MARK, TreeKeys.MARK_VALUE, 0);
      BuiltIn.ZNODES.forEach((path, znode) -> draft.putZnode(path, znode, Bytes.EMPTY));
      exists = true;
    }
    return connect(open.session(), session, draft);
  }

  /// The response is the [TreeSession], with the number of the new connection.
  public Outcome reconnect(TreeCommand.Reconnect reconnect) {
    var session = session(reconnect.session());
    return session == null || !session.passwordHash().equals(reconnect.passwordHash())
        ? new Outcome.Failed(Failure.SESSION_ENDED)
        : connect(reconnect.session(), session.reconnected(), new Draft(writes));
  }

  private Outcome connect(long id, TreeSession session, Draft draft) {
    draft.putSession(id, session);
    draft.report(new TreeChange.Reconnection(id, session.connection()));
    draft.commit(observer);
    return done(TreeSession.CODEC.encode(session));
  }

  private @Nullable TreeSession session(long id) {
    return exists ? view.session(id) : null;
  }

  /// Whether a command comes from the newest connection of a session. The client has given up the
  /// requests of earlier ones, so they must have no effect any more.
  public boolean isCurrent(TreeCommand.OfConnection command) {
    var session = session(command.session());
    return session != null && session.connection() == command.connection();
  }

  /// The response has the frames of the replies.
  ///
  /// @param hasSpace false under the alarm `NOSPACE`
  public Outcome write(TreeCommand.Writes command, boolean hasSpace) {
    return done(
        new ZnodeWrites(writes, command, hasSpace && command.hasSpace(), observer).applyAll());
  }

  /// Deletes the znodes whose stat keys have not changed since the leader has read them.
  public Outcome sweep(TreeCommand.Sweep sweep) {
    for (var due : sweep.znodes()) {
      var version = writes.keys().live(TreeKeys.stat(due.path()), Keys.NEWEST);
      if (exists && version != null && version.mod() == due.revision()) {
        var draft = new Draft(writes);
        draft.discard(due.path());
        draft.commit(observer);
      }
    }
    return done(Bytes.EMPTY);
  }

  /// Deletes the keys of leases. In a tree, the end of a session is one revision, which also
  /// changes the parents of its ephemerals.
  public Outcome revoke(List<Long> leases) {
    if (!exists) {
      return writes.revoke(leases);
    }
    for (long id : leases) {
      var draft = new Draft(writes);
      draft.report(new TreeChange.SessionEnd(id));
      draft.remove(TreeKeys.session(id));
      var keys = draft.keysOf(id);
      keys.stream().filter(TreeKeys.DATA::contains).forEach(draft::discard);
      keys.forEach(draft::remove);
      draft.commit(observer);
    }
    return done(Bytes.EMPTY);
  }

  private Outcome done(Bytes body) {
    return new Outcome.Done(writes.revision(), body);
  }
}
