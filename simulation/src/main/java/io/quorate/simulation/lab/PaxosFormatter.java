package io.quorate.simulation.lab;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Message;
import io.quorate.consensus.paxos.Ballot;
import io.quorate.consensus.paxos.PaxosMessage;
import java.util.List;

/// The vocabulary in which the lab describes Multi-Paxos.
record PaxosFormatter() implements Vocabulary {
  @Override
  public String title() {
    return "Multi-Paxos";
  }

  @Override
  public String term(long number) {
    return "ballot " + Ballot.of(number);
  }

  @Override
  public Wording wording(Message message, Names names) {
    return switch ((PaxosMessage) message) {
      case PaxosMessage.AskSilent _ ->
          new Wording("May I bid?", "asks PEERS whether another proposer is still active");
      case PaxosMessage.SilentAnswer answer ->
          answer.silent()
              ? new Wording("Go ahead", "tells PEERS that it hears no active proposer")
              : new Wording("Hold off", "tells PEERS not to bid");
      case PaxosMessage.Prepare prepare ->
          new Wording(
              "Prepare (1a)",
              "asks PEERS to promise ballot %s for all slots from %s on"
                  .formatted(prepare.ballot(), prepare.from()));
      case PaxosMessage.Promise promise ->
          new Wording(
              "Promise (1b)",
              "promises PEERS to accept nothing below ballot %s, reporting %s"
                  .formatted(promise.ballot(), values(promise.proposals().size())));
      case PaxosMessage.Outdated(var promised) ->
          new Wording("Nack", "tells PEERS that it has promised the higher ballot " + promised);
      case PaxosMessage.Accept accept ->
          new Wording("Accept (2a)", "asks PEERS to accept " + slots(accept.entries()));
      case PaxosMessage.Accepted accepted ->
          new Wording(
              "Accepted (2b)",
              "reports its acceptance under ballot %s to PEERS".formatted(accepted.ballot()));
      case PaxosMessage.Commit commit ->
          new Wording(
              "Chosen", "tells PEERS that all slots up to %s are chosen".formatted(commit.upTo()));
      case PaxosMessage.Check check ->
          new Wording(
              heartbeat(),
              "asks PEERS whether ballot %s is still the highest".formatted(check.ballot()),
              true);
      case PaxosMessage.Checked _ ->
          new Wording("Heartbeat OK", "tells PEERS that it has promised no higher ballot", true);
      case PaxosMessage.TakeOver _ -> new Wording("Take over", "tells PEERS to bid at once");
      case PaxosMessage.Learn learn ->
          new Wording(
              "Learn", "asks PEERS for the chosen values from slot %s on".formatted(learn.from()));
      case PaxosMessage.Learnt(var entries) ->
          new Wording("Chosen values", "sends PEERS what was chosen for " + slots(entries));
      case PaxosMessage.Behind _ ->
          new Wording("Catch up", "tells PEERS to fetch the chosen values that are missing");
      case PaxosMessage.AskAccepted _ ->
          new Wording("Highest slot?", "asks PEERS for the highest accepted slot");
      case PaxosMessage.HighestAccepted highest ->
          new Wording("Highest slot", "reports slot %s to PEERS".formatted(highest.slot()));
      case PaxosMessage.Fill(long upTo) ->
          new Wording("Fill", "asks PEERS to fill all slots up to " + upTo);
    };
  }

  @Override
  public String heartbeat() {
    return "Heartbeat";
  }

  @Override
  public boolean supports(Message message, long term) {
    return message instanceof PaxosMessage.Promise promise && promise.ballot().number() == term;
  }

  @Override
  public String support() {
    return "Promises";
  }

  @Override
  public boolean acknowledges(Message message, long term, long index) {
    return message instanceof PaxosMessage.Accepted accepted
        && accepted.ballot().number() == term
        && accepted.slots().stream()
            .anyMatch(slots -> slots.first() <= index && index <= slots.last());
  }

  @Override
  public boolean waitsForTimer(String role) {
    return role.equals("acceptor");
  }

  @Override
  public String entering(String role, String phase, long term) {
    return switch (role) {
      case "leader" -> "enters phase 2 with " + term(term);
      case "proposer" -> "begins phase 1 with " + term(term);
      default -> "acts as %s under %s".formatted(role, term(term));
    };
  }

  @Override
  public String storing(long first, long last) {
    return "stores %s for %s".formatted(first == last ? "a value" : "values", slots(first, last));
  }

  @Override
  public String deciding(long first, long last, boolean isLeader) {
    return (isLeader ? "finds %s chosen by a quorum" : "marks %s as chosen")
        .replace("%s", slots(first, last));
  }

  private static String values(int count) {
    return count == 1 ? "1 value" : count + " values";
  }

  private static String slots(List<Entry> entries) {
    return entries.isEmpty()
        ? "no new slot"
        : slots(entries.getFirst().index(), entries.getLast().index());
  }

  private static String slots(long first, long last) {
    return Vocabulary.span("slot", "slots", first, last);
  }
}
