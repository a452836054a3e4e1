package io.quorate.client.core.machine;

import static java.util.Objects.requireNonNull;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the user's code and all access to temporary files on the copy's own thread. The methods are
/// called on the client's event loop, and their work runs in the order of the calls.
final class Runner<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private static final int BUFFER_BYTES = 64 << 10;

  /// Work for the copy's thread.
  interface Work<T> {
    T run() throws Exception;
  }

  private final Task life;
  private final MachineType<M, C, A> type;
  private final CopyThread thread;

  /// Whether the runner has stopped. After that, the machine is not used again, because a failure
  /// may have left it half changed.
  private volatile boolean isStopped;

  /// The position of the last command that was applied, and the machine's version at that point.
  /// Any thread may read these fields.
  private volatile long position;

  private volatile int version;

  // The fields below are used only on the copy's thread.
  private @Nullable M machine;
  private final Set<CopyThread.TemporaryFile> files = new LinkedHashSet<>();

  Runner(Task life, MachineType<M, C, A> type, CopyThread thread) {
    this.life = life;
    this.type = type;
    this.thread = thread;
  }

  long position() {
    return position;
  }

  int version() {
    return version;
  }

  /// Runs work that does not change the machine. If the work throws, the returned promise fails,
  /// but the copy continues.
  ///
  /// @param step what the work does, as in [Stops#threw]
  <T> Promise<T> attempt(String step, Work<T> work) {
    return run(() -> step, work, false);
  }

  /// Runs work on the copy's thread, and reports its result on the event loop.
  ///
  /// @param isVital whether a failure stops the copy
  private <T> Promise<T> run(Supplier<String> step, Work<T> work, boolean isVital) {
    var result = new Promise<T>();
    life.onCancel(result, result::fail);
    thread.execute(() -> {
      try {
        if (!isStopped) {
          var value = work.run();
          thread.onLoop(() -> result.complete(value));
        }
      } catch (Throwable e) {
        var why = Stops.threw(step.get(), e);
        if (isVital) {
          isStopped = true;
        }
        thread.onLoop(isVital ? () -> life.cancel(why) : () -> result.fail(why));
      }
    });
    return result;
  }

  /// Applies the commands of a [Bundle] to the machine.
  ///
  /// @param after the position in the log directly after the bundle
  /// @param replies one for each command, or none
  Promise<Done> apply(Bundle bundle, Place after, List<Reply<A>> replies) {
    return run(
        () ->
            version < after.version()
                ? "rise to version " + after.version()
                : "apply command " + (position + 1),
        () -> applyNow(bundle, after, replies),
        true);
  }

  private Done applyNow(Bundle bundle, Place after, List<Reply<A>> replies) {
    var state = requireNonNull(machine);
    if (version < after.version()) {
      state.onVersion(after.version());
      version = after.version();
    }
    var time = Instant.ofEpochMilli(after.millis());
    for (int i = 0; i < bundle.commands().size(); i++) {
      var command = type.commands().decode(bundle.commands().get(i));
      var context = new Machine.Context(position + 1, time, after.version());
      var answer = state.apply(command, context);
      position = context.position();
      if (!replies.isEmpty()) {
        replies.get(i).complete(answer);
      }
    }
    return Done.DONE;
  }

  <R extends @Nullable Object> void read(Function<? super M, R> query, Reply<R> reply) {
    thread.execute(() -> {
      try {
        if (!isStopped && !reply.isDone()) {
          reply.complete(query.apply(requireNonNull(machine)));
        }
      } catch (Throwable e) {
        reply.onThrown(e);
      }
    });
  }

  /// Replaces the machine by a new one.
  ///
  /// @param snapshot the state of the new machine; null for the initial state
  Promise<Done> load(Place place, CopyThread.@Nullable TemporaryFile snapshot) {
    return run(
        () -> snapshot == null ? "begin" : "load its snapshot of command " + place.position(),
        () -> {
          discardMachine(); // discarded first, so that the heap never holds two states
          var created = type.create();
          machine = created;
          created.onVersion(place.version());
          if (snapshot != null) {
            loadWhole(created, snapshot);
          }
          position = place.position();
          version = place.version();
          return Done.DONE;
        },
        true);
  }

  /// Loads a snapshot, and fails if the machine leaves bytes unread. Those bytes are a part of the
  /// state that this copy would lack.
  private void loadWhole(M into, CopyThread.TemporaryFile snapshot) throws IOException {
    var in =
        new BufferedInputStream(snapshot.input(), BUFFER_BYTES) {
          @Override
          public void close() {} // `load` may close its stream, but the check must still read it
        };
    into.load(new DataInputStream(in));
    long unread = in.transferTo(OutputStream.nullOutputStream());
    if (unread > 0) {
      throw new IOException(
          "load has left %s bytes unread, but it must read all that save has written"
              .formatted(unread));
    }
  }

  /// Saves a snapshot of the machine to a temporary file, once it has applied all bundles that were
  /// passed to [#apply] before this call.
  Promise<CopyThread.TemporaryFile> save() {
    return run(() -> "save its state after command " + position, this::saveNow, false);
  }

  private CopyThread.TemporaryFile saveNow() throws IOException {
    var file = openFile();
    try {
      var out = new DataOutputStream(new BufferedOutputStream(file.output(), BUFFER_BYTES));
      requireNonNull(machine).save(out);
      out.flush();
      return file;
    } catch (Throwable e) {
      deleteNow(file);
      throw e;
    }
  }

  Promise<CopyThread.TemporaryFile> newFile() {
    return attempt("create a temporary file", this::openFile);
  }

  private CopyThread.TemporaryFile openFile() throws IOException {
    var file = thread.newFile();
    files.add(file);
    return file;
  }

  void delete(CopyThread.TemporaryFile file) {
    thread.execute(() -> deleteNow(file));
  }

  private void deleteNow(CopyThread.TemporaryFile file) {
    if (files.remove(file)) {
      file.delete();
    }
  }

  private void discardMachine() throws Exception {
    var old = machine;
    machine = null;
    if (old instanceof AutoCloseable closeable) {
      closeable.close();
    }
  }

  /// Skips all work that has not begun, closes the machine, and ends the thread.
  ///
  /// @param warnings takes a failure to close the machine, on the copy's thread
  void stop(Consumer<CallError> warnings) {
    isStopped = true;
    thread.execute(() -> {
      List.copyOf(files).forEach(this::deleteNow);
      try {
        discardMachine();
      } catch (Exception e) {
        warnings.accept(Stops.threw("close", e));
      }
    });
    thread.end();
  }
}
