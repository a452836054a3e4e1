package io.quorate.client;

/// Stores a value under a key.
///
/// @param lease the lease to attach the key to, or 0 to detach it
/// @param previous whether to return the previous state of the key
public record Put(ByteSequence key, ByteSequence value, long lease, boolean previous)
    implements Operation {

  public static Put of(ByteSequence key, ByteSequence value) {
    return new Put(key, value, 0, false);
  }

  public static Put of(String key, String value) {
    return of(ByteSequence.of(key), ByteSequence.of(value));
  }

  public Put lease(long id) {
    return new Put(key, value, id, previous);
  }

  public Put previous(boolean isReturned) {
    return new Put(key, value, lease, isReturned);
  }
}
