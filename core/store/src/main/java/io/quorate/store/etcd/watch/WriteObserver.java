package io.quorate.store.etcd.watch;

import io.quorate.base.Bytes;

/// Is notified of every write that changed something, in the order of revisions. Called on the
/// loop, while commands are applied.
public interface WriteObserver {
  /// Whether the observer will read the previous value of this key. A hint, so that the value can
  /// be fetched early.
  boolean needsPrevious(Bytes key);

  /// Whether the observer may read the previous value of any key. A hint for ranges of keys.
  boolean needsPrevious();

  /// Called after a write that has created a revision, even if it changed no key.
  ///
  /// @param write valid only during the call
  void onWrite(WriteEvent write);

  /// Called before a compaction takes effect. The observer can still hold the history that the
  /// compaction discards: see [HeldHistory].
  default void beforeCompaction(long revision) {}

  /// Called when the state has become a later one, and the writes in between were not reported.
  /// That happens when an image is installed, when a migration from etcd opens the group, and when
  /// the revisions of a restored store jump to their floor.
  void onReplace();

  /// An observer that notifies this one, then the next.
  default WriteObserver andThen(WriteObserver next) {
    var first = this;
    return new WriteObserver() {
      @Override
      public boolean needsPrevious(Bytes key) {
        return first.needsPrevious(key) || next.needsPrevious(key);
      }

      @Override
      public boolean needsPrevious() {
        return first.needsPrevious() || next.needsPrevious();
      }

      @Override
      public void onWrite(WriteEvent write) {
        first.onWrite(write);
        next.onWrite(write);
      }

      @Override
      public void beforeCompaction(long revision) {
        first.beforeCompaction(revision);
        next.beforeCompaction(revision);
      }

      @Override
      public void onReplace() {
        first.onReplace();
        next.onReplace();
      }
    };
  }
}
