package io.quorate.server.rpc;

import io.grpc.Metadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The keys of request and response metadata. gRPC checks each character of a key's name, so each
/// key is created once.
public final class MetadataKeys {
  private static final Map<String, Metadata.Key<String>> KEYS = new ConcurrentHashMap<>();

  private MetadataKeys() {}

  /// Returns the cached metadata key with the given name.
  ///
  /// @param name one of the few names that the node uses, not one that a client chose
  public static Metadata.Key<String> named(String name) {
    return KEYS.computeIfAbsent(
        name, each -> Metadata.Key.of(each, Metadata.ASCII_STRING_MARSHALLER));
  }
}
