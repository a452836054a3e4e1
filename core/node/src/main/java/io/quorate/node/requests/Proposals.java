package io.quorate.node.requests;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.distance.Distances;
import io.quorate.node.requests.WaitingCommands.Waiting;
import io.quorate.replica.ports.Commands;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The commands that this node's callers propose to one group. Gathers them into batches, sends
/// each batch to the leader, and gives the callers their results when this node has applied it.
///
/// A batch is sent again only to a new leader, after a refusal, or if the leader says that it lacks
/// the batch. It is not sent again just because a link or the log is slow, since duplicates would
/// slow them down further.
///
/// Usually one batch is in flight, and commands that arrive meanwhile form the next one. Full
/// batches do not wait for each other, nor do small ones while the round trip to the leader is
/// long. No timer delays a single command.
///
/// While the proposals are [held][#hold], only urgent commands are sent.
///
/// @param <R> the result of a command
public final class Proposals<R> {
  /// The estimated memory of a waiting request, in addition to its command.
  static final long REQUEST_BYTES = 640;

  /// A batch with this many bytes or commands is full: it is sent without waiting for the one
  /// before it.
  public static final int FULL_BATCH_BYTES = 64 << 10;

  private static final int FULL_BATCH_COMMANDS = 256;

  /// The limits on the total size and on the number of batches in flight.
  private static final long MAX_IN_FLIGHT_BYTES = 4 << 20;

  private static final int MAX_IN_FLIGHT_BATCHES = 256;

  /// The limit for bytes in flight while clients use other groups too. It is lower because the
  /// commands of those groups wait behind these bytes on the links and in the journal. A command
  /// that exceeds it is in flight alone.
  private static final long SHARED_IN_FLIGHT_BYTES = 256 << 10;

  /// The interval at which this node asks the leader whether it has a batch that is not applied
  /// here yet.
  private static final long CHECK_NANOS = 500_000_000;

  /// A refused batch is sent again after this time, which doubles up to [#CHECK_NANOS].
  private static final long BACKOFF_NANOS = 50_000_000;

  /// Sends batches to the leader.
  public interface Route {
    void send(ReplicaId leader, Payload.Batch batch);

    /// Asks whether the leader has received a batch. If it has not, [Proposals#onMissing] is called
    /// later.
    void check(ReplicaId leader, Payload.Batch batch);

    /// Returns the expected round trip of a batch: that from this node to the leader, or that from
    /// the leader to its quorum, whichever is longer. The apply delay of local reads is added,
    /// because a batch stays in flight until it is applied.
    long roundTripNanos(ReplicaId leader);

    /// Whether the clients of this node use several groups at present.
    boolean isShared();
  }

  private static final class SentBatch<R> {
    final Payload.Batch batch;
    final List<Waiting<R>> commands;

    /// When the newest command of the batch arrived.
    final long start;

    long backoff = BACKOFF_NANOS;

    /// When to send the batch, or to ask the leader whether it has the batch.
    long dueAt;

    /// Whether the batch was sent to the present leader, which may therefore have it.
    boolean isUnderWay;

    /// Whether the leader was asked about the batch since the batch was last sent.
    boolean isChecked;

    SentBatch(Payload.Batch batch, List<Waiting<R>> commands) {
      this.batch = batch;
      this.commands = commands;
      this.start = commands.stream().mapToLong(each -> each.start).max().orElseThrow();
    }

    void sendAgainAt(long time) {
      isUnderWay = false;
      isChecked = false;
      dueAt = time;
    }
  }

  private final ReplicaId self;
  private final long incarnation;
  private final long timeoutNanos;
  private final LeaderTracker leader;
  private final Route route;

  /// The memory budget for pending commands that are not charged to a client's account. If it is
  /// used up, further such commands are refused.
  private final SharedBudget.Part room;

  private final WaitingCommands<R> waiting = new WaitingCommands<>();
  private final TreeMap<Long, SentBatch<R>> inFlight = new TreeMap<>();

  /// The commands that are held back until [#release] is called.
  private final ArrayDeque<Waiting<R>> held = new ArrayDeque<>(0);

  private boolean isHolding;

  private long inFlightBytes;
  private long nextNumber = 1;

  /// When the newest batch was opened.
  private long lastOpenedAt;

  private long failures;

  /// Creates the proposals of one group.
  ///
  /// @param timeoutNanos after this time a call without a result fails
  public Proposals(
      ReplicaId self,
      long incarnation,
      long timeoutNanos,
      LeaderTracker leader,
      SharedBudget.Part room,
      Route route) {
    this.self = self;
    this.incarnation = incarnation;
    this.timeoutNanos = timeoutNanos;
    this.leader = leader;
    this.room = room;
    this.route = route;
  }

  /// Returns the number of commands that have no result yet.
  public int pending() {
    int pending = held.size() + waiting.size();
    for (var flight : inFlight.values()) {
      pending += flight.commands.size();
    }
    return pending;
  }

  /// Returns the number of commands that have failed.
  public long failures() {
    return failures;
  }

  /// Queues a command to be proposed to the leader.
  ///
  /// @param charge the client's account that pays for the command
  public void submit(long now, Bytes command, Charge charge, Callback<R> call) {
    if (charge.isOpen() || takeRoom(command, call)) {
      var next = new Waiting<>(command, charge.isOpen() ? charge.retain() : Charge.NONE, call, now);
      if (isHolding) {
        held.addLast(next);
      } else {
        waiting.addLast(next);
      }
    }
  }

  /// Queues a command of the node itself. Unlike a command of [#submit], it is sent even while
  /// other commands are held.
  public void submitUrgent(long now, Bytes command, Callback<R> call) {
    if (takeRoom(command, call)) {
      waiting.addLast(new Waiting<>(command, Charge.NONE, call, now));
    }
  }

  /// Reserves memory for a command. If the budget has no room for it, fails the call and returns
  /// false.
  private boolean takeRoom(Bytes command, Callback<R> call) {
    if (!room.fits(cost(command))) {
      failures++;
      call.onFailure(CallFailure.TOO_MANY_REQUESTS);
      return false;
    }
    room.add(cost(command));
    return true;
  }

  /// Releases the memory of a finished command. A client's command stays charged to its account up
  /// to this point, even if the client's call has ended earlier.
  private void freeRoom(Waiting<R> done) {
    if (done.charge.isOpen()) {
      done.charge.release();
    } else {
      room.add(-cost(done.command));
    }
  }

  /// Holds new commands back until [#release] is called. Held commands use memory from the budget
  /// and time out like other commands.
  public void hold() {
    isHolding = true;
  }

  /// Lets the held commands be sent, in the order of their arrival.
  public void release() {
    isHolding = false;
    while (!held.isEmpty()) {
      waiting.addFirst(held.removeLast());
    }
  }

  private static long cost(Bytes command) {
    return REQUEST_BYTES + command.length();
  }

  /// Whether [#turn] has something to send.
  public boolean wantsTurn(long now) {
    return now >= nextDeadline() || (leader.isKnown() && mayOpenBatch(now));
  }

  private boolean mayOpenBatch(long now) {
    if (waiting.isEmpty() || !windowIsOpen()) {
      return false;
    }
    return inFlight.isEmpty()
        || waiting.bytes() >= FULL_BATCH_BYTES
        || waiting.size() >= FULL_BATCH_COMMANDS
        || now >= followsAt();
  }

  /// Whether the limits on batches and bytes in flight allow another batch.
  private boolean windowIsOpen() {
    return inFlight.size() < MAX_IN_FLIGHT_BATCHES && inFlightBytes < windowBytes();
  }

  /// Returns the current limit for bytes in flight. The lower limit for a node whose clients use
  /// several groups does not apply if the round trip is long, because it would leave the link idle.
  private long windowBytes() {
    return route.isShared() && !Distances.isFar(roundTripNanos())
        ? SHARED_IN_FLIGHT_BYTES
        : MAX_IN_FLIGHT_BYTES;
  }

  private long roundTripNanos() {
    var to = leader.leadership().leader();
    return to == null ? 0 : route.roundTripNanos(to);
  }

  /// Returns the earliest time at which a batch that is not full may be sent while other batches
  /// are in flight.
  private long followsAt() {
    return Distances.followsAt(lastOpenedAt, roundTripNanos());
  }

  public void turn(long now) {
    expire(now);
    while (leader.isKnown() && mayOpenBatch(now)) {
      var late = new ArrayList<Waiting<R>>(0);
      var taken = waiting.takeBatch(FULL_BATCH_COMMANDS, FULL_BATCH_BYTES, late);
      if (!taken.isEmpty()) {
        lastOpenedAt = now;
        send(now, open(taken));
      }
      late.forEach(each -> failUnsent(each, CallFailure.TOO_MANY_REQUESTS));
    }
    for (var flight : inFlight.values()) {
      if (now >= flight.dueAt && leader.isKnown()) {
        send(now, flight);
      }
    }
  }

  private SentBatch<R> open(List<Waiting<R>> taken) {
    var commands = taken.stream().map(each -> each.command).toList();
    var id = new BatchId(self, incarnation, nextNumber++);
    var flight = new SentBatch<>(new Payload.Batch(id, Commands.join(commands)), taken);
    inFlight.put(id.number(), flight);
    inFlightBytes += flight.batch.commands().length();
    return flight;
  }

  private void send(long now, SentBatch<R> flight) {
    var to = requireNonNull(leader.leadership().leader());
    flight.dueAt = now + CHECK_NANOS;
    flight.isChecked = flight.isUnderWay;
    if (flight.isUnderWay) {
      route.check(to, flight.batch);
    } else {
      flight.isUnderWay = true;
      route.send(to, flight.batch);
    }
  }

  /// The leader changed. Batches in flight are sent to the next leader, under the same ids.
  public void onLeaderChange(long now) {
    for (var flight : inFlight.values()) {
      flight.sendAgainAt(now);
    }
  }

  /// Called when this node has applied a batch that it sent since its start. Passes the results to
  /// the callers.
  public void onApplied(BatchId id, List<@Nullable R> results) {
    var flight = remove(id.number());
    if (flight == null) {
      return; // the batch is no longer in flight: its calls have already failed
    }
    require(
        results.size() == flight.commands.size(),
        "batch %s has %d commands, but %d results",
        id,
        flight.commands.size(),
        results.size());
    for (int i = 0; i < results.size(); i++) {
      var result = requireNonNull(results.get(i));
      flight.commands.get(i).call.onResult(requireNonNull(result));
    }
  }

  /// An image from another replica has replaced the state. The calls of batches that the image
  /// already contains fail with an unknown outcome, because an image carries no results.
  public void onInstalled(Predicate<BatchId> mayTakeEffect) {
    for (var flight : List.copyOf(inFlight.values())) {
      if (!mayTakeEffect.test(flight.batch.id())) {
        remove(flight.batch.id().number());
        failures += flight.commands.size();
        flight.commands.forEach(command -> command.call.onFailure(CallFailure.UNKNOWN));
      }
    }
  }

  private @Nullable SentBatch<R> remove(long number) {
    var flight = inFlight.remove(number);
    if (flight != null) {
      inFlightBytes -= flight.batch.commands().length();
      flight.commands.forEach(this::freeRoom);
    }
    return flight;
  }

  /// The replica to which a batch was sent has refused to order it. The batch stays in flight and
  /// is sent again, because an earlier attempt may still be ordered.
  public void onRefused(long now, BatchId id, Refusal why) {
    var flight = inFlight.get(id.number());
    if (flight != null && id.incarnation() == incarnation) {
      flight.sendAgainAt(Math.min(flight.dueAt, now + flight.backoff));
      if (why == Refusal.FULL) {
        flight.backoff = Math.min(2 * flight.backoff, CHECK_NANOS);
      }
    }
  }

  /// The leader has answered that it lacks a batch, so the batch is sent again. The answer is
  /// ignored unless the leader was asked since the batch was last sent, because an answer to an
  /// earlier check does not show whether the latest transmission has arrived.
  public void onMissing(long now, BatchId id) {
    var flight = inFlight.get(id.number());
    if (flight != null && id.incarnation() == incarnation && flight.isChecked) {
      flight.sendAgainAt(now);
    }
  }

  private void expire(long now) {
    while (!held.isEmpty() && now - held.getFirst().start >= timeoutNanos) {
      failUnsent(held.removeFirst(), CallFailure.NO_LEADER_IN_TIME);
    }
    while (!waiting.isEmpty() && now - waiting.oldest().start >= timeoutNanos) {
      failUnsent(waiting.removeOldest(), CallFailure.NO_LEADER_IN_TIME);
    }
    // All batches in flight are checked for a timeout, not only the first. The callers' commands
    // are taken in turns, so a later batch may hold older commands.
    for (var number = firstOverdue(now); number != null; number = firstOverdue(now)) {
      for (var command : requireNonNull(remove(number)).commands) {
        failures++;
        command.call.onFailure(leader.failureSince(command.start));
      }
    }
  }

  private @Nullable Long firstOverdue(long now) {
    for (var flight : inFlight.values()) {
      if (now - flight.start >= timeoutNanos) {
        return flight.batch.id().number();
      }
    }
    return null;
  }

  private void failUnsent(Waiting<R> late, CallFailure why) {
    freeRoom(late);
    failures++;
    late.call.onFailure(why);
  }

  public long nextDeadline() {
    long deadline = held.isEmpty() ? Long.MAX_VALUE : held.getFirst().start + timeoutNanos;
    if (!waiting.isEmpty()) {
      deadline = Math.min(deadline, waiting.oldest().start + timeoutNanos);
      if (windowIsOpen()) {
        deadline = Math.min(deadline, followsAt());
      }
    }
    for (var flight : inFlight.values()) {
      deadline = Math.min(deadline, flight.start + timeoutNanos);
      if (leader.isKnown()) {
        deadline = Math.min(deadline, flight.dueAt);
      }
    }
    return deadline;
  }

  /// Fails all waiting calls, because the node is stopping.
  public void stop() {
    release();
    var all = new ArrayList<Waiting<R>>();
    while (!waiting.isEmpty()) {
      all.add(waiting.removeOldest());
    }
    inFlight.values().forEach(flight -> all.addAll(flight.commands));
    inFlight.clear();
    all.forEach(this::freeRoom);
    all.forEach(each -> each.call.onFailure(CallFailure.STOPPED));
  }
}
