package io.quorate.server.config;

import io.quorate.api.tls.Revocations;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The settings for TLS (etcd-F5). The files are read when the node starts.
///
/// @param client for the client, HTTP and metrics listeners
/// @param peer for the links between nodes
/// @param cipherSuites the allowed suites of TLS 1.2; empty for the default
/// @param protocols the allowed versions as Java names them, such as `TLSv1.3`
/// @param selfSignedYears validity of self-signed certificates
public record TlsConfig(
    Side client,
    Side peer,
    Engine engine,
    List<String> cipherSuites,
    List<String> protocols,
    int selfSignedYears) {

  private static final Pattern TLS_URL = Pattern.compile("(https|tls|unixs)://");
  private static final List<String> VERSIONS = List.of("tls1.2", "tls1.3");
  private static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

  /// The library that implements TLS.
  public enum Engine {
    AUTO,
    BORINGSSL,
    JDK,
  }

  /// A file, and the flag that names it.
  public record File(String flag, Path path) {}

  /// A certificate with its chain, and its private key.
  public record KeyFiles(File certificate, File key) {}

  /// The TLS settings for one side of a node: for its clients or for its peers.
  ///
  /// @param prefix what the names of its flags begin with: nothing or `peer-`
  /// @param serving what the listeners present
  /// @param dialing what this node presents to other nodes, if that differs
  /// @param trusted the CAs; with them, the other end needs a certificate
  /// @param revoked the revocation lists
  /// @param certAuth `--client-cert-auth` or `--peer-client-cert-auth`
  /// @param selfSigned whether the node makes its own certificate
  /// @param allowedNames a certificate must have one of these common names; empty to allow any
  /// @param allowedHosts a certificate must be valid for one of these hosts; empty to allow any
  /// @param skipsHostCheck whether a peer's certificate may lack the host of its URLs
  public record Side(
      String prefix,
      Optional<KeyFiles> serving,
      Optional<KeyFiles> dialing,
      Optional<File> trusted,
      Optional<File> revoked,
      boolean certAuth,
      boolean selfSigned,
      List<String> allowedNames,
      List<String> allowedHosts,
      boolean skipsHostCheck) {

    /// Whether this node can listen with TLS.
    public boolean hasCertificate() {
      return serving.isPresent() || selfSigned;
    }

    public boolean isForPeers() {
      return !prefix.isEmpty();
    }

    /// The revocation list of the flag, or else the one beside the CA file, such as `ca.crl` beside
    /// `ca.crt`. The latter need not exist.
    public Optional<File> revocationList() {
      return revoked.or(
          () -> trusted.map(ca -> new File(ca.flag, Revocations.fileBeside(ca.path))));
    }

    /// The files that the flags of this side name.
    public List<File> files() {
      return Stream.concat(
              Stream.concat(serving.stream(), dialing.stream())
                  .flatMap(pair -> Stream.of(pair.certificate, pair.key)),
              Stream.concat(trusted.stream(), revoked.stream()))
          .toList();
    }

    public Side withServing(KeyFiles files) {
      return new Side(
          prefix,
          Optional.of(files),
          dialing,
          trusted,
          revoked,
          certAuth,
          selfSigned,
          allowedNames,
          allowedHosts,
          skipsHostCheck);
    }
  }

  static TlsConfig of(Flags flags) {
    int least = VERSIONS.indexOf(flags.get(ServerFlags.TLS_MIN_VERSION));
    int most = VERSIONS.indexOf(flags.get(ServerFlags.TLS_MAX_VERSION));
    if (least > most) {
      throw new UsageException("--tls-min-version must not be above --tls-max-version");
    }
    var suites = flags.get(ServerFlags.CIPHER_SUITES);
    if (least > 0 && !suites.isEmpty()) {
      throw new UsageException(
          "--cipher-suites applies only to TLS 1.2, which --tls-min-version excludes: remove one of"
              + " them");
    }
    var engine = flags.get(ServerFlags.TLS_ENGINE);
    return new TlsConfig(
        client(flags),
        peer(flags),
        Engine.valueOf(engine.toUpperCase(Locale.ROOT)),
        suites,
        PROTOCOLS.subList(least, most + 1),
        flags.get(ServerFlags.SELF_SIGNED_CERT_VALIDITY));
  }

  private static Side client(Flags flags) {
    var serving = keyFiles(flags, ServerFlags.CERT_FILE, ServerFlags.KEY_FILE);
    var side =
        new Side(
            "",
            serving,
            Optional.empty(),
            file(flags, ServerFlags.TRUSTED_CA_FILE),
            file(flags, ServerFlags.CLIENT_CRL_FILE),
            flags.get(ServerFlags.CLIENT_CERT_AUTH),
            flags.get(ServerFlags.AUTO_TLS) && serving.isEmpty(),
            flags.get(ServerFlags.CLIENT_CERT_ALLOWED_CN),
            flags.get(ServerFlags.CLIENT_CERT_ALLOWED_HOSTNAME),
            false);
    requireTrust(side, "client-");
    requireCertificate(
        flags,
        side,
        List.of(
            ServerFlags.LISTEN_CLIENT_URLS,
            ServerFlags.TAKE_OVER_CLIENT_URLS,
            ServerFlags.LISTEN_CLIENT_HTTP_URLS,
            ServerFlags.LISTEN_METRICS_URLS,
            ServerFlags.LISTEN_ZOOKEEPER_URLS));
    return side;
  }

  private static Side peer(Flags flags) {
    var serving = keyFiles(flags, ServerFlags.PEER_CERT_FILE, ServerFlags.PEER_KEY_FILE);
    var side =
        new Side(
            "peer-",
            serving,
            keyFiles(flags, ServerFlags.PEER_CLIENT_CERT_FILE, ServerFlags.PEER_CLIENT_KEY_FILE),
            file(flags, ServerFlags.PEER_TRUSTED_CA_FILE),
            file(flags, ServerFlags.PEER_CRL_FILE),
            flags.get(ServerFlags.PEER_CLIENT_CERT_AUTH),
            flags.get(ServerFlags.PEER_AUTO_TLS) && serving.isEmpty(),
            flags.get(ServerFlags.PEER_CERT_ALLOWED_CN),
            flags.get(ServerFlags.PEER_CERT_ALLOWED_HOSTNAME),
            flags.get(ServerFlags.PEER_SKIP_CLIENT_SAN_VERIFICATION));
    requireTrust(side, "peer-");
    if (side.certAuth && side.trusted.isEmpty()) {
      flags.warn(
          "--peer-client-cert-auth has no effect with --peer-auto-tls: other nodes are not"
              + " verified");
    }
    requireCertificate(flags, side, List.of(ServerFlags.LISTEN_PEER_URLS));
    return side;
  }

  private static Optional<File> file(Flags flags, Flag<Optional<Path>> flag) {
    return flags.get(flag).map(path -> new File(flag.name(), path));
  }

  private static Optional<KeyFiles> keyFiles(
      Flags flags, Flag<Optional<Path>> certFlag, Flag<Optional<Path>> keyFlag) {
    var certificate = file(flags, certFlag);
    var key = file(flags, keyFlag);
    if (certificate.isPresent() != key.isPresent()) {
      throw new UsageException(
          "--%s and --%s belong together: set both".formatted(certFlag.name(), keyFlag.name()));
    }
    return certificate.map(file -> new KeyFiles(file, key.orElseThrow()));
  }

  /// Requires a trusted CA if any check of certificates is configured. Without a CA of the
  /// operator's choice, anybody could make a certificate that passes a check.
  ///
  /// @param others the prefix of the flags that check the other end's certificate
  private static void requireTrust(Side side, String others) {
    String check;
    if (side.certAuth && !(side.selfSigned && side.isForPeers())) {
      check = side.prefix + "client-cert-auth";
    } else if (side.revoked.isPresent()) {
      check = others + "crl-file";
    } else if (!side.allowedNames.isEmpty()) {
      check = others + "cert-allowed-cn";
    } else if (!side.allowedHosts.isEmpty()) {
      check = others + "cert-allowed-hostname";
    } else {
      return;
    }
    if (side.trusted.isEmpty()) {
      throw new UsageException(
          "--%s needs --%strusted-ca-file, the CA that signs the certificates"
              .formatted(check, side.prefix));
    }
  }

  private static void requireCertificate(Flags flags, Side side, List<Flag<?>> listeners) {
    var main = side.isForPeers() ? ServerFlags.LISTEN_PEER_URLS : ServerFlags.LISTEN_CLIENT_URLS;
    boolean isOnNetwork =
        flags.get(main).stream().anyMatch(url -> url.socketFile().isEmpty() && !url.isLoopback());
    var secure =
        listeners.stream().filter(flag -> TLS_URL.matcher(flags.text(flag)).find()).toList();
    if (!secure.isEmpty() && !side.hasCertificate()) {
      throw new UsageException(
          "--%s has %s URL, which needs --%scert-file and --%skey-file, or --%sauto-tls; quorate certs makes certificates"
              .formatted(
                  secure.getFirst().name(),
                  secure.getFirst().equals(ServerFlags.LISTEN_ZOOKEEPER_URLS)
                      ? "a tls"
                      : flags.text(secure.getFirst()).contains("https://") ? "an https" : "a unixs",
                  side.prefix,
                  side.prefix,
                  side.prefix));
    }
    if (secure.isEmpty() && side.trusted.isPresent() && isOnNetwork) {
      throw new UsageException(
          "--%s has no https URL, so --%strusted-ca-file would have no effect: use https, or remove that flag"
              .formatted(listeners.getFirst().name(), side.prefix));
    } else if (secure.isEmpty() && (side.hasCertificate() || side.trusted.isPresent())) {
      flags.warn(
          "--%s has no https URL, so this node listens there without TLS despite its certificates"
              .formatted(listeners.getFirst().name()));
    }
  }
}
