package io.quorate.consensus.shared;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.LeaderChanged;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.ElectionEvent.VoteRefused;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.ReplicaId;
import java.util.Map;
import java.util.TreeMap;

/// Reports changes of leadership and refused votes, with their reasons. No decision of a protocol
/// depends on it.
public final class ElectionReporter {
  private final Leadership named;
  private final Map<ReplicaId, Long> refusedTerms = new TreeMap<>();
  private Leadership reported = Leadership.NONE;
  private Leadership lastLed = Leadership.NONE;
  private Cause cause = Reason.STARTED.cause();

  /// Creates the reporter for one era.
  ///
  /// @param named the leadership that the era begins with; without a leader if it names none
  public ElectionReporter(Leadership named) {
    this.named = named;
  }

  /// Records the reason why there is no leader, or no leader yet in a new term, for the next
  /// report.
  public void noLeader(Cause why) {
    cause = why;
  }

  /// Reports the leadership at the end of a step if it has changed.
  public void report(Leadership now, Effects out) {
    if (now.equals(reported)) {
      return;
    }
    reported = now;
    out.leadership(now);
    if (now.leader() == null) {
      out.report(new LeaderChanged(now, cause));
    } else {
      var found =
          now.equals(lastLed)
              ? Reason.HEARD_AGAIN
              : now.equals(named) ? Reason.NAMED : Reason.ELECTED;
      lastLed = now;
      out.report(new LeaderChanged(now, found.cause()));
    }
  }

  /// Reports a refused vote, once per candidate and term: candidates repeat their requests.
  public void refused(ReplicaId candidate, long term, Cause why, Effects out) {
    var last = refusedTerms.get(candidate);
    if (last == null || last < term) {
      refusedTerms.put(candidate, term);
      out.report(new VoteRefused(candidate, term, why));
    }
  }
}
