package io.quorate.simulation.zookeeper;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.EventType;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// A model of the znodes at one zxid, which follows ZooKeeper's rules. Each write returns a changed
/// copy.
final class ModelTree {
  /// The reply that the model expects for a request.
  ///
  /// @param body the encoded result, which is empty after an error
  record Reply(long zxid, int error, Bytes body) {}

  record Event(long zxid, EventType type, String path) {}

  /// The result of a write.
  ///
  /// @param tree the tree after the write, which is unchanged if the write has failed
  record Step(ModelTree tree, Reply reply) {}

  /// A znode of the model.
  ///
  /// @param cversion counts the creates and deletes of children
  /// @param changedAt the last zxid at which any field has changed
  private record Node(
      String data,
      int mode,
      long owner,
      long czxid,
      long ctime,
      long mzxid,
      long mtime,
      int version,
      long pzxid,
      int cversion,
      int made,
      long changedAt) {
    Node withData(String next, long zxid, long time) {
      return new Node(
          next, mode, owner, czxid, ctime, zxid, time, version + 1, pzxid, cversion, made, zxid);
    }

    Node withChildChanged(long zxid, boolean isCreated) {
      return new Node(
          data,
          mode,
          owner,
          czxid,
          ctime,
          mzxid,
          mtime,
          version,
          zxid,
          cversion + 1,
          made + (isCreated ? 1 : 0),
          zxid);
    }
  }

  final long zxid;

  /// The events of the write that has made this tree.
  final List<Event> events = new ArrayList<>(0);

  private final TreeMap<String, Node> nodes;

  /// An empty tree. Of the built-in znodes, the clients use only the root.
  ModelTree() {
    zxid = 1;
    nodes = new TreeMap<>();
    nodes.put("/", new Node("", 0, 0, 0, 0, 0, 0, 0, 0, -1, 0, 0));
    nodes.put("/zookeeper", new Node("", 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));
  }

  private ModelTree(ModelTree before) {
    zxid = before.zxid + 1;
    nodes = new TreeMap<>(before.nodes);
  }

  /// The same znodes at the next zxid.
  ModelTree next() {
    return new ModelTree(this);
  }

  boolean isSame(ModelTree other) {
    return nodes.equals(other.nodes) && events.equals(other.events);
  }

  List<String> paths() {
    return nodes.keySet().stream().filter(path -> !path.equals("/zookeeper")).toList();
  }

  private static String parentOf(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  private List<String> childrenOf(String path) {
    return nodes.keySet().stream()
        .filter(each -> !each.equals("/") && parentOf(each).equals(path))
        .map(each -> each.substring(each.lastIndexOf('/') + 1))
        .toList();
  }

  // The methods below apply writes to the model.

  Step write(TreeRequest.Write write, long session, long time, boolean hasSpace) {
    var next = next();
    var body = new WireWriter();
    if (!(write instanceof TreeRequest.Multi(var parts))) {
      var error = withSpace(hasSpace, write, next.apply(write, session, time, body));
      return error == ErrorCode.OK
          ? next.after(body)
          : new Step(this, new Reply(zxid, error.number(), Bytes.EMPTY));
    }
    for (int i = 0; i < parts.size(); i++) {
      var part = parts.get(i);
      Replies.beginPart(
          part instanceof TreeRequest.Create ? OpCode.CREATE_WITH_STAT : part.opCode(), body);
      var error = withSpace(hasSpace, part, next.apply(part, session, time, body));
      if (error != ErrorCode.OK) {
        return after(failedMulti(parts.size(), i, error));
      }
    }
    Replies.endParts(body);
    return next.after(body);
  }

  private static ErrorCode withSpace(boolean hasSpace, TreeRequest.Write write, ErrorCode error) {
    return hasSpace || error != ErrorCode.OK || write instanceof TreeRequest.Delete
        ? error
        : ErrorCode.QUOTA_EXCEEDED;
  }

  private Step after(WireWriter body) {
    return new Step(this, new Reply(zxid, 0, body.toBytes()));
  }

  private static WireWriter failedMulti(int parts, int failed, ErrorCode error) {
    var body = new WireWriter();
    for (int i = 0; i < parts; i++) {
      Replies.failedPart(
          i < failed ? ErrorCode.OK : i == failed ? error : ErrorCode.NOT_TRIED, body);
    }
    Replies.endParts(body);
    return body;
  }

  private ErrorCode apply(TreeRequest.Write write, long session, long time, WireWriter body) {
    return switch (write) {
      case TreeRequest.Create create -> create(create, session, time, body);
      case TreeRequest.Delete(var path) when !nodes.containsKey(path) -> ErrorCode.NO_NODE;
      case TreeRequest.Delete(var path) when !childrenOf(path).isEmpty() -> ErrorCode.NOT_EMPTY;
      case TreeRequest.Delete(var path) -> {
        delete(path);
        yield ErrorCode.OK;
      }
      case TreeRequest.SetData set -> setData(set, time, body);
      case TreeRequest.Multi _ -> throw new IllegalArgumentException("a multi within a multi");
    };
  }

  private ErrorCode create(TreeRequest.Create create, long session, long time, WireWriter body) {
    var parent = nodes.get(parentOf(create.path()));
    if (parent == null) {
      return ErrorCode.NO_NODE;
    }
    int mode = create.mode();
    boolean isSequential =
        mode == Operation.Create.SEQUENTIAL || mode == Operation.Create.EPHEMERAL_SEQUENTIAL;
    boolean isEphemeral =
        mode == Operation.Create.EPHEMERAL || mode == Operation.Create.EPHEMERAL_SEQUENTIAL;
    var path =
        create.path() + (isSequential ? String.format(Locale.ROOT, "%010d", parent.made) : "");
    if (nodes.containsKey(path)) {
      return ErrorCode.NODE_EXISTS;
    } else if (parent.owner != 0) {
      return ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
    }
    nodes.put(
        path,
        new Node(
            create.data(),
            mode,
            isEphemeral ? session : 0,
            zxid,
            time,
            zxid,
            time,
            0,
            zxid,
            0,
            0,
            zxid));
    onChild(path, EventType.CREATED);
    TreeRequest.write(path, body);
    writeStat(path, body);
    return ErrorCode.OK;
  }

  private ErrorCode setData(TreeRequest.SetData set, long time, WireWriter body) {
    var node = nodes.get(set.path());
    if (node == null) {
      return ErrorCode.NO_NODE;
    } else if (set.version() != Operation.ANY_VERSION && set.version() != node.version) {
      return ErrorCode.BAD_VERSION;
    }
    nodes.put(set.path(), node.withData(set.data(), zxid, time));
    events.add(new Event(zxid, EventType.DATA_CHANGED, set.path()));
    writeStat(set.path(), body);
    return ErrorCode.OK;
  }

  private void delete(String path) {
    nodes.remove(path);
    onChild(path, EventType.DELETED);
  }

  private void onChild(String path, EventType type) {
    nodes.computeIfPresent(
        parentOf(path), (_, parent) -> parent.withChildChanged(zxid, type == EventType.CREATED));
    events.add(new Event(zxid, type, path));
    events.add(new Event(zxid, EventType.CHILDREN_CHANGED, parentOf(path)));
  }

  ModelTree endSession(long session) {
    var next = next();
    nodes.forEach((path, node) -> {
      if (node.owner == session) {
        next.delete(path);
      }
    });
    return next;
  }

  /// Returns the tree without the znode at `path` if that is an emptied container that has not
  /// changed since the zxid `seenAt`. Otherwise returns this tree.
  ModelTree sweep(String path, long seenAt) {
    var node = nodes.get(path);
    if (node == null || node.changedAt != seenAt || !isDue(path)) {
      return this;
    }
    var next = next();
    next.delete(path);
    return next;
  }

  boolean isDue(String path) {
    var node = requireNonNull(nodes.get(path));
    return node.mode == Operation.Create.CONTAINER && node.made > 0 && childrenOf(path).isEmpty();
  }

  // The methods below answer reads from the model.

  Reply read(TreeRequest.Read read) {
    var node = nodes.get(read.path());
    if (node == null) {
      return new Reply(zxid, ErrorCode.NO_NODE.number(), Bytes.EMPTY);
    }
    var body = new WireWriter();
    if (read.opCode() == OpCode.GET_DATA) {
      TreeRequest.write(node.data, body);
    } else if (read.opCode() == OpCode.GET_CHILDREN_WITH_STAT) {
      Jute.write(childrenOf(read.path()), TreeRequest::write, body);
    }
    writeStat(read.path(), body);
    return new Reply(zxid, 0, body.toBytes());
  }

  private void writeStat(String path, WireWriter out) {
    var node = requireNonNull(nodes.get(path));
    out.u64(node.czxid);
    out.u64(node.mzxid);
    out.u64(node.ctime);
    out.u64(node.mtime);
    out.u32(node.version);
    out.u32(node.cversion);
    out.u32(0);
    out.u64(node.owner);
    out.u32(node.data.length());
    out.u32(childrenOf(path).size());
    out.u64(node.pzxid);
  }
}
