package io.quorate.embedded;

import io.grpc.Context;
import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// The counter machine from the manual. Applying [#POISON] as a command throws an exception.
final class Counter implements Machine<Long, Long> {
  static final MachineType<Counter, Long, Long> TYPE =
      MachineType.of("counter", Counter::new, Codec.LONG);

  static final long POISON = Long.MIN_VALUE;

  long value;

  @Override
  public Long apply(Long step, Context context) {
    return value += Math.absExact(step);
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeLong(value);
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    value = in.readLong();
  }
}
