package io.quorate.replica.log;

import io.quorate.consensus.Entry;
import io.quorate.journal.Journal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Keeps the entries of replicas that have left this node readable, as long as they are in the
/// recent part of the journal. A continuous backup may still need them, because the replica on the
/// next node has only the entries after its image.
public final class FormerLogs {
  /// The pseudo group number under which the journal keeps the frames of replicas that have left.
  /// No real group has this number.
  private static final int HOLDER = -1;

  /// The log of a replica that has left this node.
  ///
  /// @param last the last entry that is known to be decided
  public record Log(int group, EntryIndex index, EntryReader reader, long last) {}

  private final Journal journal;
  private final List<Log> logs = new ArrayList<>();

  /// The oldest frame that the journal is known to keep. It may have deleted the earlier ones.
  private long firstFrame;

  public FormerLogs(Journal journal) {
    this.journal = journal;
  }

  public void add(Log log) {
    firstFrame = Math.max(firstFrame, journal.recentStart());
    logs.add(log);
    journal.hold(HOLDER);
  }

  /// Lets the journal delete the frames that are no longer recent.
  public void trim() {
    if (logs.isEmpty()) {
      return;
    }
    firstFrame = Math.max(firstFrame, journal.recentStart());
    logs.removeIf(log -> !holds(log, log.last) && log.reader.oldestFrameInUse() == Long.MAX_VALUE);
    var inUse = logs.stream().mapToLong(log -> log.reader.oldestFrameInUse()).min();
    if (inUse.isEmpty()) {
      journal.forget(HOLDER);
    } else {
      journal.release(HOLDER, Math.min(firstFrame, inUse.getAsLong()));
    }
  }

  private boolean holds(Log log, long entry) {
    return entry <= log.last && log.index.holds(entry) && log.index.frameOf(entry) >= firstFrame;
  }

  /// Reads entries of a replica that has left, like [EntryReader#read]. The result is empty if no
  /// such log has the entry at `from`.
  public void read(int group, long from, int maxBytes, Consumer<List<Entry>> then) {
    for (var log : logs) {
      if (log.group == group && holds(log, from)) {
        long to = from;
        while (holds(log, to + 1)) {
          to++;
        }
        log.reader.read(from, to, maxBytes, then);
        return;
      }
    }
    then.accept(List.of());
  }
}
