package io.quorate.client;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/// Verifies a stream whose last 32 bytes are the SHA-256 of the bytes before them.
final class TrailingDigest {
  private static final int LENGTH = 32;

  private final MessageDigest digest;
  private byte[] last = new byte[0];
  private long length;

  TrailingDigest() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  void add(byte[] bytes) {
    length += bytes.length;
    var all = Arrays.copyOf(last, last.length + bytes.length);
    System.arraycopy(bytes, 0, all, last.length, bytes.length);
    int before = Math.max(0, all.length - LENGTH);
    digest.update(all, 0, before);
    last = Arrays.copyOfRange(all, before, all.length);
  }

  long length() {
    return length;
  }

  /// Whether the checksum is right. Call it once, after the last bytes.
  boolean matches() {
    return last.length == LENGTH && MessageDigest.isEqual(digest.digest(), last);
  }

  /// The checksum at the end of the stream.
  String hex() {
    var text = new StringBuilder();
    for (var each : last) {
      text.append(Character.forDigit(each >> 4 & 15, 16)).append(Character.forDigit(each & 15, 16));
    }
    return text.toString();
  }
}
