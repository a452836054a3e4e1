package io.quorate.services.zookeeper;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.services.groups.TreeCounts;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.WatchKind;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the connections that watch a changed znode, and keeps the changes for those whose events
/// are paused.
final class WatchTable {
  /// The maximum total size of the changes that are kept for a paused connection.
  private static final long MAX_KEPT_BYTES = 16 << 20;

  /// The estimated heap use of a kept change, without its path and the entries of its ACL.
  private static final int CHANGE_OVERHEAD = 128;

  private static final int ACL_ENTRY_BYTES = 128;

  /// A change that is kept for the connections whose events are paused, as an element of a linked
  /// list. The list is linked forward only, so a change is garbage once all paused connections have
  /// handled it.
  static final class Link {
    private final TreeChange.@Nullable Event event;

    /// The total size of this change and of all earlier changes in the list.
    private final long totalBytes;

    private @Nullable Link next;

    private Link(TreeChange.@Nullable Event event, long totalBytes) {
      this.event = event;
      this.totalBytes = totalBytes;
    }

    TreeChange.Event event() {
      return requireNonNull(event);
    }

    Link next() {
      return requireNonNull(next);
    }

    boolean isFollowedUpTo(long revision) {
      return next != null && next.event().zxid() <= revision;
    }
  }

  private final TreeCounts counts;
  private final Map<Bytes, Set<Watches>> byPath = new LinkedHashMap<>();
  private long recursive;

  /// The paused connections in the order of their pauses, each with the [Link#totalBytes] at that
  /// time.
  private final LinkedHashMap<Watches, Long> paused = new LinkedHashMap<>();

  private Link last = new Link(null, 0);

  WatchTable(TreeCounts counts) {

    this.counts = counts;
  }

  void add(Bytes path, Watches watches) {
    byPath.computeIfAbsent(path, _ -> new LinkedHashSet<>(2)).add(watches);
  }

  void remove(Bytes path, Watches watches) {
    var all = requireNonNull(byPath.get(path));
    all.remove(watches);
    if (all.isEmpty()) {
      byPath.remove(path);
    }
  }

  void count(WatchKind kind, int by) {
    recursive += kind == WatchKind.RECURSIVE ? by : 0;
    counts.addWatches(by);
  }

  /// Starts keeping changes for a connection whose events are paused.
  ///
  /// @return the current end of the list of kept changes, to which the later changes will be
  ///   appended
  Link pause(Watches watches) {
    paused.put(watches, last.totalBytes);
    return last;
  }

  void resume(Watches watches) {
    paused.remove(watches);
  }

  void onEvent(TreeChange.Event event) {
    if (!paused.isEmpty()) {
      keep(event);
    }
    if (byPath.isEmpty()) {
      return;
    }
    var concerned = new LinkedHashSet<Watches>();
    addWatchersOf(event.path(), concerned);
    if (recursive > 0 && WatchKind.RECURSIVE.firesOn(event.type())) {
      ZnodePaths.ancestors(event.path()).forEach(above -> addWatchersOf(above, concerned));
    }
    concerned.forEach(each -> each.onEvent(event));
  }

  private void addWatchersOf(Bytes path, Set<Watches> concerned) {
    var all = byPath.get(path);
    if (all != null) {
      concerned.addAll(all);
    }
  }

  /// Keeps a change of a znode for the connections whose watch events are held back for now, so
  /// that they can be notified later. The path is copied, because it is a slice of a larger
  /// command.
  private void keep(TreeChange.Event event) {
    long bytes =
        CHANGE_OVERHEAD
            + event.path().length()
            + (long) ACL_ENTRY_BYTES * event.acl().entries().size();
    var kept =
        new TreeChange.Event(
            event.zxid(),
            event.type(),
            event.path().compact(),
            event.acl(),
            event.dataBytes(),
            event.isEphemeral());
    last.next = new Link(kept, last.totalBytes + bytes);
    last = last.next;
    while (!paused.isEmpty() && last.totalBytes - paused.firstEntry().getValue() > MAX_KEPT_BYTES) {
      paused.pollFirstEntry().getKey().onOverflow();
    }
  }
}
