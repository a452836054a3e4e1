package io.quorate.base.accounts;

/// What a call needs memory for. Waiting calls get room in the order of these constants.
public enum Need {
  /// Something that is in the node's memory already, such as a complete request. It goes first,
  /// because only its end frees that memory.
  PRESENT,
  /// The response of a read. The read runs again when it has room.
  RESPONSE,
  /// A large request that its client has not sent yet.
  ARRIVAL
}
