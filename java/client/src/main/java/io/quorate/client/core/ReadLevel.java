package io.quorate.client.core;

import io.quorate.api.connection.Headers;
import java.util.Map;

/// A consistency level as the request metadata express it.
///
/// @param minRevision 0 for any
/// @param maxStalenessMillis negative unless the level is `bounded`
public record ReadLevel(String name, long minRevision, long maxStalenessMillis) {
  public static final ReadLevel LINEARIZABLE = new ReadLevel("linearizable", 0, -1);
  public static final ReadLevel SEQUENTIAL = new ReadLevel("sequential", 0, -1);
  public static final ReadLevel EVENTUAL = new ReadLevel("eventual", 0, -1);

  public ReadLevel atLeast(long revision) {
    return new ReadLevel(name, revision, maxStalenessMillis);
  }

  boolean isSequential() {
    return name.equals(SEQUENTIAL.name);
  }

  /// Adds the headers for this consistency level to the metadata of a request.
  ///
  /// @param seen the highest revision that the client has seen
  void addTo(Map<String, String> metadata, long seen) {
    metadata.put(Headers.CONSISTENCY, name);
    long revision = isSequential() ? Math.max(seen, minRevision) : minRevision;
    if (revision > 0) {
      metadata.put(Headers.MIN_REVISION, Long.toString(revision));
    }
    if (maxStalenessMillis >= 0) {
      metadata.put(Headers.MAX_STALENESS, Long.toString(maxStalenessMillis));
    }
  }
}
