package io.quorate.store.zookeeper;

import static io.quorate.store.zookeeper.TreeException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.EventType;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import io.quorate.store.zookeeper.wire.Replies;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Applies the writes of one connection, each at a revision of its own. The checks run in the same
/// order as in ZooKeeper, because clients see only the first error.
final class ZnodeWrites {
  /// The conditions under which the writes are applied: whether the group has space, and which ACL
  /// schemes are valid.
  ///
  /// @param knowsSasl whether an ACL may have the schemes `sasl` and `x509`
  record Rules(boolean hasSpace, boolean knowsSasl) {}

  private final KvWrites writes;
  private final TreeCommand.Writes command;
  private final Access access;
  private final Rules rules;
  private final Consumer<TreeChange> observer;

  /// The buffer for the body of the reply to the request that is being applied.
  private final WireWriter body = new WireWriter(128);

  ZnodeWrites(
      KvWrites writes, TreeCommand.Writes command, Rules rules, Consumer<TreeChange> observer) {
    this.writes = writes;
    this.command = command;
    this.access = new Access(command.identities());
    this.rules = rules;
    this.observer = observer;
  }

  /// Reports the keys that a request will read. The key of a new sequential znode cannot be
  /// reported, because its name is not known yet.
  static void declareReads(Operation request, Action.Reads reads) {
    switch (request) {
      case Operation.SingleRead read when ZnodePaths.isValid(read.path()) -> {
        reads.valueOf(TreeKeys.stat(read.path()));
        if (read instanceof Operation.GetData) {
          reads.valueOf(read.path());
        }
      }
      case Operation.Multi(var parts) -> parts.forEach(part -> declareReads(part, reads));
      case Operation.SingleWrite single -> {
        var path = single.path();
        if (single instanceof Operation.Create || single instanceof Operation.Delete) {
          reads.valueOf(TreeKeys.stat(ZnodePaths.parent(path)));
        }
        if (ZnodePaths.isValid(path)
            && !(single instanceof Operation.Create create && create.isSequential())) {
          reads.valueOf(TreeKeys.stat(path));
          reads.versionOf(path);
        }
      }
      default -> {}
    }
  }

  /// Applies the requests of the command in order, and returns the frames of their replies.
  Bytes applyAll() {
    var replies = new WireWriter(96 * command.packets().size());
    long readBytes = 0;
    for (var packet : command.packets()) {
      if (packet.operation() instanceof Operation.SingleRead read) {
        readBytes += dataBytes(read);
        if (readBytes > TreeCommand.Writes.READ_BYTES) {
          break;
        }
        replies.raw(reply(packet));
        continue;
      }
      body.clear();
      var error = apply((Operation.Write) packet.operation());
      int frame = Replies.begin(packet.xid(), writes.revision(), error, replies);
      replies.raw(body.array(), 0, error == ErrorCode.OK ? body.length() : 0);
      Frames.end(replies, frame);
    }
    return Bytes.of(replies.array(), 0, replies.length());
  }

  private long dataBytes(Operation.SingleRead read) {
    var version =
        read instanceof Operation.GetData && ZnodePaths.isValid(read.path())
            ? writes.keys().live(read.path(), Keys.NEWEST)
            : null;
    return version == null ? 0 : version.size();
  }

  private Bytes reply(Packet read) {
    long revision = writes.revision();
    return new TreeRead(
            command.session(), access, revision, List.of(read), new TreeMap<>(), 1, Long.MAX_VALUE)
        .answer(writes.keys(), revision)
        .frames();
  }

  private ErrorCode apply(Operation.Write write) {
    var draft = new Draft(writes);
    try {
      switch (write) {
        case Operation.Multi(var parts) -> applyMulti(parts, draft);
        case Operation.SingleWrite single -> {
          add(single, draft);
          draft.commit(observer);
        }
      }
      return ErrorCode.OK;
    } catch (TreeException e) {
      return e.error();
    }
  }

  /// Applies the parts of a multi atomically. A failed multi is answered as a successful request
  /// whose parts carry errors.
  private void applyMulti(List<Operation.SingleWrite> parts, Draft draft) {
    int done = 0;
    try {
      for (var part : parts) {
        Replies.beginPart(opCodeOfResult(part), body);
        add(part, draft);
        done++;
      }
      draft.commit(observer);
    } catch (TreeException e) {
      body.clear();
      for (int i = 0; i < parts.size(); i++) {
        var ofOthers = i < done ? ErrorCode.OK : ErrorCode.NOT_TRIED;
        Replies.failedPart(i == done ? e.error() : ofOthers, body);
      }
    }
    Replies.endParts(body);
  }

  private static int opCodeOfResult(Operation.SingleWrite part) {
    return switch (part) {
      case Operation.Create create ->
          create.opCode() == OpCode.CREATE ? OpCode.CREATE : OpCode.CREATE_WITH_STAT;
      case Operation.Delete _ -> OpCode.DELETE;
      case Operation.SetData _ -> OpCode.SET_DATA;
      case Operation.SetAcl _ -> OpCode.SET_ACL;
      case Operation.Check _ -> OpCode.CHECK;
    };
  }

  private void add(Operation.SingleWrite write, Draft draft) throws TreeException {
    switch (write) {
      case Operation.Create create -> create(create, draft);
      case Operation.Delete delete -> delete(delete, draft);
      case Operation.SetData set -> setData(set, draft);
      case Operation.SetAcl set -> setAcl(set, draft);
      case Operation.Check(var path, int version) -> {
        requireValid(path);
        var znode = draft.get(path);
        access.require(znode, Acl.READ);
        requireVersion(version, znode.content().version());
      }
    }
    check(rules.hasSpace || !write.needsSpace(), ErrorCode.QUOTA_EXCEEDED);
  }

  private void create(Operation.Create create, Draft draft) throws TreeException {
    var lifetime = lifetime(create);
    check(ZnodePaths.namesParent(create.path()), ErrorCode.BAD_ARGUMENTS);
    var acl = access.complete(create.acl(), rules.knowsSasl);
    var parent = draft.get(ZnodePaths.parent(create.path()));
    access.require(parent, Acl.CREATE);
    var path = create.isSequential() ? numbered(create.path(), parent) : create.path();
    requireValid(path);
    check(draft.find(path) == null, ErrorCode.NODE_EXISTS);
    check(parent.owner() == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
    if (create.isEphemeral()) {
      var session = requireNonNull(draft.session(command.session())).counting(path, 1);
      check(session.isWithinLimits(), ErrorCode.QUOTA_EXCEEDED);
      draft.putSession(command.session(), session);
    }
    var znode = Znode.created(lifetime, draft.zxid(), command.timeMillis(), create.data(), acl);
    draft.create(path, znode, create.data(), parent);
    Jute.write(path, body);
    if (create.opCode() != OpCode.CREATE) {
      znode.writeStat(body);
    }
  }

  private Znode.Lifetime lifetime(Operation.Create create) throws TreeException {
    int mode = create.mode();
    check(
        mode >= Operation.Create.PERSISTENT && mode <= Operation.Create.SEQUENTIAL_WITH_TTL,
        ErrorCode.BAD_ARGUMENTS);
    if (mode >= Operation.Create.WITH_TTL || create.opCode() == OpCode.CREATE_TTL) {
      long ttl = create.ttlMillis();
      check(
          mode >= Operation.Create.WITH_TTL && ttl > 0 && ttl <= Znode.Lifetime.MAX_TTL_MILLIS,
          ErrorCode.BAD_ARGUMENTS);
      return new Znode.Lifetime(Znode.Kind.WITH_TTL, ttl);
    } else if (create.isEphemeral()) {
      return new Znode.Lifetime(Znode.Kind.EPHEMERAL, command.session());
    }
    return create.opCode() == OpCode.CREATE_CONTAINER
        ? Znode.Lifetime.CONTAINER
        : Znode.Lifetime.PERSISTENT;
  }

  private static Bytes numbered(Bytes path, Znode parent) {
    return path.concat(Bytes.utf8(String.format(Locale.ROOT, "%010d", parent.children().made())));
  }

  private void delete(Operation.Delete delete, Draft draft) throws TreeException {
    var path = delete.path();
    check(
        ZnodePaths.namesParent(path) && !BuiltIn.ZNODES.containsKey(path), ErrorCode.BAD_ARGUMENTS);
    var parent = draft.get(ZnodePaths.parent(path));
    access.require(parent, Acl.DELETE);
    var znode = draft.get(path);
    requireVersion(delete.version(), znode.content().version());
    check(znode.children().count() <= 0, ErrorCode.NOT_EMPTY);
    draft.delete(path, znode, parent);
  }

  private void setData(Operation.SetData set, Draft draft) throws TreeException {
    requireValid(set.path());
    var before = draft.get(set.path());
    access.require(before, Acl.WRITE);
    int version = nextVersion(set.version(), before.content().version());
    var after =
        before.with(Znode.Content.of(draft.zxid(), command.timeMillis(), version, set.data()));
    draft.putZnode(set.path(), after, set.data());
    draft.report(EventType.DATA_CHANGED, set.path(), after);
    after.writeStat(body);
  }

  private void setAcl(Operation.SetAcl set, Draft draft) throws TreeException {
    requireValid(set.path());
    var acl = access.complete(set.acl(), rules.knowsSasl);
    var before = draft.get(set.path());
    access.require(before, Acl.ADMIN);
    var after = before.with(acl, nextVersion(set.version(), before.aversion()));
    draft.reportIfRestricted(set.path(), before);
    draft.putStat(set.path(), after);
    after.writeStat(body);
  }

  private static void requireValid(Bytes path) throws TreeException {
    check(ZnodePaths.isValid(path), ErrorCode.BAD_ARGUMENTS);
  }

  private static void requireVersion(int expected, int present) throws TreeException {
    check(expected == Operation.ANY_VERSION || expected == present, ErrorCode.BAD_VERSION);
  }

  /// Checks the version that a request expects, and returns the znode's next version. The sequence
  /// skips -1, because that value matches any version.
  private static int nextVersion(int expected, int present) throws TreeException {
    requireVersion(expected, present);
    return present + 1 == Operation.ANY_VERSION ? 0 : present + 1;
  }
}
