package io.quorate.api.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// A subject alternative name, or the base of a name constraint (RFC 5280, section 4.2.1.6).
///
/// The JDK's list of these names is not used, because it is empty if the JDK rejects one of the
/// names.
record AltName(Der element) {
  static final String EXTENSION = "2.5.29.17";

  static final int EMAIL = 1;
  static final int DNS = 2;
  static final int URI = 6;
  static final int IP = 7;

  private static final Pattern IP_ADDRESS =
      Pattern.compile(
          "((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.(?=\\d)|$)){4}|[\\p{XDigit}:]*:[\\p{XDigit}:.]*");

  static List<AltName> allOf(X509Certificate certificate) {
    return Der.extension(certificate, EXTENSION).stream().map(AltName::new).toList();
  }

  /// Returns a host name in lower case and without a final dot.
  static String canonical(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  /// Parses a host as an IP address, which may have brackets and a zone. Empty if the host is a
  /// name.
  static Optional<InetAddress> addressOf(String host) {
    var bare = host.replaceFirst("^\\[(.*)]$", "$1").replaceFirst("%.*", "");
    try {
      // With brackets, the JDK does not look up a malformed address as a name.
      return IP_ADDRESS.matcher(bare).matches()
          ? Optional.of(InetAddress.getByName(bare.contains(":") ? "[" + bare + "]" : bare))
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  int type() {
    return element.number();
  }

  byte[] bytes() {
    return element.content();
  }

  /// Whether this name stands for the host. `*` is exactly one label at the start (RFC 9525).
  boolean covers(String host) {
    var address = addressOf(host);
    if (address.isPresent()) {
      return type() == IP && address.equals(address());
    }
    var wanted = canonical(host);
    int dot = wanted.indexOf('.');
    var name = canonical(toString());
    return type() == DNS
        && (name.equals(wanted) || (dot > 0 && name.equals("*" + wanted.substring(dot))));
  }

  private Optional<InetAddress> address() {
    try {
      return Optional.of(InetAddress.getByAddress(bytes()));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return type() == IP
        ? address().map(InetAddress::getHostAddress).orElseGet(() -> Arrays.toString(bytes()))
        : new String(bytes(), US_ASCII);
  }
}
