package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.store.zookeeper.Znode;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import java.util.function.UnaryOperator;

/// Applies ZooKeeper's transactions to the tree of a snapshot.
///
/// A snapshot is *fuzzy*: it has some of the transactions after its zxid. So each transaction
/// overwrites its fields, and skips missing znodes.
final class TxnLogReplay {
  private static final int OPEN_SESSION = -10;

  /// The placeholder for the parent's number of created children, if a transaction does not state
  /// that number.
  private static final int NOT_STATED = -1;

  private static final int DIGEST_BYTES = Integer.BYTES + Long.BYTES;

  private final MemoryTree tree;
  private long zxid;
  private long lastLogged;
  private long session;
  private long time;
  private boolean hasMissedZnodes;

  /// Prepares to apply transactions to the tree of a snapshot.
  ///
  /// @param zxid the zxid of the snapshot
  TxnLogReplay(MemoryTree tree, long zxid) {
    this.tree = tree;
    this.zxid = zxid;
  }

  /// Returns the zxid of the last transaction that was applied, or the zxid of the snapshot if none
  /// was applied.
  long zxid() {
    return zxid;
  }

  /// The highest zxid in the logs, also of skipped transactions.
  long lastLogged() {
    return lastLogged;
  }

  /// Whether a transaction has needed a znode that was missing. That is legitimate only if the
  /// replay began with a fuzzy snapshot.
  boolean hasMissedZnodes() {
    return hasMissedZnodes;
  }

  /// Applies a transaction, unless its zxid is at or below the current one.
  void apply(Bytes transaction) throws MalformedException {
    var in = new WireReader(transaction);
    session = in.u64();
    in.u32(); // This skips the client's number for the request.
    long next = in.u64();
    lastLogged = Math.max(lastLogged, next);
    if (next <= zxid) {
      return;
    }
    // The upper half of a zxid is the epoch. The lower half counts from 1 in each epoch.
    boolean beginsEpoch =
        next >> Integer.SIZE > zxid >> Integer.SIZE && Integer.toUnsignedLong((int) next) <= 1;
    if (next != zxid + 1 && !beginsEpoch) {
      throw new MalformedException(
          "the transactions between 0x%s and 0x%s are missing"
              .formatted(Long.toHexString(zxid), Long.toHexString(next)));
    }
    zxid = next;
    time = in.u64();

    apply(in.u32(), in, false);
  }

  private void apply(int opCode, WireReader in, boolean isPart) throws MalformedException {
    switch (opCode) {
      case OpCode.CREATE, OpCode.CREATE_WITH_STAT, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
          create(opCode, in);
      case OpCode.DELETE, OpCode.DELETE_CONTAINER -> delete(Jute.string(in));
      case OpCode.SET_DATA -> {
        var path = Jute.string(in);
        var data = Jute.buffer(in);
        hasMissedZnodes |= !tree.setData(path, Znode.Content.of(zxid, time, in.u32(), data), data);
      }
      case OpCode.SET_ACL -> {
        var path = Jute.string(in);
        var acl = Acl.CODEC.read(in);
        int version = in.u32();
        hasMissedZnodes |= !tree.change(path, znode -> znode.with(acl, version));
      }
      case OpCode.CLOSE_SESSION -> {
        // If the transaction does not list the session's ephemerals, they are dropped after the
        // replay.
        var rest = in.raw(in.remaining());
        if (namesEphemerals(rest)) {
          Jute.list(new WireReader(rest), Jute::string).forEach(this::delete);
        }
      }
      case OpCode.MULTI -> {
        if (isPart) {
          throw new MalformedException("a multi contains another one");
        }
        applyMulti(in);
      }
      case OPEN_SESSION, OpCode.CHECK, OpCode.RECONFIG, OpCode.ERROR -> {}
      default -> throw new MalformedException("a transaction has the unknown type " + opCode);
    }
  }

  /// Whether the transaction that closes a session lists its ephemerals. It has no such list before
  /// version 3.6, or with `closeSessionTxn.enabled=false`, and the digest of the transaction may
  /// follow instead. The first number tells the two apart: a digest begins with its version, which
  /// is at least 2, while a list of a digest's length can only have the count 1.
  private static boolean namesEphemerals(Bytes body) throws MalformedException {
    return !body.isEmpty() && (body.length() != DIGEST_BYTES || new WireReader(body).u32() == 1);
  }

  private void applyMulti(WireReader in) throws MalformedException {
    record Part(int opCode, Bytes body) {}
    var parts = Jute.list(in, each -> new Part(each.u32(), Jute.string(each)));
    if (parts.stream().noneMatch(part -> part.opCode == OpCode.ERROR)) {
      for (var part : parts) {
        apply(part.opCode, new WireReader(part.body), true);
      }
    }
  }

  private void create(int opCode, WireReader in) throws MalformedException {
    var path = Jute.string(in);
    var data = Jute.buffer(in);
    var acl = Acl.CODEC.read(in);
    boolean isEphemeral =
        (opCode == OpCode.CREATE || opCode == OpCode.CREATE_WITH_STAT) && Jute.flag(in);
    // ZooKeeper 3.4 also reads the logs of 3.3, whose transactions end before the field with the
    // parent's number of created children.
    int made = in.remaining() == 0 ? NOT_STATED : in.u32();
    var lifetime =
        switch (opCode) {
          case OpCode.CREATE_CONTAINER -> Znode.Lifetime.CONTAINER;
          case OpCode.CREATE_TTL -> new Znode.Lifetime(Znode.Kind.WITH_TTL, in.u64());
          default ->
              isEphemeral
                  ? new Znode.Lifetime(Znode.Kind.EPHEMERAL, session)
                  : Znode.Lifetime.PERSISTENT;
        };
    UnaryOperator<Znode> counted =
        parent ->
            parent.with(
                new Znode.Children(
                    zxid, made == NOT_STATED ? parent.children().made() + 1 : made, 0));
    if (tree.change(ZnodePaths.parent(path), counted)) {
      tree.put(path, Znode.created(lifetime, zxid, time, data, acl), data);
    } else {
      hasMissedZnodes = true;
    }
  }

  /// Deletes a znode. The parent is updated even if the znode is missing, because a fuzzy snapshot
  /// may have the parent from before the delete.
  private void delete(Bytes path) {
    tree.remove(path);
    tree.change(
        ZnodePaths.parent(path),
        parent -> parent.with(new Znode.Children(zxid, parent.children().made(), 0)));
  }
}
