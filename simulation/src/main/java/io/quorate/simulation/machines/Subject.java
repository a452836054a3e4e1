package io.quorate.simulation.machines;

import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
// texts
import org.jspecify.annotations.Nullable;

/// A machine under test, and how programs use it.
///
/// @param firstVersion the version of the code that the first programs run
/// @param describe turns an answer or the result of a read into a text. Equal values get equal
/// @param chunkBytes the size of a snapshot's chunks
public record Subject<M extends Machine<C, A>, C, A extends @Nullable Object>(
    MachineType<M, C, A> type,
    int firstVersion,
    Function<RandomGenerator, C> commands,
    List<Function<? super M, ? extends @Nullable Object>> reads,
    Function<@Nullable Object, String> describe,
    int chunkBytes) {

  /// The result of a read as a text.
  public String read(int number, M machine) {
    return resultOf(() -> reads.get(number).apply(machine), describe);
  }

  /// The result of a user's code as a text. An exception is a result too.
  public static String resultOf(
      Supplier<@Nullable Object> code, Function<@Nullable Object, String> describe) {
    try {
      return describe.apply(code.get());
    } catch (RuntimeException e) {
      return "throws " + e.getClass().getName();
    }
  }
}
