package io.quorate.client.core.recipes;

import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.Task;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Waits for changes of keys.
public final class Changes {
  private static final long PAUSE = Loop.SECOND / 2;

  private Changes() {}

  /// Waits for the first event of a watch.
  ///
  /// @return its revision; 0 if the time is over or events are compacted, so that the caller must
  ///   look again
  static Promise<Long> next(Task task, WatchCreateRequest.Builder create, long nanos) {
    var result = new Promise<Long>();
    var watching = task.child().endless();
    task.onCancel(result, result::fail);
    result.whenEnded(watching::cancel);
    watching.after(nanos, () -> result.complete(0L));
    ResumingWatch.begin(
        watching,
        create.build(),
        new ResumingWatch.Listener() {
          @Override
          public Promise<Done> onEvents(List<Event> events) {
            result.complete(events.get(events.size() - 1).getKv().getModRevision());
            return Promise.done();
          }

          @Override
          public void onEnd(CallError why, long oldest) {
            if (oldest > 0) {
              result.complete(0L);
            } else {
              result.fail(why);
            }
          }
        });
    return result;
  }

  /// Reads a range now and after each change, until the task is cancelled. After a failure, it
  /// pauses and reads again.
  ///
  /// @param reaction handles each response. The next read waits for its result
  public static void follow(
      Task task,
      RangeRequest read,
      Function<RangeResponse, Promise<Done>> reaction,
      Consumer<CallError> onFailure) {
    var keys = new Keys(read.getKey(), read.getRangeEnd());
    Runnable again = () -> follow(task, read, reaction, onFailure);
    task.restarted()
        .read(KVGrpc.getRangeMethod(), read)
        .then(found ->
            reaction
                .apply(found)
                .then(done ->
                    next(task, keys.changesAfter(found.getHeader().getRevision()), Loop.FOREVER)))
        .handle(
            revision -> again.run(),
            why -> {
              if (!task.isCancelled()) {
                onFailure.accept(why);
                task.after(PAUSE, again);
              }
            });
  }
}
