package io.quorate.cli.lab;

import com.google.gson.Gson;
import io.quorate.simulation.lab.Recording;
import io.quorate.simulation.lab.Scene;

/// The runs of deliberately broken protocols (mutants), which scenes show beside the real ones.
/// They ship as data, because the product contains no broken code. `BrokenRunsTest` records them,
/// and fails if they are outdated.
final class BrokenRuns {
  private BrokenRuns() {}

  /// Returns the recorded run of a scene's broken protocol.
  ///
  /// @param scene a scene that has a [rule][Scene#rule]
  static Recording of(Scene scene) {
    return new Gson()
        .fromJson(LabPage.read("broken/%s.json".formatted(scene.id())), Recording.class);
  }
}
