package io.quorate.services.groups;

import static java.util.stream.Collectors.joining;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.SessionId;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.Sessions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Shares a group's memory for stored answers among its users.
///
/// The check comes before the proposal, so that replicas of all versions apply commands in the same
/// way. It uses this node's state, and counts each command in flight with its largest possible
/// answer.
///
/// Commands that settle the outcome of a write have a larger budget than the writes themselves.
/// That is because a client whose write was refused may have to settle it before it can acknowledge
/// later answers.
public final class AnswerBudget {
  private static final long ONLY_FOR_SETTLING = WriteLimits.MAX_ANSWER_BYTES / 16;
  private static final long WARNING_BYTES = WriteLimits.MAX_ANSWER_BYTES / 4;
  private static final int NAMED_LEASES = 5;
  private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

  /// The user id under which all callers with all rights are counted.
  private static final long UNRESTRICTED = 0;

  private final ServedGroup served;

  /// The bytes that are counted for commands in flight, by the id of the user.
  private final Map<Long, Long> underWayBy = new TreeMap<>();

  private long underWay;
  private long nextLogAt = Long.MIN_VALUE;

  AnswerBudget(ServedGroup served) {
    this.served = served;
  }

  /// Calls `then` if the answer to a command fits into the budget for stored answers. Otherwise the
  /// call fails.
  ///
  /// @param then takes the callback for the command. The largest possible answer counts against the
  ///   budget until that callback is called
  void admit(
      Caller caller,
      SessionId.Sequence sequence,
      boolean isSettling,
      Callback<Outcome> call,
      Consumer<Callback<Outcome>> then) {
    if (!fits(caller, sequence, isSettling)) {
      call.onResult(new Outcome.Failed(Failure.TOO_MANY_ANSWERS));
      return;
    }
    long user = userOf(caller);
    long bytes = largestAnswer(isSettling);
    count(user, bytes);
    then.accept(
        Callback.of(
            outcome -> {
              count(user, -bytes);
              call.onResult(outcome);
            },
            why -> {
              count(user, -bytes);
              call.onFailure(why);
            }));
  }

  /// Whether the answer to a command fits into the budget. A repeated command always fits. So does
  /// one that acknowledges at least as many bytes of answers as it may add.
  boolean fits(Caller caller, SessionId.Sequence sequence, boolean isSettling) {
    var sessions = served.store().subject(Sessions.class);
    if (sessions.adminTtls().containsKey(sequence.session().number())) {
      return true; // the number of admin sessions is limited, and each stores only one answer
    }
    long user = userOf(caller);
    long free = WriteLimits.MAX_ANSWER_BYTES - sessions.answerBytes() - underWay;
    long needed = 0;
    if (user != UNRESTRICTED) {
      // The user's commands in flight at this node are multiplied by the number of nodes, because
      // the user may have as many in flight at each other node.
      long nodes = served.node().members().nodes().size();
      needed = sessions.answerBytesOf(user) + nodes * underWayBy.getOrDefault(user, 0L);
    }
    boolean hasRoom =
        isSettling
            ? free > needed
            : free > Math.max(2 * needed, ONLY_FOR_SETTLING)
                && served.mayGrow(ReplicatedMemory.Kind.STORED_ANSWERS);
    if (hasRoom
        || sessions.growthBy(
                sequence.session().number(),
                sequence.number(),
                sequence.acknowledged(),
                largestAnswer(isSettling))
            <= 0) {
      return true;
    }
    logRefusal();
    return false;
  }

  private static long largestAnswer(boolean isSettling) {
    return isSettling ? Sessions.ANSWER_OVERHEAD : Sessions.LARGEST_ANSWER;
  }

  private static long userOf(Caller caller) {
    var user = caller.permit().user();
    return user == null || user.isRoot() ? UNRESTRICTED : user.id();
  }

  private void count(long user, long bytes) {
    underWay += bytes;
    if (underWayBy.merge(user, bytes, Long::sum) == 0) {
      underWayBy.remove(user);
    }
  }

  private void logRefusal() {
    if (served.node().now() >= nextLogAt) {
      nextLogAt = served.node().now() + LOG_INTERVAL_NANOS;
      warning().ifPresent(text -> served.log("numbered writes are refused: " + text));
    }
  }

  /// A warning that names the leases whose sessions store the most answers; empty unless the
  /// answers fill much of the budget.
  public Optional<String> warning() {
    var sessions = served.store().subject(Sessions.class);
    if (sessions.answerBytes() < WARNING_BYTES) {
      return Optional.empty();
    }
    var leases =
        sessions.answerBytesByLease().entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
            .limit(NAMED_LEASES)
            .map(each -> Long.toHexString(each.getKey()))
            .collect(joining(", "));
    return Optional.of(
        ("unacknowledged answers of sessions take up %s of %s MiB in the group %s, most of all"
                + " under the leases %s: stop the clients that hold them, and revoke these leases")
            .formatted(
                sessions.answerBytes() >> 20,
                WriteLimits.MAX_ANSWER_BYTES >> 20,
                served.name(),
                leases));
  }
}
