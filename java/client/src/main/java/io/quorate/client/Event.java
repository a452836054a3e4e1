package io.quorate.client;

import org.jspecify.annotations.Nullable;

/// A change of a key.
///
/// @param keyValue the new state; for a delete, only the key and, as `modRevision`, the revision of
///   the delete
/// @param previous the state before; null if the key did not exist, the old version is compacted,
///   or it was not requested
public record Event(Kind kind, KeyValue keyValue, @Nullable KeyValue previous) {
  public enum Kind {
    PUT,
    DELETE
  }

  static Event of(io.quorate.api.mvcc.Event event) {
    return new Event(
        event.getType() == io.quorate.api.mvcc.Event.EventType.DELETE ? Kind.DELETE : Kind.PUT,
        Wire.keyValue(event.getKv()),
        Wire.keyValueIf(event.hasPrevKv(), event.getPrevKv()));
  }
}
