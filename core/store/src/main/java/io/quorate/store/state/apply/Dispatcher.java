package io.quorate.store.state.apply;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.cluster.following.Follower;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.zookeeper.Tree;
import io.quorate.store.zookeeper.TreeChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes each command to its subject, which is the part of the state that the command changes, if
/// the command's sender, its session and the kind of the group allow it.
public final class Dispatcher {
  /// Is told of the key changes made by commands that this node has proposed on its own behalf, not
  /// for a client, such as the expiry of a lease.
  public interface OwnChanges {
    void onChange(CommandType type, long firstRevision, long lastRevision);
  }

  private final ApplyContext context;
  private final List<Object> subjects = new ArrayList<>();
  private final CommandAuthorizer authorizer;
  private final Sessions sessions;
  private final Follower follower;

  /// Creates the dispatcher, and opens all subjects of the [CommandTable].
  public Dispatcher(ApplyContext context) {
    this.context = context;
    CommandTable.SUBJECTS.forEach(subject -> subjects.add(subject.open(context)));
    this.authorizer = context.get(CommandAuthorizer.class);
    this.sessions = context.get(Sessions.class);
    this.follower = context.get(Follower.class);
    var writes = context.get(KvWrites.class);
    var ofTree = context.get(TreeChange.Observer.class);
    context.provide(
        LeaseCommands.LeasedKeys.class,
        leases -> KindRules.endLeases(context.kind(), writes, leases, ofTree));
  }

  /// Applies one encoded command to the store, and returns its outcome.
  ///
  /// @param responseNeeded whether a local caller waits for the response
  public Outcome apply(Bytes command, boolean responseNeeded) {
    var flusher = context.storage().layers().flusher();
    long version = authorizer.newestVersion();
    flusher.onCommandStart();
    var outcome = outcome(command, responseNeeded);
    context.onCommandEnd(outcome);
    flusher.onCommandEnd();
    if (authorizer.newestVersion() != version) {
      context
          .observers()
          .tell(CommandAuthorizer.Observer.class, CommandAuthorizer.Observer::onMinVersion);
    }
    return outcome;
  }

  private Outcome outcome(Bytes bytes, boolean responseNeeded) {
    Command command;
    try {
      command = CommandTable.decode(bytes);
    } catch (MalformedException e) {
      return new Outcome.Failed(Failure.MALFORMED_REQUEST);
    }
    var request = command.decodedRequest();
    var refusal = authorizer.refusal(command, Action.of(request));
    if (refusal == null) {
      refusal = refusalWhileClosed(command);
    }
    if (refusal == null) {
      refusal = KindRules.refusal(context, request);
    }
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    context.onCommandStart(command, responseNeeded || command.session() != 0);
    return command.session() == 0
        ? run(command, request)
        : sessions.apply(
            command,
            context.revision(),
            responseNeeded ? context.responseBytesLeft() : 0,
            () -> run(command, request));
  }

  /// Applies a command, and records in the outcome how many revisions the command has created.
  private Outcome run(Command command, @Nullable Object request) {
    long before = context.revision();
    var outcome = command.type().apply(context, request);
    long last = context.revision();

    if (last == before || !(outcome instanceof Outcome.Done done)) {
      return outcome;
    } else if (context.isResponseNeeded() && isOwnChange(command)) {
      context
          .observers()
          .tell(OwnChanges.class, by -> by.onChange(command.type(), before + 1, last));
    }
    return new Outcome.Done(done.revision(), done.body(), last - before);
  }

  private static boolean isOwnChange(Command command) {
    var type = command.type();
    return type.mayComeFromClients()
        ? command.authority().isOfNode()
        : type == LeaseCommands.EXPIRE || type == Tree.SWEEP;
  }

  /// Why the group refuses a command of a client; null if it does not. A group serves no clients
  /// while it follows a running etcd, or while it waits after a restore for the revision at which
  /// it continues (its floor).
  private @Nullable Failure refusalWhileClosed(Command command) {
    boolean isFollowing = follower.state().phase().isClosed();
    boolean awaitsFloor =
        context.storage().revisions().gap().isOpen()
            && !command.type().equals(GroupLoader.CONTINUE_AT);
    if (!(isFollowing || awaitsFloor)
        || !CommandTable.OF_SERVED_GROUPS.contains(command.type())
        || (command.type() == SessionCommands.SETTLE
            && sessions.adminTtls().containsKey(command.session()))) {
      return null;
    }
    return isFollowing ? Failure.FOLLOWING : Failure.JUST_RESTORED;
  }

  /// Writes the state of all subjects (the parts of the store, such as its leases) to `out`, so
  /// that replicas can be compared.
  public void write(WireWriter out) {
    for (var subject : subjects) {
      if (subject instanceof Subject.Digested digested) {
        digested.write(out);
      }
    }
  }
}
