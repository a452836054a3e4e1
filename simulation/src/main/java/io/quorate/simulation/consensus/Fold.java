package io.quorate.simulation.consensus;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import java.util.List;

/// The state that follows from a sequence of a member's records, computed independently of the
/// protocol's own code.
///
/// @param <F> the subclass
public abstract class Fold<F extends Fold<F>> {
  /// The term of an entry and the hash of its payload.
  public record Held(long term, long hash) {
    public static Held of(Entry entry) {
      return new Held(entry.term(), Fold.hash(entry.payload()));
    }
  }

  /// The log position up to which the replica holds all entries as decided, regardless of its
  /// journal records.
  private Point decidedPoint = Point.ORIGIN;

  /// Returns the FNV-1a hash of the payload's bytes.
  public static long hash(Payload payload) {
    var bytes = Payload.CODEC.encode(payload);
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < bytes.length(); i++) {
      hash = (hash ^ (bytes.at(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }

  public Point decidedPoint() {
    return decidedPoint;
  }

  protected void hold(Point point) {
    if (point.index() > decidedPoint.index()) {
      decidedPoint = point;
    }
  }

  /// Initializes the state at the beginning of an era, before any record is applied.
  public void begin(Era era) {}

  /// Updates the state with a record that the protocol machine journals.
  public abstract void apply(JournalRecord record);

  /// Updates the state with decided entries that the replica has fetched from a peer. They override
  /// the records.
  public abstract void learn(List<Entry> entries);

  /// Updates the state when the protocol machine learns that all entries up to a point are decided.
  public abstract void catchUp(Point point);

  /// Whether this state holds a decided entry.
  public abstract boolean holds(long index, Held entry);

  public abstract F copy();
}
