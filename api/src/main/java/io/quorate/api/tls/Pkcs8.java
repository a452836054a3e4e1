package io.quorate.api.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Optional;

/// Private keys in PKCS#8 (RFC 5208), the only form that Java 17 reads.
final class Pkcs8 {
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private static final byte[] VERSION = {0x02, 0x01, 0x00};

  private Pkcs8() {}

  /// Converts a private key from PKCS#1 or SEC1 to PKCS#8 by wrapping it.
  ///
  /// @param partner a public key of the same algorithm and curve
  static byte[] wrap(byte[] key, PublicKey partner) {
    var algorithm = Der.encode(Der.SEQUENCE, Der.read(partner.getEncoded()).first().content());
    return Der.encode(Der.SEQUENCE, VERSION, algorithm, Der.encode(Der.OCTET_STRING, key));
  }

  /// Decodes a private key in PKCS#8. Returns nothing if the key is damaged, or if TLS has no use
  /// for its algorithm.
  static Optional<PrivateKey> decode(byte[] encoded) {
    for (var algorithm : ALGORITHMS) {
      try {
        var spec = new PKCS8EncodedKeySpec(encoded);
        return Optional.of(KeyFactory.getInstance(algorithm).generatePrivate(spec));
      } catch (GeneralSecurityException | RuntimeException e) {
        // The key could not be decoded with this algorithm, but the next algorithm may fit.
      }
    }
    return Optional.empty();
  }
}
