package io.quorate.client.core.machine;

import io.grpc.Status;
import io.quorate.api.KVGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.CallError.Effect;
import io.quorate.client.core.NumberedWrite;
import io.quorate.client.core.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Sends the commands of a machine's copy to the log. Only one [Bundle] is under way at a time,
/// until the copy has applied it. That keeps the commands in order, and the next bundle takes all
/// commands that have arrived meanwhile.
final class Outbox<A extends @Nullable Object> {
  private static final long MAX_WAITING_BYTES = 64 << 20;

  /// The memory that a waiting command takes in addition to its own bytes.
  private static final int OVERHEAD_BYTES = 200;

  private static final CallError FULL =
      CallError.refused(
          Status.RESOURCE_EXHAUSTED,
          "%s MiB of commands wait in this copy: wait for answers before you submit more"
              .formatted(MAX_WAITING_BYTES >> 20));

  private static final CallError SKIPPED =
      CallError.refused(
          Status.ABORTED,
          "the command took effect, but this copy lagged, and loaded a snapshot that includes it");

  private final Task life;
  private final long writer;
  private final int bundleBytes;
  private final Deadlines deadlines;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long sent;

  /// The version to which the next [Bundle] of commands raises the machine; 0 if it raises nothing.
  private int version;

  private @Nullable Flight flight;
  private boolean isPlanned;

  /// The revision of the last snapshot that the copy has loaded.
  private long loaded;

  private final class Waiting {
    final byte[] command;
    final Reply<A> reply;
    final Pending call;

    Waiting(byte[] command, Reply<A> reply, Pending call) {
      this.command = command;
      this.reply = reply;
      this.call = call;
    }
  }

  /// A [Bundle] of commands that has been sent to the log, and that the copy has not applied yet.
  private final class Flight {
    final List<Waiting> commands = new ArrayList<>();

    /// The revision at which the bundle was stored; 0 until the store has answered.
    long revision;

    /// Whether the copy has received this bundle from the log.
    boolean isSeen;

    void setEffect(Effect effect) {
      commands.forEach(each -> each.call.setEffect(effect));
    }
  }

  Outbox(Task life, long writer, int bundleBytes, Deadlines deadlines) {
    this.life = life;
    this.writer = writer;
    this.bundleBytes = bundleBytes;
    this.deadlines = deadlines;
  }

  void add(byte[] command, Reply<A> reply, Pending call) {
    if (waitingBytes >= MAX_WAITING_BYTES) {
      call.fail(FULL);
      return;
    }
    waiting.addLast(new Waiting(command, reply, call));
    waitingBytes += OVERHEAD_BYTES + command.length;
    planNext();
  }

  /// Tries once to raise the machine's version.
  void raiseVersion(int higher) {
    version = higher;
    planNext();
  }

  /// Schedules the next [Bundle] for a later step of the event loop, so that a burst of commands
  /// shares one bundle.
  private void planNext() {
    if (flight == null && !isPlanned && (version > 0 || !waiting.isEmpty())) {
      isPlanned = true;
      life.after(0, this::send);
    }
  }

  private void send() {
    isPlanned = false;
    var next = new Flight();
    fill(next.commands);
    if (next.commands.isEmpty() && version == 0) {
      return;
    }
    var commands = next.commands.stream().map(each -> each.command).toList();
    var bundle = new Bundle(writer, ++sent, life.core().loop().wallMillis(), version, commands);
    var put = MachineKeys.put(MachineKeys.LOG, bundle.encode());
    version = 0;
    flight = next;
    next.setEffect(Effect.UNKNOWN);
    long deadline =
        commands.isEmpty()
            ? deadlines.next()
            : next.commands.get(commands.size() - 1).call.deadline();
    deadlines
        .callUntil(
            deadline,
            task ->
                NumberedWrite.once(task, KVGrpc.getPutMethod(), put, NumberedWrite.Needs.SUMMARY))
        .handle(
            response -> onStored(next, response.getHeader().getRevision()), why -> fail(next, why));
  }

  private void fill(List<Waiting> bundle) {
    int bytes = 0;
    while (!waiting.isEmpty()
        && (bundle.isEmpty() || bytes + Bundle.sizeOf(waiting.getFirst().command) <= bundleBytes)) {
      var first = waiting.removeFirst();
      waitingBytes -= OVERHEAD_BYTES + first.command.length;
      if (!first.call.isDone()) {
        bundle.add(first);
        bytes += Bundle.sizeOf(first.command);
      }
    }
  }

  private void onStored(Flight stored, long revision) {
    stored.revision = revision;
    stored.setEffect(Effect.APPLIED);
    if (revision <= loaded) {
      fail(stored, SKIPPED.with(Effect.APPLIED));
    }
  }

  private void fail(Flight failed, CallError why) {
    if (failed.equals(flight) && !failed.isSeen) {
      failed.setEffect(why.effect());
      failed.commands.forEach(each -> each.call.fail(why));
      onLanded();
    }
  }

  /// Called when the copy continues from a snapshot, which may include the bundle under way.
  void onLoaded(long revision) {
    loaded = revision;
    if (flight != null && flight.revision > 0) {
      onStored(flight, flight.revision);
    }
  }

  /// Called when the copy has received a bundle from the log.
  ///
  /// @return the replies for the callers of the bundle's commands, if it is the bundle that this
  ///   copy has sent and is waiting for; otherwise empty. If replies are returned, [#onLanded] must
  ///   be called later
  Optional<List<Reply<A>>> claim(Bundle bundle) {
    if (flight == null || bundle.writer() != writer || bundle.number() != sent) {
      return Optional.empty();
    }
    flight.isSeen = true;
    flight.setEffect(Effect.APPLIED);
    return Optional.of(flight.commands.stream().map(each -> each.reply).toList());
  }

  /// Called when the bundle under way is applied or has failed, so that the next one can be sent.
  void onLanded() {
    flight = null;
    planNext();
  }
}
