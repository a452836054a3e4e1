package io.quorate.spring;

/// A bean of this type gives the client its tokens, as
/// [io.quorate.client.ClientBuilder#tokenSupplier] describes. It takes precedence over
/// `quorate.user` and `quorate.token-file`.
@FunctionalInterface
public interface QuorateTokenSupplier {
  /// Returns a token that is valid now.
  String token();
}
