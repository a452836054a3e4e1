package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Jute;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;

/// Writes a snapshot of ZooKeeper ([SnapshotLayout]) without sessions.
///
/// No digest follows the seal (the checksum after the znodes), so ZooKeeper reads the file whatever
/// its settings are. A ZooKeeper that does not expect a digest would treat one as damage.
final class SnapshotWriter {
  private static final int BUFFER_BYTES = 1 << 16;

  private SnapshotWriter() {}

  static void write(MemoryTree tree, OutputStream target) throws IOException {
    var acls = new LinkedHashMap<Acl, Long>();
    tree.znodes().values().stream()
        .map(each -> each.znode().acl())
        .filter(acl -> !acl.equals(Acl.OPEN))
        .forEachOrdered(acl -> acls.putIfAbsent(acl, acls.size() + 1L));
    var file = new CheckedOutputStream(target, new Adler32());
    var out = new WireWriter(BUFFER_BYTES);
    out.raw(FileHeader.SNAPSHOT.bytes());
    out.u32(0);
    out.u32(acls.size());
    acls.forEach((acl, number) -> {
      out.u64(number);
      Acl.CODEC.write(acl, out);
    });
    for (var each : tree.znodes().entrySet()) {
      var znode = each.getValue().znode();
      Jute.write(each.getKey().equals(ZnodePaths.ROOT) ? Bytes.EMPTY : each.getKey(), out);
      Jute.write(znode.content().length() < 0 ? null : each.getValue().data(), out);
      out.u64(acls.getOrDefault(znode.acl(), SnapshotLayout.OPEN_ACL));
      SnapshotLayout.writeStat(znode, out);
      if (out.length() >= BUFFER_BYTES) {
        drain(out, file);
      }
    }
    Jute.write(ZnodePaths.ROOT, out);
    drain(out, file);
    out.u64(file.getChecksum().getValue());
    Jute.write(ZnodePaths.ROOT, out);
    drain(out, file);
  }

  private static void drain(WireWriter buffer, OutputStream file) throws IOException {
    file.write(buffer.array(), 0, buffer.length());
    buffer.clear();
  }
}
