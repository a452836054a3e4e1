package io.quorate.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a frame is read back only if it is complete and at the position for which it was
/// written.
class FrameTest {
  private static final Bytes DISK = new DiskId(0x0102030405060708L, -1).bytes();
  private static final long NUMBER = 7;
  private static final long SEGMENT = 3;
  private static final long OFFSET = 8192;
  private static final int PREVIOUS = 0xcafe;
  private static final Bytes BODY = Bytes.utf8("some items");

  private static WireWriter sealed(Bytes body) {
    var buffer = new WireWriter();
    buffer.zeros(Frame.HEAD);
    buffer.raw(body);
    Frame.seal(buffer, DISK, NUMBER, SEGMENT, OFFSET, PREVIOUS);
    return buffer;
  }

  private static HeapDisk.HeapFile fileWith(WireWriter frame, long offset) {
    var file = new HeapDisk.HeapFile();
    file.write(offset, frame.array(), 0, frame.length());
    return file;
  }

  private static HeapDisk.HeapFile file() {
    return fileWith(sealed(BODY), OFFSET);
  }

  @Test
  void sealedFrameIsReadBack() {
    var buffer = new WireWriter();
    buffer.zeros(Frame.HEAD);
    buffer.raw(BODY);
    int checksum = Frame.seal(buffer, DISK, NUMBER, SEGMENT, OFFSET, PREVIOUS);
    assertThat(Frame.read(fileWith(buffer, OFFSET), DISK, SEGMENT, OFFSET))
        .isEqualTo(new Frame(NUMBER, OFFSET, PREVIOUS, NUMBER, checksum, BODY));
  }

  /// A lagging replica reads its small entries back from hundreds of frames, which the entries of
  /// other groups may fill.
  @Test
  void smallItemDoesNotKeepItsFrameInMemory() throws MalformedException {
    var body = new WireWriter();
    for (int length : new int[] {100, 1 << 20}) {
      body.varint(1);
      body.u8(1);
      body.u32(length);
      body.zeros(length);
    }
    var frame = new Frame(NUMBER, OFFSET, PREVIOUS, NUMBER, 0, body.toBytes());
    var items = new ArrayList<Bytes>();
    Scan.Items.forEach(frame, (_, _, _, content) -> items.add(content));

    assertThat(items.get(0).array().length).isEqualTo(100);
    assertThat(items.get(1).array())
        .as("the large one is not copied")
        .isSameAs(frame.body().array());
  }

  @Test
  void frameMayBeEmpty() {
    var frame = Frame.read(fileWith(sealed(Bytes.EMPTY), OFFSET), DISK, SEGMENT, OFFSET);
    assertThat(frame).isNotNull().extracting(Frame::body).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void encodingIsStable() {
    var frame = sealed(BODY);
    assertThat(HexFormat.of().formatHex(frame.array(), 0, 48))
        .isEqualTo(
            "5146524d" // QFRM
                + "0000000a" // length of the body
                + "0000000000000007" // number
                + "0000000000000003" // segment
                + "0000000000002000" // offset
                + "0000cafe" // checksum of the previous frame
                + "0000000000000007" // proven
                + "00000000");
    assertThat(HexFormat.of().formatHex(frame.array(), 48, Frame.HEAD)).isEqualTo("d9b2b67c");
  }

  @ParameterizedTest
  @CsvSource({"0, 4096", "4044, 4096", "4045, 8192", "1073741824, 1073745920"})
  void frameOccupiesWholeSectors(long body, long space) {
    assertThat(Frame.space(body)).isEqualTo(space);
  }

  @Test
  void everyFlippedBitIsDetected() {
    var file = file();
    for (int at = (int) OFFSET; at < file.content.length; at++) {
      for (int bit = 0; bit < 8; bit++) {
        file.content[at] ^= (byte) (1 << bit);
        assertThat(Frame.read(file, DISK, SEGMENT, OFFSET)).as("bit %d of %d", bit, at).isNull();
        file.content[at] ^= (byte) (1 << bit);
      }
    }
    assertThat(Frame.read(file, DISK, SEGMENT, OFFSET)).isNotNull();
  }

  @Test
  void truncatedFrameIsInvalid() {
    var whole = file().content;
    for (int length = 0; length < whole.length; length++) {
      var file = new HeapDisk.HeapFile();
      file.content = Arrays.copyOf(whole, length);
      assertThat(Frame.read(file, DISK, SEGMENT, OFFSET)).as("cut to %d", length).isNull();
    }
  }

  @Test
  void frameIsValidOnlyAtItsPosition() {
    var file = file();
    assertThat(Frame.read(file, DISK, SEGMENT + 1, OFFSET)).isNull();
    assertThat(Frame.read(file, new DiskId(1, 2).bytes(), SEGMENT, OFFSET)).isNull();
    for (long offset : new long[] {0, OFFSET - 1, OFFSET + 1, OFFSET + 4096, Long.MAX_VALUE / 2}) {
      assertThat(Frame.read(file, DISK, SEGMENT, offset)).as("at %d", offset).isNull();
    }
    var moved = fileWith(sealed(BODY), OFFSET + Frame.SECTOR);
    assertThat(Frame.read(moved, DISK, SEGMENT, OFFSET + Frame.SECTOR)).isNull();
  }

  @Test
  void randomBytesAreNoFrame() {
    var random = new Random(1);
    var file = file();
    for (int i = 0; i < 20_000; i++) {
      var head = new byte[8 + random.nextInt(60)];
      random.nextBytes(head);
      // After the magic number, so that the length and later fields are checked.
      file.write(OFFSET + 4, head, 0, head.length);
      assertThat(Frame.read(file, DISK, SEGMENT, OFFSET)).isNull();
    }
  }
}
