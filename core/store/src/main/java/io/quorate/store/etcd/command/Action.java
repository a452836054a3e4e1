package io.quorate.store.etcd.command;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.store.auth.MinPolicyVersion;
import io.quorate.store.auth.Token;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupSetup;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.RestoreStep;
import io.quorate.store.etcd.command.TransactionCommands.Decide;
import io.quorate.store.etcd.command.TransactionCommands.Finish;
import io.quorate.store.etcd.command.TransactionCommands.Prepare;
import io.quorate.store.etcd.command.TransactionCommands.Reserve;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.Lessorship;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What a [Command] asks for: its decoded request. An action states its keys and leases. The checks
/// of rights, the waits for locks and backups, and the fetching of keys rely on that alone.
///
/// Each record but [Load] implements one of four kinds: [Writing], [OfPart], [Naming] or [Keyless].
public sealed interface Action {
  /// Reports the keys that are read when it is applied.
  void declareReads(Reads reads);

  /// Adds the leases that it revokes, or to which it may attach keys or a session. 0 means none.
  void declareLeases(Set<Long> leases);

  /// The keys at which it may meet the lock of a transaction across groups.
  ///
  /// @throws IllegalArgumentException if no lock stops it
  Footprint footprint();

  /// The leases that its sender must be allowed to use.
  default Set<Long> namedLeases() {
    var leases = new TreeSet<Long>();
    declareLeases(leases);
    leases.remove(0L);
    return leases;
  }

  /// Receives what an action reads.
  interface Reads {
    void op(Request.Op op);

    void part(TransactionPart part);

    void keysOf(long lease);

    /// The live version of a key, without its value.
    void versionOf(Bytes key);

    /// The same with its value.
    void valueOf(Bytes key);

    void tree(TreeCommand command);
  }

  /// Changes keys at once. So it waits while a backup pauses writes.
  sealed interface Writing extends Action permits Write, Revoke, LeaseExpiry, TreeCommand {}

  /// Checks a group's part of a transaction across groups. A backup pauses the start of the whole
  /// transaction instead.
  sealed interface OfPart extends Action permits Prepare, Decide {
    TransactionPart part();

    @Override
    default void declareReads(Reads reads) {
      reads.part(part());
    }

    @Override
    default void declareLeases(Set<Long> leases) {
      addLeases(part().writes(), leases);
    }

    @Override
    default Footprint footprint() {
      return Footprint.of(part());
    }
  }

  /// May name keys or leases, but needs no key fetched, and no backup waits for it.
  sealed interface Naming extends Action permits OpenSession, Reserve, Keyless {
    @Override
    default void declareReads(Reads reads) {}
  }

  /// Names no key, and uses no lease that exists.
  sealed interface Keyless extends Naming {
    @Override
    default void declareLeases(Set<Long> leases) {}

    @Override
    default Footprint footprint() {
      throw new IllegalArgumentException("no lock stops " + getClass().getSimpleName());
    }
  }

  /// A put, a delete or a transaction of etcd's API.
  record Write(Request.Op op) implements Writing {
    @Override
    public void declareReads(Reads reads) {
      reads.op(op);
    }

    @Override
    public void declareLeases(Set<Long> leases) {
      addLeases(op, leases);
    }

    @Override
    public Footprint footprint() {
      return Footprint.of(op);
    }
  }

  /// Ends a lease, and deletes its keys.
  record Revoke(Request.LeaseRevoke request) implements Writing {
    @Override
    public void declareReads(Reads reads) {
      reads.keysOf(request.id());
    }

    @Override
    public void declareLeases(Set<Long> leases) {
      leases.add(request.id());
    }

    @Override
    public Footprint footprint() {
      return Footprint.ofLeaseEnd();
    }
  }

  /// Opens a session that ends with a lease. The request is the lease's id (8 bytes).
  record OpenSession(long lease) implements Naming {
    @Override
    public void declareLeases(Set<Long> leases) {
      leases.add(lease);
    }

    @Override
    public Footprint footprint() {
      throw new IllegalArgumentException("no lock stops the opening of a session");
    }
  }

  /// Fills a restored group, which has no clients, locks or backups yet.
  record Load(LoadPart part) implements Action {
    @Override
    public void declareReads(Reads reads) {
      part.changes().forEach(change -> reads.versionOf(change.key()));
    }

    @Override
    public void declareLeases(Set<Long> leases) {}

    @Override
    public Footprint footprint() {
      throw new IllegalArgumentException("no lock stops the loading of a group");
    }
  }

  record Compact(Request.Compact request) implements Keyless {}

  /// Discards the deletions at the compacted revision, which a compaction keeps, by compacting the
  /// next revision. If there is no next revision yet, it creates one without changes.
  ///
  /// @param revision the command has no effect unless this is still the compacted revision
  record CompactDelete(long revision) implements Keyless {}

  record Grant(Request.LeaseGrant request) implements Keyless {}

  record BecomeLessor(Lessorship next) implements Keyless {}

  record KeepLeaseTime(LeaseTime request) implements Keyless {}

  record ChangeAlarm(Request.ChangeAlarm request) implements Keyless {}

  /// Has no request: the session acts on the numbers in the command.
  record OfSession() implements Keyless {}

  /// Names the initial nodes of the cluster. Takes effect once.
  record CreateDirectory(List<NodeEntry> nodes) implements Keyless {}

  record Publish(Publication publication) implements Keyless {}

  /// Raises the feature level, if every node supports that level.
  record RaiseLevel(long level) implements Keyless {}

  record CreateGroup(GroupEntry group, GroupSetup setup) implements Keyless {
    public static final Codec<CreateGroup> CODEC =
        Codec.of(
            (request, out) -> {
              GroupEntry.CODEC.write(request.group, out);
              GroupSetup.CODEC.write(request.setup, out);
            },
            in -> new CreateGroup(GroupEntry.CODEC.read(in), GroupSetup.CODEC.read(in)));
  }

  record SetUpGroup(String name, GroupSetup setup) implements Keyless {
    public static final Codec<SetUpGroup> CODEC =
        Codec.of(
            (request, out) -> {
              out.string(request.name);
              GroupSetup.CODEC.write(request.setup, out);
            },
            in -> new SetUpGroup(in.string(), GroupSetup.CODEC.read(in)));
  }

  record DeleteGroup(GroupDeletion deletion) implements Keyless {}

  record RestoreGroup(RestoreStep step) implements Keyless {
    public Command command() {
      return Command.of(Command.Type.RESTORE_GROUP, RestoreStep.CODEC.encode(step));
    }
  }

  record FinishTransaction(Finish finish) implements Keyless {}

  record ForgetTransactions(List<TransactionId> ids) implements Keyless {}

  record CloseTransactions() implements Keyless {}

  record Announce(Notice notice) implements Keyless {}

  record ChangePlan(PlanChange change) implements Keyless {}

  record ChangePolicy(PolicyChange change) implements Keyless {}

  record RaiseMinVersion(MinPolicyVersion minVersion) implements Keyless {}

  record IssueToken(Token.Issue issue) implements Keyless {}

  record ExtendToken(Token token) implements Keyless {}

  /// This version cannot decode the command, so it fails.
  record Malformed() implements Keyless {}

  /// The action of an encoded command.
  static Action of(Bytes command) {
    try {
      return Command.decode(command).action();
    } catch (MalformedException e) {
      return new Malformed();
    }
  }

  /// Decodes the request of a command.
  static Action of(Command.Type type, Bytes request) {
    try {
      // Puts are the hot path, and the switch is too long to be inlined.
      return type == Command.Type.PUT
          ? new Write(Request.Put.read(request))
          : type.actionClass().cast(decode(type, request));
    } catch (MalformedException e) {
      return new Malformed();
    }
  }

  private static Action decode(Command.Type type, Bytes bytes) throws MalformedException {
    return switch (type) {
      case PUT -> new Write(Request.Put.read(bytes));
      case DELETE_RANGE -> new Write(Request.DeleteRange.read(bytes));
      case TXN -> new Write(Request.Txn.read(bytes));
      case COMPACT -> new Compact(Request.Compact.read(bytes));
      case COMPACT_DELETE -> new CompactDelete(new WireReader(bytes).count());
      case LEASE_GRANT -> new Grant(Request.LeaseGrant.read(bytes));
      case LEASE_REVOKE -> new Revoke(Request.LeaseRevoke.read(bytes));
      case BECOME_LESSOR -> new BecomeLessor(Lessorship.CODEC.decode(bytes));
      case ALARM -> new ChangeAlarm(Request.ChangeAlarm.read(bytes));
      case LEASE_EXPIRE -> LeaseExpiry.CODEC.decode(bytes);
      case LEASE_TIME -> new KeepLeaseTime(LeaseTime.CODEC.decode(bytes));
      case OPEN_SESSION -> new OpenSession(new WireReader(bytes).u64());
      case SETTLE, ACKNOWLEDGE -> new OfSession();
      case DIRECTORY -> new CreateDirectory(NodeEntry.LIST_CODEC.decode(bytes));
      case PUBLISH -> new Publish(Publication.CODEC.decode(bytes));
      case RAISE_LEVEL -> new RaiseLevel(new WireReader(bytes).count());
      case CREATE_GROUP -> CreateGroup.CODEC.decode(bytes);
      case SET_UP_GROUP -> SetUpGroup.CODEC.decode(bytes);
      case DELETE_GROUP -> new DeleteGroup(GroupDeletion.CODEC.decode(bytes));
      case RESTORE_GROUP -> new RestoreGroup(RestoreStep.CODEC.decode(bytes));
      case LOAD_PART -> new Load(LoadPart.CODEC.decode(bytes));
      case TXN_PREPARE -> Prepare.CODEC.decode(bytes);
      case TXN_DECIDE -> Decide.CODEC.decode(bytes);
      case TXN_FINISH -> new FinishTransaction(Finish.CODEC.decode(bytes));
      case TXN_FORGET -> new ForgetTransactions(TransactionCommands.FORGET_CODEC.decode(bytes));
      case TXN_CLOSE -> new CloseTransactions();
      case TXN_RESERVE -> Reserve.CODEC.decode(bytes);
      case NOTICE -> new Announce(Notice.CODEC.decode(bytes));
      case CHANGE_PLAN -> new ChangePlan(PlanChange.CODEC.decode(bytes));
      case CHANGE_POLICY -> new ChangePolicy(PolicyChange.CODEC.decode(bytes));
      case RAISE_MIN_VERSION -> new RaiseMinVersion(MinPolicyVersion.CODEC.decode(bytes));
      case ISSUE_TOKEN -> new IssueToken(Token.Issue.CODEC.decode(bytes));
      case EXTEND_TOKEN -> new ExtendToken(Token.CODEC.decode(bytes));
      case TREE_OPEN -> TreeCommand.Open.read(new WireReader(bytes));
      case TREE_RECONNECT -> TreeCommand.Reconnect.read(new WireReader(bytes));
      case TREE_WRITES -> TreeCommand.Writes.read(new WireReader(bytes));
      case TREE_CLOSE -> TreeCommand.Close.read(new WireReader(bytes));
      case TREE_SWEEP -> TreeCommand.Sweep.read(new WireReader(bytes));
    };
  }

  private static void addLeases(Request.Op op, Set<Long> leases) {
    switch (op) {
      case Request.Put put -> leases.add(put.lease());
      case Request.Txn txn -> {
        txn.success().forEach(each -> addLeases(each, leases));
        txn.failure().forEach(each -> addLeases(each, leases));
      }
      case Request.DeleteRange _, Request.Range _, Request.Nothing _ -> {}
    }
  }
}
