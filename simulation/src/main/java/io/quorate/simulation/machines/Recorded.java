package io.quorate.simulation.machines;

import io.grpc.Context;
import io.quorate.base.Bytes;
import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.simulation.checks.ViolationException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Wraps the state machine of one copy, and reports what it does to the [MachineHistory]. Each
/// wrapped command begins with its id in that history, and is answered with its position in the
/// log.
public final class Recorded<M extends Machine<C, A>, C, A extends @Nullable Object>
    implements Machine<byte[], Long>, AutoCloseable {
  private final MachineHistory<M, C, A> history;
  private final MachineUnderTest<M, C, A> subject;
  private final int highest;
  private final M machine;
  private long position;
  private int version;

  /// The position of the snapshot that this copy has loaded; 0 if it has applied the whole log.
  private long loadedAt;

  private Recorded(MachineHistory<M, C, A> history, int highest) {
    this.history = history;
    this.subject = history.subject();
    this.highest = highest;
    this.machine = subject.type().create();
  }

  /// Returns the machine type whose copies wrap the machine under test and report to `history`.
  ///
  /// @param highest the version of the program's code
  public static <M extends Machine<C, A>, C, A extends @Nullable Object>
      MachineType<Recorded<M, C, A>, byte[], Long> type(
          MachineHistory<M, C, A> history, int highest) {
    return MachineType.<Recorded<M, C, A>, byte[], Long>of(
            history.subject().type().name(), () -> new Recorded<>(history, highest), Codec.BYTES)
        .version(highest);
  }

  public static byte[] command(long id, byte[] encoded) {
    return ByteBuffer.allocate(Long.BYTES + encoded.length).putLong(id).put(encoded).array();
  }

  @Override
  public void onVersion(int now) {
    ViolationException.check(
        now <= highest, "Y5", "code of version %s runs a machine of version %s", highest, now);
    version = now;
    machine.onVersion(now);
  }

  @Override
  public Long apply(byte[] command, Context given) {
    var time = given.time().plusMillis(subject.addedMillis().applyAsLong(given.position()));
    var context = new Context(given.position(), time, given.version());
    ViolationException.check(
        context.position() == position + 1,
        "Y1",
        "a copy applies command %s after command %s",
        context.position(),
        position);
    position++;
    var encoded = Arrays.copyOfRange(command, Long.BYTES, command.length);
    history.onApplied(ByteBuffer.wrap(command).getLong(), Bytes.of(encoded), context);
    var answer = machine.apply(subject.type().commands().decode(encoded.clone()), context);
    observe(Observation.ANSWER, subject.describe().apply(answer));
    return position;
  }

  /// Runs the read with this number on the machine under test, if it has such a read, and records
  /// the result.
  ///
  /// @return the log position at which the read ran
  public long read(int number) {
    if (number < subject.reads().size()) {
      observe(number, subject.read(number, machine));
    }
    return position;
  }

  private void observe(int read, String result) {
    history.add(new Observation(position, version, read, result, loadedAt));
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeLong(position);
    machine.save(out);
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    position = in.readLong();
    loadedAt = position;
    history.onLoad(position);
    machine.load(in);
  }

  @Override
  public void close() {
    Reference.close(machine);
  }
}
