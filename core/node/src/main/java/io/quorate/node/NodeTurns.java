package io.quorate.node;

/// The order in which a node handles its queued events: see [Node#turn].
final class NodeTurns {
  /// The length of the time slice in which the node applies commands before it handles messages
  /// again.
  private static final long APPLY_SLICE_NANOS = 1_000_000;

  /// The maximum number of rounds in one turn of the node loop, before the loop reads its sockets
  /// again.
  private static final int MAX_ROUNDS = 4;

  /// The maximum size of a journal frame that the node loop may flush on its own thread, if no
  /// other work waits.
  private static final int SMALL_FRAME_BYTES = 4000;

  private final Node<?> node;
  private final GroupTable<?> groups;
  private final Connections connections;
  private final Startup startup;
  private final Timers timers;

  /// The list index of the group that applies its entries first in the next round.
  private int firstToApply;

  private boolean hasNewDurable;

  private long lastRound;
  private long lastGapBetweenTurns;
  private long flushBeganAt;
  private long count;

  NodeTurns(Node<?> node, Connections connections, Startup startup, Timers timers) {
    this.node = node;
    this.groups = node.table();
    this.connections = connections;
    this.startup = startup;
    this.timers = timers;
  }

  void begin(long now) {
    lastRound = now;
    flushBeganAt = now;
    startup.begin(now);
  }

  /// Notes that more frames of the journal have become durable, and records how long the flush
  /// took.
  void onDurable() {
    hasNewDurable = true;
    long now = node.now();
    node.lags().onFlush(now, now - flushBeganAt);
  }

  long count() {
    return count;
  }

  boolean turn() {
    count++;
    for (int round = 0; round < MAX_ROUNDS; round++) {
      long now = node.now();
      long gap = now - lastRound;
      boolean hasStalled = isStall(gap);
      lastRound = now;
      lastGapBetweenTurns = round == 0 ? gap : lastGapBetweenTurns;
      if (hasStalled) {
        return true;
      }
      if (!round(now)) {
        return false;
      }
    }
    return true;
  }

  /// Whether the loop has stood still since the last round, because of a slow flush or a pause of
  /// the machine. Then messages of other nodes are still unread in the sockets, and must be handled
  /// before any timeout. Otherwise a leader that has its followers' answers would step down, and a
  /// follower would leave a leader that was never silent.
  ///
  /// A gap between turns that is about as long as the previous gap is not a stall, but the normal
  /// pace of an overloaded loop. Such a loop would otherwise skip all its turns, and send no
  /// heartbeats.
  private boolean isStall(long gap) {
    return gap > Math.max(node.timing().heartbeatNanos(), 2 * lastGapBetweenTurns);
  }

  private boolean round(long now) {
    timers.run(now);
    releaseDurable();
    startup.turn(now);
    connections.watchHosts(now);
    for (var each : groups.awake()) {
      if (each.wantsTurn(now)) {
        each.turn(now);
      }
    }
    // The messages are sent before the journal is flushed, so that other nodes get a leader's
    // entries while the leader's own disk is still writing them.
    connections.transport.flush();
    if (node.journal().pendingBytes() > 0 && !node.journal().isFlushing()) {
      connections.peerDiskIds.saveDurable();
    }
    if (!node.journal().isFlushing()) {
      flushBeganAt = now;
    }
    node.journal().flush(now, mayFlushInTurn());
    releaseDurable();
    applyEntries();
    checkHealth(now);
    node.reportService();
    connections.transport.flush();
    for (var each : groups.awake()) {
      if (each.wantsTurn(now) || each.replica().wantsApply()) {
        return true;
      }
    }
    return false;
  }

  private void checkHealth(long now) {
    long diskDelay = 0;
    for (var each : groups.awake()) {
      each.checkFitness(now);
      diskDelay = Math.max(diskDelay, each.replica().diskDelayNanos(now));
    }
    node.diskStates().turn(now, diskDelay, node.journal().durable());
    if (node.diskStates().needsProbe(now)) {
      node.journal().probe();
    }
    node.fullDisks().turn(now);
    shrinkJournalIfNeeded();
  }

  /// Makes the journal delete its reusable and recent segments while the disk has nearly used up
  /// its reserve. On such a disk, only the journal can free space without taking some first.
  private void shrinkJournalIfNeeded() {
    boolean isNeeded = !node.diskStates().space().hasReserveLeft();
    if (isNeeded != node.journal().isFrugal()) {
      node.journal().setFrugal(isNeeded);
      if (isNeeded) {
        connections.peerDiskIds.checkpointNow();
        groups.all().forEach(each -> each.replica().trimLog());
        groups.formerLogs().trim();
      }
    }
  }

  /// Applies entries of all groups for one slice of time. If the slice ends before all groups have
  /// had their turn, the next round continues with the next group.
  private void applyEntries() {
    long start = node.now();
    long left = APPLY_SLICE_NANOS;
    var all = groups.awake();
    int first = firstToApply;
    for (int i = 0; i < all.size() && left > 0; i++) {
      int place = (first + i) % all.size();
      var replica = all.get(place).replica();
      if (replica.wantsApply()) {
        replica.apply(left);
        firstToApply = place + 1;
        left = APPLY_SLICE_NANOS - (node.now() - start);
      }
    }
  }

  private boolean mayFlushInTurn() {
    if (node.journal().pendingBytes() > SMALL_FRAME_BYTES) {
      return false;
    }
    int pending = 0;
    for (var each : groups.awake()) {
      pending += each.pendingProposals();
    }
    return pending <= 1;
  }

  private void releaseDurable() {
    if (hasNewDurable) {
      hasNewDurable = false;
      connections.handshake.onDurable(node.journal().durable());
      connections.peerDiskIds.onDurable();
      groups.onDurable();
    }
  }

  long nextDeadline() {
    long deadline = Math.min(node.journal().nextDeadline(), timers.nextDeadline());
    deadline = Math.min(deadline, startup.nextDeadline(lastRound));
    deadline =
        Math.min(deadline, node.diskStates().nextDeadline(lastRound, node.journal().isFlushing()));
    deadline = Math.min(deadline, node.fullDisks().nextDeadline());
    deadline = Math.min(deadline, connections.silentHosts.nextDeadline());
    for (var each : groups.awake()) {
      deadline = Math.min(deadline, each.nextDeadline());
    }
    return deadline;
  }
}
