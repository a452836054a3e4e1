package io.quorate.store.zookeeper;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.MetaKey;
import io.quorate.store.zookeeper.wire.Operation;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies the [TreeCommand]s, and the ends of a tree's sessions.
public final class Tree implements Subject.Digested {
  public static final Subject<Tree> SUBJECT = new Subject<>(Tree.class, Tree::new);

  public static final CommandType OPEN =
      SUBJECT
          .ofClients(36, "TreeOpen", TreeCommand.Open::read)
          .withKeys(TreeCommand.Open.class)
          .answers(Tree::apply);
  public static final CommandType RECONNECT =
      SUBJECT
          .ofClients(37, "TreeReconnect", TreeCommand.Reconnect::read)
          .withKeys(TreeCommand.Reconnect.class)
          .answers(Tree::apply);
  public static final CommandType WRITES =
      SUBJECT
          .ofClients(38, "TreeWrites", TreeCommand.Writes::read)
          .withKeys(TreeCommand.Writes.class)
          .answers(Tree::apply);
  public static final CommandType CLOSE =
      SUBJECT
          .ofClients(39, "TreeClose", TreeCommand.Close::read)
          .withKeys(TreeCommand.Close.class)
          .answers(Tree::apply);
  public static final CommandType SWEEP =
      SUBJECT
          .ofNodes(40, "TreeSweep", TreeCommand.Sweep::read)
          .withKeys(TreeCommand.Sweep.class)
          .answers(Tree::apply);

  private static final RecordType<Boolean> RESTRICTED =
      RecordType.of(MetaKey.RESTRICTED_TREE, Codec.of((_, _) -> {}, _ -> true));

  private final ApplyContext context;
  private final KvWrites writes;
  private final TreeView view;
  private final TreeChange.Observer observer = this::report;
  private boolean wasRestricted;

  private Tree(ApplyContext context) {
    this.context = context;
    this.writes = context.get(KvWrites.class);
    this.view = new TreeView(writes.keys());
    this.wasRestricted = RESTRICTED.get(context.stored(), false);
    context.provide(TreeChange.Observer.class, observer);
  }

  private void report(TreeChange change) {
    if (change instanceof TreeChange.Restriction
        && !wasRestricted
        && context.hasLevel(FeatureLevel.REVISION_FLOOR)) {
      wasRestricted = true;
      RESTRICTED.set(context.memtable(), true);
    }
    context.observers().tell(TreeChange.Observer.class, by -> by.accept(change));
  }

  /// Whether a command has ever written or removed a restrictive ACL (one that does not grant
  /// everything to everyone). The tree remembers that permanently, because the journal still
  /// contains such znodes after a compaction.
  public boolean wasRestricted() {
    return wasRestricted;
  }

  /// Adds the flag [#wasRestricted] to the digest only if it is set, so that nodes of mixed
  /// versions get the same digest for an unrestricted tree.
  @Override
  public void write(WireWriter out) {
    if (wasRestricted) {
      out.bool(true);
    }
  }

  private boolean exists() {
    return context.kind() == GroupKind.TREE;
  }

  private Outcome apply(TreeCommand command) {
    var alarms = context.get(Alarms.class);
    if (alarms.isCorrupt()) {
      return new Outcome.Failed(Failure.CORRUPT);
    }
    return switch (command) {
      case TreeCommand.Open _
          when !exists() && (context.revision() > 1 || !context.get(Transactions.class).isIdle()) ->
          new Outcome.Failed(Failure.NOT_A_TREE);
      case TreeCommand.Open open -> open(open);
      case TreeCommand.Reconnect reconnect -> reconnect(reconnect);
      case TreeCommand.OfConnection late when !isCurrent(late) ->
          new Outcome.Failed(Failure.SESSION_ENDED);
      case TreeCommand.Writes all -> write(all, alarms.hasSpace());
      case TreeCommand.Close close ->
          context.get(LeaseCommands.class).end(List.of(close.session()), false);
      case TreeCommand.Sweep sweep -> sweep(sweep);
    };
  }

  /// Reports the keys that a command reads.
  static void declareReads(TreeCommand command, Action.Reads reads) {
    switch (command) {
      case TreeCommand.Open _ -> {}
      case TreeCommand.Reconnect reconnect -> reads.valueOf(TreeKeys.session(reconnect.session()));
      case TreeCommand.Writes all -> {
        reads.valueOf(TreeKeys.session(all.session()));
        all.packets().forEach(each -> ZnodeWrites.declareReads(each.operation(), reads));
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

  /// Opens a ZooKeeper session. The first session that is opened turns the store into a tree.
  private Outcome open(TreeCommand.Open open) {
    var session = new TreeSession(open.timeoutMillis(), open.passwordHash(), 1, 0, 0);
    var failure =
        context
            .get(Leases.class)
            .grant(new Request.LeaseGrant(session.leaseSeconds(), open.session()));
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    var draft = new Draft(writes);
    if (!exists()) {
      draft.put(GroupKind.TREE_MARK, GroupKind.TREE_MARK_VALUE, 0);
      BuiltIn.ZNODES.forEach((path, znode) -> draft.putZnode(path, znode, Bytes.EMPTY));
      context.becomeTree();
    }
    return connect(open.session(), session, draft);
  }

  private Outcome reconnect(TreeCommand.Reconnect reconnect) {
    var session = session(reconnect.session());
    var secretHash =
        context.hasLevel(FeatureLevel.SASL) ? reconnect.secretHash() : reconnect.passwordHash();
    if (session == null
        || !List.of(reconnect.passwordHash(), secretHash).contains(session.passwordHash())) {
      return new Outcome.Failed(Failure.SESSION_ENDED);
    }
    var nextHash =
        context.hasLevel(FeatureLevel.FIXED_PASSWORDS) ? session.passwordHash() : secretHash;
    return connect(reconnect.session(), session.reconnected(nextHash), new Draft(writes));
  }

  /// Stores a session together with its new connection, and reports the reconnection. The response
  /// is the encoded session.
  private Outcome connect(long id, TreeSession session, Draft draft) {
    draft.putSession(id, session);
    draft.report(new TreeChange.Reconnection(id, session.connection()));
    draft.commit(observer);
    return done(TreeSession.CODEC.encode(session));
  }

  private @Nullable TreeSession session(long id) {
    return exists() ? view.session(id) : null;
  }

  /// Whether a command comes from the newest connection of a session. The client has given up the
  /// requests on its earlier connections, so those requests must no longer have any effect.
  private boolean isCurrent(TreeCommand.OfConnection command) {
    var session = session(command.session());
    return session != null && session.connection() == command.connection();
  }

  /// Applies the writes of a connection. The response has the frames of the replies.
  ///
  /// @param hasSpace false while the alarm `NOSPACE` is raised
  private Outcome write(TreeCommand.Writes command, boolean hasSpace) {
    var rules =
        new ZnodeWrites.Rules(hasSpace && command.hasSpace(), context.hasLevel(FeatureLevel.SASL));
    return done(new ZnodeWrites(writes, command, rules, observer).applyAll());
  }

  /// Deletes the containers and TTL znodes that the leader has listed as due, but only those whose
  /// stat keys have not changed since the leader read them.
  private Outcome sweep(TreeCommand.Sweep sweep) {
    for (var due : sweep.znodes()) {
      var version = writes.keys().live(TreeKeys.stat(due.path()), Keys.NEWEST);
      if (exists() && version != null && version.mod() == due.revision()) {
        var draft = new Draft(writes);
        draft.discard(due.path());
        draft.commit(observer);
      }
    }
    return done(Bytes.EMPTY);
  }

  /// Ends the ZooKeeper sessions of these leases, and deletes their keys. The end of a session is
  /// one revision, which also updates the parents of its ephemeral znodes.
  public static Outcome endSessions(
      KvWrites writes, List<Long> leases, Consumer<TreeChange> observer) {
    for (long id : leases) {
      var draft = new Draft(writes);
      draft.report(new TreeChange.SessionEnd(id));
      draft.remove(TreeKeys.session(id));
      var keys = draft.keysOf(id);
      keys.stream().filter(TreeKeys.DATA::contains).forEach(draft::discard);
      keys.forEach(draft::remove);
      draft.commit(observer);
    }
    return new Outcome.Done(writes.revision(), Bytes.EMPTY);
  }

  private Outcome done(Bytes body) {
    return new Outcome.Done(writes.revision(), body);
  }
}
