package io.quorate.cli.admin.groups;

import static io.quorate.cli.admin.groups.GroupSettingOptions.zoneWarnings;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupZones;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneWarningsTest {
  private static final List<String> NODES = List.of("eu", "eu", "eu", "us");

  private static GroupZones in(String zone) {
    return new GroupZones(List.of(zone), List.of(), "");
  }

  @Test
  void zoneWithEnoughNodesGivesNoWarning() {
    assertThat(zoneWarnings(in("eu"), 3, NODES, false)).isEmpty();
  }

  @Test
  void unknownZoneIsQuoted() {
    assertThat(zoneWarnings(in("eu us"), 3, NODES, false))
        .singleElement()
        .asString()
        .contains("\"eu us\"", "eu, us", "commas");
  }

  @Test
  void votersOutsideTheZonesAreAnnounced() {
    assertThat(zoneWarnings(in("us"), 3, NODES, false))
        .singleElement()
        .asString()
        .contains("only 1 of the 3 voters");
  }

  @Test
  void zonesOverrideTheVotersOfDefault() {
    assertThat(zoneWarnings(in("eu"), 3, NODES, true))
        .singleElement()
        .asString()
        .contains("keeps 3 voters");
  }
}
