package io.quorate.cli.admin.move;

import io.quorate.base.Codec;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.PartWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// All changes after one position, up to another.
record History(Position from, List<KeyChange> changes, Position to) {
  static final Codec<History> CODEC =
      Codec.of(
          (history, out) -> {
            Position.CODEC.write(history.from, out);
            out.list(history.changes, KeyChange::write);
            Position.CODEC.write(history.to, out);
          },
          in ->
              new History(
                  Position.CODEC.read(in), in.list(1, KeyChange::read), Position.CODEC.read(in)));

  /// Cuts changes into pieces that fit into one request.
  static final class Cutter {
    private static final PartWriter.Size SIZE = PartWriter.Size.DEFAULT;

    private final Consumer<History> pieces;
    private final List<KeyChange> changes = new ArrayList<>();
    private Position from;
    private Position to;
    private long bytes;

    Cutter(Position from, Consumer<History> pieces) {
      this.from = from;
      this.to = from;
      this.pieces = pieces;
    }

    /// The position of the last change, or the end of its revision.
    Position position() {
      return to;
    }

    /// Ignores a change that it has had.
    void add(KeyChange change) {
      var position = Position.of(change.version());
      if (!position.isAfter(to)) {
        return;
      }
      long size = (long) change.key().length() + change.value().length();
      if (changes.size() == SIZE.items() || bytes + size > SIZE.bytes()) {
        flush();
      }
      changes.add(change);
      bytes += size;
      to = position;
    }

    /// No change up to this position is missing.
    void reach(Position position) {
      to = position.isAfter(to) ? position : to;
    }

    void flush() {
      if (to.isAfter(from)) {
        pieces.accept(new History(from, List.copyOf(changes), to));
      }
      from = to;
      changes.clear();
      bytes = 0;
    }
  }
}
