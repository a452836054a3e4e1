package io.quorate.cli.admin.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.ZoneDistance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Shows the round-trip times between the zones, and how long a write to a group takes from each
/// zone.
record DistanceTable(String group, List<ZoneDistance> zones) {
  /// The round-trip time at which zones begin to count as far apart. The pauses of a busy host can
  /// make nodes in one room seem a few milliseconds apart.
  private static final Duration NOTABLE = Duration.ofMillis(10);

  boolean isNotable() {
    return zones.stream()
        .flatMap(zone -> zone.roundTrips().values().stream())
        .anyMatch(roundTrip -> roundTrip.compareTo(NOTABLE) >= 0);
  }

  List<String> lines() {
    if (zones.size() < 2) {
      return List.of();
    }
    var heads = new ArrayList<>(List.of("ROUND TRIP"));
    zones.forEach(zone -> heads.add("to " + zone.zone()));
    heads.add("A WRITE TO " + group);
    var table = new Table(heads.toArray(String[]::new));
    for (var from : zones) {
      var cells = new ArrayList<String>();
      cells.add("from " + from.zone() + (from.hasLeader() ? " (leader)" : ""));
      for (var to : zones) {
        var roundTrip = from.roundTrips().getOrDefault(to.zone(), Duration.ZERO);
        cells.add(to.equals(from) ? "-" : millis(roundTrip));
      }
      cells.add(from.write().map(DistanceTable::millis).orElse("?"));
      table.row(cells.toArray());
    }
    var lines = new ArrayList<>(List.of(""));
    lines.addAll(table.lines());
    return List.copyOf(lines);
  }

  private static String millis(Duration time) {
    var format = time.compareTo(NOTABLE) < 0 ? "%.1f ms" : "%.0f ms";
    return String.format(Locale.ROOT, format, inMillis(time));
  }

  private static double inMillis(Duration time) {
    return time.toNanos() / 1e6;
  }

  JsonArray json() {
    return Json.array(zones, DistanceTable::json);
  }

  private static JsonObject json(ZoneDistance zone) {
    var object = Json.object("zone", zone.zone(), "hasLeader", zone.hasLeader());
    var roundTrips = new JsonObject();
    zone.roundTrips().forEach((to, time) -> roundTrips.addProperty(to, inMillis(time)));
    object.add("roundTripMillis", roundTrips);
    zone.write().ifPresent(time -> object.addProperty("writeMillis", inMillis(time)));
    return object;
  }
}
