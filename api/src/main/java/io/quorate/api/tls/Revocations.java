package io.quorate.api.tls;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CRLReason;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import javax.security.auth.x500.X500Principal;

/// The entries of all revocation lists that were ever added, so that an older list, or the list of
/// another CA, undoes no revocation. Thread-safe.
///
/// Each entry is a line with three words: the serial number, a hash of the issuer's name, and a
/// hash of the key that has signed the list. The key tells apart two CAs of one name, which may use
/// the same serial numbers. It is `-` if no trusted CA has signed the list.
public final class Revocations {
  private static final String UNKNOWN_KEY = "-";

  private final NavigableSet<String> lines = new ConcurrentSkipListSet<>();

  /// The file of revocation lists that belongs to a file of CAs, such as `ca.crl` for `ca.crt`.
  public static Path fileBeside(Path authorities) {
    return Path.of(authorities.toString().replaceFirst("(\\.[^./]*)?$", ".crl"));
  }

  /// The entries. A caller may add those that it has stored or received.
  public Set<String> lines() {
    return lines;
  }

  /// Adds the entries of revocation lists, except holds, which a CA may lift.
  public void add(List<X509CRL> lists, Authorities authorities) {
    for (var list : lists) {
      var entries = list.getRevokedCertificates();
      if (entries == null) {
        continue;
      }
      var key = keyOf(list.getIssuerX500Principal(), list::verify, authorities);
      for (var entry : entries) {
        var reason = entry.getRevocationReason();
        var other = entry.getCertificateIssuer();
        if (reason != CRLReason.CERTIFICATE_HOLD && reason != CRLReason.REMOVE_FROM_CRL) {
          lines.add(
              other == null
                  ? start(entry.getSerialNumber(), list.getIssuerX500Principal()) + key
                  : start(entry.getSerialNumber(), other) + UNKNOWN_KEY);
        }
      }
    }
  }

  boolean contains(X509Certificate certificate, Authorities authorities) {
    var issuer = certificate.getIssuerX500Principal();
    var start = start(certificate.getSerialNumber(), issuer);
    var found = lines.subSet(start, start + Character.MAX_VALUE);
    if (found.isEmpty()) {
      return false;
    }
    var key = keyOf(issuer, certificate::verify, authorities);
    return key.equals(UNKNOWN_KEY)
        || lines.contains(start + key)
        || lines.contains(start + UNKNOWN_KEY);
  }

  private static String start(BigInteger serial, X500Principal issuer) {
    var name = issuer.getName(X500Principal.CANONICAL).getBytes(StandardCharsets.UTF_8);
    return serial.toString(16) + " " + hash(name) + " ";
  }

  private interface Signed {
    void verify(PublicKey key) throws GeneralSecurityException;
  }

  private static String keyOf(X500Principal issuer, Signed signed, Authorities authorities) {
    for (var ca : authorities.trusted()) {
      try {
        if (ca.getSubjectX500Principal().equals(issuer)) {
          signed.verify(ca.getPublicKey());
          return hash(ca.getPublicKey().getEncoded());
        }
      } catch (GeneralSecurityException e) {
        // Another CA of the same name may be the signer.
      }
    }
    return UNKNOWN_KEY;
  }

  private static String hash(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, 8);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks SHA-256", e);
    }
  }
}
