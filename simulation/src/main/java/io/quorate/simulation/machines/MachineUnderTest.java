package io.quorate.simulation.machines;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A state machine under test, and how the simulated programs use it.
///
/// @param firstVersion the version of the code that the first programs run
/// @param commands draws a command for the version that the machine has
/// @param describe turns an answer or the result of a read into a text, the same for equal values
/// @param chunkBytes the size of a snapshot's chunks
/// @param addedMillis for each log position, the milliseconds that are added to the time that the
///   machine sees. They never decrease
public record MachineUnderTest<M extends Machine<C, A>, C, A extends @Nullable Object>(
    MachineType<M, C, A> type,
    int firstVersion,
    BiFunction<RandomGenerator, Integer, C> commands,
    List<Function<? super M, ? extends @Nullable Object>> reads,
    Function<@Nullable Object, String> describe,
    int chunkBytes,
    LongUnaryOperator addedMillis) {

  /// Checks that the codec decodes a command to what was encoded. All copies decode alike, so no
  /// comparison of copies would notice a codec that changes commands.
  public void checkCodec(C command, byte[] encoded) {
    var sent = describe.apply(command);
    var decoded = describe.apply(type.commands().decode(encoded.clone()));
    if (!sent.equals(decoded)) {
      throw new CodecException(sent, decoded);
    }
  }

  /// Thrown if a codec has decoded a different command than it has encoded.
  public static final class CodecException extends RuntimeException {
    public final String sent;
    public final String decoded;

    CodecException(String sent, String decoded) {
      super("the codec turns %s into %s".formatted(sent, decoded));
      this.sent = sent;
      this.decoded = decoded;
    }
  }

  /// Runs the read with this number on a machine, and returns its result as a text.
  public String read(int number, M machine) {
    return resultOf(() -> reads.get(number).apply(machine), describe);
  }

  /// Runs a user's code, and returns its result as a text. An exception counts as a result too.
  public static String resultOf(
      Supplier<@Nullable Object> code, Function<@Nullable Object, String> describe) {
    try {
      return describe.apply(code.get());
    } catch (RuntimeException | AssertionError e) {
      return "throws " + e.getClass().getName();
    }
  }
}
