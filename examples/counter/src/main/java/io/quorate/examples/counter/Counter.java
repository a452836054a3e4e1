package io.quorate.examples.counter;

import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// A replicated number. A command adds a step, and its answer is the new value.
public final class Counter implements Machine<Long, Long> {
  public static final MachineType<Counter, Long, Long> TYPE =
      MachineType.of("counter", Counter::new, Codec.LONG);

  public long value;

  @Override
  public Long apply(Long step, Context context) {
    return value += step;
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
