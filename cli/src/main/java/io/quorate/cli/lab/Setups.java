package io.quorate.cli.lab;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.lab.Action;
import io.quorate.simulation.lab.Lab;
import io.quorate.simulation.lab.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Reads the page's request for a run. All methods throw an [IllegalArgumentException] with a
/// message for the user if it is not valid.
public final class Setups {
  /// The maximum length of a run in the lab, in microseconds. Each action of the user repeats the
  /// whole run, so a run has to be quick.
  static final long MAX_MICROS = 60_000_000;

  private static final int MAX_ACTIONS = 500;
  private static final int MAX_CHARACTERS = 100;
  private static final int MIN_NODES = 3;
  private static final int MAX_NODES = 7;
  private static final long MAX_SEED = 999_999_999;

  private Setups() {}

  public static Scene scene(String id) {
    var known = oneOf("scene", id, Stream.of(Scene.values()).map(Scene::id).toList());
    return Stream.of(Scene.values())
        .filter(each -> each.id().equals(known))
        .findAny()
        .orElseThrow();
  }

  /// Parses the page's request for a run. Of its fields, only the scene is required.
  static Lab.Setup parse(JsonObject request) {
    var scene = scene(text(request, "scene"));
    int nodes =
        request.has("nodes") ? (int) number(request, "nodes", MIN_NODES, MAX_NODES) : scene.nodes();
    if (scene != Scene.FREE && nodes != scene.nodes()) {
      throw new IllegalArgumentException(
          "the scene %s needs %s nodes".formatted(scene.id(), scene.nodes()));
    }
    var usual = Lab.Setup.of(scene);
    var setup =
        new Lab.Setup(
            scene,
            request.has("seed") ? number(request, "seed", 0, MAX_SEED) : usual.seed(),
            nodes,
            request.has("actions") ? actions(request, nodes) : List.of(),
            request.has("until") ? number(request, "until", 1, MAX_MICROS) : usual.until());
    if (scene.rule().isPresent() && !setup.equals(usual)) {
      throw new IllegalArgumentException(
          "the scene %s is a recording, so its seed, length and actions cannot change"
              .formatted(scene.id()));
    }
    return setup;
  }

  /// The protocol that the request wants to show first, or `all`.
  static String view(JsonObject request, Scene scene) {
    return oneOf("view", text(request, "view"), scene.views());
  }

  private static List<Action.Timed> actions(JsonObject request, int nodes) {
    if (!(request.get("actions") instanceof JsonArray all)) {
      throw new IllegalArgumentException("actions must be a list");
    } else if (all.size() > MAX_ACTIONS) {
      throw new IllegalArgumentException(
          "a run can have at most %s actions: go back, or start over".formatted(MAX_ACTIONS));
    }
    var actions = new ArrayList<Action.Timed>();
    for (var each : all) {
      if (!(each instanceof JsonObject object)) {
        throw new IllegalArgumentException("each action must be an object");
      }
      actions.add(new Action.Timed(number(object, "at", 0, MAX_MICROS), action(object, nodes)));
    }
    return actions;
  }

  private static Action action(JsonObject object, int nodes) {
    var kind = text(object, "kind");
    return switch (kind) {
      case "put" -> new Action.Put(node(object, nodes), key(object), text(object, "value"));
      case "get" -> new Action.Get(node(object, nodes), key(object), level(object));
      case "switch" -> new Action.Switch(node(object, nodes), protocol(object));
      case "crash" -> new Action.Crash(node(object, nodes));
      case "restart" -> new Action.Restart(node(object, nodes));
      case "slow" -> new Action.Slow(node(object, nodes));
      case "speed-up" -> new Action.SpeedUp(node(object, nodes));
      case "cut" -> new Action.Cut(node(object, nodes), other(object, nodes));
      case "mend" -> new Action.Mend(node(object, nodes), other(object, nodes));
      case "heal" -> new Action.Heal();
      case "drop" -> new Action.Drop(protocol(object), number(object, "packet", 0, Long.MAX_VALUE));
      default ->
          throw new IllegalArgumentException(
              "there is no action \"%s\": use put, get, switch, crash, restart, slow, speed-up, cut, mend, heal or drop"
                  .formatted(kind));
    };
  }

  private static int node(JsonObject object, int nodes) {
    return (int) number(object, "node", 0, nodes - 1);
  }

  private static int other(JsonObject object, int nodes) {
    int other = (int) number(object, "other", 0, nodes - 1);
    if (other == node(object, nodes)) {
      throw new IllegalArgumentException("a link needs two different nodes");
    }
    return other;
  }

  private static String key(JsonObject object) {
    var key = text(object, "key");
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key is empty: enter one");
    }
    return key;
  }

  private static String protocol(JsonObject object) {
    return oneOf("protocol", text(object, "protocol"), Protocols.names());
  }

  private static Consistency.Level level(JsonObject object) {
    var names =
        Stream.of(Consistency.Level.values()).map(each -> each.name().toLowerCase(Locale.ROOT));
    var name = oneOf("level", text(object, "level"), names.toList());
    return Consistency.Level.valueOf(name.toUpperCase(Locale.ROOT));
  }

  private static String oneOf(String what, String given, List<String> all) {
    if (!all.contains(given)) {
      throw new IllegalArgumentException(
          "there is no %s \"%s\": use one of %s".formatted(what, given, String.join(", ", all)));
    }
    return given;
  }

  private static String text(JsonObject object, String name) {
    if (object.get(name) instanceof JsonPrimitive value
        && value.isString()
        && value.getAsString().length() <= MAX_CHARACTERS) {
      return value.getAsString();
    }
    throw new IllegalArgumentException(
        "%s must be a text of at most %s characters".formatted(name, MAX_CHARACTERS));
  }

  static long number(JsonObject object, String name, long min, long max) {
    if (object.get(name) instanceof JsonPrimitive value
        && value.isNumber()
        && value.getAsString().matches("[0-9]{1,18}")
        && value.getAsLong() >= min
        && value.getAsLong() <= max) {
      return value.getAsLong();
    }
    throw new IllegalArgumentException(
        "%s must be a whole number from %s to %s".formatted(name, min, max));
  }
}
