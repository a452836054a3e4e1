package io.quorate.simulation.world;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Status;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.node.Node;
import io.quorate.node.peers.Network;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.Emission;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.engine.Readers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The simulated host of one node, which survives crashes of the node. It holds the clock, the disk
/// and the storage of the state machine.
public final class SimulatedHost implements SimulatedNetwork.Host, SimulatedDisk.Environment {
  private static final long MICROSECOND = 1_000;
  private static final int NEVER = Integer.MAX_VALUE;

  /// The speed of a host.
  ///
  /// @param flush typical duration of a flush in nanoseconds
  /// @param work typical duration of a background task in nanoseconds
  /// @param within the probability that a flush blocks the caller, provided that the caller allows
  ///   that
  public record Speed(long flush, long work, double within) {
    public static final Speed USUAL = new Speed(200 * MICROSECOND, 100 * MICROSECOND, 0.5);
  }

  /// Creates the nodes of this host.
  interface Maker {
    Node<Outcome> make(SimulatedHost host);
  }

  private final long id;
  private final World world;
  private final Draw draw;
  private final Maker maker;
  private final SimulatedDisk disk;
  private final SimulatedClock clock;

  private SimulatedWorker storage;
  private SimulatedWorker reader;

  /// The workers that read the store: two for lookups, one for scans, one for pages, and one that
  /// prepares commands.
  private List<SimulatedWorker> storeReaders;

  private final List<Runnable> crashListeners = new ArrayList<>();
  private @Nullable Node<Outcome> node;
  private int life;
  private int run;
  private boolean turnPlanned;
  private long readingNanos;
  private long wakeAt = Long.MAX_VALUE;
  private long busyUntil;
  private int readingsUntilPause = NEVER;
  private long plannedPause;

  /// The time at which the node was paused in the middle of the current iteration of its loop. For
  /// the rest of that iteration, its protocol machines act as if it were still that time.
  private long turnPausedAt = Long.MAX_VALUE;

  private long stallUntil;
  private long diskHangsUntil;
  private long fixedFlushNanos;
  private int effectsLeft = NEVER;
  private SimulatedDisk.Loss loss = SimulatedDisk.Loss.EVERYTHING;
  private final Overridable<Speed> speed = new Overridable<>(Speed.USUAL);
  private final Overridable<Long> throttlePeriod = new Overridable<>(0L);
  private boolean isThrottled;
  private double endsAfterCatchUp;
  private int endsWithin;
  private long endsFor;
  private int failsAfter = NEVER;
  private int failsReadingAfter = NEVER;
  private boolean lost;
  private boolean isOff;

  /// The id of the node that ran here last.
  private long lastNodeId;

  private @Nullable String failure;
  private long storageHangsUntil;
  private @Nullable FrameUnderWay frameUnderWay;
  private boolean tornTail;

  SimulatedHost(long id, World world, Draw draw, Maker maker) {
    this.id = id;
    this.lastNodeId = id;
    this.world = world;
    this.draw = draw;
    this.maker = maker;
    this.disk = new SimulatedDisk(draw.split(), this);
    this.clock = new SimulatedClock(this::trueTime);
    this.storage = newWorker();
    this.reader = newWorker();
    this.storeReaders = newStoreReaders();
  }

  /// The true time on this host. It is ahead of the world's time while the host is paused or
  /// blocked in a flush, and is then the time at which the host continues.
  @Override
  public long trueTime() {
    return Math.max(world.timeline().now(), busyUntil);
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public long nodeId() {
    return node == null ? lastNodeId : node.id();
  }

  @Override
  public boolean isUp() {
    return node != null;
  }

  public @Nullable Node<Outcome> node() {
    return node;
  }

  /// Returns a number that identifies the node's latest start among the starts of all nodes. The
  /// node's incarnation cannot serve for this, because it is reused if it was not durable before a
  /// crash.
  public int run() {
    return run;
  }

  /// Returns whether clients can connect to this host's node.
  public boolean takesCalls() {
    return node != null && !node.isAwaitingAdmission();
  }

  public SimulatedDisk disk() {
    return disk;
  }

  public SimulatedClock clock() {
    return clock;
  }

  Draw draw() {
    return draw;
  }

  /// Overrides the speed of this host, and returns an action that ends the override.
  public Runnable begin(Speed now) {
    return speed.begin(now);
  }

  /// Makes the node crash with the given probability after a catch-up. The crash comes within
  /// `operations` disk operations, and the node restarts after `away` nanoseconds.
  public void endsAfterCatchUp(double probability, int operations, long away) {
    endsAfterCatchUp = probability;
    endsWithin = operations;
    endsFor = away;
  }

  /// Makes one disk operation fail, after the given number of further operations.
  public void failAfter(int operations) {
    failsAfter = operations;
  }

  /// Makes one read of the journal or the storage fail, after the given number of further reads.
  public void failReadingAfter(int reads) {
    failsReadingAfter = reads;
  }

  /// Flips a bit in a journal frame that a later frame follows, so that the damage cannot pass for
  /// a torn tail.
  ///
  /// @return whether there was such a frame
  public boolean rot() {
    var proven = ProvenFrames.on(disk);
    if (proven.isEmpty() || lost) {
      return false;
    }
    var place = draw.pick(proven);
    disk.flipBit(place.file(), place.offset() + draw.below(place.length()), draw.below(8));
    markLost();
    return true;
  }

  /// Replaces the disk by an empty one. The node must be down.
  public void wipe() {
    disk.wipe();
    markLost();
  }

  /// Records that the node's data are lost. From then on, the node may have to stay out of service.
  private void markLost() {
    lost = true;
    world.onDataLost(this);
  }

  /// Whether the node's data are lost, or the host is switched off.
  boolean isLost() {
    return lost || isOff;
  }

  /// Stops the node, and keeps it from starting until [#switchOn] is called.
  public void switchOff() {
    crash(SimulatedDisk.Loss.NOTHING);
    isOff = true;
  }

  public void switchOn() {
    isOff = false;
    start();
  }

  /// Replaces the disk by an empty one for a node with a new id. The node must be down.
  public void renew() {
    disk.wipe();
    world.onWipe(this);
    lost = false;
  }

  /// Cancels all planned faults of this host.
  public void heal() {
    effectsLeft = NEVER;
    failsAfter = NEVER;
    failsReadingAfter = NEVER;
    endsAfterCatchUp = 0;
    speed.endAll();
    throttlePeriod.endAll();
    stallUntil = 0;
    diskHangsUntil = 0;
    fixedFlushNanos = 0;
    disk.heal();
  }

  /// Returns the last failure that made the node stop by itself, or null if there is none.
  public @Nullable String failure() {
    return failure;
  }

  // The methods below start, crash and slow down the node.

  /// Starts the node unless it is running.
  public void start() {
    if (node != null || isOff) {
      return;
    }
    life++;
    failure = null;
    world.onStart(this);
    run = world.starts();
    world.trace().line(() -> "node %s starts".formatted(this));
    if (tornTail) {
      world.coverage().record("restart with a torn tail");
      tornTail = false;
    }
    turnPlanned = false;
    wakeAt = Long.MAX_VALUE;
    storage = newWorker();
    reader = newWorker();
    storeReaders = newStoreReaders();
    var made = maker.make(this);
    node = made;
    guarded(() -> {
      made.start();
      disk.onJournalOpen();
      world.onStarted(this);
      world.network().onStart(this);
      planTurn();
    });
  }

  /// Crashes the node after the given number of further disk operations.
  public void crashAfter(int effects, SimulatedDisk.Loss how) {
    effectsLeft = effects;
    loss = how;
  }

  /// Crashes the node.
  public void crash(SimulatedDisk.Loss how) {
    if (node == null) {
      return;
    }
    if (world.hasPendingDeletes(this)) {
      world.coverage().record("crash between the slices of a delete");
    }
    lastNodeId = node.id();
    node = null;
    life++;
    effectsLeft = NEVER;
    world.trace().line(() -> "node %s crashes and loses unforced data: %s".formatted(this, how));
    world.trace().onlooker().onCrash(id);
    disk.crash(how);
    var underWay = frameUnderWay;
    frameUnderWay = null;
    if (underWay != null) {
      world.coverage().record("crash in the middle of a journal write");
      if (underWay.survived(disk)) {
        world.checker().onDurable(lastNodeId, underWay.frame());
      } else {
        tornTail |= underWay.isTorn(disk);
      }
    }
    world.checker().onCrash(lastNodeId);
    world.network().onCrash(this);
    crashListeners.forEach(Runnable::run);
    crashListeners.clear();
  }

  /// Runs an action after the present event of the node, unless it crashes before.
  void afterEvent(Runnable action) {
    plan(trueTime(), action);
  }

  /// Registers an action that runs when the node crashes next.
  public void whenCrashed(Runnable action) {
    crashListeners.add(action);
  }

  /// Pauses the node without its noticing.
  public void pause(long nanos) {
    busyUntil = Math.max(busyUntil, world.timeline().now() + nanos);
  }

  /// Pauses the node after it has read its clock the given number of times. The pause may thus
  /// begin in the middle of a turn of its loop.
  public void pauseAfterReadings(int readings, long nanos) {
    readingsUntilPause = readings;
    plannedPause = nanos;
  }

  /// Reads the monotonic clock on behalf of the node, and begins a planned pause if it is due.
  long readClock() {
    if (readingsUntilPause != NEVER && readingsUntilPause-- == 0) {
      readingsUntilPause = NEVER;
      turnPausedAt = trueTime();
      pause(plannedPause);
    }
    return clock.getAsLong();
  }

  /// Lets the node run for only a tenth of every `period` nanoseconds, as a CPU limit does.
  ///
  /// @return an action that ends the limit
  public Runnable throttle(long period) {
    var end = throttlePeriod.begin(period);
    if (!isThrottled) {
      pauseEachPeriod();
    }
    return end;
  }

  private void pauseEachPeriod() {
    long period = throttlePeriod.now();
    isThrottled = period > 0;
    if (isThrottled) {
      pause(period - period / 10);
      world.timeline().in(period, this::pauseEachPeriod);
    }
  }

  /// Stalls the disk for the given time: a flush that begins during the stall blocks the node's
  /// loop until the stall ends. The end is measured in the world's time, because the stall of a
  /// busy host could otherwise outlast the fault phase.
  public void stallNextFlush(long nanos) {
    stallUntil = world.timeline().now() + nanos;
  }

  /// Makes the disk hang: background flushes that begin from now on do not end until `nanos` have
  /// passed.
  public void hangDisk(long nanos) {
    diskHangsUntil = world.timeline().now() + nanos;
  }

  /// Each flush of the journal takes exactly this long from now on.
  public void slowFlushes(long nanos) {
    fixedFlushNanos = nanos;
  }

  /// Makes the node's loop spend `nanos` on reading its sockets before each turn from now on, as it
  /// would under a flood of requests.
  public void slowIterations(long nanos) {
    readingNanos = nanos;
  }

  /// Makes the storage hang: the tasks of the storage worker and of the readers do not end until
  /// `nanos` have passed.
  public void hangStorage(long nanos) {
    disk().uncrowd();
    storageHangsUntil = Math.max(storageHangsUntil, world.timeline().now() + nanos);
    storage.hangUntil(world.timeline().now() + nanos);
    reader.hangUntil(world.timeline().now() + nanos);
    storeReaders.forEach(each -> each.hangUntil(world.timeline().now() + nanos));
  }

  /// Leaves little free space on the disk, as [SimulatedDisk#crowd] describes. This does nothing
  /// while the storage hangs, because the journal is not trimmed then, and the node could not keep
  /// it within the small disk.
  public Runnable crowdDisk(long freeBytes) {
    return world.timeline().now() < storageHangsUntil ? () -> {} : disk().crowd(freeBytes);
  }

  private interface Work {
    void run() throws DamageException;
  }

  private void guarded(Work work) {
    try {
      work.run();
    } catch (SimulatedCrash e) {
      crash(loss);
    } catch (DamageException | DiskException e) {
      failure = e.getMessage();
      world.trace().line(() -> "node %s ends: %s".formatted(this, e.getMessage()));
      // After a disk error, the process may end while the machine keeps running, so that the data
      // of a failed fsync remain readable.
      crash(draw.chance(0.5) ? SimulatedDisk.Loss.NOTHING : SimulatedDisk.Loss.EVERYTHING);
    }
  }

  // The methods below deliver events to the node and run its loop.

  @Override
  public void deliver(long delayNanos, Consumer<Network.Listener> event) {
    int then = life;
    world
        .timeline()
        .in(
            delayNanos,
            () -> {
              var running = node;
              if (life == then && running != null) {
                onLoop(() -> event.accept(running.networkListener()));
              }
            });
  }

  /// Runs a task on the node's loop as soon as the loop is free, and then schedules an iteration of
  /// the loop.
  public void onLoop(Runnable action) {
    int then = life;
    if (busyUntil > world.timeline().now()) {
      world
          .timeline()
          .at(
              busyUntil,
              () -> {
                if (life == then && node != null) {
                  onLoop(action);
                }
              });
      return;
    }
    guarded(action::run);
    if (life == then) {
      planTurn();
    }
  }

  private void planTurn() {
    if (!turnPlanned) {
      turnPlanned = true;
      plan(trueTime() + readingNanos + 1 + draw.below(20 * MICROSECOND), this::turn);
    }
  }

  private void plan(long time, Runnable action) {
    int then = life;
    world
        .timeline()
        .at(
            time,
            () -> {
              if (life == then && node != null) {
                if (busyUntil > world.timeline().now()) {
                  plan(busyUntil, action);
                } else {
                  action.run();
                }
              }
            });
  }

  private void turn() {
    turnPlanned = false;
    turnPausedAt = Long.MAX_VALUE;
    var running = node;
    if (running == null) {
      return;
    }
    guarded(() -> {
      boolean more = running.turn();
      if (running.equals(node)) {
        world.onTurn(this, running);
      }
      if (more) {
        planTurn();
      } else {
        planWake(running);
      }
    });
  }

  private void planWake(Node<Outcome> running) {
    long deadline = running.nextDeadline();
    if (deadline == Long.MAX_VALUE) {
      return;
    }
    long due = clock.trueTimeOf(deadline);
    if (due < wakeAt || wakeAt <= world.timeline().now()) {
      wakeAt = due;
      plan(
          due,
          () -> {
            if (wakeAt == due) {
              wakeAt = Long.MAX_VALUE;
            }
            planTurn();
          });
    }
  }

  private SimulatedWorker newWorker() {
    return new SimulatedWorker(
        this::trueTime,
        () -> draw.delay(speed.now().work),
        (time, action) -> plan(time, () -> guarded(action::run)),
        (time, action) -> plan(time, () -> onLoop(action)));
  }

  /// The worker for storage writes and deletions. It runs one task at a time.
  public SimulatedWorker storage() {
    return storage;
  }

  SimulatedWorker reader() {
    return reader;
  }

  Readers readers() {
    return new Readers(
        List.of(storeReaders.get(0), storeReaders.get(1)),
        storeReaders.get(4),
        List.of(storeReaders.get(2)),
        storeReaders.get(3),
        reader);
  }

  private List<SimulatedWorker> newStoreReaders() {
    return List.of(newWorker(), newWorker(), newWorker(), newWorker(), newWorker());
  }

  // The methods below are the callbacks of the simulated disk.

  @Override
  public void onWrite(String what) {
    world.onDiskOperation(this);
    if (effectsLeft != NEVER && effectsLeft-- <= 0) {
      throw new SimulatedCrash();
    }
    if (failsAfter != NEVER && failsAfter-- <= 0) {
      failsAfter = NEVER;
      throw new DiskException("cannot %s: input/output error".formatted(what));
    }
  }

  @Override
  public void onRead() {
    if (failsReadingAfter != NEVER && failsReadingAfter-- <= 0) {
      failsReadingAfter = NEVER;
      throw new DiskException("cannot read: input/output error");
    }
  }

  @Override
  public long storedBytes() {
    return world.storedBytes(this);
  }

  @Override
  public boolean flushesWithinCall() {
    if (trueTime() < stallUntil) {
      busyUntil = stallUntil;
      return true;
    }
    if (fixedFlushNanos > 0 || trueTime() < diskHangsUntil || !draw.chance(speed.now().within)) {
      return false;
    }
    busyUntil = trueTime() + draw.delay(speed.now().flush);
    return true;
  }

  @Override
  public void later(Runnable action) {
    long usual = trueTime() + Math.max(fixedFlushNanos, draw.delay(speed.now().flush));
    plan(Math.max(usual, diskHangsUntil), () -> onLoop(action));
  }

  @Override
  public void onAppend(String file, long position, Bytes bytes) {
    frameUnderWay = new FrameUnderWay(file, position, bytes);
  }

  @Override
  public void onAppendDurable() {
    var underWay = frameUnderWay;
    frameUnderWay = null;
    if (underWay != null) {
      world.checker().onDurable(nodeId(), underWay.frame());
    }
  }

  // The code below receives the callbacks of the protocol machines.

  /// Passes the events of a group's protocol machines to a checker.
  ObservedProtocol.Observer observerFor(Checker checker) {
    return new ObservedProtocol.Observer() {
      @Override
      public void onStart(Era era, Point decided, List<JournalRecord> records) {
        checker.onStart(nodeId(), era, decided, records);
      }

      @Override
      public void onStep(List<Input> inputs, List<Emission> emissions, Status after) {
        checker.onStepTime(nodeId(), Math.min(trueTime(), turnPausedAt));
        checker.onStep(nodeId(), inputs, emissions, after);
        afterStep(inputs, emissions);
      }
    };
  }

  private void afterStep(List<Input> inputs, List<Emission> emissions) {
    if (world.trace().isOn()) {
      TraceFormatter.step(this, inputs, emissions).forEach(line -> world.trace().line(() -> line));
    }
    if (inputs.stream().anyMatch(input -> input instanceof Input.CaughtUp)
        && draw.chance(endsAfterCatchUp)) {
      crashAfter(draw.below(endsWithin), SimulatedDisk.Loss.EVERYTHING);
      world.timeline().in(endsFor, this::start);
    }
    emissions.stream().filter(Emission::hasStopSign).forEach(_ -> world.onStopSign(this));
  }

  @Override
  public String toString() {
    return Long.toHexString(id);
  }

  /// Describes the state of the host, for use in error messages.
  String describe() {
    return "busy until %s, turn planned %s, wake at %s, disk busy %s"
        .formatted(busyUntil, turnPlanned, wakeAt, frameUnderWay != null);
  }
}
