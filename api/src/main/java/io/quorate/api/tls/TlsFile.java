package io.quorate.api.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The content of a file with certificates, a private key or revocation lists, in PEM or DER.
///
/// A file may mix these, and have any text around its blocks. All methods throw a
/// [TlsFileException] if the file lacks what they return.
public final class TlsFile {
  private static final int MOST_BYTES = 32 << 20;

  /// `-----BEGIN` in Base64, as in the secrets of Kubernetes.
  private static final String ENCODED_TWICE = "LS0tLS1CRUdJT";

  private final String name;
  private final byte[] content;

  private TlsFile(String name, byte[] content) {
    this.name = name;
    this.content = content;
  }

  /// Reads a file of certificates, keys or revocation lists from disk.
  ///
  /// @throws TlsFileException if the file cannot be read
  public static TlsFile read(Path path) {
    String why;
    try (var in = Files.newInputStream(path)) {
      var content = in.readNBytes(MOST_BYTES + 1);
      if (content.length <= MOST_BYTES) {
        return new TlsFile(path.toString(), content);
      }
      why = "it has more than %s bytes".formatted(MOST_BYTES);
    } catch (NoSuchFileException e) {
      why = "the file does not exist";
    } catch (AccessDeniedException e) {
      why = "permission denied";
    } catch (IOException e) {
      why = Files.isDirectory(path) ? "it is a directory" : e.toString();
    }
    throw new TlsFileException("cannot read %s: %s".formatted(path, why));
  }

  /// Wraps content that is already in memory.
  ///
  /// @param name the name under which the content appears in messages
  public static TlsFile of(String name, byte[] content) {
    return new TlsFile(name, content.clone());
  }

  /// The certificates in the order of the file; at least one.
  public List<X509Certificate> certificates() {
    return decodeAll(
        "certificate",
        List.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE"),
        (factory, in) -> (X509Certificate) factory.generateCertificate(in));
  }

  /// Returns the revocation lists in the file; there is at least one.
  public List<X509CRL> revocationLists() {
    return decodeAll(
        "revocation list", List.of("X509 CRL"), (factory, in) -> (X509CRL) factory.generateCRL(in));
  }

  /// The first private key, in PKCS#1, SEC1 or PKCS#8.
  ///
  /// @param partner the public key of the certificate, which supplies the algorithm and curve for
  ///   the first two forms
  /// @return empty if the key's algorithm differs from that of `partner`
  Optional<PrivateKey> privateKey(PublicKey partner) {
    var blocks = PemBlock.allOf(name, content);
    if (blocks.isEmpty() && isDer()) {
      var key = Pkcs8.decode(content).or(() -> Pkcs8.decode(Pkcs8.wrap(content, partner)));
      return Optional.of(key.orElseThrow(() -> lacks("private key", blocks)));
    }
    var block =
        blocks.stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> lacks("private key", blocks));
    if (block.isEncrypted()) {
      throw new TlsFileException(
          "the key in %s is encrypted: remove the passphrase with openssl pkey -in %s -out NEW"
              .formatted(name, name));
    }
    var form = block.label().replace("PRIVATE KEY", "").strip();
    if (!List.of("", "RSA", "EC").contains(form)) {
      throw new TlsFileException(
          "%s contains a key of the type %s: use PKCS#1, SEC1 or PKCS#8".formatted(name, form));
    }
    if (!partner.getAlgorithm().startsWith(form)) {
      return Optional.empty();
    }
    var bytes = decode(block, "private key");
    var key = Pkcs8.decode(form.isEmpty() ? bytes : Pkcs8.wrap(bytes, partner));
    return Optional.of(key.orElseThrow(() -> damaged("private key")));
  }

  private interface Decoder<T> {
    T decode(CertificateFactory factory, InputStream in) throws GeneralSecurityException;
  }

  private <T> List<T> decodeAll(String what, List<String> labels, Decoder<T> decoder) {
    var blocks = PemBlock.allOf(name, content);
    var found = new ArrayList<T>();
    if (blocks.isEmpty() && isDer()) {
      decode(content, decoder).ifPresent(found::add);
    }
    for (var block : blocks) {
      if (labels.contains(block.label())) {
        found.add(decode(decode(block, what), decoder).orElseThrow(() -> damaged(what)));
      }
    }
    if (found.isEmpty()) {
      throw lacks(what, blocks);
    }
    return List.copyOf(found);
  }

  private <T> Optional<T> decode(byte[] bytes, Decoder<T> decoder) {
    try {
      var factory = CertificateFactory.getInstance("X.509");
      return Optional.of(decoder.decode(factory, new ByteArrayInputStream(bytes)));
    } catch (GeneralSecurityException | RuntimeException e) {
      var missingName = Certificates.missingName(e);
      if (missingName.isPresent()) {
        throw new TlsFileException("%s contains %s".formatted(name, missingName.get()));
      }
      return Optional.empty();
    }
  }

  private byte[] decode(PemBlock block, String what) {
    try {
      return block.decode();
    } catch (IllegalArgumentException e) {
      throw damaged(what);
    }
  }

  private boolean isDer() {
    return content.length > 0 && content[0] == Der.SEQUENCE;
  }

  private TlsFileException damaged(String what) {
    return new TlsFileException(
        "%s contains a %s that is damaged or of an unknown type: copy the file again"
            .formatted(name, what));
  }

  private TlsFileException lacks(String what, List<PemBlock> blocks) {
    String instead;
    var text = new String(content, ISO_8859_1).strip();
    if (!blocks.isEmpty()) {
      instead = "its first block is %s; check which file is meant".formatted(blocks.get(0).label());
    } else if (text.isEmpty()) {
      instead = "it is empty";
    } else if (text.startsWith(ENCODED_TWICE)) {
      instead = "the whole file is encoded in base64; decode it with base64 -d";
    } else {
      instead = "it has no line -----BEGIN; convert PKCS#12 and Java key stores to PEM";
    }
    return new TlsFileException("%s contains no %s: %s".formatted(name, what, instead));
  }

  /// Files are equal if their content is.
  @Override
  public boolean equals(Object other) {
    return other instanceof TlsFile file && Arrays.equals(content, file.content);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(content);
  }

  /// Returns the file's name, for use in messages.
  @Override
  public String toString() {
    return name;
  }
}
