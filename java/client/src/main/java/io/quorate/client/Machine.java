package io.quorate.client;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A state that changes only by commands. [QuorateClient#replicate] keeps a *copy* of it in each
/// program, and all copies apply the same commands in the same order.
///
/// One thread calls all methods of a copy, so they need no locks. They must be deterministic: no
/// clock, no random number, no static field that changes, and no effect outside of the object. A
/// machine that is [AutoCloseable] is closed when its copy no longer needs it.
///
/// @param <C> the commands
/// @param <A> their answers
public interface Machine<C, A extends @Nullable Object> {
  /// Applies a command to the state. An exception stops this copy of the machine, so refuse a
  /// command by returning an ordinary answer.
  ///
  /// @return the answer for the caller. It must not share anything mutable with the state
  A apply(C command, Context context);

  /// Writes the whole state, and leaves it unchanged.
  void save(DataOutputStream out) throws IOException;

  /// Reads what [#save] has written. It is called on a new object.
  void load(DataInputStream in) throws IOException;

  /// Tells a new machine object the version that all copies agree on, before any other call. The
  /// method is called again when the version rises. Until the version has risen, new code must act
  /// and save as the old code does.
  ///
  /// @see MachineType#version(int)
  default void onVersion(int version) {}

  /// What all copies know about a command.
  ///
  /// @param position counts the commands of the machine, from 1
  /// @param time the sender's clock, in whole milliseconds. It never goes back
  /// @param version as in [Machine#onVersion]
  record Context(long position, Instant time, int version) {}
}
