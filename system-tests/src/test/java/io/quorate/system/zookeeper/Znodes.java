package io.quorate.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.data.Stat;

/// Reads all znodes of a server, to compare them with those of another.
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
final class Znodes {
  private Znodes() {}

  /// The data, `Stat` and ACL of each path, as the super user sees them.
  static Map<String, String> walk(String address) throws Exception {
    try (var client = TreeCluster.connect(address)) {
      client.addAuthInfo("digest", RealZooKeeper.SUPER_SECRET.getBytes(UTF_8));
      var found = new TreeMap<String, String>();
      for (var paths = new ArrayDeque<>(List.of("/")); !paths.isEmpty(); ) {
        var path = paths.remove();
        var stat = new Stat();
        found.put(
            path,
            Arrays.toString(client.getData(path, false, stat)) + stat + client.getACL(path, null));
        client
            .getChildren(path, false)
            .forEach(name -> paths.add(path.equals("/") ? "/" + name : path + "/" + name));
      }
      return found;
    }
  }
}
