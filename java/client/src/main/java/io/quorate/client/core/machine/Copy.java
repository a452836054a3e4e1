package io.quorate.client.core.machine;

import static java.util.Objects.requireNonNull;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.RegisteredKey;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One program's copy of a replicated state machine. It runs until it is closed, or until it cannot
/// be sure that its state is correct. Only the loop calls it, unless a method says otherwise.
public final class Copy<M extends Machine<C, A>, C, A extends @Nullable Object> {
  /// The largest encoded command, and the size of a full bundle or chunk.
  public static final int MAX_BYTES = 512 << 10;

  /// The interval at which a starting copy checks that the cluster still answers.
  private static final long START_CHECK = Loop.SECOND;

  private static final long CLOSE_CHECK = 5 * Loop.MILLISECOND;

  /// The settings of one copy of a state machine.
  ///
  /// @param protocol the protocol of the group, if the copy creates it; empty for the protocol of
  ///   `default`
  /// @param host the program's host and process, for operators
  /// @param logBytes the minimum number of bytes by which the log grows between two snapshots
  /// @param warnings takes failures after which the copy continues, on any thread
  public record Settings(
      String protocol,
      String host,
      int bundleBytes,
      int chunkBytes,
      long logBytes,
      Consumer<CallError> warnings) {

    public static Settings of(String protocol, String host, Consumer<CallError> warnings) {
      return new Settings(protocol, host, MAX_BYTES, MAX_BYTES, 4 << 20, warnings);
    }
  }

  private final Task life;
  private final long id;
  private final MachineType<M, C, A> type;
  private final Settings settings;
  private final Deadlines deadlines;
  private final Runner<M, C, A> runner;
  private final Outbox<A> outbox;
  private final Follower<A> follower;
  private final Reads reads;
  private final Versions versions;
  private final PositionReport positions;
  private final Promise<Done> ready = new Promise<>();
  private final Promise<Done> ended = new Promise<>();
  private final Promise<Done> caughtUp = new Promise<>();

  /// The number of bundles in the log when the copy began.
  private long firstLength = Long.MAX_VALUE;

  private @Nullable RegisteredKey registration;

  /// The reason why the copy refuses further calls; null while it accepts them.
  private @Nullable CallError refusal;

  private Copy(Task life, MachineType<M, C, A> type, CopyThread thread, Settings settings) {
    this.life = life;
    this.id = life.core().loop().random(Long.MAX_VALUE);
    this.type = type;
    this.settings = settings;
    this.deadlines = new Deadlines(life);
    this.runner = new Runner<>(life, type, thread);
    this.outbox = new Outbox<>(life, id, settings.bundleBytes, deadlines);
    this.positions = new PositionReport(life);
    this.follower =
        new Follower<>(life, id, type, runner, outbox, positions, settings, this::onProgress);
    this.reads = new Reads(life, deadlines, follower::place);
    this.versions =
        new Versions(life, type.version(), () -> follower.place().version(), outbox::raiseVersion);
  }

  /// Starts a copy of a machine, and creates the machine's group if it is missing.
  ///
  /// @param task names the group and the timeout of calls. Cancelling it stops the copy
  public static <M extends Machine<C, A>, C, A extends @Nullable Object> Copy<M, C, A> begin(
      Task task, MachineType<M, C, A> type, CopyThread thread, Settings settings) {
    var copy = new Copy<>(task.child().endless(), type, thread, settings);
    copy.life.cancellation().handle(never -> {}, copy::onStop);
    Founding.findOrCreate(copy.life.restarted().persistent(), settings.protocol, type)
        .then(copy::start)
        .handle(copy.ready::complete, copy.life::cancel);
    return copy;
  }

  /// Encodes a command, and proves that it can be decoded. Any thread may call it.
  ///
  /// @throws IllegalArgumentException if the command would stop all copies, or is too large
  public static <C> byte[] encode(MachineType<?, C, ?> type, C command) {
    var bytes =
        requireNonNull(
            type.commands().encode(requireNonNull(command, "the command is null")),
            "the codec has returned null");
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the command has %s bytes, but the limit is %s: split it"
              .formatted(bytes.length, MAX_BYTES));
    }
    try {
      type.commands().decode(bytes.clone());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "the command was not sent, because its codec cannot decode it: " + e, e);
    }
    return bytes;
  }

  private Promise<Done> start(Head.Stored head) {
    if (!head.head().type().equals(type.name())) {
      return Promise.failed(Stops.otherType(head.head().type(), type));
    }
    life.group().history().onEnd(life.cancellation(), life::cancel);
    var entry = new CopyEntry(type.name(), type.version(), settings.host, OptionalLong.of(0));
    return Versions.register(life.restarted().persistent(), id, entry)
        .then(registered -> {
          registration = registered;
          checkWhileStarting();
          return follower.begin(head);
        })
        .then(loaded -> caughtUp)
        .then(done -> runner.attempt("catch up", () -> Done.DONE))
        .map(done -> {
          versions.keepChecking();
          positions.keepReporting();
          new LagReport(
                  life,
                  requireNonNull(registration),
                  entry,
                  reads,
                  follower::place,
                  runner::position)
              .begin();
          return done;
        });
  }

  /// Checks regularly that the cluster answers while the copy starts. The start has no timeout,
  /// because a large state may take any time to load. It fails only if the cluster stops answering.
  private void checkWhileStarting() {
    if (!ready.hasEnded()) {
      reads
          .logLength(life.restarted().persistent())
          .handle(
              bundles -> {
                firstLength = Math.min(firstLength, bundles);
                onProgress();
                life.after(START_CHECK, this::checkWhileStarting);
              },
              why -> {
                if (!ready.hasEnded()) {
                  life.cancel(why);
                }
              });
    }
  }

  private void onProgress() {
    if (follower.place().bundles() >= firstLength) {
      caughtUp.complete(Done.DONE);
    }
    reads.onProgress();
  }

  /// Completes when the machine has caught up: it has applied all commands that were in the log
  /// before this copy started.
  public Promise<Done> ready() {
    return ready;
  }

  /// Completes when the copy is closed, and fails if it stops for another reason.
  public Promise<Done> ended() {
    return ended;
  }

  /// Returns the position of the last command that the machine has applied. Any thread may call
  /// this method.
  public long position() {
    return runner.position();
  }

  /// The version that the machine has now. Any thread may call this method.
  public int version() {
    return runner.version();
  }

  /// Submits a command to the machine's log.
  ///
  /// @param command a result of [#encode]
  public Pending submit(byte[] command, Reply<A> reply) {
    return admit(reply, call -> outbox.add(command, reply, call));
  }

  /// Runs a function that reads the machine, as soon as the copy is recent enough for the read
  /// level.
  ///
  /// @param level the read level. Its minimum revision stands for the position of a command
  public <R extends @Nullable Object> Pending read(
      ReadLevel level, Function<? super M, R> query, Reply<R> reply) {
    return admit(
        reply, call -> reads.add(new Reads.Read(level, call, () -> runner.read(query, reply))));
  }

  private Pending admit(Reply<?> reply, Consumer<Pending> begin) {
    if (refusal != null) {
      var refused = new Pending(reply, 0);
      refused.fail(refusal);
      return refused;
    }
    var call = deadlines.add(reply);
    begin.accept(call);
    return call;
  }

  /// Closes the copy, which refuses further calls from now on. The copy stops when the waiting
  /// calls, any upload of a snapshot and the last report of its position have ended, or after the
  /// timeout of a call.
  ///
  /// @return completes when the copy no longer counts as running
  public Promise<Done> close() {
    if (refusal == null) {
      refusal = Stops.CLOSED;
      stopWhenIdle(deadlines.next());
    }
    return ended.ended().then(done -> unregister());
  }

  private void stopWhenIdle(long deadline) {
    if ((deadlines.isIdle() && !follower.isUploading() && positions.flush())
        || life.now() >= deadline) {
      life.cancel(Stops.CLOSED);
    } else {
      life.after(CLOSE_CHECK, () -> stopWhenIdle(deadline));
    }
  }

  private Promise<Done> unregister() {
    return registration == null ? Promise.done() : registration.close();
  }

  private void onStop(CallError why) {
    var reason = why.with(CallError.Effect.NONE);
    refusal = reason;
    runner.stop(settings.warnings);
    deadlines.failAll(reason);
    ready.fail(reason);
    if (why.equals(Stops.CLOSED) || why.equals(CallError.CLOSED)) {
      ended.complete(Done.DONE);
    } else {
      unregister();
      ended.fail(reason);
    }
  }
}
