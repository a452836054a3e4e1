package io.quorate.consensus;

/// A message between the members of an era. Each protocol has its own sealed subtype.
///
/// A message that promises something about the sender's durable state, such as a vote or an
/// acknowledgement, is not a `Notice`. Such a message can only be sent with [Effects#sendDurably],
/// so code that sends it too early does not compile.
public interface Message {
  /// A message that promises nothing about the sender's durable state.
  interface Notice extends Message {}
}
