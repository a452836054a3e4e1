package io.quorate.simulation.world;

import io.quorate.simulation.checks.JournalFrames;
import java.util.ArrayList;
import java.util.List;

/// Finds the journal frames that are proven complete, because a later frame follows them. No node
/// may mistake damage in such a frame for a torn tail.
final class ProvenFrames {
  /// The location of a frame on the disk.
  ///
  /// @param offset the position in the file
  record Place(String file, int offset, int length) {}

  private ProvenFrames() {}

  /// Returns the journal frames on a disk that are proven complete, because a later frame follows
  /// them. These are all frames but the last in the newest run of consecutive segments. Older
  /// segments are obsolete.
  static List<Place> on(SimulatedDisk disk) {
    var places = new ArrayList<Place>();
    long next = -1;
    for (var name : disk.files("journal")) {
      if (name.matches("[0-9a-f]{16}")) {
        var file = "journal/" + name;
        long segment = Long.parseUnsignedLong(name, 16);
        if (segment != next) {
          places.clear();
        }
        next = segment + 1;
        for (var place : JournalFrames.of(segment, disk.durable(file))) {
          places.add(new Place(file, place.offset(), place.length()));
        }
      }
    }
    return places.isEmpty() ? places : places.subList(0, places.size() - 1);
  }
}
