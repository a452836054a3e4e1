package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The znodes that every ZooKeeper server has, and that no client can delete.
public final class BuiltIn {
  public static final Bytes CONFIG = Bytes.utf8("/zookeeper/config");

  private static final Acl READ_ONLY = new Acl(List.of(new Acl.Entry(Acl.READ, Identity.ANYONE)));

  /// The built-in znodes by path. Their data are empty.
  public static final SortedMap<Bytes, Znode> ZNODES = create();

  private BuiltIn() {}

  private static SortedMap<Bytes, Znode> create() {
    var leaf = Znode.created(Znode.Lifetime.PERSISTENT, 0, 0, Bytes.EMPTY, Acl.OPEN);
    var znodes = new TreeMap<Bytes, Znode>();
    znodes.put(ZnodePaths.ROOT, leaf.with(new Znode.Children(0, 0, 1)));
    znodes.put(Bytes.utf8("/zookeeper"), leaf.with(new Znode.Children(0, 0, 2)));
    znodes.put(Bytes.utf8("/zookeeper/quota"), leaf);
    znodes.put(CONFIG, leaf.with(READ_ONLY, -1));
    return Collections.unmodifiableSortedMap(znodes);
  }
}
