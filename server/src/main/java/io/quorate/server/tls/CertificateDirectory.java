package io.quorate.server.tls;

import io.quorate.api.tls.Certificates;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.api.tls.TlsFile;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.server.disk.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A directory with a CA and its certificates: `NAME.crt` and `NAME.key`, and the revocation list
/// `ca.crl`. No key or certificate is ever overwritten.
public final class CertificateDirectory {
  /// The base name of the CA's certificate, key and revocation list files.
  public static final String CA = "ca";

  private static final String CA_NAME = "Quorate CA";
  private static final Duration CA_LIFE = Duration.ofDays(3_650);
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
  private static final Pattern HOST_NAME =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?");

  private final Path directory;
  private final Issuer issuer;

  private CertificateDirectory(Path directory, Issuer issuer) {
    this.directory = directory;
    this.issuer = issuer;
  }

  /// Opens a certificate directory with the CA that it holds. If there is no CA yet, creates the
  /// directory and a new CA.
  ///
  /// @throws io.quorate.api.tls.TlsFileException if the files of the CA are not usable
  public static CertificateDirectory open(Path directory) throws IOException {
    var certificate = directory.resolve(CA + ".crt");
    var key = directory.resolve(CA + ".key");
    if (has(directory, CA)) {
      var ca = KeyAndChain.of(TlsFile.read(certificate), TlsFile.read(key));
      if (ca.certificate().getBasicConstraints() < 0
          || ca.certificate().getNotAfter().toInstant().isBefore(Instant.now())) {
        throw new UsageException(
            "%s has expired or is not a CA: use another directory".formatted(certificate));
      }
      return new CertificateDirectory(directory, new Issuer(ca));
    }
    Files.createDirectories(directory, OwnerOnly.DIRECTORY);
    var issuer = Issuer.create(CA_NAME, Instant.now().plus(CA_LIFE));
    PemFiles.create(issuer.ca(), certificate, key);
    var made = new CertificateDirectory(directory, issuer);
    made.revoke(List.of());
    return made;
  }

  /// Whether a directory has the certificate or the key of this name.
  public static boolean has(Path directory, String name) {
    return Stream.of(".crt", ".key")
        .anyMatch(type -> Files.exists(directory.resolve(name + type), LinkOption.NOFOLLOW_LINKS));
  }

  /// Creates the certificate and the key of a node. Besides the given hosts, the certificate is
  /// valid for the node's name and for loopback.
  public void addNode(String name, List<String> hosts, Instant end) throws IOException {
    var all = new ArrayList<>(hosts);
    if (HOST_NAME.matcher(name).matches()) {
      all.add(name);
    }
    all.addAll(LOOPBACK);
    PemFiles.create(issuer.node(name, all, limited(end)), certificate(name), key(name));
  }

  /// Creates the certificate and the key of a client.
  public void addClient(String name, Instant end) throws IOException {
    PemFiles.create(issuer.client(name, limited(end)), certificate(name), key(name));
  }

  /// Exports the certificate and the key of a client to `NAME.p12`, for import into a browser. An
  /// earlier export of that name is replaced.
  ///
  /// @param password printable ASCII; may be empty
  /// @return the path of the exported file
  public Path exportForBrowser(String name, String password) throws IOException {
    var file = directory.resolve(name + ".p12");
    var pair = KeyAndChain.of(TlsFile.read(certificate(name)), TlsFile.read(key(name)));
    Pkcs12File.write(pair, name, password, file);
    return file;
  }

  /// Adds the named certificates to the revocation list. The list keeps its earlier entries.
  public void revoke(List<String> names) throws IOException {
    var certificates = new ArrayList<X509Certificate>();
    for (var name : names) {
      var certificate = TlsFile.read(certificate(name)).certificates().getFirst();
      try {
        certificate.verify(issuer.ca().certificate().getPublicKey());
      } catch (GeneralSecurityException e) {
        throw new UsageException(
            "%s was not signed by %s, which therefore cannot revoke it"
                .formatted(certificate(name), certificate(CA)));
      }
      certificates.add(certificate);
    }
    var file = revocationList();
    // This class creates a revocation list together with each CA. If such a CA has no list, the
    // list was therefore lost.
    if (!names.isEmpty()
        && Files.notExists(file)
        && CA_NAME.equals(Certificates.commonName(issuer.ca().certificate()))) {
      throw new UsageException(
          "%s is missing, and a new list would undo earlier revocations: copy it back from a node"
              .formatted(file));
    }
    // The list is locked, because two concurrent commands would each omit the revocations of the
    // other.
    try (var lock = ExclusiveFile.take(file.resolveSibling(file.getFileName() + ".lock"), file)) {
      try {
        PemFiles.replace(
            issuer.revoke(
                Files.exists(file) ? TlsFile.read(file).revocationLists() : List.of(),
                certificates),
            file);
      } finally {
        lock.delete();
      }
    }
  }

  /// Limits the requested end of a certificate's validity to the end of the CA's validity.
  public Instant limited(Instant end) {
    var last = issuer.ca().certificate().getNotAfter().toInstant();
    return end.isAfter(last) ? last : end;
  }

  public Path certificate(String name) {
    return directory.resolve(name + ".crt");
  }

  public Path key(String name) {
    return directory.resolve(name + ".key");
  }

  public Path revocationList() {
    return directory.resolve(CA + ".crl");
  }
}
