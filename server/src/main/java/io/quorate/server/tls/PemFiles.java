package io.quorate.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.quorate.api.tls.KeyAndChain;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.OwnerOnly;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.security.cert.CRLException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509CRL;
import java.util.Base64;
import java.util.Set;

/// Writes keys, certificates and revocation lists as PEM files, durably.
public final class PemFiles {
  private static final int LINE_LENGTH = 64;

  private PemFiles() {}

  /// Writes a certificate and its key to two new files, or writes neither file. Only the owner may
  /// read the key.
  ///
  /// @throws java.nio.file.FileAlreadyExistsException if one of the files exists
  public static void create(KeyAndChain made, Path certificate, Path key) throws IOException {
    var chain = chainOf(made);
    create(key, keyOf(made), OwnerOnly.FILE);
    try {
      create(certificate, chain);
    } catch (IOException e) {
      Files.delete(key);
      throw e;
    }
  }

  public static String chainOf(KeyAndChain made) throws IOException {
    var chain = new StringBuilder();
    try {
      for (var each : made.chain()) {
        chain.append(block("CERTIFICATE", each.getEncoded()));
      }
    } catch (CertificateEncodingException e) {
      throw new IOException(e);
    }
    return chain.toString();
  }

  public static String keyOf(KeyAndChain made) {
    return block("PRIVATE KEY", made.key().getEncoded());
  }

  /// Replaces the file of a revocation list atomically, because nodes may read it at any time.
  public static void replace(X509CRL list, Path file) throws IOException {
    try {
      replace(file, block("X509 CRL", list.getEncoded()));
    } catch (CRLException e) {
      throw new IOException(e);
    }
  }

  static void replace(Path file, String text) throws IOException {
    var unfinished = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(unfinished);
    create(unfinished, text);
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    Directories.force(requireNonNull(file.toAbsolutePath().getParent()));
  }

  private static void create(Path file, String text, FileAttribute<?>... attributes)
      throws IOException {
    create(file, text.getBytes(US_ASCII), attributes);
  }

  /// Writes a new file, and forces its content to the disk. If the write fails, the file is deleted
  /// again.
  static void create(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
    var channel = FileChannel.open(file, Set.of(CREATE_NEW, WRITE), attributes);
    try (channel) {
      Channels.newOutputStream(channel).write(content);
      channel.force(true);
    } catch (IOException e) {
      Files.delete(file);
      throw e;
    }
  }

  private static String block(String label, byte[] content) {
    var body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, body, label);
  }
}
