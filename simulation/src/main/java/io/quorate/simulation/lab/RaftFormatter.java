package io.quorate.simulation.lab;

import io.quorate.consensus.Message;
import io.quorate.consensus.raft.RaftMessage;

/// The vocabulary in which the lab describes Raft.
record RaftFormatter() implements Vocabulary {
  @Override
  public String title() {
    return "Raft";
  }

  @Override
  public String term(long number) {
    return "term " + number;
  }

  @Override
  public Wording wording(Message message, Names names) {
    return switch ((RaftMessage) message) {
      case RaftMessage.AskPreVote ask ->
          new Wording("PreVote", "asks PEERS for a pre-vote for " + term(ask.term() + 1));
      case RaftMessage.PreVoteAnswer answer ->
          answer.granted()
              ? new Wording("PreVote granted", "grants PEERS its pre-vote")
              : new Wording("PreVote refused", "refuses PEERS its pre-vote");
      case RaftMessage.AskVote _ -> new Wording("RequestVote", "asks PEERS for a vote");
      case RaftMessage.VoteAnswer(long term, boolean granted) ->
          granted
              ? new Wording("Vote granted", "votes for PEERS in " + term(term))
              : new Wording("Vote refused", "refuses PEERS its vote");
      case RaftMessage.Outdated(long term) ->
          new Wording("Newer term", "tells PEERS that %s has begun".formatted(term(term)));
      case RaftMessage.Append append when append.entries().isEmpty() ->
          new Wording(heartbeat(), "sends PEERS a heartbeat", true);
      case RaftMessage.Append append ->
          new Wording(
              "AppendEntries",
              "replicates %s to PEERS"
                  .formatted(
                      entries(append.previous().index() + 1, append.entries().getLast().index())));
      case RaftMessage.Appended appended ->
          new Wording(
              "Append OK",
              "sends PEERS an acknowledgement up to entry " + appended.matched(),
              true);
      case RaftMessage.Conflict conflict ->
          new Wording(
              "Append rejected",
              "tells PEERS that the two logs differ at entry " + conflict.previous());
      case RaftMessage.Decide decide ->
          new Wording("Commit index", "sends PEERS the commit index " + decide.upTo());
      case RaftMessage.Behind _ ->
          new Wording("Catch up", "tells PEERS to fetch the committed entries that are missing");
      case RaftMessage.Position position ->
          new Wording(
              "Position", "reports its commit index %s to PEERS".formatted(position.decided()));
      case RaftMessage.Confirm _ -> new Wording(heartbeat(), "sends PEERS a heartbeat", true);
      case RaftMessage.Confirmed _ ->
          new Wording("Heartbeat OK", "confirms PEERS as the leader", true);
      case RaftMessage.TimeoutNow _ ->
          new Wording("TimeoutNow", "tells PEERS to start an election at once");
    };
  }

  @Override
  public String heartbeat() {
    return "Heartbeat";
  }

  @Override
  public boolean supports(Message message, long term) {
    return message instanceof RaftMessage.VoteAnswer vote && vote.granted() && vote.term() == term;
  }

  @Override
  public String support() {
    return "Votes";
  }

  @Override
  public boolean acknowledges(Message message, long term, long index) {
    return message instanceof RaftMessage.Appended appended
        && appended.term() == term
        && appended.matched() >= index;
  }

  @Override
  public boolean waitsForTimer(String role) {
    return true;
  }

  @Override
  public String entering(String role, String phase, long term) {
    return switch (role) {
      case "leader" -> "becomes the leader of " + term(term);
      case "pre-candidate" -> "becomes a pre-candidate";
      default -> "becomes a %s in %s".formatted(role, term(term));
    };
  }

  @Override
  public String storing(long first, long last) {
    return "appends " + entries(first, last);
  }

  @Override
  public String deciding(long first, long last, boolean isLeader) {
    return isLeader
        ? "commits %s (held by a quorum)".formatted(entries(first, last))
        : "marks %s as committed".formatted(entries(first, last));
  }

  private static String entries(long first, long last) {
    return Vocabulary.span("entry", "entries", first, last);
  }
}
