package io.quorate.server.tls;

import io.netty.util.NetUtil;
import io.quorate.api.tls.KeyAndChain;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CRLHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// A CA that makes certificates with new P-256 keys, and revocation lists.
///
/// @param ca the CA's key and certificate
public record Issuer(KeyAndChain ca) {
  /// How long before its creation a new certificate becomes valid, because the clocks of machines
  /// differ.
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Makes a new CA.
  public static Issuer create(String name, Instant end) {
    return new Issuer(make(null, name, end, Issuer::extendForCa));
  }

  /// Makes a self-signed certificate for a node.
  public static KeyAndChain selfSigned(String name, Collection<String> hosts, Instant end) {
    return make(null, name, end, builder -> extendForNode(builder, hosts));
  }

  /// Makes a certificate with which a node serves clients and peers, and connects to peers.
  ///
  /// @param hosts host names and IP addresses; at least one
  public KeyAndChain node(String name, Collection<String> hosts, Instant end) {
    return make(ca, name, end, builder -> extendForNode(builder, hosts));
  }

  /// Makes a certificate for a client.
  ///
  /// @param name the common name, which can stand for a user
  public KeyAndChain client(String name, Instant end) {
    return make(ca, name, end, builder -> extendForUse(builder, KeyPurposeId.id_kp_clientAuth));
  }

  /// Makes a revocation list that is valid as long as the CA.
  ///
  /// @param earlier the earlier revocation lists, whose entries the new list keeps
  public X509CRL revoke(List<X509CRL> earlier, Collection<X509Certificate> certificates) {
    var now = Instant.now();
    try {
      var builder = new JcaX509v2CRLBuilder(ca.certificate(), Date.from(now.minus(CLOCK_SKEW)));
      builder.setNextUpdate(ca.certificate().getNotAfter());
      builder.addExtension(
          Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(now.toEpochMilli())));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(ca.certificate()));
      for (var list : earlier) {
        builder.addCRL(new JcaX509CRLHolder(list));
      }
      for (var certificate : certificates) {
        if (earlier.stream().noneMatch(list -> list.isRevoked(certificate))) {
          builder.addCRLEntry(certificate.getSerialNumber(), Date.from(now), CRLReason.unspecified);
        }
      }
      return new JcaX509CRLConverter().getCRL(builder.build(signer(ca.key())));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("cannot make a revocation list: " + e.getMessage(), e);
    }
  }

  private interface Extensions {
    void addTo(X509v3CertificateBuilder builder) throws IOException;
  }

  /// Generates a new key pair and a certificate for it.
  ///
  /// @param signer the CA that signs the certificate; null for a self-signed certificate
  private static KeyAndChain make(
      @Nullable KeyAndChain signer, String name, Instant end, Extensions extensions) {
    try {
      var keys = newKeys();
      var subject = new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(name)).build();
      var issuer =
          signer == null
              ? subject
              : X500Name.getInstance(signer.certificate().getSubjectX500Principal().getEncoded());
      var now = Instant.now();
      var builder =
          new JcaX509v3CertificateBuilder(
              issuer,
              new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
              Date.from((end.isBefore(now) ? end : now).minus(CLOCK_SKEW)),
              Date.from(end),
              subject,
              keys.getPublic());
      var ids = new JcaX509ExtensionUtils();
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(keys.getPublic()));
      if (signer != null) {
        builder.addExtension(
            Extension.authorityKeyIdentifier,
            false,
            ids.createAuthorityKeyIdentifier(signer.certificate()));
      }
      extensions.addTo(builder);
      var signed = builder.build(signer(signer == null ? keys.getPrivate() : signer.key()));
      return new KeyAndChain(
          keys.getPrivate(), List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("cannot make a certificate: " + e.getMessage(), e);
    }
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static ContentSigner signer(PrivateKey key) throws OperatorCreationException {
    var algorithm =
        switch (key.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> "Ed25519";
        };
    return new JcaContentSignerBuilder(algorithm).build(key);
  }

  private static void extendForCa(X509v3CertificateBuilder builder) throws IOException {
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    builder.addExtension(
        Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
  }

  private static void extendForNode(X509v3CertificateBuilder builder, Collection<String> hosts)
      throws IOException {
    extendForUse(builder, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    var names = hosts.stream().distinct().map(Issuer::nameOf).toArray(GeneralName[]::new);
    builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
  }

  private static GeneralName nameOf(String host) {
    boolean isAddress = NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static void extendForUse(X509v3CertificateBuilder builder, KeyPurposeId... uses)
      throws IOException {
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses));
  }
}
