package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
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
import io.quorate.store.zookeeper.wire.WatchKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers the requests of a [TreeRead], all from the same state of the tree.
final class ZnodeReads {
  /// The zxid of the events that `setWatches` fires.
  private static final long NO_ZXID = -1;

  private final TreeRead read;
  private final TreeView view;
  private final long revision;
  private final WireWriter out = new WireWriter(256);
  private final List<TreeRead.Watch> watches = new ArrayList<>();

  private final List<ChildList> scanned = new ArrayList<>();
  private final List<TreeRead.LargeReply> large = new ArrayList<>();
  private @Nullable ChildList outdated;

  /// The position in the output at which the frame of the current reply begins.
  private int frame;

  ZnodeReads(TreeRead read, Keys state, long revision) {
    this.read = read;
    this.view = new TreeView(state);
    this.revision = revision;
  }

  TreeRead.Result answer() {
    long zxid = read.lastZxid();
    int answered = 0;
    while (answered < read.packets().size() && out.length() < read.stepBytes()) {
      var packet = read.packets().get(answered);
      if (packet.operation() instanceof Operation.GetChildren get
          && isOutdated(get.path())
          && read.keys() != null) {
        // A read that declares its keys may run on the node loop, where scans are not allowed. So
        // if the cached list of children is outdated, the read stops here and reports that list,
        // instead of scanning the children.
        outdated = read.known().get(get.path());
        break;
      }
      answered++;
      if (packet.operation() instanceof Operation.SetWatches earlier) {
        restore(earlier);
        // The reply to `setWatches` repeats the zxid of the previous reply. If it carried a higher
        // one, the client would send that zxid in its next `setWatches`, and miss events.
        Replies.empty(packet.xid(), zxid, ErrorCode.OK, out);
      } else {
        zxid = revision;
        reply(packet);
      }
    }
    return new TreeRead.Result(
        revision,
        answered,
        zxid,
        Bytes.of(out.array(), 0, out.length()),
        watches,
        scanned,
        large,
        outdated);
  }

  private boolean isOutdated(Bytes parent) {
    var list = read.known().get(parent);
    try {
      return list != null && list.pzxid() != view.get(parent).children().pzxid();
    } catch (TreeException e) {
      return true;
    }
  }

  private void reply(Packet packet) {
    frame = Replies.begin(packet.xid(), revision, ErrorCode.OK, out);
    try {
      switch (packet.operation()) {
        case Operation.SingleRead single -> write(single);
        case Operation.MultiRead(var parts) -> writeParts(parts);
        case Operation.GetEphemerals(var prefix) ->
            Jute.write(ephemerals(prefix), Jute::write, out);
        default -> throw new IllegalArgumentException("not a read: " + packet.frame());
      }
      Frames.end(out, frame);
      noteSize(packet);
    } catch (TreeException e) {
      noteSize(packet);
      out.truncate(frame);
      Replies.empty(packet.xid(), revision, e.error(), out);
    }
  }

  private void noteSize(Packet packet) {
    int bytes = out.length() - frame - Integer.BYTES;
    if (bytes > TreeRead.USUAL_CLIENT_BYTES
        && packet.operation() instanceof Operation.SingleRead single) {
      large.add(
          new TreeRead.LargeReply(
              single.path().compact(), single instanceof Operation.GetChildren, bytes));
    }
  }

  private void writeParts(List<Operation.SingleRead> parts) throws TreeException {
    for (var part : parts) {
      int start = out.length();
      try {
        Replies.beginPart(
            part instanceof Operation.GetData ? OpCode.GET_DATA : OpCode.GET_CHILDREN, out);
        write(part);
      } catch (TreeException e) {
        requireRoom();
        out.truncate(start);
        Replies.failedPart(e.error(), out);
      }
      requireRoom();
    }
    Replies.endParts(out);
  }

  private void requireRoom() throws TreeException {
    TreeException.check(out.length() - frame <= read.maxReplyBytes(), ErrorCode.BAD_ARGUMENTS);
  }

  private void write(Operation.SingleRead single) throws TreeException {
    var path = single.path();
    var znode = view.find(path);
    if (znode == null) {
      if (single instanceof Operation.Exists) {
        TreeException.check(!ZnodePaths.hasZeroByte(path), ErrorCode.BAD_ARGUMENTS);
      }
      watchFor(single, ErrorCode.NO_NODE);
      throw new TreeException(ErrorCode.NO_NODE);
    }
    read.access()
        .require(znode, single instanceof Operation.GetAcl ? Acl.READ | Acl.ADMIN : Acl.READ);
    switch (single) {
      case Operation.Exists _ -> znode.writeStat(out);
      case Operation.GetData _ -> {
        Jute.write(znode.content().length() < 0 ? null : view.value(path), out);
        znode.writeStat(out);
      }
      case Operation.GetChildren get -> {
        writeChildren(path, znode.children().pzxid());
        if (get.withStat()) {
          znode.writeStat(out);
        }
      }
      case Operation.GetAcl _ -> {
        Acl.CODEC.write(read.access().visible(znode.acl()), out);
        znode.writeStat(out);
      }
      case Operation.CountDescendants _ ->
          out.u32((int) view.keys.count(TreeKeys.descendants(path), Keys.NEWEST));
    }
    watchFor(single, ErrorCode.OK);
  }

  private void writeChildren(Bytes path, long pzxid) throws TreeException {
    var list = read.known().get(path);
    if (list != null && list.pzxid() == pzxid) {
      out.raw(list.names());
      requireRoom();
    } else {
      int start = out.length();
      scanChildren(path);
      scanned.add(
          new ChildList(
              path, pzxid, Bytes.of(Arrays.copyOfRange(out.array(), start, out.length()))));
    }
  }

  private void scanChildren(Bytes path) throws TreeException {
    var children = TreeKeys.children(path);
    int start = out.length();
    int count = 0;
    out.u32(0);
    try (var walk = view.keys.walk(children, Keys.NEWEST)) {
      for (; walk.next(); count++) {
        Jute.write(walk.key().from(children.from().length()), out);
        requireRoom();
      }
    }
    out.u32At(start, count);
  }

  private List<Bytes> ephemerals(Bytes prefix) {
    var trimmed = prefix.toUtf8().trim();
    var start = trimmed.isEmpty() || trimmed.equals("/") ? ZnodePaths.ROOT : prefix;
    return view.keysOf(read.session()).stream()
        .filter(key -> TreeKeys.DATA.contains(key) && key.startsWith(start))
        .toList();
  }

  private void watchFor(Operation request, ErrorCode error) {
    var watch = TreeRead.Watch.of(request, error);
    if (watch != null) {
      watches.add(watch);
    }
  }

  private void watch(Bytes path, WatchKind kind) {
    watches.add(new TreeRead.Watch(path, kind));
  }

  /// Sets the watches that the client had on an earlier connection. A watch whose event has
  /// happened meanwhile fires instead. The current znodes show which events have happened, so this
  /// needs no history.
  private void restore(Operation.SetWatches earlier) {
    long seen = earlier.zxid();
    for (var path : earlier.data()) {
      restore(
          path,
          WatchKind.DATA,
          znode ->
              znode == null
                  ? EventType.DELETED
                  : when(znode.content().mzxid() > seen, EventType.DATA_CHANGED));
    }
    for (var path : earlier.exist()) {
      restore(path, WatchKind.DATA, znode -> when(znode != null, EventType.CREATED));
    }
    for (var path : earlier.children()) {
      restore(
          path,
          WatchKind.CHILDREN,
          znode ->
              znode == null
                  ? EventType.DELETED
                  : when(znode.children().pzxid() > seen, EventType.CHILDREN_CHANGED));
    }
    earlier.persistent().forEach(path -> watch(path, WatchKind.PERSISTENT));
    earlier.recursive().forEach(path -> watch(path, WatchKind.RECURSIVE));
  }

  private static @Nullable EventType when(boolean hasHappened, EventType type) {
    return hasHappened ? type : null;
  }

  /// Sets one watch of an earlier connection again, or fires it if the client has missed its event.
  ///
  /// @param missed gives the event that the client has missed, if there is one
  private void restore(
      Bytes path, WatchKind kind, Function<@Nullable Znode, @Nullable EventType> missed) {
    try {
      var znode = view.find(path);
      var type = missed.apply(znode);
      if (type == null) {
        watch(path, kind);
      } else if (znode == null || read.access().allows(znode.acl(), Acl.READ)) {
        Replies.event(NO_ZXID, type, path, out);
      }
    } catch (TreeException e) {
      watch(path, kind);
    }
  }
}
