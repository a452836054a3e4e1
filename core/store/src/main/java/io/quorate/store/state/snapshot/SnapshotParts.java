package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// Finds the parts of a snapshot file ([SnapshotFormat]) in chunks of any size. It holds one part
/// at a time, and does not verify the trailer.
final class SnapshotParts {
  interface Receiver {
    void accept(Bytes part) throws MalformedException;
  }

  private enum Field {
    BEGINNING,
    LENGTH,
    PART,
    END
  }

  private final Receiver receiver;
  private Field field = Field.BEGINNING;
  private int size = 2 * Integer.BYTES;
  private WireWriter collected = new WireWriter();

  SnapshotParts(Receiver receiver) {
    this.receiver = receiver;
  }

  /// Takes the next chunk of the file, and passes each part that it completes to the receiver.
  void add(Bytes chunk) throws MalformedException {
    var rest = chunk;
    while (field != Field.END && !rest.isEmpty()) {
      int taken = Math.min(rest.length(), size - collected.length());
      collected.raw(rest.slice(0, taken));
      rest = rest.from(taken);
      if (collected.length() == size) {
        complete(Bytes.of(collected.array(), 0, size));
      }
    }
  }

  private void complete(Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes);
    if (field == Field.LENGTH) {
      int length = in.u32();
      if (length < 0 || length > SnapshotFormat.MAX_PART) {
        throw new MalformedException("a part has an invalid length: " + length);
      }
      expect(length == 0 ? Field.END : Field.PART, length);
      return;
    }
    if (field == Field.BEGINNING) {
      SnapshotReader.checkBeginning(in.u32(), in.u32());
    } else {
      receiver.accept(bytes);
    }
    expect(Field.LENGTH, Integer.BYTES);
  }

  private void expect(Field next, int bytes) {
    field = next;
    size = bytes;
    collected = new WireWriter(bytes);
  }
}
