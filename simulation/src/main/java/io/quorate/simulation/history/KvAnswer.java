package io.quorate.simulation.history;

import io.quorate.simulation.history.KvRequest.Found;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The response to a request.
///
/// @param revision the revision of the change or of the state that was read
/// @param succeeded whether the conditions held
/// @param results the result of each step of the executed branch
public record KvAnswer(long revision, boolean succeeded, List<Result> results) {
  /// The result of one operation of a request: a put, a delete or a range read.
  public sealed interface Result {
    Stream<Found> found();
  }

  /// The result of a put.
  ///
  /// @param previous the previous value; null if the key was absent or the value was not requested
  public record OfPut(@Nullable Found previous) implements Result {
    @Override
    public Stream<Found> found() {
      return Stream.ofNullable(previous);
    }
  }

  /// The result of a delete.
  ///
  /// @param previous the deleted keys with their values; null if they were not requested
  public record OfDelete(long count, @Nullable List<Found> previous) implements Result {
    @Override
    public Stream<Found> found() {
      return previous == null ? Stream.empty() : previous.stream();
    }
  }

  /// The result of a range read.
  ///
  /// @param count the number of keys in the range, regardless of the limit
  public record OfRange(List<Found> kvs, long count, boolean more) implements Result {
    @Override
    public Stream<Found> found() {
      return kvs.stream();
    }
  }

  public static KvAnswer of(long revision, Result result) {
    return new KvAnswer(revision, true, List.of(result));
  }

  /// Whether the request changed something. The change then has this revision.
  boolean wrote() {
    return results.stream()
        .anyMatch(
            each -> each instanceof OfPut || (each instanceof OfDelete(long n, var p) && n > 0));
  }

  public Stream<Found> found() {
    return results.stream().flatMap(Result::found);
  }
}
