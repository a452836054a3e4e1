package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.wire.EventType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tells the operator of znodes that clients cannot read, because their data or their list of
/// children is too large. The clients only see a lost connection, or `BadArguments`.
///
/// A replica finds such a znode when it is written or read, and forgets it when it changes.
final class LargeZnodes {

  private static final int MAX_ZNODES = 5;
  private static final int MAX_PATH_CHARS = 200;
  private static final long QUIET_NANOS = 60_000_000_000L;

  private record Finding(boolean isList, String text) {}

  private final ServedGroup served;
  private final int clientBytes;
  private final Map<Bytes, Finding> findings = new TreeMap<>();

  /// The start of the current minute of logging. Within that minute, the log gets at most
  /// [#MAX_ZNODES] lines.
  private long quietSince;

  private int lines;

  /// Creates the list of a tree's unreadable znodes.
  ///
  /// @param clientBytes the largest reply that clients take
  LargeZnodes(ServedGroup served, int clientBytes) {
    this.served = served;
    this.clientBytes = clientBytes;
  }

  void onEvent(TreeChange.Event event) {
    boolean isList = event.type() == EventType.CHILDREN_CHANGED;
    boolean isDeleted = event.type() == EventType.DELETED;
    long bytes = (long) event.dataBytes() + TreeRead.DATA_REPLY_OVERHEAD;
    if (!isList && !isDeleted && bytes > clientBytes) {
      add(new TreeRead.LargeReply(event.path().compact(), false, bytes), Long.MAX_VALUE);
    } else if (!findings.isEmpty()) {
      findings.computeIfPresent(
          event.path(), (_, known) -> isDeleted || known.isList == isList ? null : known);
    }
  }

  /// Records and logs a znode whose reply is too large for clients or for this node.
  ///
  /// @param maxReplyBytes the largest reply that this node sends
  void add(TreeRead.LargeReply reply, long maxReplyBytes) {
    if (reply.bytes() <= Math.min(clientBytes, maxReplyBytes)
        || findings.containsKey(reply.path())
        || findings.size() == MAX_ZNODES) {
      return;
    }
    var text = describe(reply, maxReplyBytes);
    findings.put(reply.path(), new Finding(reply.isList(), text));
    if (lines == 0 || served.node().now() - quietSince > QUIET_NANOS) {
      quietSince = served.node().now();
      lines = 0;
    }
    if (lines < MAX_ZNODES) {
      lines++;
      served.log(text);
    }
  }

  private static String describe(TreeRead.LargeReply reply, long maxReplyBytes) {
    var path = reply.path().toUtf8();
    var subject =
        (reply.isList() ? "the list of the children of " : "the znode ")
            + (path.length() > MAX_PATH_CHARS ? path.substring(0, MAX_PATH_CHARS) + "…" : path);
    return reply.bytes() > maxReplyBytes - Integer.BYTES
        ? "%s is refused, because this node's heap allows replies of %s bytes: delete children, or give the node a larger heap"
            .formatted(subject, maxReplyBytes)
        : "%s needs a reply of %s bytes, so ZooKeeper's Java client loses its connection when it reads that: make it smaller, or raise jute.maxbuffer in the clients"
            .formatted(subject, reply.bytes());
  }

  void clear() {
    findings.clear();
  }

  List<String> warnings() {
    return findings.values().stream()
        .map(each -> GroupEntry.logLine(served.name(), each.text))
        .toList();
  }
}
