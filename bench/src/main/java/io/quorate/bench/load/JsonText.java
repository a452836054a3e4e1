package io.quorate.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import java.util.SplittableRandom;

/// Makes values that compress like the objects of an application. Their fields have names from a
/// small vocabulary, and contain words, numbers or random ids. Not thread-safe.
public final class JsonText {
  private static final byte[][] WORDS =
      Arrays.stream(
              """
              address annotations available checksum cluster command conditions container created
              deadline enabled endpoint environment generation healthy image interval labels limits
              memory message metadata mount namespace network observed owner pending phase policy
              priority protocol ready reason region replicas requests resources restart revision
              running scheduler secret selector service status storage strategy template timeout
              """
                  .strip()
                  .split("\\s+", -1))
          .map(word -> word.getBytes(US_ASCII))
          .toArray(byte[][]::new);

  private static final byte[] DIGITS = "0123456789abcdef".getBytes(US_ASCII);

  /// The maximum length of one JSON field in bytes, including its comma.
  private static final int FIELD_BYTES = 48;

  private final SplittableRandom random = new SplittableRandom(42);
  private final int size;
  private byte[] text = new byte[0];
  private int length;

  /// Creates a source of values of one size.
  ///
  /// @param size the bytes of each value, at least 2
  public JsonText(int size) {
    this.size = size;
  }

  /// Returns a new JSON object of exactly the configured size. It is padded with spaces where no
  /// further field fits.
  public ByteString next() {
    text = new byte[size];
    length = 0;
    add('{');
    while (length + FIELD_BYTES < size) {
      if (length > 1) {
        add(',');
      }
      addField();
    }
    Arrays.fill(text, length, size - 1, (byte) ' ');
    text[size - 1] = '}';
    return UnsafeByteOperations.unsafeWrap(text);
  }

  private void addField() {
    add('"');
    addWord();
    add('"');
    add(':');
    add('"');
    switch (random.nextInt(4)) {
      case 0 -> addDigits(16, 16);
      case 1 -> addDigits(5, 10);
      default -> {
        addWord();
        add('-');
        addWord();
      }
    }
    add('"');
  }

  private void addWord() {
    var word = WORDS[random.nextInt(WORDS.length)];
    System.arraycopy(word, 0, text, length, word.length);
    length += word.length;
  }

  private void addDigits(int count, int base) {
    for (int i = 0; i < count; i++) {
      text[length++] = DIGITS[random.nextInt(base)];
    }
  }

  private void add(char character) {
    text[length++] = (byte) character;
  }
}
