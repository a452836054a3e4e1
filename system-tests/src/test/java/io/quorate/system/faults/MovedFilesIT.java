package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.system.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose files were moved refuses to start, names the file, and changes nothing. So putting
/// the files back repairs it.
class MovedFilesIT {
  private static final String SEGMENTS = "--segment-bytes=1048576";
  private static final List<String> GROUPS = List.of("default", "orders");

  @TempDir Path directory;

  private static void fill(QuorateClient client, String prefix) {
    var value = new byte[600_000];
    for (int i = 0; i < 5; i++) {
      new Random(i).nextBytes(value);
      for (var group : GROUPS) {
        client.inGroup(group).put(prefix + i, Arrays.toString(value).substring(0, value.length));
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private static Map<String, Integer> content(Path data) throws IOException {
    var all = new TreeMap<String, Integer>();
    try (var files = Files.walk(data)) {
      for (var file : files.filter(each -> !each.endsWith("lock")).toList()) {
        int hash = Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file));
        all.put(data.relativize(file).toString(), hash);
      }
    }
    return all;
  }

  private static String firstFile(Path data, String folder, String ending) throws IOException {
    return content(data).keySet().stream()
        .filter(name -> name.startsWith(folder + "/") && name.endsWith(ending))
        .findFirst()
        .orElseThrow();
  }

  private static String refusal(LocalNodes nodes) throws Exception {
    var member = nodes.member(1);
    var flags = new ArrayList<>(member.flags(List.of(member), "test", nodes.data(1)));
    flags.add(SEGMENTS);
    try {
      var server = Server.start(ServerConfig.parse(flags, Map.of()), _ -> {});
      var why = server.outOfService();
      server.stop();
      return String.valueOf(why);
    } catch (UsageException e) {
      return e.getMessage();
    }
  }

  /// @param older where their replacements are; null for none
  private void expect(LocalNodes nodes, Path older, String error, String... names)
      throws Exception {
    var data = nodes.data(1);
    for (int i = 0; i < names.length; i++) {
      Files.move(data.resolve(names[i]), directory.resolve("aside" + i));
      if (older != null) {
        copy(older.resolve(names[i]), data.resolve(names[i]));
      }
    }
    var before = content(data);
    assertThat(refusal(nodes)).as(names[0]).contains(error).containsOnlyOnce("put the files back");
    assertThat(content(data)).as(names[0]).isEqualTo(before);
    for (int i = 0; i < names.length; i++) {
      Directories.delete(data.resolve(names[i]));
      Files.move(directory.resolve("aside" + i), data.resolve(names[i]));
    }
  }

  @Test
  void refusedStartChangesNoFile() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      var data = nodes.data(1);
      var older = directory.resolve("older");
      nodes.start(SEGMENTS);
      nodes.client(1).groups().create("orders");
      fill(nodes.client(1), "old");
      nodes.stop(1);
      copy(data, older);
      nodes.start(SEGMENTS);
      fill(nodes.client(1), "new");
      nodes.stop(1);

      expect(nodes, null, "groups/1 is missing", "groups/1");
      expect(nodes, null, "groups/1 is missing", "groups");
      expect(nodes, null, "store/1 is missing", "store");
      expect(nodes, null, "store/1 is missing", "store", "groups");
      expect(nodes, null, "CURRENT is missing", "groups/1/CURRENT");
      expect(nodes, null, "identity", "identity");
      expect(nodes, null, "the journal is missing", "journal");
      expect(nodes, null, "its identity and its journal are missing", "identity", "journal");
      for (var database : List.of("store/1", "groups/1")) {
        expect(nodes, older, database + " is older than the journal", database);
        for (var ending : List.of(".sst", ".values")) {
          var file = firstFile(data, database, ending);
          expect(nodes, null, file, file);
        }
      }
      expect(nodes, older, "the journal ends with frame", "journal");
      expect(nodes, older, "the journal is older than", "journal", "journal-end");

      copy(older.resolve("store/1"), data.resolve("store/1.bak"));
      nodes.start(SEGMENTS);
      for (var group : GROUPS) {
        assertThat(nodes.client(1).inGroup(group).get("new4")).isPresent();
      }
      nodes.stop(1);
      assertThat(data.resolve("store/1.bak/CURRENT")).exists();
    }
  }
}
