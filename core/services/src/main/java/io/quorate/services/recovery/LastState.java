package io.quorate.services.recovery;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.replica.apply.TailReplay;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.state.apply.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The newest state that can be obtained from the running replica of a group that has lost its
/// quorum.
///
/// The replica's log may end with acknowledged writes that the replica does not know to be decided,
/// above all after a restart. These writes are applied to a temporary copy of its store, so the
/// replica itself can still take part if the quorum returns.
final class LastState {
  private final ServedGroup survivor;
  private final List<Entry> tail = new ArrayList<>();
  private @Nullable KvStore copy;
  private boolean isClosed;

  LastState(ServedGroup survivor) {
    this.survivor = survivor;
  }

  /// Reads the unapplied end of the replica's log, and builds the newest state from it.
  ///
  /// @param directory the directory for the copy, with a name that no store of this group has had
  /// @param gone runs if the group has stopped on this node
  /// @param then takes the state, which lasts until [#close]. It is not called once that method has
  ///   been called
  void open(String directory, Runnable gone, Consumer<KvStore> then) {
    var replica = survivor.group().replica();
    var era = replica.eraOfNextEntry();
    readTail(replica.applied() + 1, gone, () -> replay(directory, era, then));
  }

  private void readTail(long from, Runnable gone, Runnable then) {
    if (survivor.group().isStopped()) {
      gone.run();
      return;
    }
    survivor
        .group()
        .replica()
        .readLog(
            from,
            entries -> {
              tail.addAll(entries);
              if (!entries.isEmpty()) {
                readTail(from + entries.size(), gone, then);
              } else if (survivor.group().isStopped()) {
                gone.run();
              } else if (!isClosed) {
                then.run();
              }
            });
  }

  private void replay(String directory, Era era, Consumer<KvStore> then) {
    var entries = TailReplay.upTo(tail, LastState::decidesForOthers);
    if (!TailReplay.hasCommands(entries)) {
      then.accept(survivor.store());
      return;
    }
    survivor
        .store()
        .copy(
            directory,
            () -> isClosed,
            made -> new TailReplay(made).run(entries, era, () -> onReplayed(made, then)));
  }

  private void onReplayed(KvStore made, Consumer<KvStore> then) {
    if (isClosed) {
      made.delete();
    } else {
      copy = made;
      then.accept(made);
    }
  }

  /// Whether a command decides a transaction for other groups. Such a command is not replayed,
  /// because other groups must not follow a decision that this group may still replace with
  /// another.
  private static boolean decidesForOthers(Bytes encoded) {
    try {
      var command = CommandTable.decode(encoded);
      return switch (command.decodedRequest()) {
        case Decide decide -> !decide.participants().isEmpty();
        case VoteCommands.End end -> end.decides();
        case null, default -> false;
      };
    } catch (MalformedException e) {
      return false; // a malformed command has no effect
    }
  }

  /// Deletes the temporary copy of the store. After a crash, the next start of the replica deletes
  /// the copy.
  void close() {
    isClosed = true;
    if (copy != null) {
      copy.delete();
    }
  }
}
