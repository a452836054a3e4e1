package io.quorate.api.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The names for which a CA may sign (RFC 5280, section 4.2.1.10). As in etcd, they limit only the
/// subject alternative names, and each type of name has its own limits.
record NameConstraints(List<AltName> permitted, List<AltName> excluded) {
  static final String EXTENSION = "2.5.29.30";

  private static final List<Integer> TYPES =
      List.of(AltName.EMAIL, AltName.DNS, AltName.URI, AltName.IP);
  private static final int PERMITTED = 0;
  private static final int EXCLUDED = 1;
  private static final Pattern HOST_OF_URI =
      Pattern.compile("[^:/?#]+://(?:[^/?#]*@)?([\\w.-]+)(?::\\d*)?(?:[/?#].*)?");

  static NameConstraints of(X509Certificate ca) {
    var lists = Der.extension(ca, EXTENSION);
    return new NameConstraints(bases(lists, PERMITTED), bases(lists, EXCLUDED));
  }

  private static List<AltName> bases(List<Der> lists, int number) {
    return lists.stream()
        .filter(list -> list.number() == number)
        .flatMap(list -> list.parts().stream())
        .map(subtree -> new AltName(subtree.first()))
        .toList();
  }

  /// Whether all name constraints are of a type that this class checks.
  boolean areUnderstood() {
    return Stream.concat(permitted.stream(), excluded.stream())
        .allMatch(base -> TYPES.contains(base.type()));
  }

  /// The first name of a certificate for which the CA may not sign.
  Optional<AltName> violation(X509Certificate certificate) {
    if (permitted.isEmpty() && excluded.isEmpty()) {
      return Optional.empty();
    }
    return AltName.allOf(certificate).stream()
        .filter(name -> TYPES.contains(name.type()) && !allows(name))
        .findFirst();
  }

  private boolean allows(AltName name) {
    if (name.type() == AltName.URI && hostOfUri(name).isEmpty()) {
      return false;
    }
    var limits = permitted.stream().filter(base -> base.type() == name.type()).toList();
    return (limits.isEmpty() || limits.stream().anyMatch(base -> contains(base, name)))
        && excluded.stream()
            .filter(base -> base.type() == name.type())
            // A wildcard name is refused too if it covers an excluded host.
            .noneMatch(base ->
                contains(base, name)
                    || (name.type() == AltName.DNS && name.covers(base.toString())));
  }

  private static boolean contains(AltName base, AltName name) {
    return switch (name.type()) {
      case AltName.IP -> isInNetwork(base.bytes(), name.bytes());
      case AltName.URI -> isInDomain(base, hostOfUri(name).orElseThrow());
      case AltName.EMAIL -> isMailboxOf(base, name.toString());
      default -> isInDomain(base, name.toString());
    };
  }

  /// Whether an IP address lies in a network.
  ///
  /// @param network an address, followed by its mask
  private static boolean isInNetwork(byte[] network, byte[] address) {
    boolean isInside = network.length == 2 * address.length;
    for (int i = 0; isInside && i < address.length; i++) {
      isInside = ((network[i] ^ address[i]) & network[address.length + i]) == 0;
    }
    return isInside;
  }

  /// Whether a host lies in the domain of a name constraint. A base with a leading dot contains
  /// only subdomains. An empty base contains all hosts.
  private static boolean isInDomain(AltName base, String host) {
    var domain = AltName.canonical(base.toString());
    var name = AltName.canonical(host);
    return domain.isEmpty()
        || name.equals(domain)
        || name.endsWith(domain.startsWith(".") ? domain : "." + domain);
  }

  private static boolean isMailboxOf(AltName base, String mailbox) {
    int host = mailbox.lastIndexOf('@') + 1;
    var limit = base.toString();
    return limit.contains("@")
        ? limit.equalsIgnoreCase(mailbox) && limit.startsWith(mailbox.substring(0, host))
        : isInDomain(base, mailbox.substring(host));
  }

  /// Returns the host name of a URI, or nothing if it has none. In that case, name constraints
  /// cannot be applied to the URI.
  private static Optional<String> hostOfUri(AltName uri) {
    var parts = HOST_OF_URI.matcher(uri.toString());
    return parts.matches() && AltName.addressOf(parts.group(1)).isEmpty()
        ? Optional.of(parts.group(1))
        : Optional.empty();
  }
}
