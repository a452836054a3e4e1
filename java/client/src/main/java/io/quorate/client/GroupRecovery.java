package io.quorate.client;

import io.quorate.api.quorate.RecoverGroupResponse;
import java.util.List;

/// The result of [Groups#recover], or its preview.
///
/// @param nodeId the member whose replica is copied
/// @param keptRevision the last revision of that replica. Later writes are lost. A preview does not
///   count the writes that the replica has received, but not applied
/// @param missingVoters the names of the group's voters that did not answer
/// @param revision the revision with which the recovered group begins; 0 in a preview
public record GroupRecovery(
    long nodeId, String nodeName, long keptRevision, List<String> missingVoters, long revision) {
  public GroupRecovery {
    missingVoters = List.copyOf(missingVoters);
  }

  static GroupRecovery of(RecoverGroupResponse response) {
    return new GroupRecovery(
        response.getNodeId(),
        response.getNodeName(),
        response.getKeptRevision(),
        response.getMissingVotersList(),
        response.getRevision());
  }
}
