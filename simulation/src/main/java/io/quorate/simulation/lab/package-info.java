/// The runs of `quorate lab`. A run is a [Scene] with a seed and a list of [Action]s, or a seed of
/// the simulator. [Lab] executes it from the beginning, and returns a [Recording] that a page can
/// play in both directions.
///
/// A scene is a [Script] that acts on a [Stage]. The [Recorder] follows the nodes, and the
/// [Narrator] describes their steps.
@NullMarked
package io.quorate.simulation.lab;

import org.jspecify.annotations.NullMarked;
