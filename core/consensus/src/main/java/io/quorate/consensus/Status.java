package io.quorate.consensus;

import java.util.List;

/// The state of a member, for status commands and metrics.
///
/// @param role the protocol's name of the role, such as `leader`
/// @param phase the protocol's name of the phase within the role; may be empty
/// @param decided the decided index that this member knows
/// @param last the index of the last entry that this member holds, decided or not
/// @param peers the other members, as the leader sees them; empty on other members
public record Status(
    String role, String phase, Leadership leadership, long decided, long last, List<Peer> peers) {

  /// The state of another member, as the leader sees it.
  ///
  /// @param state the protocol's name of the state, such as `probing`
  /// @param matched the index up to which the member is known to hold the leader's log durably
  /// @param silenceNanos the time since its last message
  public record Peer(ReplicaId id, String state, long matched, long silenceNanos) {
    /// Whether the member was heard within an election timeout. The timeout is extended by the time
    /// for which its answers may wait behind other data on the links.
    public boolean answers(Self leader) {
      return silenceNanos
          < leader.timing().electionNanos() + leader.links().backlogNanos(id.node());
    }
  }
}
