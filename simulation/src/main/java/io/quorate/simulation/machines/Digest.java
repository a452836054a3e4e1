package io.quorate.simulation.machines;

import io.grpc.Context;
import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// The state machine that `quorate sim` replicates. Its answers depend on all earlier commands and
/// their contexts, and its snapshots have several chunks.
public final class Digest implements Machine<Long, Long> {
  public static final MachineType<Digest, Long, Long> TYPE =
      MachineType.of("digest", Digest::new, Codec.LONG);

  public static final MachineUnderTest<Digest, Long, Long> SUBJECT =
      new MachineUnderTest<>(
          TYPE.version(2),
          1,
          (random, _) -> random.nextLong(),
          List.of(Digest::value),
          String::valueOf,
          64,
          _ -> 0);

  private final long[] cells = new long[20];
  private int version;

  public long value() {
    return Arrays.stream(cells).reduce(version, (sum, cell) -> 31 * sum + cell);
  }

  @Override
  public void onVersion(int now) {
    version = now;
  }

  @Override
  public Long apply(Long command, Context context) {
    cells[Math.floorMod(command, cells.length)] +=
        command + context.position() * context.time().toEpochMilli() + value();
    return value();
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    for (long cell : cells) {
      out.writeLong(cell);
    }
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    for (int i = 0; i < cells.length; i++) {
      cells[i] = in.readLong();
    }
  }
}
