package io.quorate.simulation.lab;

import io.quorate.consensus.Message;
import java.util.List;

/// The vocabulary in which the lab describes one protocol, taken from that protocol's paper.
sealed interface Vocabulary permits RaftFormatter, PaxosFormatter, ZabFormatter {
  /// The name of a protocol message, and the words that describe sending it.
  ///
  /// @param sending what its sender does; `PEERS` stands for the receivers
  /// @param mayBeHeartbeat whether messages like it are also sent while nothing happens
  record Wording(String name, String sending, boolean mayBeHeartbeat) {
    Wording(String name, String sending) {
      this(name, sending, false);
    }
  }

  static Vocabulary of(String protocol) {
    return switch (protocol) {
      case "raft" -> new RaftFormatter();
      case "paxos" -> new PaxosFormatter();
      case "zab" -> new ZabFormatter();
      default -> throw new IllegalArgumentException("no vocabulary for " + protocol);
    };
  }

  /// The protocol's name in a sentence.
  String title();

  /// Formats a term with the protocol's word for it, such as `epoch 3`.
  String term(long number);

  Wording wording(Message message, Names names);

  /// The name of the message that an idle leader sends.
  String heartbeat();

  /// Whether a message gives its receiver the support that it needs to lead in this term.
  boolean supports(Message message, long term);

  /// Returns the plural name of the messages that support a candidate for leadership, such as
  /// votes.
  String support();

  /// Whether a message acknowledges to the leader of the given term that its sender holds the log
  /// entry at `index`.
  boolean acknowledges(Message message, long term, long index);

  /// Whether a member without a leader waits for a timer in this role.
  boolean waitsForTimer(String role);

  /// Returns the phrase that says that a member has entered a role.
  String entering(String role, String phase, long term);

  /// Returns the phrase that says that a member writes these positions to its log.
  String storing(long first, long last);

  /// Returns the phrase that says that a member finds these log positions decided.
  String deciding(long first, long last, boolean isLeader);

  /// Names one log position or a range of them, such as `entry 3` or `entries 3 to 5`.
  static String span(String one, String several, long first, long last) {
    return first == last ? one + " " + first : "%s %s to %s".formatted(several, first, last);
  }

  /// Joins the parts into a list, such as `a, b and c`.
  static String list(List<String> parts) {
    return parts.size() < 2
        ? String.join("", parts)
        : String.join(", ", parts.subList(0, parts.size() - 1)) + " and " + parts.getLast();
  }
}
