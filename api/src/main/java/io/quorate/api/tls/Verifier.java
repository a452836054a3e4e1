package io.quorate.api.tls;

import static io.quorate.api.tls.Certificates.describe;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Decides whether the certificate of the other end is accepted, and explains a refusal. Nodes and
/// clients use it at both ends of all connections. Thread-safe.
///
/// At least one path to a trusted certificate must meet the [PathRules], and have no revoked
/// certificate.
///
/// Certificates that a revoked CA has issued are rejected, even if that CA is trusted and the other
/// end does not send its certificate.
public final class Verifier extends X509ExtendedTrustManager {
  /// The conditions under which an accepted certificate stays accepted.
  ///
  /// @param certificates the acceptance ends if one of these is revoked
  /// @param end the earliest time at which a certificate of the path expires
  public record Acceptance(Set<X509Certificate> certificates, Instant end) {}

  private final Authorities authorities;
  private final List<X509CRL> revoked;
  private final Revocations earlier;
  private final List<String> allowedNames;
  private final List<String> allowedHosts;

  /// Creates a verifier.
  ///
  /// @param revoked the current revocation lists
  /// @param earlier the revocations that count even if the current lists lack them
  /// @param allowedNames a certificate must have one of these common names; empty to allow any
  /// @param allowedHosts a certificate must be valid for one of these hosts; empty to allow any
  public Verifier(
      Authorities authorities,
      List<X509CRL> revoked,
      Revocations earlier,
      List<String> allowedNames,
      List<String> allowedHosts) {
    this.authorities = authorities;
    this.revoked = revoked;
    this.earlier = earlier;
    this.allowedNames = allowedNames;
    this.allowedHosts = allowedHosts;
  }

  /// Verifies the certificates that the other end of a connection has sent.
  ///
  /// @param sent the certificates of the other end, its own first; at least one
  /// @param engine shows whether this end is the client or the server, and which host it has dialed
  public Acceptance verify(List<X509Certificate> sent, SSLEngine engine) throws Refusal {
    boolean hasDialed = engine.getUseClientMode();
    try {
      var own = sent.get(0);
      PathRules.checkAlone(own);
      var acceptance = firstValidPath(sent, hasDialed ? Purpose.SERVER : Purpose.CLIENT);
      if (hasDialed) {
        checkHost(own, engine.getPeerHost());
      }
      checkAllowed(own);
      return acceptance;
    } catch (RuntimeException e) {
      // With BoringSSL, a certificate is decoded only when it is first used.
      throw new Refusal("%s", Certificates.unreadable(e));
    }
  }

  private Acceptance firstValidPath(List<X509Certificate> sent, Purpose purpose) throws Refusal {
    var refusals = new ArrayDeque<Refusal>();
    for (var path : authorities.paths(sent)) {
      try {
        PathRules.check(path, purpose);
        return accept(sent, path);
      } catch (Refusal e) {
        refusals.add(e);
      }
    }
    throw refusals.element();
  }

  /// Accepts a path unless a certificate is revoked. A path ends at the first trusted certificate,
  /// but the revocation of a CA above that one counts too.
  private Acceptance accept(List<X509Certificate> sent, List<X509Certificate> path) throws Refusal {
    var all = new LinkedHashSet<>(path);
    var top = Optional.of(path.get(path.size() - 1));
    do {
      top = authorities.issuersOf(top.get()).stream().min(Comparator.comparing(this::isRevoked));
    } while (top.isPresent() && all.add(top.get()));
    all.addAll(sent);
    var revocation = revocation(all);
    if (revocation.isPresent()) {
      throw new Refusal("%s", revocation.get());
    }
    var end = path.stream().map(each -> each.getNotAfter().toInstant()).min(Instant::compareTo);
    return new Acceptance(all, end.orElseThrow());
  }

  /// Returns a message that names the first revoked certificate among the given ones, or nothing if
  /// none is revoked.
  public Optional<String> revocation(Collection<X509Certificate> certificates) {
    return certificates.stream()
        .filter(this::isRevoked)
        .findFirst()
        .map(each ->
            "%s with the serial number %X is revoked"
                .formatted(describe(each), each.getSerialNumber()));
  }

  private boolean isRevoked(X509Certificate certificate) {
    return revoked.stream().anyMatch(list -> list.isRevoked(certificate))
        || earlier.contains(certificate, authorities);
  }

  private static void checkHost(X509Certificate own, String host) throws Refusal {
    if (!Certificates.isValidFor(own, host)) {
      throw new Refusal(
          "%s is valid for %s, but not for %s: connect by one of its subject alternative names, or"
              + " issue a new certificate. The common name does not count, and an address must be"
              + " listed with the type IP",
          describe(own), Certificates.hosts(own), host);
    }
  }

  private void checkAllowed(X509Certificate own) throws Refusal {
    if (!allowedNames.isEmpty()
        && allowedNames.stream().noneMatch(name -> name.equals(Certificates.commonName(own)))) {
      throw new Refusal(
          "%s has none of the allowed common names (%s)",
          describe(own), String.join(", ", allowedNames));
    }
    if (!allowedHosts.isEmpty()
        && allowedHosts.stream().noneMatch(host -> Certificates.isValidFor(own, host))) {
      throw new Refusal(
          "%s is valid for %s, but for none of the allowed hosts (%s)",
          describe(own), Certificates.hosts(own), String.join(", ", allowedHosts));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws Refusal {
    verify(List.of(chain), engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws Refusal {
    verify(List.of(chain), engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.trusted().toArray(X509Certificate[]::new);
  }

  // The overloads below always fail, because Netty calls only the overloads that take an
  // `SSLEngine`.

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
