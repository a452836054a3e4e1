package io.quorate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.tls.Authorities;
import io.quorate.api.tls.Revocations;
import io.quorate.api.tls.Verifier;
import io.quorate.server.config.UsageException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownRevocationsTest {
  @TempDir Path directory = Path.of("");

  private final Instant end = Instant.now().plus(Duration.ofDays(1));
  private final Issuer old = Issuer.create("CA", end);
  private final Issuer next = Issuer.create("CA", end);
  private final Authorities both =
      new Authorities(List.of(old.ca().certificate(), next.ca().certificate()), "");

  KnownRevocationsTest() throws Exception {}

  private static ContentSigner signer(Issuer by) throws Exception {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(by.ca().key());
  }

  /// A certificate with the serial number 1, as OpenSSL gives to the first one of each CA.
  private static X509Certificate first(Issuer by) throws Exception {
    var ca = by.ca().certificate();
    var builder =
        new JcaX509v3CertificateBuilder(
            ca,
            BigInteger.ONE,
            ca.getNotBefore(),
            ca.getNotAfter(),
            ca.getSubjectX500Principal(),
            ca.getPublicKey());
    return new JcaX509CertificateConverter().getCertificate(builder.build(signer(by)));
  }

  private static X509CRL listOfFirst(Issuer by, int reason) throws Exception {
    var now = Date.from(Instant.now());
    var builder = new JcaX509v2CRLBuilder(by.ca().certificate(), now);
    builder.addCRLEntry(BigInteger.ONE, now, reason);
    return new JcaX509CRLConverter().getCRL(builder.build(signer(by)));
  }

  private boolean refuses(Revocations known, X509Certificate certificate) {
    return new Verifier(both, List.of(), known, List.of(), List.of())
        .revocation(List.of(certificate))
        .isPresent();
  }

  @Test
  void revocationOutlastsItsListAndARestartButConcernsOnlyItsCaAndSide() throws Exception {
    var known = new KnownRevocations(directory);
    known.ofClients.add(List.of(listOfFirst(old, CRLReason.keyCompromise)), both);
    known.ofClients.add(List.of(next.revoke(List.of(), List.of())), both);
    known.save();

    var restarted = new KnownRevocations(directory);
    assertThat(refuses(restarted.ofClients, first(old))).isTrue();
    assertThat(refuses(restarted.ofClients, first(next))).isFalse();
    assertThat(refuses(restarted.ofPeers, first(old))).isFalse();
  }

  @Test
  void listOfAnUnknownSignerCountsByName() throws Exception {
    var known = new Revocations();
    known.add(List.of(listOfFirst(Issuer.create("CA", end), CRLReason.unspecified)), both);
    assertThat(refuses(known, first(old))).isTrue();
  }

  @Test
  void holdEndsWithItsList() throws Exception {
    var known = new Revocations();
    known.add(List.of(listOfFirst(old, CRLReason.certificateHold)), both);
    assertThat(refuses(known, first(old))).isFalse();
  }

  @Test
  void damagedFileStopsTheStart() throws Exception {
    Files.writeString(directory.resolve("revoked"), "client 1a\0\0");
    assertThatThrownBy(() -> new KnownRevocations(directory))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("damaged", "from another node");
  }
}
