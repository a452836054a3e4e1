package io.quorate.consensus;

/// A message between the members of an era. Each protocol has its own sealed subtype.
///
/// A message with a promise, such as a vote or an acknowledgement, is no `Notice`. It can only be
/// sent with [Effects#sendDurably]; sending it earlier does not compile.
public interface Message {
  /// A message that promises nothing about the sender's durable state.
  interface Notice extends Message {}
}
