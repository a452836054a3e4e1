package io.quorate.cli.lab;

import com.google.gson.JsonObject;
import io.quorate.simulation.lab.Lab;
import io.quorate.simulation.lab.LabCluster;
import io.quorate.simulation.lab.Recording;
import io.quorate.simulation.lab.Scene;
import io.quorate.simulation.runs.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The simulation runs that a lab offers: either the scenes, or one seed of the simulator.
public sealed interface Programme {
  /// Returns the request for the simulation run that the page shows first.
  JsonObject opening();

  /// Executes the simulation run that the page requests, and returns what the page needs to play
  /// it.
  ///
  /// @throws IllegalArgumentException with a message for the user if the request is not valid
  Show show(JsonObject request);

  /// The programme that offers the lab's scenes. Each run is executed with all protocols that its
  /// scene has.
  ///
  /// @param protocol the protocol to show first, where a scene has it
  record Scenes(Scene first, String protocol) implements Programme {
    @Override
    public JsonObject opening() {
      var request = new JsonObject();
      request.addProperty("scene", first.id());
      return request;
    }

    @Override
    public Show show(JsonObject request) {
      var setup = Setups.parse(request);
      var complete = request.deepCopy();
      complete.addProperty("seed", setup.seed());
      complete.addProperty("nodes", setup.nodes());
      complete.addProperty("until", setup.until());
      var scene = setup.scene();
      var recordings = new ArrayList<Recording>();
      scene.protocols().forEach(each -> recordings.add(Lab.run(setup, each)));
      var rule = scene.rule();
      rule.ifPresent(each -> recordings.add(BrokenRuns.of(scene)));
      return new Show(
          scene.title(),
          scene.opening(),
          complete,
          Stream.of(Scene.values()).map(this::choiceOf).toList(),
          request.has("view") ? Setups.view(request, scene) : viewOf(scene),
          scene.style(),
          rule.map(each -> List.of(each.kept(), each.broken())).orElse(List.of()),
          LabCluster.DELAY / 1_000,
          scene == Scene.DISTANCE,
          rule.isPresent() ? 0 : Setups.MAX_MICROS,
          recordings);
    }

    private Show.Choice choiceOf(Scene scene) {
      var titles = new TreeMap<String, String>();
      scene.views().forEach(view -> titles.put(view, scene.title(view)));
      return new Show.Choice(
          scene.id(), scene.title(viewOf(scene)), Scene.course().contains(scene), titles);
    }

    private String viewOf(Scene scene) {
      if (scene.isComparison()) {
        return Scene.ALL;
      }
      return scene.protocols().contains(protocol) ? protocol : scene.protocols().getFirst();
    }
  }

  /// The programme that replays one seed of the simulator.
  ///
  /// @param options the options of `quorate sim` that give the plan
  /// @param from the time to show first, in microseconds
  record Seed(Plan plan, String options, long from) implements Programme {
    @Override
    public JsonObject opening() {
      var request = new JsonObject();
      request.addProperty("from", from);
      return request;
    }

    @Override
    public Show show(JsonObject request) {
      var recording = Lab.replay(plan, Setups.number(request, "from", 0, Long.MAX_VALUE));
      if (recording.from() > recording.end()) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "the run ends after %.3f s: choose an earlier time",
                recording.end() / 1e6));
      }
      return new Show(
          "Seed " + plan.seed(),
          "The run of quorate sim %s. %s"
              .formatted(
                  options,
                  recording.violation().isEmpty()
                      ? "It violates no invariant."
                      : "It ends with a violation."),
          request,
          List.of(),
          plan.protocol().name(),
          Scene.Style.FULL,
          List.of(),
          0,
          false,
          0,
          List.of(recording));
    }
  }
}
