package io.quorate.cli.lab;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.quorate.simulation.lab.Recording;
import io.quorate.simulation.lab.Scene;
import java.util.List;
import java.util.Map;

/// Everything that the page needs to play a run. The page declares the same type in `types.js`.
///
/// @param summary the text with which the run begins
/// @param request the parameters that determine the run
/// @param scenes the scenes that the user may choose; empty for a seed of the simulator
/// @param view the protocol to show first, or `all`
/// @param captions the title of each recording, if they are not the names of their protocols
/// @param delay the one-way delay between nodes in microseconds; 0 if it varies
/// @param showsRoundTrips whether each link is labelled with twice that delay
/// @param limit the length in microseconds to which the run can be extended; 0 if it cannot be
///   changed
public record Show(
    String title,
    String summary,
    JsonObject request,
    List<Choice> scenes,
    String view,
    Scene.Style style,
    List<String> captions,
    long delay,
    boolean showsRoundTrips,
    long limit,
    List<Recording> recordings) {

  /// A scene that the user may choose on the page.
  ///
  /// @param isInCourse whether the scene is part of the lab's course
  /// @param titles its title in each view
  public record Choice(String id, String title, boolean isInCourse, Map<String, String> titles) {}

  /// Returns this record as JSON. The result is safe inside an HTML element, because Gson escapes
  /// `<`, `>` and `&`.
  String toJson() {
    return new Gson().toJson(this);
  }
}
