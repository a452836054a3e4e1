package io.quorate.store.storage.engine;

/// Work that a store does in steps on a worker, whenever there is some. A job runs at most once at
/// a time. All methods are called on the loop.
public abstract class BackgroundJob {
  private boolean isWorking;
  private boolean isStopped;

  /// Whether there is work to do. This is asked often, so it must be cheap.
  protected abstract boolean isNeeded();

  /// Takes the first step of the job. The job's last step must call [#end].
  protected abstract void begin();

  public final void startIfNeeded() {
    if (!isWorking && !isStopped && isNeeded()) {
      isWorking = true;
      begin();
    }
  }

  /// Ends this run of the job. The job begins again at once if there is more work.
  protected final void end() {
    isWorking = false;
    startIfNeeded();
  }

  /// Tells the job to take no further step, because the store's state is about to be replaced or
  /// closed.
  public void stop() {
    isStopped = true;
  }

  protected final boolean isStopped() {
    return isStopped;
  }
}
