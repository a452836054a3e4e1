package io.quorate.server.tls;

import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.TlsFile;
import io.quorate.api.tls.TlsFileException;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;

/// The certificates of `--auto-tls` and `--peer-auto-tls`. As in etcd, they are kept below
/// `fixtures` in the data directory, so clients can trust them across restarts.
final class SelfSigned {
  private SelfSigned() {}

  /// Returns the TLS settings for clients or peers, completed with a self-signed certificate if the
  /// settings ask for one. A new certificate is made if the stored one is missing, expires soon, or
  /// lacks a host.
  ///
  /// @param urls the URLs for which the certificate is valid
  static TlsConfig.Side complete(
      TlsConfig.Side side, ServerConfig config, List<List<Endpoint>> urls) {
    if (!side.selfSigned()) {
      return side;
    }
    var flag = side.prefix() + "auto-tls";
    var directory =
        config.dataDir().resolve("fixtures").resolve(side.isForPeers() ? "peer" : "client");
    var certificate = new TlsConfig.File(flag, directory.resolve("cert.pem"));
    var key = directory.resolve("key.pem");
    var hosts =
        urls.stream().flatMap(List::stream).map(url -> url.host().replaceFirst("%.*", "")).toList();
    if (!isUsable(certificate, key, hosts)) {
      var end = ZonedDateTime.now(ZoneOffset.UTC).plusYears(config.tls().selfSignedYears());
      try {
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        Files.deleteIfExists(certificate.path());
        Files.deleteIfExists(key);
        PemFiles.create(
            Issuer.selfSigned("Quorate node", hosts, end.toInstant()), certificate.path(), key);
      } catch (IOException e) {
        throw new UsageException("--%s: cannot write to %s: %s".formatted(flag, directory, e));
      }
    }
    return side.withServing(new TlsConfig.KeyFiles(certificate, new TlsConfig.File(flag, key)));
  }

  private static boolean isUsable(TlsConfig.File certificate, Path key, List<String> hosts) {
    try {
      var kept = KeyAndChain.of(TlsFile.read(certificate.path()), TlsFile.read(key));
      return Expiry.ofChain(certificate, kept.chain()).warning().isEmpty()
          && hosts.stream().allMatch(host -> Certificates.isValidFor(kept.certificate(), host));
    } catch (TlsFileException e) {
      return false;
    }
  }
}
