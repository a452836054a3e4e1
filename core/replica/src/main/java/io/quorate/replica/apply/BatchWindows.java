package io.quorate.replica.apply;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.StateMachine;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Records which batches have taken effect. For each origin (the replica that proposed a batch), it
/// keeps the incarnation, and which of the last [#SIZE] batch numbers took effect.
///
/// This record is stored in the state machine's own atomic writes and in images. So a batch takes
/// effect once, however often it is proposed, also after crashes and changes of leader. This guards
/// against the cluster's own retries. Retries of a client are guarded by the session in its
/// commands.
final class BatchWindows {
  /// The number of recent batch numbers that are remembered for each proposing replica. A batch
  /// takes effect only if its number is less than this far behind that replica's newest one.
  static final int SIZE = 4096;

  private static final class Window {
    long incarnation;

    /// The batch number up to which all batches of the origin have taken effect, or no longer can.
    long floor;

    final TreeSet<Long> above = new TreeSet<>();
  }

  private final Map<ReplicaId, Window> windows = new TreeMap<>();

  /// Reads the record of which batches have taken effect from the metadata of a stored state.
  static BatchWindows of(StateMachine.Durable state) {
    return state.metadata().isEmpty() ? new BatchWindows() : ReplicaMetadata.of(state).windows();
  }

  /// The batch that takes effect with an entry; null if there is none.
  ///
  /// @param era the era of the entry. A batch whose origin is not a member of that era has no
  ///   effect, because it may have taken effect before the record of that origin's batches was
  ///   dropped
  Payload.@Nullable Batch effectOf(Entry entry, Era era) {
    return entry.payload() instanceof Payload.Batch batch
            && admits(batch.id())
            && era.isMember(batch.id().origin())
        ? batch
        : null;
  }

  /// Records an entry after its last command is applied. It must not be recorded earlier: a state
  /// may be stored with a partly applied entry, and its metadata must then still admit the entry's
  /// batch, so that the rest is applied after a restart.
  ///
  /// @param batch the result of [#effectOf]
  void onApplied(Entry entry, Payload.@Nullable Batch batch) {
    if (batch != null) {
      add(batch.id());
    } else if (entry.payload() instanceof Payload.StopSign(var next)) {
      keepMembersOf(next);
    }
  }

  /// Whether a batch may take effect: it has not taken effect yet, belongs to the latest
  /// incarnation of its origin, and is not too old.
  boolean admits(BatchId id) {
    var window = windows.get(id.origin());
    return window == null
        || id.incarnation() > window.incarnation
        || (id.incarnation() == window.incarnation
            && id.number() > window.floor
            && !window.above.contains(id.number()));
  }

  /// Records that an admitted batch took effect.
  void add(BatchId id) {
    var window = windows.computeIfAbsent(id.origin(), origin -> new Window());
    if (id.incarnation() > window.incarnation) {
      window.incarnation = id.incarnation();
      window.floor = 0;
      window.above.clear();
    }
    window.above.add(id.number());
    long lowest = window.above.last() - SIZE;
    while (!window.above.isEmpty()
        && (window.above.first() == window.floor + 1 || window.above.first() <= lowest)) {
      window.floor = window.above.pollFirst();
    }
    window.floor = Math.max(window.floor, lowest);
  }

  /// Forgets the batches of all proposing replicas that are not members of `era`.
  void keepMembersOf(Era era) {
    windows.keySet().removeIf(origin -> !era.isMember(origin));
  }

  static final Codec<BatchWindows> CODEC =
      Codec.of(
          (value, out) -> {
            out.varint(value.windows.size());
            value.windows.forEach((origin, window) -> {
              ReplicaId.CODEC.write(origin, out);
              out.varint(window.incarnation);
              out.varint(window.floor);
              out.varint(window.above.size());
              window.above.forEach(number -> out.varint(number - window.floor));
            });
          },
          in -> {
            var value = new BatchWindows();
            int origins = in.size(12);
            for (int i = 0; i < origins; i++) {
              var origin = ReplicaId.CODEC.read(in);
              var window = new Window();
              window.incarnation = in.count();
              window.floor = in.count();
              int above = in.size(1);
              for (int j = 0; j < above; j++) {
                long number = window.floor + in.count();
                if (number < window.floor) {
                  throw new MalformedException("a batch number above 2^63");
                }
                window.above.add(number);
              }
              value.windows.put(origin, window);
            }
            return value;
          });
}
