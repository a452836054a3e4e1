package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Frames the pieces of one image, for its writer or its reader.
///
/// Each piece starts with a CRC-32C (4 bytes) over the checksum of the previous piece and the rest
/// of this one, so that pieces fit together in one order only. Then come a byte that marks the last
/// piece, and the content.
final class PieceChain {
  /// Reads the content of a piece.
  interface Content {
    /// Reads the content of one piece, and returns whether the image ends with it.
    boolean read(WireReader in) throws MalformedException;
  }

  /// The offset in a piece at which its content begins.
  static final int HEAD = Integer.BYTES + 1;

  private int checksum;
  private boolean hasEnded;

  boolean hasEnded() {
    return hasEnded;
  }

  /// Begins to write a piece that will hold about `bytes` bytes of content.
  WireWriter begin(int bytes) {
    var out = new WireWriter(bytes + bytes / 8);
    out.u32(checksum);
    out.bool(false);
    return out;
  }

  /// Completes a piece by filling in its checksum and the flag for the last piece.
  Bytes end(WireWriter out, boolean isLast) {
    hasEnded = isLast;
    out.array()[Integer.BYTES] = (byte) (isLast ? 1 : 0);
    var piece = Bytes.of(out.array(), 0, out.length());
    checksum = checksumOf(piece);
    out.u32At(0, checksum);
    return piece;
  }

  private int checksumOf(Bytes piece) {
    var crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(checksum).array());
    crc.update(piece.array(), piece.offset() + Integer.BYTES, piece.length() - Integer.BYTES);
    return (int) crc.getValue();
  }

  /// Checks a piece, and passes its content on.
  ///
  /// @throws MalformedException if `piece` is not the next piece
  void read(Bytes piece, Content content) throws MalformedException {
    if (hasEnded) {
      throw new MalformedException("the snapshot continues after its last piece");
    }
    var in = new WireReader(piece);
    int claimed = in.u32();
    if (checksumOf(piece) != claimed) {
      throw new MalformedException("a piece of the snapshot is damaged or out of order");
    }
    checksum = claimed;
    boolean isLast = in.bool();
    if (content.read(in) != isLast) {
      throw new MalformedException("the snapshot does not end with its last piece");
    }
    hasEnded = isLast;
  }
}
