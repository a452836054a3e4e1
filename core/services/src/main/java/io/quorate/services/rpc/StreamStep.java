package io.quorate.services.rpc;

import io.quorate.base.Bytes;
import java.util.List;

/// Requests of a stream that its service processes together, such as the consecutive writes of a
/// ZooKeeper connection. They count as one call each, and are timed as one call.

public interface StreamStep {
  /// One request of a step.
  record Part(List<Bytes> keys, int bytes) {}

  int size();

  /// The number of requests that no earlier step has counted towards the rate limits.
  int unratedSize();

  /// The bytes that those requests write.
  long unratedBytes();

  /// The step's name in the log of slow calls.
  String name();

  /// The identities that the client has in the stream's own protocol.
  List<String> identities();

  List<Part> parts();
}
