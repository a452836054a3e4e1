package io.quorate.system.tls;

import io.quorate.api.tls.KeyAndChain;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// A certificate that is not yet signed. It may be one that `quorate certs` would never make.
final class Draft {
  private static final AtomicLong SERIALS = new AtomicLong();

  private final X500Name subject;
  private final Map<ASN1ObjectIdentifier, ASN1Encodable> extensions = new LinkedHashMap<>();
  private KeyPair keys = keys("EC", 256);
  private String algorithm = "SHA256withECDSA";
  private Instant start = Instant.now().minus(Duration.ofDays(9));
  private Instant end = Pki.inDays(90);

  /// Begins a certificate without extensions. Unless some are added, it has X.509 version 1.
  Draft(String name) {
    subject = new X500Name("CN=" + name);
  }

  static Draft ca(String name) {
    return new Draft(name).with(Extension.basicConstraints, new BasicConstraints(true));
  }

  /// A certificate for 127.0.0.1, and for these names.
  static Draft leaf(String name, GeneralName... more) {
    var names = new ArrayList<>(List.of(more));
    names.add(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
    return new Draft(name).named(names.toArray(GeneralName[]::new));
  }

  static KeyPair keys(String type, int bits) {
    try {
      var generator = KeyPairGenerator.getInstance(type);
      generator.initialize(bits);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Adds an extension. All extensions are marked as critical.
  Draft with(ASN1ObjectIdentifier id, ASN1Encodable value) {
    extensions.put(id, value);
    return this;
  }

  Draft named(GeneralName... names) {
    return with(Extension.subjectAlternativeName, new GeneralNames(names));
  }

  Draft onlyFor(KeyPurposeId purpose) {
    return with(Extension.extendedKeyUsage, new ExtendedKeyUsage(purpose));
  }

  Draft key(KeyPair own) {
    keys = own;
    return this;
  }

  Draft keyOf(KeyAndChain other) {
    return key(new KeyPair(other.certificate().getPublicKey(), other.key()));
  }

  Draft signedWith(String name) {
    algorithm = name;
    return this;
  }

  Draft from(Instant time) {
    start = time;
    return this;
  }

  Draft until(Instant time) {
    end = time;
    return this;
  }

  Draft expired() {
    return until(Pki.inDays(-1));
  }

  KeyAndChain selfSigned() {
    return by(null);
  }

  /// The chain of the result has only the new certificate.
  KeyAndChain by(@Nullable KeyAndChain ca) {
    var issuer =
        ca == null
            ? subject
            : X500Name.getInstance(ca.certificate().getSubjectX500Principal().getEncoded());
    var serial = BigInteger.valueOf(SERIALS.incrementAndGet());
    var first = Date.from(start);
    var last = Date.from(end);
    try {
      var signer =
          new JcaContentSignerBuilder(algorithm).build(ca == null ? keys.getPrivate() : ca.key());
      var builder =
          new JcaX509v3CertificateBuilder(issuer, serial, first, last, subject, keys.getPublic());
      for (var extension : extensions.entrySet()) {
        builder.addExtension(extension.getKey(), true, extension.getValue());
      }
      var signed =
          extensions.isEmpty()
              ? new JcaX509v1CertificateBuilder(
                      issuer, serial, first, last, subject, keys.getPublic())
                  .build(signer)
              : builder.build(signer);
      return new KeyAndChain(
          keys.getPrivate(), List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }
}
