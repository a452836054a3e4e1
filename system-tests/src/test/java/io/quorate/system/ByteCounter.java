package io.quorate.system;

import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.Replicated;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// A machine that adds up the lengths of its commands.
public final class ByteCounter implements Machine<byte[], Long> {
  /// The number of commands of [#causeSnapshot].
  public static final int COMMANDS_PER_SNAPSHOT = 9;

  private long bytes;

  public static MachineType<ByteCounter, byte[], Long> type(int version) {
    return MachineType.of("byte-counter", ByteCounter::new, Codec.BYTES).version(version);
  }

  /// Applies so many large commands that the last one makes a snapshot due.
  public static void causeSnapshot(Replicated<ByteCounter, byte[], Long> copy) {
    for (int i = 0; i < COMMANDS_PER_SNAPSHOT; i++) {
      copy.apply(new byte[500_000]);
    }
  }

  @Override
  public Long apply(byte[] command, Context context) {
    bytes += command.length;
    return bytes;
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeLong(bytes);
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    bytes = in.readLong();
  }
}
