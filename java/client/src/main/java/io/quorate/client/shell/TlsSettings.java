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

  /// Whether anything is set. Endpoints without a scheme then use TLS.
  public boolean areGiven() {
    return authorities != null || certificate != null || skipsVerification;
  }

  /// @return null if a client of these addresses needs no TLS, so that it loads none of its classes
  /// @throws IllegalArgumentException if a file is not usable
  public @Nullable Tls load(List<String> addresses) {
    return areGiven() || addresses.stream().anyMatch(Addresses::usesTls) ? new Tls(this) : null;
  }
}
