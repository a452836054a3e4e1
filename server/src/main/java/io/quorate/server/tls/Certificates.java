package io.quorate.server.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Reads the names in certificates.
public final class Certificates {
  /// Types of subject alternative names (RFC 5280, section 4.2.1.6).
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;
  private static final int MOST_SHOWN = 200;

  private Certificates() {}

  /// The common name in the certificate of the other end; null if it has no certificate or no such
  /// name. Listeners ask for a certificate only if they verify it.
  public static @Nullable String commonName(SSLSession session) {
    var chain = chainOf(session);
    return chain.isEmpty() ? null : commonName(chain.getFirst());
  }

  /// The certificates of the other end, its own first; empty if it has none.
  static List<X509Certificate> chainOf(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }

  /// Of several common names, the last one counts, as in etcd.
  static @Nullable String commonName(X509Certificate certificate) {
    try {
      var subject = new LdapName(certificate.getSubjectX500Principal().getName());
      for (var part : subject.getRdns().reversed()) {
        var name = part.toAttributes().get("CN");
        if (name != null) {
          return name.get() instanceof String text ? text : null;
        }
      }
      return null;
    } catch (NamingException e) {
      return null;
    }
  }

  /// Whether a subject alternative name covers the host. The common name does not count, and `*`
  /// stands for exactly one label at the start (RFC 9525).
  static boolean isValidFor(X509Certificate certificate, String host) {
    var address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return names(certificate, IP_ADDRESS).stream()
          .anyMatch(
              name -> Arrays.equals(NetUtil.createByteArrayFromIpAddressString(name), address));
    }
    var wanted = canonical(host);
    int dot = wanted.indexOf('.');
    var wildcard = dot > 0 ? "*" + wanted.substring(dot) : wanted;
    return names(certificate, DNS_NAME).stream()
        .map(Certificates::canonical)
        .anyMatch(name -> name.equals(wanted) || name.equals(wildcard));
  }

  private static String canonical(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  /// The hosts for which a certificate is valid, for messages.
  static String hosts(X509Certificate certificate) {
    var all =
        Stream.of(DNS_NAME, IP_ADDRESS).flatMap(type -> names(certificate, type).stream()).toList();
    return all.isEmpty() ? "no host" : printable(String.join(", ", all));
  }

  private static List<String> names(X509Certificate certificate, int type) {
    try {
      var all = certificate.getSubjectAlternativeNames();
      return all == null
          ? List.of()
          : all.stream()
              .filter(name -> name.getFirst().equals(type))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  /// A certificate in a message, such as `the certificate "CN=n1"`.
  static String describe(X509Certificate certificate) {
    return "the certificate \"%s\"".formatted(printable(certificate.getSubjectX500Principal()));
  }

  /// Text from a stranger, cut and without control characters, so that it fits a line of the log.
  static String printable(Object value) {
    var text = value.toString().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    return text.length() > MOST_SHOWN ? text.substring(0, MOST_SHOWN) + "…" : text;
  }
}
