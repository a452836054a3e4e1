package io.quorate.services.placement;

import io.quorate.node.peers.Members;
import java.util.Locale;

/// Why the replicas of a group move, or why they cannot.
///
/// @param node the node that the reason names; 0 if it names none
public record Reason(Kind kind, long node) {
  public enum Kind {
    REPLICAS(true, "it needs another number of voters"),
    LEAVING(true, "%s is leaving"),
    DRAINED(true, "%s is drained"),
    DEAD(true, "%s is dead"),
    FULL(true, "the disk of %s is full"),
    OWN_ZONES(true, "this brings it into the zones that it names"),
    ZONES(true, "this spreads it better over the zones"),
    SPACE(true, "the disk of %s is fuller than others"),
    COUNT(true, "%s has more replicas than others"),
    TAKEN_BACK(true, "a move is cancelled, because it is no longer needed or possible"),
    NO_ROOM(
        false,
        "no other node has room for a replica: enlarge a disk, add a node, or delete keys and"
            + " compact"),
    NO_NODE(
        false,
        "no other node can take a replica: start the nodes that are down, or add one. A group with"
            + " --zones needs a node there, or * among its zones"),
    NO_QUORUM(false, "no replica can move without a quorum"),
    PARTITION(
        false, "%s is not replaced while a third of the nodes are down, which may be a partition");

    private final boolean moves;
    private final String text;

    Kind(boolean moves, String text) {
      this.moves = moves;
      this.text = text;
    }

    /// Whether this kind of reason explains a move, and not a wait.
    public boolean moves() {
      return moves;
    }

    /// The name of this kind of reason in metrics and in the API.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Reason of(Kind kind) {
    return new Reason(kind, 0);
  }

  public String describe(Members members) {
    return node == 0 ? kind.text : kind.text.replace("%s", members.label(node));
  }
}
