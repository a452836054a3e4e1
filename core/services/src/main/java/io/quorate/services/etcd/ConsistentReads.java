package io.quorate.services.etcd;

import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Begins reads as soon as this node's state is recent enough for their consistency level.
final class ConsistentReads {

  private static final String UNKNOWN = "unknown";

  /// The maximum number of reads that wait for a revision; further ones are refused.
  private static final int MAX_WAITING = 100_000;

  private record Waiting(long revision, long since, Rpc.Reply reply, Runnable read) {}

  private final ServedGroup served;
  private final long timeoutNanos;

  /// Reads that wait for a revision, oldest first.
  private final List<Waiting> waiting = new ArrayList<>();

  private boolean isTimerSet;

  ConsistentReads(ServedGroup served) {
    this.served = served;
    this.timeoutNanos = served.group().timeoutNanos();
    served.group().onProgress(this::onProgress);
  }

  /// Runs a read, or fails the call if the state does not become recent enough in time.
  ///
  /// @param chosen the level that the request's metadata choose; null if they choose none
  /// @param serializable the field of etcd's requests, which counts if the metadata choose no level
  void begin(@Nullable Consistency chosen, boolean serializable, Rpc.Reply reply, Runnable read) {
    if (chosen == null) {
      if (serializable) {
        read.run();
      } else {
        served.whenReadable(served.replyTo(reply), read);
      }
      return;
    }
    Runnable marked =
        () -> {
          reply.metadata(Headers.STALENESS, staleness());
          read.run();
        };
    Runnable atRevision = () -> await(chosen.minRevision(), reply, marked);
    if (isRecentEnough(chosen)) {
      atRevision.run();
    } else {
      served.whenReadable(served.replyTo(reply), atRevision);
    }
  }

  private boolean isRecentEnough(Consistency chosen) {
    return switch (chosen.level()) {
      case LINEARIZABLE -> false;
      case SEQUENTIAL, EVENTUAL -> true;
      case BOUNDED -> {
        var age = served.group().stateAgeNanos();
        yield age.isPresent() && age.getAsLong() <= chosen.maxStalenessNanos();
      }
    };
  }

  /// Returns the age of this node's state in whole milliseconds, rounded up, or "unknown".
  private String staleness() {
    OptionalLong age = served.group().stateAgeNanos();
    return age.isPresent() ? String.valueOf((age.getAsLong() + 999_999) / 1_000_000) : UNKNOWN;
  }

  private void await(long revision, Rpc.Reply reply, Runnable read) {
    if (served.store().revision() >= revision) {
      read.run();
    } else if (waiting.size() >= MAX_WAITING) {
      reply.fail(Failure.TOO_MANY_WAITING_READS);
    } else {
      waiting.add(new Waiting(revision, served.node().now(), reply, read));
      served.group().awaitDecisions();
      setTimer();
    }
  }

  private void onProgress() {
    if (waiting.isEmpty()) {
      return;
    }
    long revision = served.store().revision();
    var ready = new ArrayList<Waiting>();
    waiting.removeIf(each -> each.revision <= revision && ready.add(each));
    ready.forEach(each -> each.read.run());
    if (!waiting.isEmpty()) {
      served.group().awaitDecisions();
    }
  }

  private void setTimer() {
    if (!isTimerSet && !waiting.isEmpty()) {
      isTimerSet = true;
      long since = waiting.getFirst().since;
      served.node().after(since + timeoutNanos - served.node().now(), this::expire);
    }
  }

  private void expire() {
    isTimerSet = false;
    long now = served.node().now();
    while (!waiting.isEmpty() && now - waiting.getFirst().since >= timeoutNanos) {
      var late = waiting.removeFirst();
      late.reply.fail(
          Failure.REVISION_NOT_REACHED,
          "quorate: this node is at revision %s and has not reached revision %s in time"
              .formatted(served.store().revision(), late.revision));
    }
    setTimer();
  }
}
