package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.history.KvHistory.Call;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.WatchHistory.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/// Records alarms that clients raised, disarmed or listed, and checks the client history against
/// them.
///
/// Alarms take effect in the order of revisions. So no forbidden request can take effect between
/// the revision at which an alarm was seen and the first one at which it may have been disarmed.
public final class AlarmHistory {
  /// The kinds of alarms.
  public enum Kind {
    /// The alarm for lack of space, which forbids requests that may put.
    NO_SPACE,
    /// The alarm for corrupt data, which forbids requests that may write.
    CORRUPT;

    private boolean forbids(KvRequest request) {
      return this == CORRUPT
          ? request.mayWrite()
          : request.steps().anyMatch(step -> step instanceof Put);
    }

    private boolean forbids(KeyEvent change) {
      return this == CORRUPT || change.value() != null;
    }
  }

  /// An alarm of one kind that is raised for one node.
  ///
  /// @param node the node that the alarm names
  public record Alarm(long node, Kind kind) {}

  /// A call that raises or disarms an alarm. Without an answer, it may take effect at any time
  /// after the call.
  public static final class Change {
    private final Alarm alarm;
    private final long call;
    private long end = KvHistory.NEVER;
    private long revision;

    private Change(Alarm alarm, long call) {
      this.alarm = alarm;
      this.call = call;
    }

    /// Records the answer to the call that raises or disarms the alarm.
    ///
    /// @param at the revision of the store when the call took effect
    public void onAnswer(long time, long at) {
      end = time;
      revision = at;
    }

    private boolean isAnswered() {
      return end != KvHistory.NEVER;
    }
  }

  /// The observation that an alarm was raised when the store had this revision.
  private record Seen(Alarm alarm, long revision) {}

  /// A span of revisions during which an alarm was active: from `after` (exclusive) to `to`
  /// (inclusive).
  private record Span(Kind kind, long after, long to) {
    private boolean forbids(Call call, KvAnswer answer) {
      // A request without changes is allowed at the last revision at which the alarm was active,
      // because it may have run after the alarm was disarmed, and still have the same revision.
      long last = answer.wrote() ? to : to - 1;
      return kind.forbids(call.request) && after < answer.revision() && answer.revision() <= last;
    }

    private boolean forbids(KeyEvent change) {
      return kind.forbids(change) && after < change.revision() && change.revision() <= to;
    }
  }

  private final boolean hasQuota;
  private boolean mayDiskBeFull;
  private final List<Change> raised = new ArrayList<>();
  private final List<Change> disarmed = new ArrayList<>();
  private final List<Seen> seen = new ArrayList<>();

  /// Creates an empty history of alarms.
  ///
  /// @param hasQuota whether nodes raise alarms by themselves when their storage is full
  public AlarmHistory(boolean hasQuota) {
    this.hasQuota = hasQuota;
  }

  /// Tells the check that disks may fill up in this run. A node with a full disk refuses puts
  /// without an alarm.
  public void expectFullDisks() {
    mayDiskBeFull = true;
  }

  /// Records that a client has asked to raise an alarm.
  public Change onRaise(Alarm alarm, long time) {
    var change = new Change(alarm, time);
    raised.add(change);
    return change;
  }

  /// Records that a client has asked to disarm an alarm.
  public Change onDisarm(Alarm alarm, long time) {
    var change = new Change(alarm, time);
    disarmed.add(change);
    return change;
  }

  /// Records that a response has listed an alarm.
  ///
  /// @param at the revision of the store at which the alarm was raised
  public void onListed(Alarm alarm, long at) {
    seen.add(new Seen(alarm, at));
  }

  /// Whether no client has raised the alarm, which means that the node has raised it by itself.
  public boolean isNodesOwn(Alarm alarm) {
    return raised.stream().noneMatch(change -> change.alarm.equals(alarm));
  }

  /// Throws if a forbidden request took effect (A1) or if a call was refused without an active
  /// alarm (A2).
  ///
  /// @param watched the watch history, already verified
  public void verify(KvHistory history, WatchHistory watched) {
    var spans = spans(new RevisionTimes(history.calls()));
    for (var call : history.calls()) {
      var answer = call.answer();
      for (var span : spans) {
        check(answer == null || !span.forbids(call, answer), "A1", "%s forbids %s", span, call);
      }
      var alarm = call.refusedFor();
      check(
          alarm == null || mayBeRaised(alarm, call),
          "A2",
          "refused for the inactive alarm %s: %s",
          alarm,
          call);
    }
    for (var changes : watched.changes().values()) {
      for (var change : changes) {
        for (var span : spans) {
          check(!span.forbids(change), "A1", "%s forbids %s", span, change);
        }
      }
    }
  }

  /// Throws if a call since the given time was refused for an alarm. By then, all alarms were
  /// disarmed and space was free (A3).
  public void checkNoRefusalSince(long time, KvHistory history) {
    for (var call : history.calls()) {
      check(
          call.call < time || call.refusedFor() == null,
          "A3",
          "refused although all alarms were disarmed and space is free: %s",
          call);
    }
  }

  private List<Span> spans(RevisionTimes times) {
    var all = new ArrayList<>(seen);
    for (var change : raised) {
      if (change.isAnswered()) {
        all.add(new Seen(change.alarm, change.revision));
      }
    }
    var spans = new ArrayList<Span>();
    for (var one : all) {
      long to = Long.MAX_VALUE;
      for (var end : disarmed) {
        long earliest = end.isAnswered() ? end.revision : times.knownBefore(end.call);
        if (end.alarm.equals(one.alarm) && (!end.isAnswered() || earliest >= one.revision)) {
          to = Math.min(to, earliest);
        }
      }
      if (to > one.revision) {
        spans.add(new Span(one.alarm.kind, one.revision, to));
      }
    }
    return spans;
  }

  /// Whether an alarm of this kind may have been active during a call.
  private boolean mayBeRaised(Kind kind, Call during) {
    return ((hasQuota || mayDiskBeFull) && kind == Kind.NO_SPACE)
        || raised.stream()
            .anyMatch(change ->
                change.alarm.kind == kind
                    && change.call < during.end()
                    && !isEndedBetween(change, during));
  }

  private boolean isEndedBetween(Change raising, Call during) {
    return disarmed.stream()
        .anyMatch(end ->
            end.alarm.equals(raising.alarm) && end.call > raising.end && end.end < during.call);
  }
}
