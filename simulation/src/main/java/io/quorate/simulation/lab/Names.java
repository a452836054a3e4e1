package io.quorate.simulation.lab;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The numbers and names of the hosts and groups of a run.
final class Names {
  static final int N1 = 0;
  static final int N2 = 1;
  static final int N3 = 2;
  static final int N4 = 3;
  static final int N5 = 4;

  private final List<Long> hosts = new ArrayList<>();
  private final Map<Long, Long> hostOfNode = new TreeMap<>();
  private final Map<Integer, String> groups = new TreeMap<>();

  Names() {
    groups.put(Node.DEFAULT_GROUP, GroupEntry.DEFAULT);
  }

  static String of(int number) {
    return "n" + (number + 1);
  }

  void addHost(long host) {
    hosts.add(host);
    place(host, host);
  }

  void place(long node, long host) {
    hostOfNode.put(node, host);
  }

  void nameGroup(int number, String name) {
    groups.put(number, name);
  }

  int numberOf(long host) {
    return hosts.indexOf(host);
  }

  /// The number of a member's host; -1 if the member has not run yet.
  int numberOf(ReplicaId member) {
    return hosts.indexOf(hostOfNode.get(member.node()));
  }

  String of(ReplicaId member) {
    int number = numberOf(member);
    return number < 0 ? "a new node" : of(number);
  }

  String ofGroup(int number) {
    return groups.getOrDefault(number, "#" + number);
  }

  List<String> nodes() {
    return hosts.stream().map(host -> of(numberOf(host))).toList();
  }
}
