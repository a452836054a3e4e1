package io.quorate.node.requests;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.FairQueue;
import io.quorate.base.accounts.Prices;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The commands of a group that are not in a batch yet. Usually they fit into the next few batches,
/// in the order of their arrival. Otherwise they become a *backlog*, which is served fairly: the
/// callers take turns.
///
/// @param <R> the result of a command
final class WaitingCommands<R> {
  /// The number of batches that the waiting commands may fill before the callers have to take
  /// turns. That many batches are sent in one turn of the node loop, so the order of their commands
  /// delays no caller.
  private static final int FEW_BATCHES = 4;

  /// A waiting command. It is not a record, because equal commands of one caller must be different
  /// entries.
  static final class Waiting<R> {
    final Bytes command;
    final Charge charge;
    final Callback<R> call;
    final long start;

    Waiting(Bytes command, Charge charge, Callback<R> call, long start) {
      this.command = command;
      this.charge = charge;
      this.call = call;
      this.start = start;
    }
  }

  /// The waiting commands that are not in the backlog. They arrived after all commands of the
  /// backlog.
  private final ArrayDeque<Waiting<R>> fresh = new ArrayDeque<>();

  private final LinkedHashSet<Waiting<R>> backlog = new LinkedHashSet<>();

  /// The order in which the backlog is served. It may also hold commands that have expired in the
  /// backlog.
  private FairQueue<Waiting<R>> turns = new FairQueue<>();

  private long bytes;

  int size() {
    return fresh.size() + backlog.size();
  }

  boolean isEmpty() {
    return size() == 0;
  }

  long bytes() {
    return bytes;
  }

  void addLast(Waiting<R> command) {
    fresh.addLast(command);
    bytes += command.command.length();
  }

  /// Adds a command ahead of the others that are not in the backlog, because it has already waited
  /// elsewhere.
  void addFirst(Waiting<R> command) {
    fresh.addFirst(command);
    bytes += command.command.length();
  }

  Waiting<R> oldest() {
    return backlog.isEmpty() ? fresh.getFirst() : backlog.getFirst();
  }

  Waiting<R> removeOldest() {
    var oldest = backlog.isEmpty() ? fresh.removeFirst() : backlog.removeFirst();
    bytes -= oldest.command.length();

    if (backlog.isEmpty() && !turns.isEmpty()) {
      turns = new FairQueue<>();
    }
    return oldest;
  }

  /// Removes and returns the commands of the next batch. The last command may take the batch beyond
  /// `maxBytes`.
  ///
  /// @param late gets the commands that have waited too long in the backlog
  List<Waiting<R>> takeBatch(int maxCommands, long maxBytes, List<Waiting<R>> late) {
    var taken = new ArrayList<Waiting<R>>();

    if (backlog.isEmpty()
        && fresh.size() <= FEW_BATCHES * maxCommands
        && bytes <= FEW_BATCHES * maxBytes) {
      for (long size = 0; !fresh.isEmpty() && taken.size() < maxCommands && size < maxBytes; ) {
        taken.add(removeOldest());
        size += taken.getLast().command.length();
      }
      return taken;
    }
    while (!fresh.isEmpty()) {
      var next = fresh.removeFirst();
      backlog.add(next);
      turns.add(next.charge, Prices.of(next.command.length()), next);
    }
    for (long size = 0; !backlog.isEmpty() && taken.size() < maxCommands && size < maxBytes; ) {
      var turn = turns.take();
      var next = turn.work();

      if (backlog.remove(next)) {
        bytes -= next.command.length();

        if (turn.isLate()) {
          late.add(next);
        } else {
          size += next.command.length();
          taken.add(next);
        }
      }
    }
    return taken;
  }
}
