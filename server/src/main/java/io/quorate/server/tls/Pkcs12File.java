package io.quorate.server.tls;

import io.quorate.api.tls.KeyAndChain;
import io.quorate.server.disk.OwnerOnly;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;

/// Writes a key with its certificate as PKCS#12, the format that browsers import.
final class Pkcs12File {
  private Pkcs12File() {}

  /// Writes a key and its certificate chain to a PKCS#12 file, replacing any existing file. Only
  /// the owner may read the file.
  ///
  /// @param name the name under which a browser lists the certificate
  /// @param password printable ASCII; may be empty
  static void write(KeyAndChain made, String name, String password, Path file) throws IOException {
    var content = new ByteArrayOutputStream();
    try {
      var store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          name, made.key(), password.toCharArray(), made.chain().toArray(Certificate[]::new));
      store.store(content, password.toCharArray());
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    Files.deleteIfExists(file);
    PemFiles.create(file, content.toByteArray(), OwnerOnly.FILE);
  }
}
