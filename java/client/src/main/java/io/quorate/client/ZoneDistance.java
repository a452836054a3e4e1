package io.quorate.client;

import io.quorate.api.quorate.ZoneDistances;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// How far a zone is from the other zones, as the nodes measure it.
///
/// @param zone a node without a zone stands for itself, under its own name
/// @param roundTrips by zone, between the nearest nodes
/// @param write how long a write to the group takes from this zone, without disks and processing.
///   Empty if the node that answers knows no leader of the group
/// @param hasLeader whether the group's leader is in this zone
public record ZoneDistance(
    String zone, Map<String, Duration> roundTrips, Optional<Duration> write, boolean hasLeader) {
  public ZoneDistance {
    roundTrips = Collections.unmodifiableMap(new TreeMap<>(roundTrips));
  }

  static ZoneDistance of(ZoneDistances row, List<ZoneDistances> all) {
    var roundTrips = new TreeMap<String, Duration>();
    for (int i = 0; i < Math.min(all.size(), row.getRoundTripMicrosCount()); i++) {
      roundTrips.put(all.get(i).getZone(), micros(row.getRoundTripMicros(i)));
    }
    var write = Optional.of(micros(row.getWriteMicros())).filter(any -> row.hasWriteMicros());
    return new ZoneDistance(row.getZone(), roundTrips, write, row.getHasLeader());
  }

  private static Duration micros(long count) {
    return Duration.of(count, ChronoUnit.MICROS);
  }
}
