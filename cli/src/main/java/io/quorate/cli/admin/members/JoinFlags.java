package io.quorate.cli.admin.members;

import io.quorate.client.Member;
import java.util.ArrayList;
import java.util.List;

/// The flags of `quorate server` with which an empty node joins a cluster.
final class JoinFlags {
  private JoinFlags() {}

  /// Returns the flags for the node that joins.
  ///
  /// @param members the cluster's members, which may include the joining member and the one that it
  ///   replaces
  static List<String> of(String name, List<String> peerUrls, List<Member> members) {
    var peers = new ArrayList<String>();
    for (var member : members) {
      if (!member.name().isEmpty() && !member.name().equals(name)) {
        member.peerUrls().forEach(url -> peers.add(member.name() + "=" + url));
      }
    }
    peerUrls.forEach(url -> peers.add(name + "=" + url));
    peers.sort(null);
    return List.of(
        "--name=" + name,
        "--initial-advertise-peer-urls=" + String.join(",", peerUrls),
        "--initial-cluster=" + String.join(",", peers),
        "--initial-cluster-state=existing");
  }

  /// The instructions for starting the node.
  static List<String> advice(List<String> flags) {
    return List.of(
        "Start the node with an empty data directory, its listen and client URLs, and these flags:",
        "  " + String.join(" ", flags));
  }
}
