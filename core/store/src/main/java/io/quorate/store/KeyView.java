package io.quorate.store;

import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.state.KvReads;
import io.quorate.store.storage.StoreDisk;
import io.quorate.store.storage.mvcc.Meta;

/// The keys of a store, as it has applied them. Do not keep the objects that the methods return,
/// because installing an image replaces them.
public interface KeyView {
  /// The revision of the last write that changed something; 1 if there was none.
  long revision();

  /// The compacted revision: older versions cannot be read any more. -1 before any compaction.
  long compacted();

  /// The newest and the compacted revision, and the revisions that a restore has skipped.
  Meta.Revisions revisions();

  GroupKind kind();

  long featureLevel();

  KvReads reads();

  StoreDisk disk();

  /// Adds an observer of writes. It is notified after those added before.
  void observe(WriteObserver by);
}
