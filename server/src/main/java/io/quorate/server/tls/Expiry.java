package io.quorate.server.tls;

import io.quorate.api.tls.Certificates;
import io.quorate.server.config.TlsConfig;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A TLS file, together with the certificate in it that expires first.
public record Expiry(TlsConfig.File file, X509Certificate certificate) {
  private static final Duration NOTICE = Duration.ofDays(30);

  static Expiry ofChain(TlsConfig.File file, List<X509Certificate> chain) {
    return new Expiry(file, chain.stream().min(Comparator.comparing(Expiry::endOf)).orElseThrow());
  }

  /// Returns the first expiry in a bundle of CAs. Bundles often keep CAs that have expired, so an
  /// expired CA counts only if all CAs in the bundle have expired.
  static Expiry ofBundle(TlsConfig.File file, List<X509Certificate> bundle) {
    var valid = bundle.stream().filter(each -> endOf(each).isAfter(Instant.now())).toList();
    return ofChain(file, valid.isEmpty() ? bundle : valid);
  }

  public Instant end() {
    return endOf(certificate);
  }

  boolean isOver() {
    return Instant.now().isAfter(end());
  }

  private static Instant endOf(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  /// Returns a warning for the operator if the certificate is not valid now, or expires within 30
  /// days.
  Optional<String> warning() {
    return Certificates.outdated(certificate)
        .or(() ->
            Instant.now().plus(NOTICE).isAfter(end())
                ? Optional.of(
                    "%s expires at %s".formatted(Certificates.describe(certificate), end()))
                : Optional.empty())
        .map(what -> "--%s: %s; replace %s".formatted(file.flag(), what, file.path()));
  }
}
