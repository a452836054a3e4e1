package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.server.restore.Progress;
import io.quorate.store.zookeeper.Znode;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot of ZooKeeper: the sessions, the ACLs by number, the znodes, and a checksum.
final class SnapshotLoader {
  static final String LETTERS = "ZKSN";

  private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

  /// The number of its ACL, and its stored `Stat`.
  private static final int ZNODE_BYTES = 68;

  private static final long OPEN_ACL = -1;

  /// The owner of a znode with a TTL has these 24 bits above the TTL.
  private static final long TTL_MARK = 0xff0000;

  private final MappedFile file;
  private final Map<Long, Acl> acls = new HashMap<>();
  private long position = MappedFile.HEADER_BYTES;

  private SnapshotLoader(MappedFile file) {
    this.file = file;
  }

  static ImportedTree load(Path path, Progress progress) throws IOException, MalformedException {
    try (var file = new MappedFile(path)) {
      file.requireHeader(LETTERS);
      return new SnapshotLoader(file).read(progress);
    }
  }

  private ImportedTree read(Progress progress) throws MalformedException {
    long sessions = nextInt();
    position += Math.max(0, sessions) * SESSION_BYTES;
    acls.put(OPEN_ACL, Acl.OPEN);
    for (int left = nextInt(); left > 0; left--) {
      acls.put(new WireReader(next(Long.BYTES)).u64(), nextAcl());
    }
    var tree = new ImportedTree();
    // The root has the empty path, and its usual path marks the end.
    for (var path = nextString(); !path.equals(ZnodePaths.ROOT); path = nextString()) {
      var data = nextBuffer();
      tree.put(
          path.isEmpty() ? ZnodePaths.ROOT : path,
          znode(new WireReader(next(ZNODE_BYTES)), data),
          data);
      progress.onProgress(Progress.Step.CHECKING, position, file.size());
    }
    if (file.longAt(position) != file.adler32(0, position)) {
      throw new MalformedException("its checksum does not match");
    }
    return tree;
  }

  private Znode znode(WireReader in, @Nullable Bytes data) throws MalformedException {
    var acl = acls.getOrDefault(in.u64(), ImportedTree.UNKNOWN_ACL);
    long czxid = in.u64();
    long mzxid = in.u64();
    long ctime = in.u64();
    var content = Znode.Content.of(mzxid, in.u64(), in.u32(), data);
    int made = in.u32();
    int aversion = in.u32();
    var lifetime = lifetimeOf(in.u64());
    return new Znode(
        lifetime, czxid, ctime, content, new Znode.Children(in.u64(), made, 0), acl, aversion);
  }

  private static Znode.Lifetime lifetimeOf(long owner) {
    if (owner == 0) {
      return Znode.Lifetime.PERSISTENT;
    } else if (owner == Long.MIN_VALUE) {
      return Znode.Lifetime.CONTAINER;
    }
    return owner >>> 40 == TTL_MARK
        ? new Znode.Lifetime(Znode.Kind.WITH_TTL, owner & Znode.Lifetime.MAX_TTL_MILLIS)
        : new Znode.Lifetime(Znode.Kind.EPHEMERAL, owner);
  }

  private Acl nextAcl() throws MalformedException {
    var entries = new ArrayList<Acl.Entry>();
    for (int left = nextInt(); left > 0; left--) {
      entries.add(new Acl.Entry(nextInt(), new Identity(nextString(), nextString())));
    }
    return new Acl(entries);
  }

  private int nextInt() throws MalformedException {
    position += Integer.BYTES;
    return file.intAt(position - Integer.BYTES);
  }

  private Bytes next(int length) throws MalformedException {
    var bytes = file.bytes(position, length);
    position += length;
    return bytes;
  }

  private @Nullable Bytes nextBuffer() throws MalformedException {
    int length = nextInt();
    return length == -1 ? null : next(length);
  }

  private Bytes nextString() throws MalformedException {
    return Objects.requireNonNullElse(nextBuffer(), Bytes.EMPTY);
  }
}
