package io.quorate.cli.lab;

import com.google.gson.JsonObject;
import io.quorate.node.Protocols;
import io.quorate.simulation.lab.Lab;
import io.quorate.simulation.lab.LabCluster;
import io.quorate.simulation.lab.Scene;
import io.quorate.simulation.runs.Plan;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What a lab offers: the scenes, or one seed of the simulator.
public sealed interface Programme {
  /// The request for the first run.
  JsonObject opening();

  /// Executes a run.
  ///
  /// @throws IllegalArgumentException with a message for the user if the request is not valid
  Show show(JsonObject request);

  /// Each run is executed with all protocols.
  ///
  /// @param protocol the protocol to show first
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
      return new Show(
          setup.scene().title(),
          setup.scene().summary(),
          complete,
          Stream.of(Scene.values()).map(each -> new Show.Choice(each.id(), each.title())).toList(),
          setup.scene() == Scene.PARTIAL ? "all" : protocol,
          LabCluster.DELAY / 1_000,
          Setups.MAX_MICROS,
          Protocols.names().stream().map(each -> Lab.run(setup, each)).toList());
    }
  }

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
          0,
          0,
          List.of(recording));
    }
  }
}
