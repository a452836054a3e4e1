package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A view that allows a limited amount of work, so that a read can be tried as a short one.
///
/// Work is counted in steps of a cursor. The bytes of an entry count after it was read, so one
/// entry of any size is always allowed.
public final class LimitedView implements EngineView {
  /// The cost of a lookup or a seek, in steps of a cursor.
  private static final int LOOKUP_STEPS = 8;

  /// The cost of reading a value, in steps of a cursor. Values are read together, and each may need
  /// a block of its own.
  private static final int VALUE_STEPS = 16;

  /// The number of bytes that count as one unit of a read's work. Reading them takes about as long
  /// as one step of a cursor.
  private static final int STEP_BYTES = 512;

  /// Signals that a read has reached its limit of work, or was abandoned.
  public static final class ExceededException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private ExceededException() {
      super(null, null, false, false);
    }
  }

  private final EngineView view;
  private long stepsLeft = Long.MAX_VALUE;
  private BooleanSupplier isAbandoned = () -> false;
  private long pausesAt = Long.MIN_VALUE;
  private Runnable pause = () -> {};

  /// Creates a view that has no limit until [#allow] sets one.
  public LimitedView(EngineView view) {
    this.view = view;
  }

  /// A view without a limit, for a long task that shares its worker.
  ///
  /// @param endStep is called whenever the task has done about this many more steps of a cursor
  public static EngineView inSteps(EngineView view, long steps, Runnable endStep) {
    var limited = new LimitedView(view);
    limited.pausesAt = limited.stepsLeft - steps;
    limited.pause =
        () -> {
          limited.pausesAt = limited.stepsLeft - steps;
          endStep.run();
        };
    return limited;
  }

  /// Resets the limit, so that reads may do `steps` more cursor steps of work. A read is aborted
  /// earlier if `isAbandoned` becomes true.
  public void allow(long steps, BooleanSupplier isAbandoned) {
    this.isAbandoned = isAbandoned;
    stepsLeft = steps;
  }

  public long stepsLeft() {
    return stepsLeft;
  }

  /// Aborts the current read at once if it is going to need more keys than its limit of work
  /// allows.
  public void expectKeys(long count, boolean withValues) {
    if (count > stepsLeft / (withValues ? 1 + VALUE_STEPS : 1)) {
      throw new ExceededException();
    }
  }

  /// Aborts the current read at once if reading the announced values would exceed its limit of
  /// work.
  public void expectValues(long count, long bytes) {
    if (VALUE_STEPS * count + bytes / STEP_BYTES > stepsLeft) {
      throw new ExceededException();
    }
  }

  /// Counts `steps` steps of work against the limit. The work need not have used the engine.
  public void take(long steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0 || isAbandoned.getAsBoolean()) {
      throw new ExceededException();
    } else if (stepsLeft < pausesAt) {
      pause.run();
    }
  }

  private void charge(@Nullable Bytes read) {
    stepsLeft -= read == null ? 0 : read.length() / STEP_BYTES;
  }

  @Override
  public @Nullable Bytes get(Engine.Family family, Bytes key) {
    take(LOOKUP_STEPS);
    var value = view.get(family, key);
    charge(value);
    return value;
  }

  @Override
  public List<@Nullable Bytes> getAll(Engine.Family family, List<Bytes> keys) {
    return getAll(family, keys, _ -> Bytes.EMPTY);
  }

  @Override
  public List<@Nullable Bytes> getAll(
      Engine.Family family, List<Bytes> keys, IntFunction<Bytes> places) {
    take((long) VALUE_STEPS * keys.size());
    var values = view.getAll(family, keys, places);
    values.forEach(this::charge);
    return values;
  }

  @Override
  public Cursor cursor(Engine.Family family, Bytes from, @Nullable Bytes to) {
    take(LOOKUP_STEPS);
    return new LimitedCursor(view.cursor(family, from, to));
  }

  private final class LimitedCursor implements Cursor {
    private final Cursor cursor;

    LimitedCursor(Cursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public boolean isValid() {
      return cursor.isValid();
    }

    @Override
    public Bytes key() {
      var key = cursor.key();
      charge(key);
      return key;
    }

    @Override
    public Bytes value() {
      var value = cursor.value();
      charge(value);
      return value;
    }

    @Override
    public void next() {
      take(1);
      cursor.next();
    }

    @Override
    public void seek(Bytes key) {
      take(LOOKUP_STEPS);
      cursor.seek(key);
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
