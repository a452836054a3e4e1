package io.quorate.store.etcd.command;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.auth.Authority;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A command in a batch: its type, its place in a session, its authority, and the request as the
/// client encoded it.
///
/// @param session the client's session; 0 for none
/// @param sequence the command's number in the session, from 1
/// @param acknowledged the client needs no answers up to this number
/// @param authority who has sent the command, and which version of the policy has allowed it
public record Command(
    Type type, long session, long sequence, long acknowledged, Authority authority, Bytes request) {

  /// Who can cause a command of a type.
  private enum Sender {
    /// A client's call, or a node by itself.
    CLIENT,
    /// Only a node by itself.
    NODE
  }

  /// The kind of a command. Numbers must never change.
  public enum Type {
    PUT(1, "Put", Sender.CLIENT, Action.Write.class),
    DELETE_RANGE(2, "DeleteRange", Sender.CLIENT, Action.Write.class),
    TXN(3, "Txn", Sender.CLIENT, Action.Write.class),
    COMPACT(4, "Compaction", Sender.CLIENT, Action.Compact.class),
    LEASE_GRANT(5, "LeaseGrant", Sender.CLIENT, Action.Grant.class),
    LEASE_REVOKE(6, "LeaseRevoke", Sender.CLIENT, Action.Revoke.class),
    BECOME_LESSOR(7, "BecomeLessor", Sender.NODE, Action.BecomeLessor.class),
    ALARM(8, "Alarm", Sender.CLIENT, Action.ChangeAlarm.class),
    LEASE_EXPIRE(9, "LeaseExpire", Sender.NODE, LeaseExpiry.class),
    OPEN_SESSION(10, "OpenSession", Sender.CLIENT, Action.OpenSession.class),
    /// Ensures that the command with this number in the session has taken effect or never does.
    SETTLE(11, "Settle", Sender.CLIENT, Action.OfSession.class),
    /// Only acknowledges answers of the session.
    ACKNOWLEDGE(12, "Acknowledge", Sender.CLIENT, Action.OfSession.class),
    LEASE_TIME(13, "LeaseCheckpoint", Sender.NODE, Action.KeepLeaseTime.class),
    DIRECTORY(16, "ClusterMemberAttrSet", Sender.NODE, Action.CreateDirectory.class),
    PUBLISH(17, "Publish", Sender.NODE, Action.Publish.class),
    RAISE_LEVEL(18, "ClusterVersionSet", Sender.NODE, Action.RaiseLevel.class),
    CREATE_GROUP(19, "CreateGroup", Sender.CLIENT, Action.CreateGroup.class),
    DELETE_GROUP(20, "DeleteGroup", Sender.CLIENT, Action.DeleteGroup.class),
    /// The package `commit` describes these commands, which belong to transactions across groups.
    TXN_PREPARE(21, "TxnPrepare", Sender.CLIENT, TransactionCommands.Prepare.class),
    TXN_DECIDE(22, "TxnDecide", Sender.CLIENT, TransactionCommands.Decide.class),
    TXN_FINISH(23, "TxnFinish", Sender.NODE, Action.FinishTransaction.class),
    TXN_FORGET(24, "TxnForget", Sender.NODE, Action.ForgetTransactions.class),
    TXN_CLOSE(25, "TxnClose", Sender.CLIENT, Action.CloseTransactions.class),
    TXN_RESERVE(26, "TxnReserve", Sender.CLIENT, TransactionCommands.Reserve.class),
    NOTICE(27, "Notice", Sender.NODE, Action.Announce.class),
    CHANGE_PLAN(28, "ChangePlan", Sender.CLIENT, Action.ChangePlan.class),
    SET_UP_GROUP(29, "SetUpGroup", Sender.CLIENT, Action.SetUpGroup.class),
    RESTORE_GROUP(30, "RestoreGroup", Sender.CLIENT, Action.RestoreGroup.class),
    /// Needs no authority, because no client sees its effect before a [#RESTORE_GROUP].
    LOAD_PART(31, "LoadPart", Sender.NODE, Action.Load.class),
    /// The package `auth` describes these commands, which concern users and roles.
    CHANGE_POLICY(32, "ChangePolicy", Sender.CLIENT, Action.ChangePolicy.class),
    RAISE_MIN_VERSION(33, "RaiseFloor", Sender.NODE, Action.RaiseMinVersion.class),
    ISSUE_TOKEN(34, "Authenticate", Sender.NODE, Action.IssueToken.class),
    EXTEND_TOKEN(35, "ExtendToken", Sender.NODE, Action.ExtendToken.class),
    /// The package `tree` describes these commands, which serve the clients of ZooKeeper.
    TREE_OPEN(36, "TreeOpen", Sender.CLIENT, TreeCommand.Open.class),
    TREE_RECONNECT(37, "TreeReconnect", Sender.CLIENT, TreeCommand.Reconnect.class),
    TREE_WRITES(38, "TreeWrites", Sender.CLIENT, TreeCommand.Writes.class),
    TREE_CLOSE(39, "TreeClose", Sender.CLIENT, TreeCommand.Close.class),
    TREE_SWEEP(40, "TreeSweep", Sender.NODE, TreeCommand.Sweep.class),
    /// Needs the feature level [io.quorate.base.FeatureLevel#FULL_DISKS].
    COMPACT_DELETE(41, "CompactDelete", Sender.NODE, Action.CompactDelete.class);

    private static final @Nullable Type[] BY_NUMBER = new Type[1 << Byte.SIZE];

    static {
      for (var type : values()) {
        require(
            BY_NUMBER[type.number] == null, "two command types have the number %s", type.number);
        BY_NUMBER[type.number] = type;
      }
    }

    private final int number;
    private final String label;
    private final Sender sender;
    private final Class<? extends Action> actionClass;

    Type(int number, String label, Sender sender, Class<? extends Action> actionClass) {
      this.number = number;
      this.label = label;
      this.sender = sender;
      this.actionClass = actionClass;
    }

    /// Its name in metrics, which is the name in etcd if etcd has the command.
    public String label() {
      return label;
    }

    /// Whether a client's call can cause such a command. If so, its [Authority] is checked.
    public boolean mayComeFromClients() {
      return sender == Sender.CLIENT;
    }

    Class<? extends Action> actionClass() {
      return actionClass;
    }

    /// Whether its action is of a kind. This needs no decoding.
    public boolean is(Class<? extends Action> kind) {
      return kind.isAssignableFrom(actionClass);
    }

    private static Type of(int number) throws MalformedException {
      var type = BY_NUMBER[number];
      if (type == null) {
        throw new MalformedException("unknown command type " + number);
      }
      return type;
    }
  }

  /// A command of a cluster that never had users.
  public Command(Type type, long session, long sequence, long acknowledged, Bytes request) {
    this(type, session, sequence, acknowledged, Authority.ANONYMOUS, request);
  }

  /// A command without a session.
  public static Command of(Type type, Bytes request) {
    return new Command(type, 0, 0, 0, request);
  }

  /// A command that a node proposes by itself, although a client could cause one of its type.
  public static Command ofNode(Type type, Bytes request) {
    return of(type, request).by(Authority.NODE);
  }

  public Command by(Authority sender) {
    return new Command(type, session, sequence, acknowledged, sender, request);
  }

  /// A command whose request is one number.
  public static Command ofNumber(Type type, long number) {
    var request = new WireWriter();
    request.varint(number);
    return of(type, request.toBytes());
  }

  /// Decodes the request.
  public Action action() {
    return Action.of(type, request);
  }

  public Bytes encode() {
    var out = new WireWriter(1 + 4 * 10 + request.length());
    out.u8(type.number);
    out.varint(session);
    out.varint(sequence);
    out.varint(acknowledged);
    Authority.CODEC.write(authority, out);
    out.raw(request);
    return Bytes.of(out.array(), 0, out.length());
  }

  /// The length of its encoding in a cluster that never had users.
  public int lengthWithoutUser() {
    return 2 + lengthOf(session) + lengthOf(sequence) + lengthOf(acknowledged) + request.length();
  }

  private static int lengthOf(long varint) {
    return Math.max(1, Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(varint), 7));
  }

  /// Whether an encoded command belongs to a session.
  public static boolean isInSession(Bytes command) {
    return command.length() > 1 && command.at(1) != 0;
  }

  /// The type of an encoded command; empty if this version does not know it.
  public static Optional<Type> typeOf(Bytes command) {
    try {
      return Optional.of(Type.of(new WireReader(command).u8()));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  /// @throws MalformedException if this version does not know the encoding
  public static Command decode(Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes);
    return new Command(
        Type.of(in.u8()),
        in.varint(),
        in.varint(),
        in.varint(),
        Authority.CODEC.read(in),
        in.raw(in.remaining()));
  }
}
