package io.quorate.simulation.world;

import java.util.ArrayList;
import java.util.List;

/// A default that can be overridden for a while. The latest override wins, and each one ends
/// separately.
///
/// @param <T> the type of the value
final class Overridable<T> {
  private static final class Spell<T> {
    final T what;

    Spell(T what) {
      this.what = what;
    }
  }

  private final T usually;
  private final List<Spell<T>> spells = new ArrayList<>();

  Overridable(T usually) {
    this.usually = usually;
  }

  T now() {
    return spells.isEmpty() ? usually : spells.getLast().what;
  }

  /// Overrides the value, and returns an action that ends this override.
  Runnable begin(T what) {
    var spell = new Spell<>(what);
    spells.add(spell);
    return () -> spells.remove(spell);
  }

  void endAll() {
    spells.clear();
  }
}
