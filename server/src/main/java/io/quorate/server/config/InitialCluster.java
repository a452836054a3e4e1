package io.quorate.server.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses `--initial-cluster`, the initial members (etcd-F11).
///
/// @param nodes the peer URLs of each node by name, always with this node
/// @param omitsSelf whether the flag lists only other nodes
record InitialCluster(Map<String, List<String>> nodes, boolean omitsSelf) {
  /// Parses the value of `--initial-cluster`.
  ///
  /// @param text the value of the flag; blank for this node alone
  /// @param name the name of this node
  /// @param advertised its own peer URLs
  /// @param hasBegun whether the node has data: then its own entry may be missing or outdated
  /// @param mayJoin whether the node may join a cluster: then its own entry may be missing
  /// @throws UsageException if the value is not valid or lacks this node
  static InitialCluster parse(
      String text, String name, List<Endpoint> advertised, boolean hasBegun, boolean mayJoin) {
    var urls = advertised.stream().map(Endpoint::url).sorted().toList();
    if (text.isBlank()) {
      return new InitialCluster(Map.of(name, urls), false);
    }
    var nodes = new LinkedHashMap<String, List<String>>();
    var seen = new HashSet<String>();
    for (var part : text.split(",", -1)) {
      if (part.isBlank()) {
        // Blank elements are skipped as in etcd, because generated lists often end with a comma.
        continue;
      }
      int equals = part.indexOf('=');
      var node = equals < 0 ? "" : part.substring(0, equals).strip();
      if (node.isEmpty()) {
        throw new UsageException(
            "--initial-cluster: \"%s\" must be NAME=URL, as in n1=http://10.0.0.1:2380"
                .formatted(part));
      }
      var url = Endpoint.parse("initial-cluster", part.substring(equals + 1).strip()).url();
      if (!seen.add(url)) {
        throw new UsageException(
            "--initial-cluster has the URL %s twice: use each URL only once".formatted(url));
      }
      nodes.computeIfAbsent(node, first -> new ArrayList<>()).add(url);
    }
    var mine = nodes.get(name);
    if (hasBegun) {
      nodes.put(name, urls);
    } else if (mine != null) {
      requireSame(name, mine, urls);
    } else if (mayJoin) {
      requireOwn(name, urls, seen);
      nodes.put(name, urls);
    } else {
      throw new UsageException(
          "--initial-cluster names %s, but not this node, %s: add it, or correct --name"
              .formatted(String.join(", ", nodes.keySet()), name));
    }
    return new InitialCluster(nodes, mine == null);
  }

  private static void requireOwn(String name, List<String> advertised, Set<String> ofOthers) {
    for (var url : advertised) {
      if (ofOthers.contains(url)) {
        throw new UsageException(
            "--initial-cluster has %s for a node other than %s: correct --name or --initial-advertise-peer-urls"
                .formatted(url, name));
      }
    }
  }

  private static void requireSame(String name, List<String> mine, List<String> advertised) {
    if (!Set.copyOf(mine).equals(Set.copyOf(advertised))) {
      throw new UsageException(
          "--initial-cluster has %s for %s, but --initial-advertise-peer-urls has %s: use the same URLs"
              .formatted(String.join(",", mine), name, String.join(",", advertised)));
    }
  }
}
