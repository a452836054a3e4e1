package io.quorate.move.calls;

import io.quorate.base.Codec;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.PartWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// All changes of keys after one position in etcd's history, up to another position.
public record History(Position from, List<KeyChange> changes, Position to) {
  public static final Codec<History> CODEC =
      Codec.of(
          (history, out) -> {
            Position.CODEC.write(history.from, out);
            out.list(history.changes, KeyChange::write);
            Position.CODEC.write(history.to, out);
          },
          in ->
              new History(
                  Position.CODEC.read(in), in.list(1, KeyChange::read), Position.CODEC.read(in)));

  /// Splits a sequence of key changes into [History] batches that each fit into one request.
  public static final class Cutter {
    private static final PartWriter.Size SIZE = PartWriter.Size.DEFAULT;

    private final Consumer<History> pieces;
    private final List<KeyChange> changes = new ArrayList<>();
    private Position from;
    private Position to;
    private long bytes;
    private int maxBytes = SIZE.bytes();

    public Cutter(Position from, Consumer<History> pieces) {
      this.from = from;
      this.to = from;
      this.pieces = pieces;
    }

    /// Sets the maximum size in bytes of the following batches of changes. A node may refuse a
    /// batch that is larger than the default size.
    public void setMaxBytes(int limit) {
      maxBytes = limit;
    }

    /// How far the history is complete: the position of the last added change, or the end of its
    /// revision.
    public Position position() {
      return to;
    }

    /// Adds a key change to the current batch. It is ignored if the history is already complete up
    /// to the change's position.
    public void add(KeyChange change) {
      var position = Position.of(change.version());
      if (!position.isAfter(to)) {
        return;
      }
      long size = (long) change.key().length() + change.value().length();
      if (changes.size() == SIZE.items() || bytes + size > maxBytes) {
        flush();
      }
      changes.add(change);
      bytes += size;
      to = position;
    }

    /// Records that all key changes up to the given position in etcd's history have been added.
    public void reach(Position position) {
      to = position.isAfter(to) ? position : to;
    }

    public void flush() {
      if (to.isAfter(from)) {
        pieces.accept(new History(from, List.copyOf(changes), to));
      }
      from = to;
      changes.clear();
      bytes = 0;
    }
  }
}
