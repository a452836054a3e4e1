package io.quorate.client.shell;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The TLS settings that a program has given.
///
/// @param authorities the CAs that sign the nodes' certificates; null for the CAs of the JDK
/// @param certificate the certificate of the client; null if it has none
/// @param skipsVerification whether any certificate of a node is accepted
public record TlsSettings(
    @Nullable Path authorities,
    @Nullable Path certificate,
    @Nullable Path key,
    boolean skipsVerification) {

  /// Whether the program has given any TLS setting. If so, endpoints without a scheme use TLS.
  public boolean areGiven() {
    return authorities != null || certificate != null || skipsVerification;
  }

  /// Reads the TLS files, and builds the client's TLS context.
  ///
  /// @return null if a client of these addresses needs no TLS, so that such a client loads no TLS
  ///   classes
  /// @throws IllegalArgumentException if a file is not usable
  public @Nullable Tls load(List<String> addresses) {
    return areGiven() || addresses.stream().anyMatch(Addresses::usesTls) ? new Tls(this) : null;
  }
}
