package io.quorate.simulation.lab;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.paxos.Ballot;
import io.quorate.consensus.paxos.PaxosMessage;
import io.quorate.consensus.paxos.Proposal;
import io.quorate.consensus.raft.RaftMessage;
import io.quorate.consensus.zab.ZabMessage;
import io.quorate.consensus.zab.ZabMessage.Said;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// Lists the fields of a message, each as `name: value`. It leaves out the fields that only serve
/// to match an answer to its request.
final class MessageFields {
  /// The maximum number of items that a field lists. A message in a busy simulation has more
  /// entries than anyone would read.
  private static final int MAX_ITEMS = 4;

  private final Names names;
  private final ReplicaView sender;
  private final List<String> fields = new ArrayList<>();

  MessageFields(Names names, ReplicaView sender) {
    this.names = names;
    this.sender = sender;
  }

  List<String> of(Message message) {
    fields.clear();
    switch (message) {
      case RaftMessage raft -> addRaft(raft);
      case PaxosMessage paxos -> addPaxos(paxos);
      case ZabMessage zab -> addZab(zab);
      default -> throw new IllegalArgumentException("no fields for " + message);
    }
    return List.copyOf(fields);
  }

  private void addRaft(RaftMessage message) {
    add("Term", message.term());
    switch (message) {
      case RaftMessage.AskPreVote ask -> add("Last entry", describe(ask.last()));
      case RaftMessage.AskVote ask -> add("Last entry", describe(ask.last()));
      case RaftMessage.PreVoteAnswer answer -> add("Granted", yesOrNo(answer.granted()));
      case RaftMessage.VoteAnswer answer -> add("Granted", yesOrNo(answer.granted()));
      case RaftMessage.Append append -> {
        add("Previous entry", describe(append.previous()));
        addList("Entries", append.entries(), entry -> describe("index", entry));
        add("Commit index", append.decided());
      }
      case RaftMessage.Appended appended -> add("Log matches up to", appended.matched());
      case RaftMessage.Conflict conflict -> {
        add("Log differs at", conflict.previous());
        add("May match at", describe(conflict.hint()));
      }
      case RaftMessage.Decide decide -> add("Commit index", decide.upTo());
      case RaftMessage.Behind behind -> add("Commit index", behind.decided());
      case RaftMessage.Position position -> add("Commit index", position.decided());
      case RaftMessage.Outdated _,
          RaftMessage.Confirm _,
          RaftMessage.Confirmed _,
          RaftMessage.TimeoutNow _ -> {}
    }
  }

  private void addPaxos(PaxosMessage message) {
    if (message instanceof PaxosMessage.OfLeader ofLeader) {
      add("Ballot", ofLeader.ballot());
    }
    switch (message) {
      case PaxosMessage.AskSilent ask -> add("Promised ballot", ask.promised());
      case PaxosMessage.SilentAnswer answer -> {
        add("Promised ballot", answer.promised());
        add("Leader is silent", yesOrNo(answer.silent()));
      }
      case PaxosMessage.Prepare prepare -> {
        add("Ballot", prepare.ballot());
        add("First slot", prepare.from());
      }
      case PaxosMessage.Promise promise -> {
        add("Ballot", promise.ballot());
        addList("Accepted values", promise.proposals(), this::describe);
      }
      case PaxosMessage.Outdated outdated -> add("Promised ballot", outdated.promised());
      case PaxosMessage.Accept accept -> {
        addList("Values", accept.entries(), entry -> describe("slot", entry));
        add("Chosen up to", accept.chosenUpTo());
      }
      case PaxosMessage.Accepted accepted -> {
        add("Ballot", accepted.ballot());
        addList(
            "Accepted",
            accepted.slots(),
            slots -> Vocabulary.span("slot", "slots", slots.first(), slots.last()));
      }
      case PaxosMessage.Commit commit -> add("Chosen up to", commit.upTo());
      case PaxosMessage.Check check -> add("Chosen up to", check.chosenUpTo());
      case PaxosMessage.Checked checked -> {
        add("Ballot", checked.ballot());
        add("Chosen up to", checked.decided());
      }
      case PaxosMessage.Learn learn -> add("First slot", learn.from());
      case PaxosMessage.Learnt learnt ->
          addList("Values", learnt.entries(), entry -> describe("slot", entry));
      case PaxosMessage.Behind behind -> add("Chosen up to", behind.decided());
      case PaxosMessage.HighestAccepted highest -> add("Slot", highest.slot());
      case PaxosMessage.Fill fill -> add("Last slot", fill.upTo());
      case PaxosMessage.TakeOver _, PaxosMessage.AskAccepted _ -> {}
    }
  }

  private void addZab(ZabMessage message) {
    switch (message) {
      case ZabMessage.Notification note -> {
        add("State", note.state().name().toLowerCase(Locale.ROOT));
        add("Round", note.round());
        add("Current epoch", note.currentEpoch());
        add("Last zxid", ZabFormatter.zxid(note.last()));
        add("Vote", note.vote() == null ? "none" : names.of(note.vote()));
      }
      case ZabMessage.CEpoch last -> add("Accepted epoch", last.acceptedEpoch());
      case ZabMessage.AckEpoch ack -> {
        add("Epoch", ack.epoch());
        add("Current epoch", ack.currentEpoch());
        addList("Last zxid of each epoch", ack.ends(), ZabFormatter::zxid);
      }
      case ZabMessage.AckLeader ack -> add("Epoch", ack.epoch());
      case ZabMessage.Ack ack -> {
        add("Epoch", ack.epoch());
        add("Stored up to", ack.upTo());
      }
      case ZabMessage.Pong pong -> add("Epoch", pong.epoch());
      case ZabMessage.FromLeader sent -> {
        add("Epoch", sent.epoch());
        addSaid(sent.said());
      }
    }
  }

  private void addSaid(Said said) {
    switch (said) {
      case Said.Trunc trunc -> add("Last zxid to keep", ZabFormatter.zxid(trunc.to()));
      case Said.Diff diff -> addList("Proposals", diff.entries(), this::withZxid);
      case Said.Propose propose -> {
        addList("Proposals", propose.entries(), this::withZxid);
        add("Committed up to", propose.committed());
      }
      case Said.Behind behind -> add("Committed up to", behind.committed());
      case Said.CommitLeader commit -> add("Committed up to", commit.committed());
      case Said.Commit commit -> add("Committed up to", commit.upTo());
      case Said.NewEpoch _, Said.NewLeader _, Said.Ping _ -> {}
    }
  }

  private void add(String name, Object value) {
    fields.add(name + ": " + value);
  }

  private <T> void addList(String name, List<T> items, Function<T, String> words) {
    var parts = new ArrayList<>(items.stream().limit(MAX_ITEMS).map(words).toList());
    if (items.size() > MAX_ITEMS) {
      parts.add("%s more".formatted(items.size() - MAX_ITEMS));
    }
    add(name, parts.isEmpty() ? "none" : Vocabulary.list(parts));
  }

  private static String yesOrNo(boolean answer) {
    return answer ? "yes" : "no";
  }

  private static String describe(Point point) {
    return "index %s, term %s".formatted(point.index(), point.term());
  }

  private String describe(Proposal proposal) {
    var ballot = proposal.ballot().equals(Ballot.CHOSEN) ? "chosen" : "ballot " + proposal.ballot();
    return "%s (%s)".formatted(describe("slot", proposal.entry()), ballot);
  }

  /// Describes a log entry by its content and its index.
  ///
  /// @param place the protocol's word for a position in the log
  private String describe(String place, Entry entry) {
    return "%s at %s %s".formatted(text(entry), place, entry.index());
  }

  private String withZxid(Entry entry) {
    return "%s with zxid %s".formatted(text(entry), ZabFormatter.zxid(entry.point()));
  }

  private String text(Entry entry) {
    return "“%s”".formatted(sender.label(entry.payload()).text());
  }
}
