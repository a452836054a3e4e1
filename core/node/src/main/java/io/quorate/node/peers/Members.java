package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The nodes of a cluster, and their ids. A founder's id is the first 64 bits of SHA-256 over the
/// cluster token and the node's sorted peer URLs. The cluster's id is the same over the token and
/// all node ids, sorted. So all nodes with the same `--initial-cluster` compute the same ids. Later
/// members get random ids.
///
/// @param cluster the cluster's id
/// @param nodes by id, in unsigned order
public record Members(long cluster, Map<Long, Member> nodes) {
  /// One node of the cluster.
  ///
  /// @param peerUrls the URLs at which other nodes connect to it
  public record Member(long id, String name, List<String> peerUrls) {
    /// Returns the member's name, or its id if the name is not known yet.
    public String label() {
      return name.isEmpty() ? Long.toHexString(id) : name;
    }
  }

  /// Creates the founders of a cluster, and derives their ids from the token and their URLs.
  ///
  /// @param peerUrls the peer URLs of each node, by its name
  public static Members of(String token, Map<String, List<String>> peerUrls) {
    var nodes = new TreeMap<Long, Member>(Long::compareUnsigned);
    peerUrls.forEach((name, urls) -> {
      var sorted = urls.stream().sorted().toList();
      long id = digest(token, sorted);
      if (nodes.put(id, new Member(id, name, sorted)) != null) {
        throw new IllegalArgumentException(
            "two nodes of --initial-cluster have the same peer URLs: " + sorted);
      }
    });
    return new Members(cluster(token, nodes.keySet()), nodes);
  }

  private static long cluster(String token, Collection<Long> nodes) {
    return digest(token, nodes.stream().map(Long::toHexString).toList());
  }

  /// Returns a cluster of one node that keeps the id that it already has, whatever its URLs are
  /// now.
  ///
  /// @param configured the configured members, from which the URLs of the node called `name` are
  ///   taken
  public static Members alone(String token, long id, String name, Members configured) {
    var nodes = new TreeMap<Long, Member>(Long::compareUnsigned);
    nodes.put(id, new Member(id, name, configured.named(name).peerUrls()));
    return new Members(cluster(token, nodes.keySet()), nodes);
  }

  private static long digest(String token, Collection<String> parts) {
    var out = new WireWriter();
    out.string(token);
    parts.forEach(out::string);
    try {
      var hash = MessageDigest.getInstance("SHA-256").digest(out.toBytes().toArray());
      long id = new WireReader(Bytes.of(hash)).u64();
      return id == 0 ? 1 : id; // no id may be 0, which means "none" wherever ids are shown
    } catch (NoSuchAlgorithmException | MalformedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns the member with the given name.
  ///
  /// @throws IllegalArgumentException if there is none
  public Member named(String name) {
    for (var node : nodes.values()) {
      if (node.name().equals(name)) {
        return node;
      }
    }
    throw new IllegalArgumentException(
        "couldn't find local name \"%s\" in the initial cluster configuration".formatted(name));
  }

  public boolean contains(long node) {
    return nodes.containsKey(node);
  }

  /// The name of a node, or its id if the name is not known.
  public String label(long node) {
    var member = nodes.get(node);
    return member == null ? Long.toHexString(node) : member.label();
  }

  /// The sorted labels of nodes, such as "n1, n2".
  public String labels(Collection<Long> ids) {
    return String.join(", ", ids.stream().map(this::label).sorted().toList());
  }

  /// Returns all members except `node`.
  public List<Member> others(long node) {
    return nodes.values().stream().filter(member -> member.id() != node).toList();
  }
}
