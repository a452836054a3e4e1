package io.quorate.api.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Reads the names and dates in certificates, and formats them for messages.
public final class Certificates {
  private static final int DIGITAL_SIGNATURE = 0;
  private static final int MOST_SHOWN = 200;

  private Certificates() {}

  /// The common name in the certificate of the other end; null if it has no certificate or no such
  /// name. Listeners ask for a certificate only if they verify it.
  public static @Nullable String commonName(SSLSession session) {
    var chain = chainOf(session);
    return chain.isEmpty() ? null : commonName(chain.get(0));
  }

  /// The certificates of the other end, its own first; empty if it has none.
  public static List<X509Certificate> chainOf(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }

  /// The common name of a certificate; null if it has none. If it has several, the last one counts,
  /// as in etcd.
  public static @Nullable String commonName(X509Certificate certificate) {
    try {
      var subject = new LdapName(certificate.getSubjectX500Principal().getName());
      for (int i = subject.size() - 1; i >= 0; i--) {
        var name = subject.getRdn(i).toAttributes().get("CN");
        if (name != null) {
          return name.get() instanceof String text ? text : null;
        }
      }
      return null;
    } catch (NamingException e) {
      return null;
    }
  }

  /// Whether a subject alternative name covers the host. The common name does not count (RFC 9525).
  public static boolean isValidFor(X509Certificate certificate, String host) {
    return hostsOf(certificate).stream().anyMatch(name -> name.covers(host));
  }

  /// The hosts for which a certificate is valid, for messages.
  public static String hosts(X509Certificate certificate) {
    var all = hostsOf(certificate).stream().map(AltName::toString).toList();
    return all.isEmpty() ? "no host" : printable(String.join(", ", all));
  }

  private static List<AltName> hostsOf(X509Certificate certificate) {
    try {
      return AltName.allOf(certificate).stream()
          .filter(name -> name.type() == AltName.DNS || name.type() == AltName.IP)
          .toList();
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }

  /// Whether a certificate's key usage forbids signatures. BoringSSL refuses such a certificate
  /// from the other end of a connection. etcd and the JDK's engine accept it.
  public static boolean lacksDigitalSignature(X509Certificate certificate) {
    var usage = certificate.getKeyUsage();
    return usage != null && !usage[DIGITAL_SIGNATURE];
  }

  /// Returns the reason why a certificate is not valid at this time, or nothing if its dates are
  /// valid.
  public static Optional<String> outdated(X509Certificate certificate) {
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

  /// Explains a decoding failure that is caused by a certificate's empty issuer or subject, which
  /// etcd would accept but Java does not. Returns nothing for other failures.
  public static Optional<String> missingName(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      var message = String.valueOf(cause.getMessage());
      if (message.contains("Empty issuer DN")) {
        return Optional.of(
            "a certificate with an empty issuer, which Java cannot read: give it and its CA a"
                + " subject, such as a common name");
      } else if (message.contains("subject field is empty")) {
        return Optional.of(
            "a certificate with an empty subject and no critical alternative names, which Java"
                + " cannot read: give it a subject, such as a common name");
      }
    }
    return Optional.empty();
  }

  /// Explains any failure to decode a certificate of the other end.
  static String unreadable(Throwable failure) {
    return "it sent "
        + missingName(failure).orElse("a certificate that is malformed: " + printable(failure));
  }

  /// Describes a certificate for use in a message, such as `the certificate "CN=n1"`.
  public static String describe(X509Certificate certificate) {
    return "the certificate \"%s\"".formatted(printable(certificate.getSubjectX500Principal()));
  }

  /// Shortens untrusted text and replaces its control characters, so that it fits into one line of
  /// the log.
  public static String printable(Object value) {
    var text = value.toString().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    return text.length() > MOST_SHOWN ? text.substring(0, MOST_SHOWN) + "…" : text;
  }
}
