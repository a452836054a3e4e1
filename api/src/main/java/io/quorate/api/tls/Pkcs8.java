package io.quorate.api.tls;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Private keys in PKCS#8 (RFC 5208), the only form that Java 17 reads.
final class Pkcs8 {
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION = {0x02, 0x01, 0x00};

  /// Marks a length that is followed by its own bytes.
  private static final int LONG_FORM = 0x80;

  private Pkcs8() {}

  /// Wraps a key in PKCS#1 or SEC1.
  ///
  /// @param partner a public key of the same algorithm and curve
  static byte[] wrap(byte[] key, PublicKey partner) {
    return element(SEQUENCE, VERSION, algorithmOf(partner), element(OCTET_STRING, key));
  }

  /// Empty if the key is damaged, or if TLS has no use for its algorithm.
  static Optional<PrivateKey> decode(byte[] encoded) {
    for (var algorithm : ALGORITHMS) {
      try {
        var spec = new PKCS8EncodedKeySpec(encoded);
        return Optional.of(KeyFactory.getInstance(algorithm).generatePrivate(spec));
      } catch (GeneralSecurityException | RuntimeException e) {
        // The next algorithm may fit.
      }
    }
    return Optional.empty();
  }

  /// The first element of the key's encoding, which the JDK has checked.
  private static byte[] algorithmOf(PublicKey key) {
    var encoded = key.getEncoded();
    int start = 2 + lengthBytes(encoded[1]);
    int more = lengthBytes(encoded[start + 1]);
    int length = more == 0 ? encoded[start + 1] : 0;
    for (int i = 0; i < more; i++) {
      length = (length << 8) | Byte.toUnsignedInt(encoded[start + 2 + i]);
    }
    return Arrays.copyOfRange(encoded, start, start + 2 + more + length);
  }

  private static int lengthBytes(byte first) {
    return (first & LONG_FORM) == 0 ? 0 : first & (LONG_FORM - 1);
  }

  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < LONG_FORM) {
      out.write(length);
    } else {
      int count = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
      out.write(LONG_FORM | count);
      for (int i = count - 1; i >= 0; i--) {
        out.write(length >>> (8 * i));
      }
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
