package io.quorate.api.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A private key and its certificate.
///
/// @param chain the certificate, followed by its issuers as far as they are known
public record KeyAndChain(PrivateKey key, List<X509Certificate> chain) {
  private static final byte[] SAMPLE = {1, 2, 3};
  private static final int P384_BITS = 384;

  /// Reads a private key and its certificates from two files, which may be the same file. The
  /// certificates may be in any order.
  ///
  /// @throws TlsFileException if a file is not usable, or the key belongs to another certificate
  public static KeyAndChain of(TlsFile certificates, TlsFile key) {
    var all = certificates.certificates();
    for (var certificate : all) {
      var partner = certificate.getPublicKey();
      var found = key.privateKey(partner).filter(candidate -> isPair(candidate, partner));
      if (found.isPresent()) {
        return new KeyAndChain(found.get(), chainOf(certificate, all));
      }
    }
    throw new TlsFileException(
        "the key in %s does not belong to the certificate in %s (%s): use the files that were made together"
            .formatted(key, certificates, all.get(0).getSubjectX500Principal()));
  }

  /// The certificate of the key.
  public X509Certificate certificate() {
    return chain.get(0);
  }

  /// Whether BoringSSL cannot use the key of a certificate, so that the JDK's engine is needed.
  public static boolean needsJdk(X509Certificate certificate) {
    var key = certificate.getPublicKey();
    return key instanceof ECPublicKey curve
        ? curve.getParams().getCurve().getField().getFieldSize() > P384_BITS
        : !key.getAlgorithm().equals("RSA");
  }

  private static boolean isPair(PrivateKey key, PublicKey partner) {
    var algorithm =
        key instanceof RSAKey
            ? "SHA256withRSA"
            : partner instanceof ECPublicKey ? "SHA256withECDSA" : "EdDSA";
    try {
      var signer = Signature.getInstance(algorithm);
      signer.initSign(key);
      signer.update(SAMPLE);
      var verifier = Signature.getInstance(algorithm);
      verifier.initVerify(partner);
      verifier.update(SAMPLE);
      return verifier.verify(signer.sign());
    } catch (GeneralSecurityException | RuntimeException e) {
      return false;
    }
  }

  /// Builds the chain of a certificate from those in a file. A valid issuer is preferred, because
  /// the file may still have the expired certificate of an issuer beside the renewed one.
  private static List<X509Certificate> chainOf(X509Certificate leaf, List<X509Certificate> all) {
    var chain = new ArrayList<>(List.of(leaf));
    for (int i = 0; i < chain.size(); i++) {
      var issuer = chain.get(i).getIssuerX500Principal();
      all.stream()
          .filter(each -> each.getSubjectX500Principal().equals(issuer) && !chain.contains(each))
          .min(Comparator.comparing(each -> Certificates.outdated(each).isPresent()))
          .ifPresent(chain::add);
    }
    return List.copyOf(chain);
  }

  /// Names the certificate, and hides the key.
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().toString();
  }
}
