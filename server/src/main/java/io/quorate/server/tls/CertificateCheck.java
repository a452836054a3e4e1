package io.quorate.server.tls;

import static io.quorate.server.tls.Certificates.describe;

import io.quorate.server.config.TlsConfig;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Decides whether the certificate of the other end is accepted, and says why not.
///
/// The JDK verifies the chain. This class adds revocation, the allowed names, and the host of a
/// dialed node.
final class CertificateCheck extends X509ExtendedTrustManager {
  private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USE = "2.5.29.37.0";

  /// A refusal whose message is meant for the operator.
  static final class Refusal extends CertificateException {
    private static final long serialVersionUID = 1;

    Refusal(String reason) {
      super(reason);
    }
  }

  private final TlsConfig.Side side;
  private final List<X509Certificate> trusted;
  private final List<X509CRL> revoked;
  private final X509ExtendedTrustManager chains;

  /// @param trusted empty for the CAs of the JDK
  CertificateCheck(TlsConfig.Side side, List<X509Certificate> trusted, List<X509CRL> revoked)
      throws GeneralSecurityException, IOException {
    this.side = side;
    this.trusted = trusted;
    this.revoked = revoked;
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(trusted.isEmpty() ? null : storeOf(trusted));
    chains = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  private static KeyStore storeOf(List<X509Certificate> certificates)
      throws GeneralSecurityException, IOException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (int i = 0; i < certificates.size(); i++) {
      store.setCertificateEntry("ca" + i, certificates.get(i));
    }
    return store;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verify(chain, CLIENT_USE, () -> chains.checkClientTrusted(chain, type, engine));
    var own = chain[0];
    var name = Certificates.commonName(own);
    if (!side.allowedNames().isEmpty() && (name == null || !side.allowedNames().contains(name))) {
      throw new Refusal(
          "%s has none of the allowed common names (%s)"
              .formatted(describe(own), String.join(", ", side.allowedNames())));
    }
    if (!side.allowedHosts().isEmpty()
        && side.allowedHosts().stream().noneMatch(host -> Certificates.isValidFor(own, host))) {
      throw new Refusal(
          "%s is valid for %s, but for none of the allowed hosts (%s)"
              .formatted(
                  describe(own), Certificates.hosts(own), String.join(", ", side.allowedHosts())));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verify(chain, SERVER_USE, () -> chains.checkServerTrusted(chain, type, engine));
    if (!Certificates.isValidFor(chain[0], engine.getPeerHost())) {
      throw new Refusal(
          "%s is valid for %s, but not for %s"
              .formatted(describe(chain[0]), Certificates.hosts(chain[0]), engine.getPeerHost()));
    }
  }

  private interface ChainCheck {
    void run() throws CertificateException;
  }

  private void verify(X509Certificate[] chain, String use, ChainCheck check)
      throws CertificateException {
    try {
      check.run();
    } catch (CertificateException e) {
      throw new Refusal(explain(List.of(chain), use, e));
    }
    var lapse = lapse(List.of(chain));
    if (lapse.isPresent()) {
      throw new Refusal(lapse.get());
    }
  }

  private String explain(List<X509Certificate> chain, String use, CertificateException failure)
      throws CertificateException {
    var own = chain.getFirst();
    var outdated = chain.stream().flatMap(each -> outdated(each).stream()).findFirst();
    var uses = own.getExtendedKeyUsage();
    if (outdated.isPresent()) {
      return outdated.get();
    } else if (uses != null && !uses.contains(use) && !uses.contains(ANY_USE)) {
      return "%s lacks the extended key usage %s"
          .formatted(describe(own), use.equals(CLIENT_USE) ? "clientAuth" : "serverAuth");
    }
    var detail = String.valueOf(failure.getMessage());
    if (!detail.contains("path building failed")
        && !detail.contains("signature check failed")
        && !detail.contains("does not chain")) {
      return "%s is not valid: %s".formatted(describe(own), Certificates.printable(detail));
    }
    return "%s is from an unknown CA, \"%s\": check --%strusted-ca-file, and that the certificate comes with its chain"
        .formatted(
            describe(own),
            Certificates.printable(chain.getLast().getIssuerX500Principal()),
            side.prefix());
  }

  /// Why a verified chain is no longer accepted. The JDK ignores the dates of trusted certificates.
  Optional<String> lapse(List<X509Certificate> chain) {
    var issuer = chain.getLast().getIssuerX500Principal();
    var anchors =
        trusted.stream()
            .filter(each -> each.getSubjectX500Principal().equals(issuer))
            .map(CertificateCheck::outdated)
            .toList();
    return revocation(chain)
        .or(() -> outdated(chain.getFirst()))
        .or(() ->
            anchors.stream().allMatch(Optional::isPresent)
                ? anchors.stream().flatMap(Optional::stream).findFirst()
                : Optional.empty());
  }

  /// Names the revoked certificate of a chain, if any.
  Optional<String> revocation(List<X509Certificate> chain) {
    return chain.stream()
        .filter(each -> revoked.stream().anyMatch(list -> list.isRevoked(each)))
        .findFirst()
        .map(each ->
            "%s with the serial number %X is revoked"
                .formatted(describe(each), each.getSerialNumber()));
  }

  /// Says why a certificate is not valid at this time, if so.
  static Optional<String> outdated(X509Certificate certificate) {
    var now = Instant.now();
    var start = certificate.getNotBefore().toInstant();
    var end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      return Optional.of("%s expired at %s".formatted(describe(certificate), end));
    }
    return now.isBefore(start)
        ? Optional.of(
            "%s is not valid before %s: check the clocks".formatted(describe(certificate), start))
        : Optional.empty();
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return chains.getAcceptedIssuers();
  }

  // Netty calls only the methods with an engine.

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw withoutEngine();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw withoutEngine();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    throw withoutEngine();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    throw withoutEngine();
  }

  private static CertificateException withoutEngine() {
    return new CertificateException("a certificate is checked only for an SSLEngine");
  }
}
