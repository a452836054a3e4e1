package io.quorate.store.etcd.hash;

/// Computes the CRC-32C of two adjacent byte strings from their own checksums.
///
/// A checksum is a polynomial over the bits, with the lowest power in the highest bit. Appending a
/// byte multiplies the checksum of the earlier bytes by x⁸, modulo the polynomial of the CRC.
final class JoinedChecksum {
  private static final int CASTAGNOLI = 0x82f63b78;
  private static final int ONE = 1 << 31;

  private JoinedChecksum() {}

  static int of(int first, int second, long bytesOfSecond) {
    int shifted = first;
    int factor = ONE >>> Byte.SIZE;
    for (long rest = bytesOfSecond; rest != 0; rest >>>= 1) {
      if ((rest & 1) != 0) {
        shifted = product(shifted, factor);
      }
      factor = product(factor, factor);
    }
    return shifted ^ second;
  }

  private static int product(int one, int other) {
    int sum = 0;
    int term = other;
    for (int bit = ONE; bit != 0; bit >>>= 1) {
      sum ^= (one & bit) != 0 ? term : 0;
      term = (term >>> 1) ^ ((term & 1) != 0 ? CASTAGNOLI : 0);
    }
    return sum;
  }
}
