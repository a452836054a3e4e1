package io.quorate.client;

import io.quorate.api.quorate.GroupSettings;
import java.util.List;

/// The zones that a group's settings name for its voters, its learners and its leader.
///
/// @param zones as in [GroupOptions#zones]
/// @param learnerZones as in [GroupOptions#learnerZones]
/// @param leaderZone as in [GroupOptions#leaderZone]
public record GroupZones(List<String> zones, List<String> learnerZones, String leaderZone) {
  public GroupZones {
    zones = List.copyOf(zones);
    learnerZones = List.copyOf(learnerZones);
  }

  static GroupZones of(GroupSettings settings) {
    return new GroupZones(
        settings.getZones().getNamesList(),
        settings.getLearnerZones().getNamesList(),
        settings.getLeaderZone());
  }
}
