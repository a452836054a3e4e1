package io.quorate.simulation.lab;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.consensus.paxos.PaxosRecord;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.replica.ports.Commands;
import io.quorate.simulation.checks.Emission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The status of one replica and the end of its log, followed through the records that it journals.
final class ReplicaView {
  /// The number of a log's last entries that the page gets. The page may hide the cluster's
  /// internal entries among them.
  private static final int SHOWN = 14;

  /// The number of a log's last entries that this view keeps. That is more than the page shows,
  /// because a truncation uncovers earlier entries.
  private static final int KEPT = 256;

  private static final String STARTING = "starting";

  /// An entry that the replica holds, with its text for the page.
  ///
  /// @param term the entry's term, ballot or zxid; see [Recording.LogEntry]
  /// @param commands see [Recording.LogEntry]
  record Held(Entry entry, String term, EntryFormatter.Label label, List<String> commands) {}

  final int node;
  final int group;
  private final TreeMap<Long, Held> log = new TreeMap<>();

  /// The last entries that any replica of the group has decided.
  private final NavigableMap<Long, Held> decidedLog;

  private final Map<ReplicaId, Input.Suspicion> suspicions = new TreeMap<>();

  /// The sentences that have described this replica's steps since the last step that changed
  /// something.
  private final Set<String> told = new TreeSet<>();

  private final EntryFormatter entryWords;

  /// The latest record of a vote or a promise.
  private @Nullable JournalRecord pledge;

  private Era era;
  private Status status = starting(0, 0);

  /// Creates the view of a node's replica of a group.
  ///
  /// @param decidedLog the decided entries, which the views of all replicas of the group share
  ReplicaView(
      int node,
      int group,
      Era era,
      NavigableMap<Long, Held> decidedLog,
      EntryFormatter entryWords) {
    this.entryWords = entryWords;
    this.decidedLog = decidedLog;
    this.node = node;
    this.group = group;
    this.era = era;
  }

  private static Status starting(long decided, long last) {
    return new Status(STARTING, "", Leadership.NONE, decided, last, List.of());
  }

  Era era() {
    return era;
  }

  Status status() {
    return status;
  }

  /// Whether the replica's protocol machine has reported a status since it started.
  boolean hasStepped() {
    return !status.role().equals(STARTING);
  }

  boolean leads(Names names) {
    var leader = status.leadership().leader();
    return leader != null && names.numberOf(leader) == node;
  }

  /// Whether the replica's next deadline is that of its election timer.
  boolean awaitsLeader() {
    return status.leadership().leader() == null
        ? words().waitsForTimer(status.role())
        : status.peers().isEmpty();
  }

  Vocabulary words() {
    return Vocabulary.of(era.protocol());
  }

  /// Describes the vote or promise that the replica has on disk, as [Recording.State] shows it.
  String vote(Names names) {
    return switch (pledge) {
      case RaftRecord.Hard hard -> hard.vote() == null ? "" : names.of(hard.vote());
      case PaxosRecord.Promised promised -> promised.ballot().toString();
      case ZabRecord.Promised promised -> String.valueOf(promised.accepted());
      case null, default -> "";
    };
  }

  List<Held> shown() {
    return List.copyOf(log.tailMap(status.last() - SHOWN, false).values());
  }

  EntryFormatter.Label label(Payload payload) {
    return entryWords.of(payload);
  }

  private List<String> commandsOf(Entry entry) {
    if (!(entry.payload() instanceof Payload.Batch batch)) {
      return List.of();
    }
    var texts =
        Commands.of(batch).stream()
            .map(command -> new Payload.Batch(batch.id(), Commands.join(List.of(command))))
            .map(this::label)
            .filter(label -> !label.isInternal())
            .map(EntryFormatter.Label::text)
            .toList();
    return texts.size() > 1 ? texts : List.of();
  }

  /// Returns the last log position whose entry has this text, or 0 if there is none.
  long positionOf(String text) {
    return log.descendingMap().values().stream()
        .filter(held -> held.label.text().equals(text))
        .mapToLong(held -> held.entry.index())
        .findFirst()
        .orElse(0);
  }

  /// The term, ballot or zxid of the last entry with this text; empty if there is none.
  String termOf(String text) {
    var held = log.get(positionOf(text));
    return held == null ? "" : held.term;
  }

  boolean hasDecided(String text) {
    return log.headMap(status.decided(), true).values().stream()
        .anyMatch(held -> held.label.text().equals(text));
  }

  /// Returns the entries of clients after a log position, as far as they are among the entries that
  /// the page shows.
  List<Held> ofClientsAfter(long index) {
    return log.tailMap(Math.max(index, status.last() - SHOWN), false).values().stream()
        .filter(held -> !held.label.isInternal())
        .toList();
  }

  /// Whether the log still has the payload of an entry, at its position.
  boolean holds(Held earlier) {
    var now = log.get(earlier.entry.index());
    return now != null && now.entry.payload().equals(earlier.entry.payload());
  }

  /// Filters the inputs of a step: drops each report on whether a peer is suspected to have failed,
  /// if it only repeats the previous report for that peer.
  List<Input> news(List<Input> inputs) {
    var news = new ArrayList<Input>();
    for (var input : inputs) {
      if (!(input instanceof Input.Suspect(var peer, var now))
          || suspicions.put(peer, now) != now) {
        news.add(input);
      }
    }
    return news;
  }

  /// Whether a step only repeats an earlier one, as when a message is sent again and again.
  boolean repeats(String sentence, boolean hasChanges) {
    if (hasChanges) {
      told.clear();
    }
    return !told.add(sentence);
  }

  void onMachine(Era now, long decided, List<JournalRecord> records) {
    era = now;
    pledge = null;
    suspicions.clear();
    skipTo(decided);
    log.tailMap(decided, false).clear();
    records.forEach(record -> onRecord(record, decided));
    status = starting(decided, log.isEmpty() ? decided : Math.max(decided, log.lastKey()));
  }

  void onStep(List<Input> inputs, List<Emission> emissions, Status after) {
    for (var input : inputs) {
      if (input instanceof Input.CaughtUp(var point)) {
        skipTo(point.index());
      }
    }
    for (var emission : emissions) {
      if (emission instanceof Emission.Journaled(var record)) {
        onRecord(record, status.decided());
      }
    }
    if (after.decided() > status.decided()) {
      log.subMap(status.decided(), false, after.decided(), true).forEach(decidedLog::putIfAbsent);
      decidedLog.headMap(after.decided() - KEPT).clear();
    }
    status = after;
    log.tailMap(after.last(), false).clear();
    log.headMap(after.last() - KEPT).clear();
  }

  /// Fills in the log up to `decided`, after the replica has fetched decided entries from another
  /// replica, bypassing its protocol.
  private void skipTo(long decided) {
    if (decided > status.decided()) {
      log.subMap(status.decided(), false, decided, true).clear();
      log.putAll(decidedLog.subMap(status.decided(), false, decided, true));
    }
  }

  /// The index after which a record truncates the log.
  static long keptBy(JournalRecord record) {
    return switch (record) {
      case RaftRecord.Log replaced -> replaced.from() - 1;
      case ZabRecord.History replaced -> replaced.from() - 1;
      case ZabRecord.Truncated(long last) -> last;
      default -> Long.MAX_VALUE;
    };
  }

  private void onRecord(JournalRecord record, long decided) {
    if (record instanceof RaftRecord.Hard
        || record instanceof PaxosRecord.Promised
        || record instanceof ZabRecord.Promised) {
      pledge = record;
    }
    log.tailMap(Math.max(keptBy(record), decided), false).clear();
    for (var entry : record.entries()) {
      if (entry.index() > decided) {
        log.put(
            entry.index(),
            new Held(entry, termOf(entry, record), label(entry.payload()), commandsOf(entry)));
      }
    }
  }

  private static String termOf(Entry entry, JournalRecord record) {
    return switch (record) {
      case PaxosRecord.Accepted accepted -> accepted.ballot().toString();
      case PaxosRecord _ -> "";
      case ZabRecord _ -> ZabFormatter.zxid(entry.point());
      default -> String.valueOf(entry.term());
    };
  }
}
