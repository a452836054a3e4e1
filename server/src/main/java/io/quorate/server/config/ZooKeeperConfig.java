package io.quorate.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.services.zookeeper.TreeService;
import io.quorate.store.cluster.directory.GroupEntry;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/// The settings for the clients of ZooKeeper.
///
/// @param superDigest the digest that passes all ACLs; empty if there is none
/// @param superSubject the certificate subject that passes all ACLs; empty if there is none
/// @param maxRequestBytes 0 if only the limit of all clients applies
/// @param maxClientConnections the limit of connections for each address and port; 0 for no limit
/// @param sasl empty if SASL is off
/// @param allowsAclBypass whether any host may use trees with ACLs through etcd's client port while
///   authentication is off
public record ZooKeeperConfig(
    List<Url> listen,
    Duration maxSessionTimeout,
    String superDigest,
    String superSubject,
    Duration sweepInterval,
    int maxRequestBytes,
    int maxClientConnections,
    Optional<SaslConfig> sasl,
    boolean allowsAclBypass) {
  private static final String EXAMPLE = "tcp://0.0.0.0:2181/solr";
  private static final Pattern URL =
      Pattern.compile("(tcp|tls)://([^/?]*)(?:/([^?]*))?(?:\\?(.*))?");
  private static final Pattern DIGEST = Pattern.compile("[^:]+:[A-Za-z0-9+/]{27}=");
  private static final String USER = "user=";
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(1);

  /// A listen URL. It names at most one group, because a client never sends its chroot.
  ///
  /// @param group the group that the URL names. If it names none, this is `default`, which stands
  ///   for the home group of each client's user
  /// @param user the user of clients without a certificate
  public record Url(Endpoint endpoint, String group, Optional<String> user) {
    /// Whether all tenants share this URL, which is so if it names no group.
    public boolean isShared() {
      return group.equals(GroupEntry.DEFAULT);
    }
  }

  static ZooKeeperConfig of(Flags flags) {
    int maxRequestBytes = flags.get(ServerFlags.ZOOKEEPER_MAX_REQUEST_BYTES);
    if (maxRequestBytes > flags.get(ServerFlags.MAX_REQUEST_BYTES)) {
      throw new UsageException(
          "--zookeeper-max-request-bytes is above --max-request-bytes: raise that flag to %s too"
              .formatted(maxRequestBytes));
    }
    if (flags.get(ServerFlags.LISTEN_ZOOKEEPER_URLS).stream().anyMatch(Url::isShared)
        && !flags.get(ServerFlags.CLIENT_CERT_AUTH)) {
      throw new UsageException(
          "--listen-zookeeper-urls: a URL without a group serves the tenant of each certificate's"
              + " user: set --client-cert-auth, or name a group, as in "
              + EXAMPLE);
    }
    return new ZooKeeperConfig(
        flags.get(ServerFlags.LISTEN_ZOOKEEPER_URLS),
        flags.get(ServerFlags.ZOOKEEPER_MAX_SESSION_TIMEOUT),
        flags.get(ServerFlags.ZOOKEEPER_SUPER_DIGEST),
        flags.get(ServerFlags.ZOOKEEPER_X509_SUPER_USER),
        flags.get(ServerFlags.ZOOKEEPER_SWEEP_INTERVAL),
        maxRequestBytes,
        flags.get(ServerFlags.ZOOKEEPER_MAX_CLIENT_CONNECTIONS),
        SaslConfig.of(flags),
        flags.get(ServerFlags.ZOOKEEPER_ALLOW_ACL_BYPASS));
  }

  public List<Endpoint> endpoints() {
    return listen.stream().map(Url::endpoint).toList();
  }

  static List<Url> urls(String flag, String text) {
    var urls = new ArrayList<Url>();
    for (var each : FlagType.list("URL").parse(flag, text)) {
      var url = url(flag, each);
      var address = url.endpoint.bindAddress();
      if (url.endpoint.port() != 0
          && urls.stream().anyMatch(other -> other.endpoint.bindAddress().equals(address))) {
        throw new UsageException(
            "--%s has the port %s twice: give each group a port of its own"
                .formatted(flag, url.endpoint.port()));
      }
      urls.add(url);
    }
    return List.copyOf(urls);
  }

  private static Url url(String flag, String text) {
    var parts = URL.matcher(text);
    if (text.matches("[^?]*@.*")) {
      throw new UsageException(
          "--%s: a URL has no password. Name its user after the group, as in %s?user=NAME"
              .formatted(flag, EXAMPLE));
    } else if (text.indexOf("://") != text.lastIndexOf("://")) {
      throw new UsageException("--%s: separate the URLs in \"%s\" by commas".formatted(flag, text));
    } else if (!parts.matches()) {
      throw invalid(flag, text, "must begin with tcp:// or tls://");
    }
    var group = Objects.requireNonNullElse(parts.group(3), "").replaceFirst("/$", "");
    if (group.isEmpty() && parts.group(1).equals("tls") && parts.group(4) == null) {
      group = GroupEntry.DEFAULT;
    } else if (group.isEmpty() || group.equals(GroupEntry.DEFAULT)) {
      throw invalid(flag, text, "must end with the name of a group other than default");
    } else if (!GroupEntry.isName(group)) {
      throw invalid(flag, text, "must end with one valid name of a group, without a chroot");
    }
    var endpoint =
        Endpoint.toBind(text, parts.group(2))
            .orElseThrow(() -> invalid(flag, text, "must have an IP address and a port"));
    return new Url(
        endpoint, group, Optional.ofNullable(parts.group(4)).map(query -> user(flag, text, query)));
  }

  private static String user(String flag, String text, String query) {
    try {
      if (query.startsWith(USER) && query.length() > USER.length() && !query.contains("&")) {
        return URLDecoder.decode(query.substring(USER.length()).replace("+", "%2B"), UTF_8);
      }
    } catch (IllegalArgumentException e) {
      // A URL with an incomplete percent escape gets the general error message below.
    }
    throw new UsageException(
        "--%s: \"%s\" may only have ?user=NAME after the group".formatted(flag, text));
  }

  private static UsageException invalid(String flag, String text, String rule) {
    return new UsageException("--%s: \"%s\" %s, as in %s".formatted(flag, text, rule, EXAMPLE));
  }

  /// Checks the format of a digest. The error message leaves out the text, which may be a password.
  static String digest(String flag, String text) {
    var digest = text.strip();
    if (!digest.isEmpty() && !DIGEST.matcher(digest).matches()) {
      throw new UsageException(
          "--%s must be USER:HASH. This command prints the hash: printf USER:PASSWORD | openssl sha1 -binary | base64"
              .formatted(flag));
    }
    return digest;
  }

  /// Converts a certificate's subject to the form of RFC 2253, which the identities of clients
  /// have.
  static String subject(String flag, String text) {
    try {
      return new X500Principal(text.strip()).getName();
    } catch (IllegalArgumentException e) {
      throw UsageException.mustBe(
          flag, "the subject of a certificate, such as CN=admin,O=Example", text);
    }
  }

  static Duration sessionTimeout(String flag, String text) {
    if (text.strip().matches("[0-9]+")) {
      throw UsageException.mustBe(
          flag, "a duration with its unit, such as %sms".formatted(text.strip()), text);
    }
    var time = FlagType.DURATION.parse(flag, text);
    if (time.toMillis() < TreeService.Settings.MIN_TIMEOUT_MILLIS
        || time.compareTo(LONGEST_TIMEOUT) > 0) {
      throw UsageException.mustBe(flag, "from 4s to 24h", text);
    }
    return time;
  }
}
