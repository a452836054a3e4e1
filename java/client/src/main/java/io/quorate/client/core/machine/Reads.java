package io.quorate.client.core.machine;

import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.client.core.Instants;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds each read back until the copy is recent enough for its level. Linearizable reads share one
/// request that asks the store for the number of bundles in the log.
final class Reads {
  /// A read of the machine that waits until the copy is recent enough.
  ///
  /// @param run passes the read to the machine, behind all bundles that the copy has received
  record Read(ReadLevel level, Pending call, Runnable run) {}

  private record Behind(Read read, long bundles) {}

  /// A confirmation from the store that the log had at most the given number of bundles at the
  /// given time.
  private record Confirmed(long bundles, Instants time) {}

  private static final RangeRequest LENGTH =
      Keys.single(MachineKeys.LOG).range().setKeysOnly(true).build();

  private final Task life;
  private final Deadlines deadlines;
  private final Supplier<Place> followed;

  /// The reads that wait for the next request for the log's length, which is not sent yet.
  private List<Read> unasked = new ArrayList<>();

  private List<Behind> behind = new ArrayList<>();
  private @Nullable Confirmed confirmed;
  private boolean isAsking;

  /// Creates the queue of reads for one copy of a machine.
  ///
  /// @param followed returns how far the copy has received the log
  Reads(Task life, Deadlines deadlines, Supplier<Place> followed) {
    this.life = life;
    this.deadlines = deadlines;
    this.followed = followed;
  }

  void add(Read read) {
    var level = read.level;
    var last = confirmed;
    if (level.name().equals(ReadLevel.SEQUENTIAL.name())
        || level.name().equals(ReadLevel.EVENTUAL.name())) {
      await(read, 0);
    } else if (last != null && isWithin(level.maxStalenessMillis(), last)) {
      await(read, last.bundles);
    } else {
      unasked.add(read);
      ask();
    }
  }

  private boolean isWithin(long maxMillis, Confirmed last) {
    return last.time.elapsedNanos(life.core().loop()) / Loop.MILLISECOND < maxMillis;
  }

  private void ask() {
    if (isAsking || unasked.isEmpty()) {
      return;
    }
    isAsking = true;
    var asked = unasked;
    unasked = new ArrayList<>();
    var length = deadlines.callUntil(asked.get(asked.size() - 1).call.deadline(), this::logLength);
    length.handle(
        bundles -> asked.forEach(read -> await(read, bundles)),
        why -> asked.forEach(read -> read.call.fail(why)));
    length.whenEnded(() -> {
      isAsking = false;
      ask();
    });
  }

  /// Asks the store for the number of bundles. Stops the copy if it has received more bundles than
  /// the log has.
  Promise<Long> logLength(Task task) {
    var sent = Instants.now(life.core().loop());
    long known = followed.get().bundles();
    return task.read(KVGrpc.getRangeMethod(), LENGTH)
        .then(response -> {
          long bundles = response.getKvsCount() == 0 ? 0 : response.getKvs(0).getVersion();
          if (bundles < known) {
            var why =
                Stops.unfit(
                    ("the log has %s bundles, but this copy has got %s: the group was restored, or"
                            + " its keys were deleted. Replicate it again")
                        .formatted(bundles, known));
            life.cancel(why);
            return Promise.failed(why);
          }
          confirmed = new Confirmed(bundles, sent);
          return Promise.of(bundles);
        });
  }

  private void await(Read read, long bundles) {
    var place = followed.get();
    if (place.bundles() >= bundles && place.position() >= read.level.minRevision()) {
      read.run.run();
    } else {
      behind.add(new Behind(read, bundles));
      if (behind.get(0).read.call.isDone()) {
        behind.removeIf(each -> each.read.call.isDone());
      }
    }
  }

  /// Called when the copy has received more of the log.
  void onProgress() {
    if (!behind.isEmpty()) {
      var waiting = behind;
      behind = new ArrayList<>();
      waiting.stream()
          .filter(each -> !each.read.call.isDone())
          .forEach(each -> await(each.read, each.bundles));
    }
  }
}
