package io.quorate.services.groups;

import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.zookeeper.RestrictionScan;
import io.quorate.store.zookeeper.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Knows whether a replica has held znodes that ACLs protect. The tree itself remembers the ACLs
/// that commands have written. Those of an import or of an older version need a scan, which runs at
/// the first question.
public final class TreeRestrictions {
  private final KvStore store;
  private final List<Consumer<Boolean>> waiting = new ArrayList<>();
  private boolean isRestricted;
  private boolean isScanned;
  private long images;

  TreeRestrictions(KvStore store) {
    this.store = store;
  }

  public void onRestriction() {
    isRestricted = true;
  }

  public void onImage() {
    isScanned = false;
    images++;
  }

  /// Answers at once, unless the tree has to be scanned. If that fails, it counts as restricted.
  public void ask(Consumer<Boolean> then) {
    isRestricted |= store.subject(Tree.class).wasRestricted();
    if (isRestricted || isScanned || store.kind() != GroupKind.TREE) {
      then.accept(isRestricted);
      return;
    }
    waiting.add(then);
    if (waiting.size() == 1) {
      scan(images);
    }
  }

  private void scan(long imagesBefore) {
    store
        .reads()
        .query(
            new RestrictionScan(),
            () -> false,
            found -> {
              if (images != imagesBefore) {
                scan(images);
                return;
              }
              isScanned = found != null;
              isRestricted |= found != null && found;
              var due = List.copyOf(waiting);
              waiting.clear();
              due.forEach(each -> each.accept(isRestricted || !isScanned));
            });
  }
}
