package io.quorate.simulation.world;

import io.quorate.simulation.checks.Onlooker;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The trace of a run, one line per event. Disabled traces cost nothing.
public final class Trace {
  /// A disabled trace.
  public static final Trace NONE = new Trace(null, Onlooker.NONE);

  private final @Nullable Consumer<String> sink;
  private final Onlooker onlooker;
  private Supplier<Long> clock = () -> 0L;

  private Trace(@Nullable Consumer<String> sink, Onlooker onlooker) {
    this.sink = sink;
    this.onlooker = onlooker;
  }

  /// A trace that passes each line to a consumer.
  public static Trace to(Consumer<String> sink) {
    return new Trace(sink, Onlooker.NONE);
  }

  /// Returns a trace that passes the events to an `Onlooker`, and writes no lines of text.
  public static Trace seenBy(Onlooker onlooker) {
    return new Trace(null, onlooker);
  }

  public Onlooker onlooker() {
    return onlooker;
  }

  public boolean hasOnlooker() {
    return !onlooker.equals(Onlooker.NONE);
  }

  void clock(Supplier<Long> now) {
    onlooker.onBegin(now::get);
    if (sink != null) {
      clock = now;
    }
  }

  boolean isOn() {
    return sink != null;
  }

  public void line(Supplier<String> text) {
    if (sink != null) {
      sink.accept(String.format(Locale.ROOT, "%12.6f  %s", clock.get() / 1e9, text.get()));
    }
  }
}
