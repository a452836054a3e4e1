package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.system.Cluster;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command starts while another one writes the same file. The test plays the first one.
class OverlappingCommandsIT {
  @TempDir Path directory;

  /// Asserts that a second command changes nothing while the first one writes the file, and
  /// succeeds once the first one has been killed.
  private static void assertWaitsItsTurn(List<String> second, Path unfinished) throws Exception {
    try (var first = ExclusiveFile.take(unfinished, unfinished)) {
      first.channel().write(ByteBuffer.allocate(1_000_000));
      var refused = Cluster.run(second);
      assertThat(refused.exit()).isEqualTo(2);
      assertThat(refused.err()).contains("another command is writing");
      assertThat(Files.size(unfinished)).isEqualTo(1_000_000);
    }
    Cluster.run(second).success();
    assertThat(unfinished).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "--format=quorate, backup.part",
    "--format=etcd, backup.part",
    "--all-groups, backup/groups.txt.part"
  })
  void secondBackupIsRefused(String option, String unfinished) throws Exception {
    var backup = directory.resolve("backup").toString();
    Files.createDirectories(directory.resolve(unfinished).getParent());
    try (var cluster = EmbeddedCluster.start()) {
      var endpoint = "--endpoints=" + cluster.addresses().getFirst();
      assertWaitsItsTurn(
          Cluster.quorate("snapshot", "save", backup, option, endpoint),
          directory.resolve(unfinished));
    }
    Cluster.run(Cluster.quorate("snapshot", "status", backup)).success();
  }

  @Test
  void linkInThePlaceOfTheTemporaryFileIsNotFollowed() throws Exception {
    var backup = Files.writeString(directory.resolve("backup"), "earlier");
    Files.createSymbolicLink(directory.resolve("backup.part"), backup);
    try (var cluster = EmbeddedCluster.start()) {
      var endpoint = "--endpoints=" + cluster.addresses().getFirst();
      var refused = Cluster.run(Cluster.quorate("snapshot", "save", backup.toString(), endpoint));
      assertThat(refused.err()).contains("is a symbolic link");
    }
    assertThat(backup).hasContent("earlier");
  }

  @Test
  void secondRevocationIsRefused() throws Exception {
    var in = "--dir=" + directory;
    Cluster.run(Cluster.quorate("certs", in, "--client=ann")).success();
    assertWaitsItsTurn(
        Cluster.quorate("certs", in, "--revoke=ann"), directory.resolve("ca.crl.lock"));
  }
}
