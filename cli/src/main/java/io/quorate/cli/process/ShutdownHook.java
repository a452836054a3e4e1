package io.quorate.cli.process;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Runs an action when the process is stopped by Ctrl-C or another signal.
public final class ShutdownHook {
  private static final int MAX_SECONDS = 5;

  public interface Action {
    void run() throws InterruptedException;
  }

  private final Thread hook;

  private ShutdownHook(Thread hook) {
    this.hook = hook;
  }

  /// Installs a hook that runs the action on a signal, and then ends the process with exit code 0,
  /// or after five seconds with 1.
  ///
  /// From now on `System.exit` runs the action as well. To end the process otherwise, halt it or
  /// [remove][#remove()] the hook.
  public static ShutdownHook install(Action action) {
    return install(action, () -> false);
  }

  /// Installs a hook for the time while the process starts, when there is nothing to stop yet. A
  /// signal then ends the process at once, with exit code 0.
  public static ShutdownHook installForStart() {
    return install(() -> {});
  }

  /// Installs a hook that runs the action on a signal, and then ends the process.
  ///
  /// @param isSafe whether the important part of the action is complete; the exit code is then 0
  ///   even if the rest takes longer than five seconds
  public static ShutdownHook install(Action action, BooleanSupplier isSafe) {
    return install(() -> {}, action, isSafe);
  }

  /// Installs a hook that runs two actions on a signal, and then ends the process. Only the second
  /// has a time limit.
  ///
  /// @param first runs before `action`, and before the limit of five seconds begins
  public static ShutdownHook install(Action first, Action action, BooleanSupplier isSafe) {
    var hook =
        new Thread(
            () -> {
              run(first);
              var worker = new Thread(() -> run(action), "quorate-stop");
              worker.setDaemon(true);
              worker.start();
              try {
                worker.join(TimeUnit.SECONDS.toMillis(MAX_SECONDS));
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
              Logging.stop();
              Runtime.getRuntime().halt(worker.isAlive() && !isSafe.getAsBoolean() ? 1 : 0);
            },
            "quorate-end");
    Runtime.getRuntime().addShutdownHook(hook);
    return new ShutdownHook(hook);
  }

  /// Removes the hook. If a signal has already arrived, the action still runs.
  public void remove() {
    remove(hook);
  }

  /// Removes a plain JVM hook, which leaves the exit code to the signal. If a signal has already
  /// arrived, the hook still runs.
  public static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The hook cannot be removed, because the process is already stopping.
    }
  }

  private static void run(Action action) {
    try {
      action.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
