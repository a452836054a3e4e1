package io.quorate.simulation.raft;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.raft.RaftMessage;
import io.quorate.simulation.consensus.Member;

/// Checks that the content of each Raft message follows from the records that its sender has
/// journaled before it (C8).
final class MessageChecks {
  private MessageChecks() {}

  static void onSend(Member<RaftFold> member, ReplicaId to, RaftMessage message) {
    var says = member.memory();
    check(
        message.term() <= says.term,
        "C8",
        "node %x sends a message of term %d, but its records say term %d",
        member.node(),
        message.term(),
        says.term);
    switch (message) {
      case RaftMessage.VoteAnswer answer when answer.granted() ->
          check(
              to.equals(says.vote) && answer.term() == says.term,
              "C8",
              "node %x votes for %s in term %d, but its records say %s in term %d",
              member.node(),
              to,
              answer.term(),
              says.vote,
              says.term);
      case RaftMessage.Appended answer ->
          check(
              answer.matched() <= says.lastIndex(),
              "C8",
              "node %x acknowledges entry %d, but its records end at %d",
              member.node(),
              answer.matched(),
              says.lastIndex());
      default -> {}
    }
  }
}
