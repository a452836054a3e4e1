package io.quorate.api.tls;

import static io.quorate.api.tls.Certificates.describe;
import static io.quorate.api.tls.Certificates.printable;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// The trusted certificates, and the search for certificate paths that lead to them. Thread-safe.
public final class Authorities {
  /// Limits the search for paths, because an attacker could send certificates that all name each
  /// other as issuers.
  private static final int MOST_STEPS = 32;

  private static final int MOST_REMEMBERED = 1_024;

  private record Link(X509Certificate certificate, X509Certificate issuer) {}

  private final List<X509Certificate> trusted;
  private final String advice;

  /// The signatures that were found correct. A node verifies each certificate chain a second time
  /// on its event loop, and this cache makes the second verification cheap.
  private final Set<Link> verified = ConcurrentHashMap.newKeySet();

  /// Creates the set of trusted certificate authorities.
  ///
  /// @param trusted the trusted certificates; empty to trust the CAs of the JDK
  /// @param advice what to do about a certificate from another CA
  public Authorities(List<X509Certificate> trusted, String advice) throws GeneralSecurityException {
    this.trusted = trusted.isEmpty() ? ofJdk() : List.copyOf(trusted);
    this.advice = advice;
  }

  private static List<X509Certificate> ofJdk() throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init((KeyStore) null);
    return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
  }

  List<X509Certificate> trusted() {
    return trusted;
  }

  /// The paths with correct signatures from the first certificate to a trusted one, shortest first.
  ///
  /// @param sent the certificates of the other end: its own, and then others in any order
  /// @throws Refusal if there is no such path
  List<List<X509Certificate>> paths(List<X509Certificate> sent) throws Refusal {
    var own = sent.get(0);
    if (trusted.contains(own)) {
      return List.of(List.of(own));
    }
    var named = new ArrayList<List<X509Certificate>>();
    var waiting = new ArrayDeque<>(List.of(List.of(own)));
    var last = own;
    for (int step = 0; step < MOST_STEPS && !waiting.isEmpty(); step++) {
      var path = waiting.remove();
      last = path.get(path.size() - 1);
      extensions(path, trusted).forEach(named::add);
      extensions(path, sent).limit(MOST_STEPS).forEach(waiting::add);
    }
    var paths = named.stream().filter(this::isSigned).toList();
    if (paths.isEmpty()) {
      throw new Refusal.UnknownAuthority(
          "%s is from an unknown CA, \"%s\"%s: %s",
          describe(own),
          printable(last.getIssuerX500Principal()),
          named.isEmpty() ? "" : " (the name is known, but a signature does not match)",
          advice);
    }
    return paths;
  }

  /// Returns the trusted certificates that have signed the given trusted certificate. A root
  /// certificate has no such issuers.
  List<X509Certificate> issuersOf(X509Certificate certificate) {
    if (certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return List.of();
    }
    return extensions(List.of(certificate), trusted)
        .filter(this::isSigned)
        .map(path -> path.get(1))
        .toList();
  }

  /// Returns the extensions of a certificate path by one step: one for each candidate whose subject
  /// is the issuer of the path's last certificate.
  private static Stream<List<X509Certificate>> extensions(
      List<X509Certificate> path, List<X509Certificate> candidates) {
    var issuer = path.get(path.size() - 1).getIssuerX500Principal();
    return candidates.stream()
        .filter(each -> each.getSubjectX500Principal().equals(issuer) && !path.contains(each))
        .map(each -> Stream.concat(path.stream(), Stream.of(each)).toList());
  }

  /// Whether all signatures of a path are correct. The check begins at the trusted end, so that no
  /// work is done with a key that an attacker has chosen.
  private boolean isSigned(List<X509Certificate> path) {
    for (int i = path.size() - 1; i > 0; i--) {
      var link = new Link(path.get(i - 1), path.get(i));
      if (!verified.contains(link)) {
        try {
          link.certificate.verify(link.issuer.getPublicKey());
        } catch (GeneralSecurityException e) {
          return false;
        }
        if (verified.size() >= MOST_REMEMBERED) {
          verified.clear();
        }
        verified.add(link);
      }
    }
    return true;
  }
}
