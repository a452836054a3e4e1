package io.quorate.services.groups;

import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.zookeeper.RestrictionScan;
import io.quorate.store.zookeeper.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Knows whether a replica has held znodes that ACLs protect. The tree itself remembers the ACLs
/// that commands have written. ACLs from an import or from an older version are found by a scan,
/// which runs when the answer is first needed.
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

  /// Tells `then` whether the tree is restricted, that is, has held znodes that ACLs protect. The
  /// answer comes at once, unless the tree has to be scanned. If the scan fails, the tree counts as
  /// restricted.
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
