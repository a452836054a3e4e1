package io.quorate.node.peers;

import static java.util.Objects.requireNonNull;

import io.quorate.journal.DiskId;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The nodes that this one knows, and its links to them.
///
/// Addresses come from hellos, from the directory and from the flags, and all are tried. A node
/// that was down for long may know no address of a present member, until that member sends a hello.
public final class Peers {
  /// The maximum number of nodes that are known only from their hellos.
  private static final int MAX_STRANGERS = 64;

  private final Network network;
  private final LongConsumer onAdded;
  private final List<String> ownUrls;
  private final String ownName;
  private final Map<Long, List<String>> fromHellos = new TreeMap<>();

  /// The addresses of running nodes that expect a member at the address of this empty node.
  private final Set<String> inviting = new LinkedHashSet<>();

  /// The addresses that were last passed to [Network#connect] for each node.
  private final Map<Long, List<String>> linked = new TreeMap<>();

  private long self;

  /// The initial members, taken from the command-line flags or from the answer to this node's
  /// request to join.
  private Members first;

  private Members members;
  private @Nullable Roster roster;
  private boolean isOpen;

  /// Creates the set of peers from the configured members.
  ///
  /// @param onAdded is called with each node to which a link is kept from now on
  public Peers(long self, Members configured, Network network, LongConsumer onAdded) {
    this.self = self;
    this.first = configured;
    this.members = configured;
    this.network = network;
    this.onAdded = onAdded;
    var own = requireNonNull(configured.nodes().get(self));
    this.ownUrls = own.peerUrls();
    this.ownName = own.name();
  }

  /// Adopts the ids of the cluster that this node has joined, in place of the ids derived from its
  /// flags.
  public void become(long id, Members joined) {
    self = id;
    first = withSelf(joined.cluster(), joined.nodes().values());
    members = first;
  }

  private Members withSelf(long cluster, Collection<Members.Member> nodes) {
    var all = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
    nodes.forEach(node -> all.put(node.id(), node));
    // The node's own URLs from the flags are merged with those that the cluster lists, because
    // after an update of the member the flags may still have its former addresses.
    var urls = new LinkedHashSet<>(ownUrls);
    var listed = all.get(self);
    urls.addAll(listed == null ? List.of() : listed.peerUrls());
    all.put(self, new Members.Member(self, ownName, List.copyOf(urls)));
    return new Members(cluster, all);
  }

  /// Keeps links to all known nodes from now on.
  public void open() {
    isOpen = true;
    relink();
  }

  public long self() {
    return self;
  }

  public long cluster() {
    return members.cluster();
  }

  public String ownName() {
    return ownName;
  }

  /// The addresses of this node, from its flags and from the directory.
  public List<String> ownUrls() {
    return requireNonNull(members.nodes().get(self)).peerUrls();
  }

  public Members members() {
    return members;
  }

  public @Nullable Roster roster() {
    return roster;
  }

  public void follow(Roster now) {
    roster = now;
    members = withSelf(cluster(), now.nodes().stream().map(this::named).toList());
    fromHellos.keySet().removeAll(now.removed());
    relink();
  }

  /// Completes a member's name. A founder that has not published its name gets the one from the
  /// flags.
  private Members.Member named(Members.Member listed) {
    var known = first.nodes().get(listed.id());
    return known == null || !listed.name().isEmpty()
        ? listed
        : new Members.Member(listed.id(), known.name(), listed.peerUrls());
  }

  /// Records the addresses that a node of this cluster has named in its hello.
  void onHello(long node, List<String> urls) {
    boolean hasRoom = fromHellos.size() < MAX_STRANGERS || members.contains(node);
    if (!urls.isEmpty() && hasRoom && !urls.equals(fromHellos.put(node, urls))) {
      relink();
    }
  }

  /// Records the addresses of a node of a running cluster, which has connected because it expects a
  /// member at this empty node's address.
  void onInvitation(List<String> urls) {
    urls.stream().limit(MAX_STRANGERS - inviting.size()).forEach(inviting::add);
  }

  /// Returns the addresses of the nodes that have [invited][#onInvitation] this node to join,
  /// except those that [#urls] already has.
  public List<String> invitingUrls() {
    var known = urls();
    return inviting.stream().filter(url -> !known.contains(url) && !ownUrls.contains(url)).toList();
  }

  /// Whether the flags name one of these addresses for another node.
  boolean isConfigured(List<String> urls) {
    return first.others(self).stream()
        .anyMatch(other -> !Collections.disjoint(other.peerUrls(), urls));
  }

  public boolean isRemoved(long node) {
    return roster != null && roster.removed().contains(node);
  }

  /// Returns the id of the data directory that the directory of nodes binds to a node id; null if
  /// it binds none.
  @Nullable DiskId boundDisk(long node) {
    return roster == null ? null : roster.disks().get(node);
  }

  /// Whether a node is known, but will never be contacted again, because it is removed or its
  /// successor has taken over its addresses.
  public boolean isGone(long node) {
    return isRemoved(node) || (members.contains(node) && !linked.containsKey(node));
  }

  /// The addresses of all other nodes.
  public List<String> urls() {
    return known().stream().flatMap(node -> urlsOf(node).stream()).distinct().toList();
  }

  private Set<Long> known() {
    var known = new TreeSet<>(first.nodes().keySet());
    known.addAll(members.nodes().keySet());
    known.addAll(fromHellos.keySet());
    known.addAll(linked.keySet());
    known.remove(self);
    return known;
  }

  private List<String> urlsOf(long node) {
    Set<String> urls = new LinkedHashSet<>(fromHellos.getOrDefault(node, List.of()));
    for (var source : List.of(members, first)) {
      var member = source.nodes().get(node);
      urls.addAll(member == null ? List.of() : member.peerUrls());
    }
    if (roster != null && !hasJoinedSince(roster, node)) {
      for (var other : roster.nodes()) {
        if (rank(roster, other.id()) > rank(roster, node)) {
          other.peerUrls().forEach(urls::remove);
        }
      }
    }
    ownUrls.forEach(urls::remove);
    return isRemoved(node) ? List.of() : List.copyOf(urls);
  }

  /// Whether a node has sent a hello, although the roster does not know yet that it has joined.
  /// Such a node keeps its URLs, because it may be the only source from which this node can learn
  /// that the former node at that address was replaced.
  private boolean hasJoinedSince(Roster known, long node) {
    return rank(known, node) == 0 && fromHellos.containsKey(node);
  }

  /// Ranks the nodes that share a URL, such as a leaving node and its successor. The higher rank
  /// gets the URL. The leaving node may still run there, and be needed for a quorum, until the
  /// successor has joined.
  private static int rank(Roster roster, long node) {
    return roster.leaving().contains(node) ? 1 : roster.disks().containsKey(node) ? 2 : 0;
  }

  private void relink() {
    if (!isOpen) {
      return;
    }
    // Obsolete links are closed before new ones are opened, because a node's successor may have the
    // same addresses.
    for (long node : List.copyOf(linked.keySet())) {
      if (urlsOf(node).isEmpty()) {
        linked.remove(node);
        network.disconnect(node);
      }
    }
    for (long node : known()) {
      var urls = urlsOf(node);
      if (!urls.isEmpty() && !urls.equals(linked.put(node, urls))) {
        onAdded.accept(node);
        network.connect(node, urls);
      }
    }
  }
}
