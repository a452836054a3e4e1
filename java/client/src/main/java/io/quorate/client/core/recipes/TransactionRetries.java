package io.quorate.client.core.recipes;

import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConflictPlace;
import io.quorate.client.core.CallError;
import io.quorate.client.core.CommitTurns;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Plans the attempts of one transaction, until the timeout of its view.
///
/// | attempt | its first read in each group |
/// | --- | --- |
/// | the first | is sequential, so the nearest replica answers |
/// | after one that wrote nothing | is at a read version of the groups so far, and needs no confirmation |
/// | after one that wrote | is linearizable, and waits for its [turn][CommitTurns]. After three conflicts, the keys are reserved first |
public final class TransactionRetries {
  private static final long MAX_PAUSE = 100 * Loop.MILLISECOND;

  /// After this number of conflicts, a transaction reserves the keys that it has used so far.
  private static final int CONFLICTS_BEFORE_RESERVATION = 3;

  /// The length at which a key is cut off in a message.
  private static final int MAX_SHOWN_BYTES = 200;

  private final View view;
  private final long deadline;

  /// The groups that the attempts without writes have read.
  private final Set<String> readGroups = new TreeSet<>();

  private boolean mayHaveVersions = true;
  private int conflicts;
  private long lastConflictAt;
  private @Nullable ConflictPlace lastPlace;

  /// Starts to count the conflicts of one transaction.
  ///
  /// @param start the time at which the first attempt begins
  public TransactionRetries(View view, long start) {
    this.view = view;
    this.deadline = start + view.timeout() + view.retryFor();
  }

  public BufferedTransaction first() {
    return attempt(
        view.level() == null ? ReadLevel.SEQUENTIAL : view.level(), Collections.emptyMap());
  }

  private BufferedTransaction attempt(ReadLevel level, Map<String, GroupVersion> version) {
    return new BufferedTransaction(
        new BufferedTransaction.Plan(level, version, deadline, mayHaveVersions));
  }

  /// Returns the next attempt. Its caller must [release][BufferedTransaction#release] it.
  public Promise<BufferedTransaction> afterConflict(Task caller, BufferedTransaction failed) {
    var task = caller.until(deadline);
    // The pause is random and grows, so that clients with the same keys stop disturbing each other.
    long pause =
        task.core().loop().random(Math.min(Loop.MILLISECOND << Math.min(conflicts, 10), MAX_PAUSE));
    conflicts++;
    lastConflictAt = task.now();
    lastPlace = failed.conflict().orElse(lastPlace);
    if (deadline - task.now() - pause < CommitTurns.reserveOf(view)) {
      return Promise.failed(tooManyConflicts());
    }
    return task.sleep(pause)
        .then(done ->
            mayHaveVersions && failed.hasReads() && !failed.hasWrites()
                ? atVersion(task, failed)
                : withNewestReads(task, failed));
  }

  private Promise<BufferedTransaction> atVersion(Task task, BufferedTransaction failed) {
    readGroups.addAll(failed.groups());
    return GroupVersion.request(task, readGroups)
        .then(
            version -> Promise.of(attempt(ReadLevel.LINEARIZABLE, GroupVersion.allOf(version))),
            why -> {
              if (why.is(Status.Code.UNIMPLEMENTED)) {
                mayHaveVersions = false;
              } else if (why.reason() == Failure.PARTICIPANT_NOT_FOUND) {
                readGroups.clear(); // the function may no longer read the deleted group
              } else {
                return Promise.failed(why);
              }
              return withNewestReads(task, failed);
            });
  }

  private Promise<BufferedTransaction> withNewestReads(Task task, BufferedTransaction failed) {
    var next = attempt(ReadLevel.LINEARIZABLE, Collections.emptyMap());
    if (!failed.hasWrites()) {
      return Promise.of(next);
    }
    return next.awaitTurn(task, failed)
        .then(done ->
            conflicts >= CONFLICTS_BEFORE_RESERVATION ? next.reserve(task, failed) : Promise.done())
        .map(done -> next);
  }

  /// The error to report instead of a call's timeout; empty if no attempt has met a conflict.
  ///
  /// @param message the message of the timeout
  public Optional<CallError> explainTimeout(String message) {
    if (conflicts == 0) {
      return Optional.empty();
    } else if (deadline - lastConflictAt < view.timeout() / 2) {
      return Optional.of(tooManyConflicts()); // the conflicts have used up most of the time
    }
    var text =
        "%s. Before that, %s attempts met conflicts%s".formatted(message, conflicts, place());
    return Optional.of(
        CallError.unavailable(Status.DEADLINE_EXCEEDED.withDescription(text), Failure.NO_ANSWER));
  }

  private CallError tooManyConflicts() {
    return CallError.refused(
        Status.ABORTED,
        "others changed the same keys during each of %s attempts within %s ms%s: use a faster function or a longer timeout"
            .formatted(conflicts, view.timeout() / Loop.MILLISECOND, place()));
  }

  private String place() {
    var place = lastPlace;
    if (place == null) {
      return "";
    }
    var key = place.getKey();
    var shown = key.substring(0, Math.min(key.size(), MAX_SHOWN_BYTES)).toStringUtf8();
    return ", last %s in group %s"
        .formatted(key.isEmpty() ? "a key" : '"' + shown + '"', place.getGroup());
  }
}
