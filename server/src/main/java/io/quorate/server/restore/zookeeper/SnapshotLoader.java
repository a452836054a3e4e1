package io.quorate.server.restore.zookeeper;

import static io.quorate.server.restore.zookeeper.SnapshotLayout.SEAL_BYTES;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.server.restore.Progress;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Objects;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot of ZooKeeper ([SnapshotLayout]), which may be compressed.
final class SnapshotLoader {
  private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

  /// The size of an optional trailer: since ZooKeeper 3.6, a zxid with its digest may follow the
  /// seal (the checksum after the znodes). This trailer has a seal of its own.
  private static final int DIGEST_BYTES = 2 * Long.BYTES + Integer.BYTES + SEAL_BYTES;

  /// The size of a further optional trailer: since ZooKeeper 3.9, the last zxid may follow the seal
  /// too, again with a seal of its own.
  private static final int LAST_ZXID_BYTES = Long.BYTES + SEAL_BYTES;

  private static final int ZNODES_PER_PROGRESS = 1024;

  private final FileChannel file;
  private final InputStream unpacked;
  private final Adler32 checksum = new Adler32();
  private final DataInputStream in;

  private SnapshotLoader(FileChannel file) throws IOException {
    this.file = file;
    this.unpacked = Compression.unpack(Channels.newInputStream(file));
    this.in = new DataInputStream(new CheckedInputStream(unpacked, checksum));
  }

  static boolean isSnapshot(Path path) {
    try (var file = FileChannel.open(path)) {
      return FileHeader.SNAPSHOT.begins(new SnapshotLoader(file).next(FileHeader.BYTES));
    } catch (IOException e) {
      return false;
    }
  }

  static MemoryTree load(Path path, Progress progress) throws IOException, MalformedException {
    try (var file = FileChannel.open(path)) {
      return new SnapshotLoader(file).read(progress);
    } catch (EOFException e) {
      throw new MalformedException("it is incomplete");
    } catch (ZipException e) {
      throw new MalformedException("its compressed data are damaged");
    }
  }

  private MemoryTree read(Progress progress) throws IOException, MalformedException {
    FileHeader.SNAPSHOT.require(next(FileHeader.BYTES));
    in.skipNBytes((long) in.readInt() * SESSION_BYTES);
    var acls = new HashMap<Long, Acl>();
    acls.put(SnapshotLayout.OPEN_ACL, Acl.OPEN);
    for (int left = in.readInt(); left > 0; left--) {
      acls.put(in.readLong(), nextAcl());
    }
    var tree = new MemoryTree();
    for (var path = nextString(); !path.equals(ZnodePaths.ROOT); path = nextString()) {
      var data = nextBuffer();
      var acl = acls.getOrDefault(in.readLong(), MemoryTree.UNKNOWN_ACL);
      var stat = new WireReader(next(SnapshotLayout.STAT_BYTES));
      tree.put(
          path.isEmpty() ? ZnodePaths.ROOT : path, SnapshotLayout.readStat(stat, acl, data), data);
      if (tree.size() % ZNODES_PER_PROGRESS == 0) {
        progress.onProgress(Progress.Step.CHECKING, file.position(), file.size());
      }
    }
    if (checksum.getValue() != in.readLong()) {
      throw new MalformedException("its checksum does not match");
    }
    nextString();
    tree.reach(zxidAtTheEnd());
    return tree;
  }

  /// Reads the zxid that ZooKeeper had reached when it finished the snapshot. Returns 0 if the file
  /// lacks that zxid, or if it is damaged.
  private long zxidAtTheEnd() throws IOException {
    var rest = ByteBuffer.wrap(unpacked.readNBytes(DIGEST_BYTES + LAST_ZXID_BYTES));
    int seal = rest.limit() - SEAL_BYTES;
    if (seal < Long.BYTES) {
      return 0;
    }
    checksum.update(rest.array(), 0, seal);
    int zxid = rest.limit() == DIGEST_BYTES ? 0 : seal - Long.BYTES;
    return rest.getLong(seal) == checksum.getValue() ? rest.getLong(zxid) : 0;
  }

  private Acl nextAcl() throws IOException {
    var entries = new ArrayList<Acl.Entry>();
    for (int left = in.readInt(); left > 0; left--) {
      entries.add(new Acl.Entry(in.readInt(), new Identity(nextString(), nextString())));
    }
    return new Acl(entries);
  }

  /// Reads the next bytes. It allocates memory only for bytes that exist, so a damaged length does
  /// no harm.
  private Bytes next(int length) throws IOException {
    var bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new EOFException();
    }
    return Bytes.of(bytes);
  }

  private @Nullable Bytes nextBuffer() throws IOException {
    int length = in.readInt();
    return length == -1 ? null : next(length);
  }

  private Bytes nextString() throws IOException {
    return Objects.requireNonNullElse(nextBuffer(), Bytes.EMPTY);
  }
}
