package io.quorate.system.packaging;

import static io.quorate.system.packaging.RecordedChanges.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.client.ByteSequence;
import io.quorate.client.Codec;
import io.quorate.client.GroupUsage;
import io.quorate.client.KeyRange;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.Placement;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/// Checks the data that `compat/released/PlacedData.java` has written.
final class RecordedPlacement {
  private static final int FILES = 20;
  private static final Query ALL_FILES = Query.of(KeyRange.prefix(ByteSequence.of("file/")));

  /// The revision after the first version of each file.
  private static final long OLD_FILES = 1 + FILES;

  private RecordedPlacement() {}

  /// Counts the characters of its commands.
  private static final class Tally implements Machine<String, Long> {
    long characters;
    boolean isLoaded;

    @Override
    public Long apply(String command, Context context) {
      characters += command.length();
      return characters;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(characters);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      characters = in.readLong();
      isLoaded = characters > 0;
    }
  }

  /// Checks all of the recorded state that a backup also preserves.
  static void checkGroups(List<String> endpoints) {
    try (var root = connect(endpoints, "root");
        var ann = connect(endpoints, "ann")) {
      checkLargeValues(root.inGroup("files"));
      checkRestoredGroup(root.inGroup("copy"));
      checkMachine(root);
      checkOwner(root, ann);
      assertThat(root.groups().listUsage())
          .extracting(group -> group.status().name(), GroupUsage::replicas)
          .contains(tuple("files", 3), tuple("tally", 3), tuple("copy", 2), tuple("shop", 1));
    }
  }

  private static Map<String, String> read(QuorateClient group, Query query) {
    var found = new TreeMap<String, String>();
    group.get(query).keyValues().forEach(kv -> found.put("" + kv.key(), "" + kv.value()));
    return found;
  }

  private static Map<String, String> files(String version, int first) {
    var files = new TreeMap<String, String>();
    for (int file = first; file < FILES; file++) {
      files.put("file/" + file, (version + file).repeat(10_000));
    }
    return files;
  }

  private static void checkLargeValues(QuorateClient files) {
    assertThat(read(files, ALL_FILES)).isEqualTo(files("new", 1));
    assertThat(read(files, ALL_FILES.at(OLD_FILES))).isEqualTo(files("old", 0));
    assertThat(files.get("last").orElseThrow().value()).hasToString("last".repeat(1_000));
  }

  /// Checks the group `copy`, which was restored from `files` with its revision raised by 1,000 and
  /// without history.
  private static void checkRestoredGroup(QuorateClient copy) {
    assertThat(read(copy, ALL_FILES)).isEqualTo(files("new", 1));
    assertThat(copy.get(ALL_FILES).revision()).isEqualTo(OLD_FILES + FILES + 1 + 1_000);
    assertThatThrownBy(() -> copy.get(ALL_FILES.at(OLD_FILES))).hasMessageContaining("compacted");
  }

  /// A new copy needs the snapshot and the log after it.
  private static void checkMachine(QuorateClient root) {
    try (var tally = root.replicate("tally", MachineType.of("tally", Tally::new, Codec.STRING))) {
      assertThat(tally.apply("new")).isEqualTo(5_000_000 + "after".length() + "new".length());
      assertThat(tally.<Boolean>read(machine -> machine.isLoaded)).isTrue();
    }
  }

  private static void checkOwner(QuorateClient root, QuorateClient ann) {
    assertThat(ann.get("color").orElseThrow().value()).hasToString("red");
    ann.put("size", "large");
    assertThat(root.inGroup("shop").get("size")).isPresent();
    assertThatThrownBy(() -> ann.inGroup("files").get("last"))
        .hasMessageContaining("permission denied");
    // The cluster raises its feature level soon after its start.
    Awaitility.await().ignoreExceptions().untilAsserted(() -> ann.auth().addRole("app"));
    assertThat(root.auth().roles()).contains("app@shop");
    assertThat(ann.auth().roles()).containsExactly("app");
    assertThat(root.groups().listUsage())
        .filteredOn(group -> group.status().name().equals("shop"))
        .extracting(GroupUsage::owner, GroupUsage::quotaBytes, GroupUsage::retention)
        .containsExactly(tuple("ann", 100L << 20, Duration.ofDays(36_500)));
  }

  /// The node in `zone-4` was drained.
  static void checkMap(List<String> endpoints) {
    try (var root = connect(endpoints, "root")) {
      var placement = root.membership().placement();
      assertThat(placement.nodes())
          .extracting(Placement.Node::zone, Placement.Node::isDrained)
          .containsExactlyInAnyOrder(
              tuple("zone-1", false),
              tuple("zone-2", false),
              tuple("zone-3", false),
              tuple("zone-4", true));
      assertThat(placement.groups())
          .extracting(Placement.Group::name, group -> group.voters().size())
          .containsExactlyInAnyOrder(
              tuple("default", 3),
              tuple("files", 3),
              tuple("tally", 3),
              tuple("copy", 2),
              tuple("shop", 1));
    }
  }
}
