package io.quorate.simulation.lab;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.zab.ZabMessage;
import io.quorate.consensus.zab.ZabMessage.Said;
import java.util.List;

/// The vocabulary in which the lab describes Zab.
record ZabFormatter() implements Vocabulary {
  @Override
  public String title() {
    return "Zab";
  }

  @Override
  public String term(long number) {
    return "epoch " + number;
  }

  @Override
  public Wording wording(Message message, Names names) {
    return switch ((ZabMessage) message) {
      case ZabMessage.Notification note -> new Wording("Notification", notifying(note, names));
      case ZabMessage.CEpoch last ->
          new Wording("CEPOCH", "tells PEERS that it last accepted " + term(last.acceptedEpoch()));
      case ZabMessage.AckEpoch ack ->
          new Wording(
              "ACK-E", "acknowledges %s to PEERS with its history".formatted(term(ack.epoch())));
      case ZabMessage.AckLeader ack ->
          new Wording("ACK-LD", "acknowledges PEERS as the leader of " + term(ack.epoch()));
      case ZabMessage.Ack ack ->
          new Wording(
              "ACK", "acknowledges the proposals up to %s to PEERS".formatted(ack.upTo()), true);
      case ZabMessage.Pong _ -> new Wording("PONG", "answers PEERS", true);
      case ZabMessage.FromLeader sent -> wording(sent.said(), sent.epoch());
    };
  }

  private static String notifying(ZabMessage.Notification note, Names names) {
    return switch (note.state()) {
      case LOOKING ->
          note.vote() == null
              ? "tells PEERS that it votes for no node in round " + note.round()
              : "tells PEERS that it votes for %s (the best history that it knows) in round %s"
                  .formatted(names.of(note.vote()), note.round());
      case FOLLOWING -> "tells PEERS that it already follows a leader";
      case LEADING -> "tells PEERS that it leads";
    };
  }

  private Wording wording(Said said, long epoch) {
    return switch (said) {
      case Said.NewEpoch() ->
          new Wording("NEWEPOCH", "proposes %s to PEERS".formatted(term(epoch)));
      case Said.Trunc(var to) ->
          new Wording("TRUNC", "tells PEERS to drop all proposals after " + to.index());
      case Said.Diff(var entries) ->
          new Wording("DIFF", "sends PEERS the missing " + proposals(entries));
      case Said.Behind _ ->
          new Wording("SNAP", "tells PEERS to fetch the committed proposals that are missing");
      case Said.NewLeader() ->
          new Wording("NEWLEADER", "proposes itself to PEERS as the leader of " + term(epoch));
      case Said.CommitLeader _ ->
          new Wording("COMMIT-LD", "tells PEERS that %s is established".formatted(term(epoch)));
      case Said.Propose propose ->
          new Wording("PROPOSE", "broadcasts %s to PEERS".formatted(proposals(propose.entries())));
      case Said.Commit(long upTo) -> new Wording("COMMIT", "tells PEERS to commit up to " + upTo);
      case Said.Ping _ -> new Wording(heartbeat(), "pings PEERS", true);
    };
  }

  @Override
  public String heartbeat() {
    return "PING";
  }

  @Override
  public boolean supports(Message message, long term) {
    return message instanceof ZabMessage.AckLeader ack && ack.epoch() == term;
  }

  @Override
  public String support() {
    return "Synchronized nodes";
  }

  @Override
  public boolean acknowledges(Message message, long term, long index) {
    return message instanceof ZabMessage.Ack ack && ack.epoch() == term && ack.upTo() >= index;
  }

  @Override
  public boolean waitsForTimer(String role) {
    return false;
  }

  @Override
  public String entering(String role, String phase, long term) {
    return role.equals("looking")
        ? "starts to look for a leader"
        : "enters the %s phase as %s"
            .formatted(
                phase,
                switch (role) {
                  case "leading" -> "the leader";
                  case "following" -> "a follower";
                  default -> "an observer";
                });
  }

  @Override
  public String storing(long first, long last) {
    return "adds %s to its history".formatted(proposals(first, last));
  }

  @Override
  public String deciding(long first, long last, boolean isLeader) {
    return isLeader
        ? "commits %s (acknowledged by a quorum)".formatted(proposals(first, last))
        : "delivers " + proposals(first, last);
  }

  /// Formats a zxid as its epoch and its index, such as `(2, 10)`.
  static String zxid(Point point) {
    return "(%s, %s)".formatted(point.term(), point.index());
  }

  private static String proposals(List<Entry> entries) {
    return entries.isEmpty()
        ? "proposals"
        : proposals(entries.getFirst().index(), entries.getLast().index());
  }

  private static String proposals(long first, long last) {
    return Vocabulary.span("proposal", "proposals", first, last);
  }
}
