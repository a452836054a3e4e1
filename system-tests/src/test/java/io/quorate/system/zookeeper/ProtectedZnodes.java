package io.quorate.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// Checks that only a program's user can change the program's znodes.
///
/// @param inspector passes all ACLs
record ProtectedZnodes(ZooKeeper inspector, ZooKeeper anonymous, String root, String user) {
  /// Kafka leaves this znode open for its old consumers.
  private static final String OPEN_ON_PURPOSE = "/kafka/consumers";

  /// @param addresses of servers that know [RealZooKeeper#SUPER_SECRET]
  /// @param root the program's topmost znode
  /// @param user the program's name in the scheme `sasl`
  @SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
  static void check(String addresses, String root, String user) throws Exception {
    try (var inspector = TreeCluster.connect(addresses);
        var anonymous = TreeCluster.connect(addresses)) {
      inspector.addAuthInfo("digest", RealZooKeeper.SUPER_SECRET.getBytes(UTF_8));
      inspector.sync(root);
      assertThat(new ProtectedZnodes(inspector, anonymous, root, user).checkTree(root))
          .as("the znodes at and below %s", root)
          .hasSizeGreaterThan(3);
    }
  }

  /// @return the znodes that were checked
  private List<String> checkTree(String path) throws KeeperException, InterruptedException {
    var checked = new ArrayList<String>();
    if (path.equals(OPEN_ON_PURPOSE)) {
      return checked;
    }
    try {
      checkZnode(path);
      checked.add(path);
      for (var child : inspector.getChildren(path, false)) {
        checked.addAll(checkTree(path + "/" + child));
      }
    } catch (NoNodeException e) {
      // The program still runs, and has deleted this znode.
    }
    return checked;
  }

  private void checkZnode(String path) throws KeeperException, InterruptedException {
    assertThat(inspector.getACL(path, null))
        .as("the ACL of %s", path)
        .filteredOn(entry -> entry.getPerms() != Perms.READ)
        .containsOnly(new ACL(Perms.ALL, new Id("sasl", user)));
    assertRefused(path, () -> anonymous.setData(path, new byte[0], -1));
    assertRefused(path, () -> anonymous.setACL(path, Ids.OPEN_ACL_UNSAFE, -1));
    assertRefused(
        path,
        () -> anonymous.create(path + "/new", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    // The parent's ACL decides on a delete, and that of `/` is open.
    if (!path.equals(root)) {
      assertRefused(path, () -> anonymous.delete(path, -1));
    }
  }

  /// @throws NoNodeException if the znode is gone
  private static void assertRefused(String path, ThrowingCallable change) throws NoNodeException {
    var failure = catchThrowable(change);
    if (failure instanceof NoNodeException gone) {
      throw gone;
    }
    assertThat(failure).as("an anonymous change of %s", path).isInstanceOf(NoAuthException.class);
  }
}
