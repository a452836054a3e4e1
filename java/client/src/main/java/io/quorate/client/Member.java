package io.quorate.client;

import java.util.List;

/// A member of the cluster.
///
/// @param name empty until the node has started for the first time
/// @param clientUrls addresses for clients; also empty until the first start
/// @param isLearner whether it has no vote
public record Member(
    long nodeId, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  static Member of(io.quorate.api.Member member) {
    return new Member(
        member.getID(),
        member.getName(),
        member.getPeerURLsList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }

  static List<Member> of(List<io.quorate.api.Member> members) {
    return members.stream().map(Member::of).toList();
  }
}
