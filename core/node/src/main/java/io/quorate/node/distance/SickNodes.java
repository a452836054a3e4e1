package io.quorate.node.distance;

import io.quorate.consensus.Self;
import io.quorate.replica.ports.Setbacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Says which nodes should not lead, because they are slow or badly connected. Each node judges for
/// itself, from the same reports.
///
/// - A node is *slow* if its [lag][Lags] has been much worse than that of another node for five
///   seconds. So if all nodes are slow, none counts as slow.
/// - This node is *half connected* if it has lacked a link for three seconds, to a node that others
///   reach. If a third node has confirmed that the link is cut, it counts at once.
public final class SickNodes {
  /// Why a node is sick.
  public enum Cause {
    CPU("its process runs late: check its CPU limit, the load of its host, and swapping"),
    DISK("its flushes take long: check its disk, and other programs that load it"),
    NETWORK("its links delay or lose packets: check its network"),
    MISSING_LINK("check the network and the firewalls between them");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    /// Returns the name of this cause as a label in metrics.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// How long a node must lag, or lack a link, before it counts as sick, in election timeouts. Each
  /// timeout counts as at least a second. A missing link counts at once if a third node has
  /// confirmed that it is cut.
  private static final int SLOW_TIMEOUTS = 5;

  private static final int MISSING_TIMEOUTS = 3;

  /// A lag that returns within this time counts as uninterrupted. A lossy link also delays the
  /// reports about it, so its lag seems to disappear for moments.
  private static final long GAP_NANOS = 1_500_000_000;

  /// The initial and the maximum time for which a node that has recovered still counts as recently
  /// slow. The time doubles with each relapse.
  private static final long FIRST_PAUSE_NANOS = 60_000_000_000L;

  private static final long LAST_PAUSE_NANOS = 30 * FIRST_PAUSE_NANOS;

  private static final long NEVER = Long.MAX_VALUE;

  private static final class Patient {
    long lagNanos;
    long laggingSince = NEVER;
    long laggedAt = Long.MIN_VALUE;

    /// Why the tracked node is slow; null if it is not slow.
    @Nullable Cause cause;

    /// The time at which the tracked node was last slow, and the number of its slow periods in a
    /// row.
    long slowAt;

    int bouts;

    boolean wasSlowWithin(long now, long nanos) {
      return bouts > 0 && now - slowAt < nanos;
    }
  }

  private final LongSupplier self;
  private final Lags lags;
  private final Distances distances;
  private final LongPredicate isCut;
  private final long timeoutNanos;
  private final LongFunction<String> names;
  private final Consumer<String> log;
  private final Map<Long, Patient> patients = new TreeMap<>();

  /// The nodes that this node cannot reach although other nodes can, and the time since which this
  /// list has not been empty.
  private List<Long> missing = List.of();

  private long missingSince = NEVER;
  private boolean isHalfConnected;

  /// How many times in a row a node has become slow just after another one recovered, and when that
  /// last happened.
  private int moves;

  private long movedAt;

  /// Creates the detector of sick nodes.
  ///
  /// @param isCut whether a third node has confirmed that the link to a node is cut
  public SickNodes(
      LongSupplier self,
      Lags lags,
      Distances distances,
      LongPredicate isCut,
      Self.Timing timing,
      LongFunction<String> names,
      Consumer<String> log) {
    this.self = self;
    this.lags = lags;
    this.distances = distances;
    this.isCut = isCut;
    this.timeoutNanos = Math.max(timing.electionNanos(), LinkLag.PING_NANOS);
    this.names = names;
    this.log = log;
  }

  /// Decides again which nodes are sick, from their latest reports.
  ///
  /// @param voters the nodes that may lead
  public void judge(long now, Set<Long> nodes, List<Long> voters) {
    patients.keySet().retainAll(nodes);
    boolean hasTrouble = lags.hasTrouble();
    for (long node : nodes) {
      patients.computeIfAbsent(node, _ -> new Patient()).lagNanos =
          hasTrouble && lags.hasReported(node) ? lags.toMajority(node, voters) : 0;
    }
    var best = voters.stream().filter(lags::hasReported).mapToLong(this::lagNanos).min();
    patients.forEach((node, patient) ->
        judge(
            now, node, patient, Lags.isMuchWorse(patient.lagNanos, best.orElse(patient.lagNanos))));
    judgeLinks(now, nodes);
  }

  private void judge(long now, long node, Patient patient, boolean isLagging) {
    if (isLagging) {
      patient.laggingSince = Math.min(patient.laggingSince, now);
      patient.laggedAt = now;
    } else if (now > patient.laggedAt + GAP_NANOS) {
      patient.laggingSince = NEVER;
    }
    if (isLagging && now - patient.laggingSince >= SLOW_TIMEOUTS * timeoutNanos) {
      boolean isNew = patient.cause == null;
      patient.cause = lags.causeOf(node, patient.lagNanos);
      if (isNew) {
        onSlow(now, patient);
        log.accept(describe(node, patient.cause, true));
      }
      patient.slowAt = now;
    } else if (patient.cause != null && patient.laggingSince == NEVER) {
      patient.cause = null;
      log.accept(names.apply(node) + " no longer counts as slow");
    }
  }

  private void onSlow(long now, Patient patient) {
    if (!patient.wasSlowWithin(now, FIRST_PAUSE_NANOS)) {
      patient.bouts = patient.wasSlowWithin(now, 2 * LAST_PAUSE_NANOS) ? patient.bouts + 1 : 1;
    }
    if (patients.values().stream()
        .anyMatch(other -> other.cause == null && other.wasSlowWithin(now, FIRST_PAUSE_NANOS))) {
      moves = now - movedAt < 2 * LAST_PAUSE_NANOS ? moves + 1 : 1;
      movedAt = now;
    }
  }

  private void judgeLinks(long now, Set<Long> nodes) {
    missing = nodes.stream().filter(distances::isReachedOnlyByOthers).toList();
    missingSince = missing.isEmpty() ? NEVER : Math.min(missingSince, now);
    boolean was = isHalfConnected;
    boolean hasLasted = !missing.isEmpty() && now - missingSince >= MISSING_TIMEOUTS * timeoutNanos;
    isHalfConnected = hasLasted || missing.stream().anyMatch(isCut::test);
    if (isHalfConnected && !was) {
      log.accept(describeMissing());
    }
  }

  private static long pauseAfter(int times) {
    return Setbacks.pauseAfter(times, FIRST_PAUSE_NANOS, LAST_PAUSE_NANOS);
  }

  /// Returns the extra delay with which a node, as a leader, would reach a majority; see [Lags]. It
  /// is 0 while no node has a notable delay.
  public long lagNanos(long node) {
    var patient = patients.get(node);
    return patient == null ? 0 : patient.lagNanos;
  }

  private Patient own() {
    return patients.computeIfAbsent(self.getAsLong(), _ -> new Patient());
  }

  /// Whether this node is slow.
  public boolean isSlow() {
    return own().cause != null;
  }

  /// Whether this node is half connected: it lacks a link to a node that other nodes reach, and
  /// either that has lasted for a while or a third node has confirmed the cut.
  public boolean isHalfConnected() {
    return isHalfConnected;
  }

  /// Whether this node is slow or half connected.
  public boolean isSick() {
    return isSlow() || isHalfConnected;
  }

  /// Whether this node is sick for the given cause.
  public boolean has(Cause cause) {
    return cause == Cause.MISSING_LINK ? isHalfConnected : own().cause == cause;
  }

  /// Returns the time since which this node has lagged or lacked a link, even if that is too recent
  /// for it to count as sick; `Long.MAX_VALUE` if it has neither symptom.
  public long symptomsSince() {
    return Math.min(own().laggingSince, missingSince);
  }

  /// Whether a node has lagged in the last seconds, even if too briefly to count as slow.
  public boolean hasLaggedLately(long now, long node) {
    var patient = patients.get(node);
    return patient != null && now < patient.laggedAt + SLOW_TIMEOUTS * timeoutNanos;
  }

  /// Whether a node is slow, or was so lately. A node that was slow lately may only look healthy
  /// because it leads no group.
  public boolean wasSlowLately(long now, long node) {
    var patient = patients.get(node);
    return patient != null && patient.wasSlowWithin(now, pauseAfter(patient.bouts));
  }

  /// Whether a node has lately become slow just after another one recovered. In that case the load
  /// probably makes any leader slow, and moving the leadership again would not help.
  public boolean doesLoadSlowEachLeader(long now) {
    return moves > 0 && now - movedAt < pauseAfter(moves);
  }

  /// Returns a warning for each node that is too slow or too badly connected to lead. Only the slow
  /// node itself includes its lag in the text, so that the other nodes' warnings about it are
  /// identical and can be shown as one line.
  public List<String> warnings() {
    var lines = new ArrayList<String>();
    patients.forEach((node, patient) -> {
      if (patient.cause != null) {
        lines.add(describe(node, patient.cause, node == self.getAsLong()));
      }
    });
    if (isHalfConnected) {
      lines.add(describeMissing());
    }
    return lines;
  }

  private String describe(long node, Cause cause, boolean showsLag) {
    var lag = showsLag ? " (by %s ms)".formatted(lagNanos(node) / 1_000_000) : "";
    return "%s is slow%s, because %s".formatted(names.apply(node), lag, cause.text);
  }

  private String describeMissing() {
    return "%s has no link to %s, although other nodes have: %s"
        .formatted(
            names.apply(self.getAsLong()),
            String.join(", ", missing.stream().map(names::apply).toList()),
            Cause.MISSING_LINK.text);
  }
}
