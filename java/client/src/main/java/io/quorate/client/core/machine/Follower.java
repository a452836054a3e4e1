package io.quorate.client.core.machine;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.MachineType;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the log to the machine: the latest snapshot, and then each bundle. If the bundles that it
/// needs are compacted, it loads a snapshot again. Anything else in the log stops the copy.
final class Follower<A extends @Nullable Object> implements ResumingWatch.Listener {
  private final Task life;
  private final long id;
  private final MachineType<?, ?, A> type;
  private final Runner<?, ?, A> runner;
  private final Outbox<A> outbox;
  private final PositionReport positions;
  private final Copy.Settings settings;
  private final Runnable onProgress;

  /// The latest [Head] that the copy knows, which names the machine's latest snapshot.
  private Head.@Nullable Stored head;

  /// The [Place] up to which the log has been passed to the [Runner].
  private Place place = new Place(0, 0, 0, 0, 0, 0);

  private Promise<Done> upload = Promise.done();

  /// Creates the follower of the log for one copy of a machine.
  ///
  /// @param id identifies the copy
  /// @param onProgress runs when [#place] has changed
  Follower(
      Task life,
      long id,
      MachineType<?, ?, A> type,
      Runner<?, ?, A> runner,
      Outbox<A> outbox,
      PositionReport positions,
      Copy.Settings settings,
      Runnable onProgress) {
    this.life = life;
    this.id = id;
    this.type = type;
    this.runner = runner;
    this.outbox = outbox;
    this.positions = positions;
    this.settings = settings;
    this.onProgress = onProgress;
  }

  Place place() {
    return place;
  }

  boolean isUploading() {
    return !upload.hasEnded();
  }

  /// Loads a snapshot, and follows the log from there.
  ///
  /// @return a promise that completes when the machine has loaded that snapshot, or a later one
  Promise<Done> begin(Head.Stored stored) {
    head = stored;
    var start = stored.head().place();
    if (start.version() > type.version()) {
      return Promise.failed(Stops.oldCode(start.version(), type));
    } else if (start.bundles() == 0) {
      return continueAt(start, runner.load(start, null));
    }
    return Download.begin(life, runner, stored)
        .then(
            file -> {
              var loaded = runner.load(start, file);
              runner.delete(file);
              return continueAt(start, loaded);
            },
            why -> why.is(Status.Code.OUT_OF_RANGE) ? beginAfter(start) : Promise.failed(why));
  }

  private Promise<Done> continueAt(Place start, Promise<Done> loaded) {
    place = start;
    outbox.onLoaded(start.revision());
    onProgress.run();
    var watch =
        WatchCreateRequest.newBuilder()
            .setKey(MachineKeys.FOLLOWED.key())
            .setRangeEnd(MachineKeys.FOLLOWED.end())
            .setStartRevision(start.revision() + 1)
            .build();
    loaded.handle(done -> ResumingWatch.begin(life.child(), watch, this), why -> {});
    return loaded;
  }

  /// Loads a later snapshot, because the log after the given [Place] is compacted. Such a snapshot
  /// must exist, because the store compacts only what a snapshot includes.
  private Promise<Done> beginAfter(Place compacted) {
    return Head.read(life, requireNonNull(head).created())
        .then(latest ->
            latest.head().place().bundles() > compacted.bundles()
                ? begin(latest)
                : Promise.failed(
                    Stops.lost(
                        "the log after command %s is compacted, and no snapshot includes it"
                            .formatted(compacted.position()))));
  }

  @Override
  public void onEnd(CallError why, long oldest) {
    if (oldest > 0) {
      beginAfter(place).handle(done -> {}, life::cancel);
    } else {
      life.cancel(why);
    }
  }

  /// Handles events of the log. The watch pauses until the machine has applied them, which bounds
  /// the memory of a slow copy.
  @Override
  public Promise<Done> onEvents(List<Event> events) {
    var applied = Promise.done();
    for (int i = 0; i < events.size() && !life.isCancelled(); i++) {
      var stored = events.get(i).getKv();
      if (events.get(i).getType() == Event.EventType.DELETE) {
        life.cancel(Stops.deleted());
      } else if (stored.getKey().equals(MachineKeys.HEAD)) {
        Head.decode(stored)
            .ifPresentOrElse(this::onHead, () -> life.cancel(Stops.unreadable(stored)));
      } else if (stored.getKey().equals(MachineKeys.LOG)) {
        applied = onBundle(stored);
      }
    }
    onProgress.run();
    return applied;
  }

  private void onHead(Head.Stored stored) {
    if (stored.modified() > requireNonNull(head).modified()) {
      head = stored;
    }
  }

  private Promise<Done> onBundle(KeyValue stored) {
    var bundle = Bundle.decode(stored.getValue()).orElse(null);
    if (bundle == null) {
      return stop(Stops.unreadable(stored));
    } else if (stored.getVersion() != place.bundles() + 1) {
      return stop(
          Stops.lost(
              "the log has a gap: bundle %s follows bundle %s"
                  .formatted(stored.getVersion(), place.bundles())));
    } else if (bundle.version() > type.version()) {
      return stop(Stops.oldCode(bundle.version(), type));
    }
    var before = place;
    place = before.after(bundle, stored);
    positions.onBundle(place, bundle.writer() == id);
    var replies = outbox.claim(bundle);
    var applied = runner.apply(bundle, place, replies.orElse(List.of()));
    if (replies.isPresent()) {
      applied.whenEnded(outbox::onLanded);
    }
    if (bundle.writer() == id && snapshotsDue(place) > snapshotsDue(before) && !isUploading()) {
      upload();
    }
    return applied;
  }

  private Promise<Done> stop(CallError why) {
    life.cancel(why);
    return Promise.failed(why);
  }

  /// Returns how much the log has grown since the latest snapshot, in whole steps. A step is the
  /// size of that snapshot, but at least the configured minimum. When a [Bundle] raises this
  /// number, the copy that has written the bundle saves a snapshot. So snapshots write no more
  /// bytes than the log does. If a copy abandons its snapshot, the next step causes a new attempt.
  private long snapshotsDue(Place at) {
    var latest = requireNonNull(head).head();
    long step = Math.max(settings.logBytes(), latest.content().bytes());
    return (at.logBytes() - latest.place().logBytes()) / step;
  }

  private void upload() {
    upload =
        new Upload(life, runner, requireNonNull(head), place, id, settings.chunkBytes()).begin();
    upload.handle(
        done -> {},
        why -> {
          if (!life.isCancelled()) {
            settings.warnings().accept(why);
          }
        });
  }
}
