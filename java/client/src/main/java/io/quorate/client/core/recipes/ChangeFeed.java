package io.quorate.client.core.recipes;

import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.History;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reports the changes of several groups in batches, until its task is cancelled. For each batch,
/// it takes a read version, and watches each group from the previous read version up to the new
/// one. It buffers no events, because the history of the groups has them.
public final class ChangeFeed {
  /// The pause before a watch is asked again for its progress.
  private static final long PROGRESS_PAUSE = 10 * Loop.MILLISECOND;

  private static final long MIN_RETRY_PAUSE = 100 * Loop.MILLISECOND;

  /// What a feed reports.
  ///
  /// @param previous whether events include the previous state of the key
  /// @param interval the nanoseconds between the end of a batch and the beginning of the next
  /// @param directory the keys in the task's group whose values name further groups; null for none
  public record Settings(Keys keys, boolean previous, long interval, @Nullable Keys directory) {}

  /// Receives the batches. The feed continues when a returned promise has completed.
  public interface Listener {
    Promise<Done> onEvents(String group, List<Event> events);

    Promise<Done> onBatchEnd(ReadVersionResponse version);

    void onInterruption(CallError why);

    /// See [ResumingWatch.Listener#onEnd].
    void onEnd(CallError why, long oldest);
  }

  private final Task task;
  private final Settings settings;
  private final Listener listener;

  /// The end of the last batch.
  private Map<String, GroupVersion> position;

  /// The first batch also watches the unchanged groups, so that a missing right is reported at
  /// once.
  private boolean hasWatched;

  private ChangeFeed(
      Task task, Settings settings, Map<String, GroupVersion> after, Listener listener) {
    this.task = task;
    this.settings = settings;
    this.position = after;
    this.listener = listener;
  }

  public static void begin(
      Task task, Settings settings, Map<String, GroupVersion> after, Listener listener) {
    new ChangeFeed(task, settings, after, listener).nextBatch();
  }

  private void nextBatch() {
    nextVersion()
        .handle(
            this::deliver,
            why -> {
              if (why.isTransient() && !task.isCancelled()) {
                listener.onInterruption(why);
                task.after(Math.max(settings.interval, MIN_RETRY_PAUSE), this::nextBatch);
              } else {
                end(why, 0);
              }
            });
  }

  private Promise<ReadVersionResponse> nextVersion() {
    var directory = settings.directory;
    var asking = task.restarted();
    return (directory == null
            ? GroupVersion.request(asking, position.keySet())
            : GroupVersion.requestListed(asking, position.keySet(), directory))
        .then(this::checked);
  }

  /// Checks that a read version continues the histories of the last one. It reads each changed
  /// group, so that the client knows the group's number, and notices if a watch reaches another
  /// group.
  private Promise<ReadVersionResponse> checked(ReadVersionResponse version) {
    var probe = Keys.single(settings.keys.key()).range().setCountOnly(true).build();
    var reads = new ArrayList<Promise<RangeResponse>>();
    GroupVersion.allOf(version)
        .forEach((group, next) -> {
          var last = position.get(group);
          if (last != null && (!last.isOfSameGroup(next) || last.revision() > next.revision())) {
            reads.add(Promise.failed(GroupVersion.replaced(group)));
          } else if (!next.equals(last)) {
            reads.add(next.read(task.restarted().inGroup(group), probe));
          }
        });
    return Promise.all(reads).map(found -> version);
  }

  private void deliver(ReadVersionResponse version) {
    var next = GroupVersion.allOf(version);
    boolean hasChanged = !next.equals(position);
    var parts = new ArrayList<Promise<Done>>();
    next.forEach((group, end) -> {
      var last = position.get(group);
      if (!end.equals(last) || !hasWatched) {
        parts.add(new Part(group, end.revision()).begin(last == null ? 0 : last.revision()));
      }
    });
    position = next;
    hasWatched = true;
    Promise.all(parts)
        .then(done -> hasChanged ? listener.onBatchEnd(version) : Promise.done())
        .whenEnded(() -> task.after(settings.interval, this::nextBatch));
  }

  private void end(CallError why, long oldest) {
    if (!task.isCancelled()) {
      task.cancel();
      listener.onEnd(why, oldest);
    }
  }

  /// One group's part of a batch.
  private final class Part implements ResumingWatch.Listener {
    private final String group;
    private final long lastRevision;
    private final Task watching;
    private final History history;
    private final Promise<Done> delivered = new Promise<>();
    private @Nullable ResumingWatch watch;

    Part(String group, long lastRevision) {
      this.group = group;
      this.lastRevision = lastRevision;
      this.watching = task.child().inGroup(group).endless();
      this.history = watching.group().history();
    }

    Promise<Done> begin(long after) {
      var create = settings.keys.changesAfter(after).setPrevKv(settings.previous);
      watch = ResumingWatch.begin(watching, create.build(), this);
      requestProgress();
      return delivered;
    }

    private void requestProgress() {
      Objects.requireNonNull(watch).requestProgress();
    }

    @Override
    public void onBegin(long revision) {
      if (!history.equals(watching.group().history())) {
        end(GroupVersion.replaced(group), 0);
      }
    }

    @Override
    public Promise<Done> onEvents(List<Event> events) {
      var due = events.stream().filter(each -> revisionOf(each) <= lastRevision).toList();
      var taken = due.isEmpty() ? Promise.done() : listener.onEvents(group, due);
      taken.whenEnded(() -> onProgress(revisionOf(events.get(events.size() - 1))));
      return taken;
    }

    private static long revisionOf(Event event) {
      return event.getKv().getModRevision();
    }

    @Override
    public void onProgress(long revision) {
      if (revision < lastRevision) {
        watching.after(PROGRESS_PAUSE, this::requestProgress);
      } else if (!watching.isCancelled()) {
        watching.cancel();
        delivered.complete(Done.DONE);
      }
    }

    @Override
    public void onInterruption(CallError why) {
      listener.onInterruption(why);
    }

    @Override
    public void onEnd(CallError why, long oldest) {
      end(why, oldest);
    }
  }
}
