package io.quorate.simulation.lab;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.simulation.checks.Emission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Explains one step of a protocol machine in words, from its inputs and effects.
final class Narrator {
  /// The maximum number of clauses that describe one step. A step in a busy simulation has more
  /// clauses than anyone would read.
  private static final int MAX_CLAUSES = 9;

  private static final int CLAUSES_PER_SENTENCE = 2;

  /// The facts about one step of a protocol machine, from which its description is written.
  ///
  /// @param undecided the entries of clients that were undecided before the step
  record Facts(
      Status before,
      List<ReplicaView.Held> undecided,
      List<Input> inputs,
      List<Emission> emissions,
      Clients.Demand demand) {}

  private final Names names;
  private final ReplicaView replica;
  private final Facts facts;
  private final Vocabulary words;
  private final boolean hasLeaders;
  private final List<String> causes = new ArrayList<>();
  private final Set<String> changes = new LinkedHashSet<>();

  /// The senders of the messages received in this step, by message name.
  private final Map<String, List<String>> received = new LinkedHashMap<>();

  /// The receivers of the messages sent in this step, by the phrase that describes the sending.
  private final Map<String, List<String>> sent = new LinkedHashMap<>();

  private boolean hasOwnMessage;

  /// Collects the clauses that describe one step.
  ///
  /// @param replica the replica's state after the step
  /// @param hasProposersOnly whether the scene shows Paxos for one value, which has no leader
  Narrator(Names names, ReplicaView replica, Facts facts, boolean hasProposersOnly) {
    this.names = names;
    this.replica = replica;
    this.facts = facts;
    this.words = replica.words();
    this.hasLeaders = !(hasProposersOnly && words instanceof PaxosFormatter);
    facts.inputs.forEach(this::addInput);
    if (hasLeaders) {
      addReasons(facts.before, facts.emissions);
    }
    addRole(facts.before, replica.status());
    addLog(facts.before, facts.emissions);
    facts.emissions.forEach(this::addEffect);
  }

  /// Whether the step is mere upkeep: the replica keeps its leader, and serves no client.
  boolean isUpkeep() {
    if (isOwnRead() && changes.isEmpty()) {
      return true;
    }
    var before = facts.before;
    long settled =
        before.peers().stream()
            .filter(peer -> peer.silenceNanos() < Self.Timing.DEFAULT.heartbeatNanos())
            .mapToLong(Status.Peer::matched)
            .reduce(before.decided(), Math::min);
    return facts.demand == Clients.Demand.NONE
        && before.leadership().leader() != null
        && before.leadership().equals(replica.status().leadership())
        && facts.undecided.isEmpty()
        && replica.ofClientsAfter(settled).isEmpty()
        && facts.inputs.stream().allMatch(this::isRoutine)
        && facts.emissions.stream().noneMatch(Emission.Reported.class::isInstance);
  }

  /// Whether the step only starts a read for which no client waits.
  private boolean isOwnRead() {
    return facts.demand != Clients.Demand.ANY
        && facts.inputs.size() == 1
        && facts.inputs.getFirst() instanceof Input.ReadBarrier;
  }

  /// Whether an input is routine, and not part of an election. A follower hears from nodes other
  /// than its leader only in an election.
  private boolean isRoutine(Input input) {
    return switch (input) {
      case Input.Received(var from, var _) ->
          replica.leads(names) || from.equals(replica.status().leadership().leader());
      case Input.Propose _, Input.ReadBarrier _ -> true;
      default -> false;
    };
  }

  /// Whether the step did more than exchange messages.
  boolean hasChanges() {
    return !changes.isEmpty() || !causes.isEmpty();
  }

  /// Whether the step needs no sentence.
  boolean isEmpty() {
    return !hasChanges() && received.isEmpty() && sent.isEmpty();
  }

  String sentence() {
    var clauses = new ArrayList<>(causes);
    clauses.addAll(changes);
    sent.forEach((sending, to) -> clauses.add(sending.replace("PEERS", Vocabulary.list(to))));
    var messages = new ArrayList<String>();
    received.forEach(
        (name, from) -> messages.add("“%s” from %s".formatted(name, Vocabulary.list(from))));
    var subject = Names.of(replica.node);
    if (clauses.isEmpty()) {
      return "%s receives %s, %s.".formatted(subject, shortened(messages), whyNothingFollows());
    }
    var opening =
        !messages.isEmpty()
            ? "On %s, ".formatted(shortened(messages))
            : hasOwnMessage ? "With its own disk write done, " : "";
    return opening + sentences(subject, clauses);
  }

  private static String sentences(String subject, List<String> clauses) {
    var sentences = new ArrayList<String>();
    int told = Math.min(clauses.size(), MAX_CLAUSES);
    for (int first = 0; first < told; first += CLAUSES_PER_SENTENCE) {
      var part = clauses.subList(first, Math.min(told, first + CLAUSES_PER_SENTENCE));
      sentences.add("%s %s.".formatted(first == 0 ? subject : "It", Vocabulary.list(part)));
    }
    if (told < clauses.size()) {
      sentences.add("The rest of this step is left out.");
    }
    return String.join(" ", sentences);
  }

  private String whyNothingFollows() {
    var status = replica.status();
    var leader = status.leadership().leader();
    if (leader == null) {
      return hasLeaders ? "and still knows no leader with a quorum" : "which changes nothing";
    }
    return isSelf(leader) && status.decided() < status.last()
        ? "and still lacks a quorum for position " + (status.decided() + 1)
        : "which needs no answer";
  }

  /// Puts the cause of an election event into words. Some causes get their own words here, because
  /// their usual text is written for the log of a node, and in the same terms for all protocols.
  private String reason(ElectionEvent.Cause cause) {
    var subject = Names.of(replica.node);
    if (cause.reason() == ElectionEvent.Reason.VOTED && words instanceof PaxosFormatter) {
      return "%s has given its promise to %s"
          .formatted(subject, names.of(requireNonNull(cause.peer())));
    }
    if (cause.reason() == ElectionEvent.Reason.HIGHER_TERM) {
      return "%s has seen a newer leadership".formatted(names.of(requireNonNull(cause.peer())));
    }
    // A scene expires a timer by a jump of the node's clock, so the node overstates the silence.
    if (cause.reason() == ElectionEvent.Reason.ELECTION_TIMEOUT) {
      return "no message from leader %s in time".formatted(names.of(requireNonNull(cause.peer())));
    }
    return cause.describe(names::of).replace("this node", subject);
  }

  private String reason(ElectionEvent.VoteRefused refused) {
    var candidate = names.of(refused.candidate());
    return switch (refused.cause().reason()) {
      case LOG_BEHIND ->
          "the log of %s is older than that of %s".formatted(candidate, Names.of(replica.node));
      case TERM_OVER ->
          "%s has missed %s".formatted(candidate, words.term(replica.status().leadership().term()));
      default -> reason(refused.cause());
    };
  }

  private static String shortened(List<String> parts) {
    if (parts.size() <= MAX_CLAUSES) {
      return Vocabulary.list(parts);
    }
    return "%s and %s more"
        .formatted(String.join(", ", parts.subList(0, MAX_CLAUSES)), parts.size() - MAX_CLAUSES);
  }

  private void addInput(Input input) {
    switch (input) {
      case Input.Received(var from, var message) -> {
        if (isSelf(from)) {
          hasOwnMessage = true;
        } else {
          add(received, words.wording(message, names).name(), from);
        }
      }
      case Input.Propose(var payload) ->
          cause("takes the command “%s”".formatted(replica.label(payload).text()));
      case Input.ReadBarrier _ -> {
        if (facts.demand == Clients.Demand.ANY) {
          cause("takes a linearizable read");
        } else if (isOwnRead()) {
          cause("starts a read of its own, to check that its data are current");
        }
      }
      case Input.CaughtUp(var point) -> cause("has fetched the log up to " + point.index());
      case Input.Counted(_, long upTo) ->
          cause("has counted a quorum's acknowledgements up to %s itself".formatted(upTo));
      case Input.Transfer(var to) -> cause("gets a request to hand over to " + names.of(to));
      case Input.Awaits(var member, _) ->
          cause("hears that %s waits for decisions".formatted(names.of(member)));
      case Input.Suspect(var peer, var suspicion) ->
          cause(
              switch (suspicion) {
                case BROKEN -> "loses its connection to " + names.of(peer);
                case REFUSED -> "finds that %s refuses connections".formatted(names.of(peer));
                case SILENT -> "finds that the host of %s is silent".formatted(names.of(peer));
                case WITHDRAWN -> "reaches %s again".formatted(names.of(peer));
              });
      case Input.Impaired(boolean now) ->
          cause(now ? "notices that its disk hangs" : "notices that its disk works again");
    }
  }

  private void cause(String clause) {
    if (!causes.contains(clause)) {
      causes.add(clause);
    }
  }

  private void addReasons(Status before, List<Emission> emissions) {
    for (var emission : emissions) {
      if (emission instanceof Emission.Reported(ElectionEvent.LeaderChanged(var now, var why))
          && now.leader() == null
          && before.leadership().leader() != null) {
        changes.add("no longer has a leader (%s)".formatted(reason(why)));
      } else if (emission instanceof Emission.Reported(ElectionEvent.VoteRefused refused)) {
        changes.add("objects to %s (%s)".formatted(names.of(refused.candidate()), reason(refused)));
      }
    }
  }

  private void addRole(Status before, Status after) {
    var leadership = after.leadership();
    var entering = words.entering(after.role(), after.phase(), leadership.term());
    if (!entering.equals(words.entering(before.role(), before.phase(), before.leadership().term()))
        || !after.role().equals(before.role())) {
      changes.add(entering);
    }
    var leader = leadership.leader();
    if (hasLeaders
        && leader != null
        && !isSelf(leader)
        && !Objects.equals(leader, before.leadership().leader())) {
      changes.add("follows " + names.of(leader));
    }
  }

  private void addLog(Status before, List<Emission> emissions) {
    var stored = new ArrayList<Entry>();
    var decided = new ArrayList<Entry>();
    var after = replica.status();
    long kept = after.last();
    for (var emission : emissions) {
      if (emission instanceof Emission.Journaled(var record)) {
        stored.addAll(record.entries());
        kept = Math.min(kept, ReplicaView.keptBy(record));
      } else if (emission instanceof Emission.Decided(var entries)) {
        decided.addAll(entries);
      }
    }
    var lost =
        facts.undecided.stream()
            .filter(held -> !replica.holds(held))
            .map(held -> "“%s”".formatted(held.label().text()))
            .distinct()
            .toList();
    if (!lost.isEmpty()) {
      changes.add("discards the undecided " + shortened(lost));
    } else if (kept < before.last()) {
      changes.add("drops its log after position " + kept);
    }
    if (!stored.isEmpty()) {
      var indexes = stored.stream().mapToLong(Entry::index).summaryStatistics();
      changes.add(words.storing(indexes.getMin(), indexes.getMax()));
    }
    if (!decided.isEmpty()) {
      var leader = after.leadership().leader();
      changes.add(
          words.deciding(
              decided.getFirst().index(),
              decided.getLast().index(),
              leader != null && isSelf(leader)));
    }
  }

  private void addEffect(Emission emission) {
    switch (emission) {
      case Emission.Sent(var to, var message) -> addSent(to, message);
      case Emission.SentDurably(var to, var message) -> addSent(to, message);
      case Emission.Refused _ -> changes.add("refuses the write for now");
      case Emission.ReadReady ready ->
          changes.add("lets %s see position %s".formatted(read(), ready.index()));
      case Emission.ReadLost _ -> changes.add("cannot confirm " + read());
      case Emission.Behind behind ->
          changes.add("starts to fetch the log up to " + behind.atLeast());
      case Emission.Journaled _, Emission.Decided _, Emission.Led _, Emission.Reported _ -> {}
    }
  }

  private String read() {
    return facts.demand == Clients.Demand.ANY ? "a read" : "its own read";
  }

  private void addSent(ReplicaId to, Message message) {
    if (!isSelf(to)) {
      add(sent, words.wording(message, names).sending(), to);
    }
  }

  private void add(Map<String, List<String>> peers, String key, ReplicaId peer) {
    var all = peers.computeIfAbsent(key, each -> new ArrayList<>());
    if (!all.contains(names.of(peer))) {
      all.add(names.of(peer));
    }
  }

  private boolean isSelf(ReplicaId member) {
    return names.numberOf(member) == replica.node;
  }
}
