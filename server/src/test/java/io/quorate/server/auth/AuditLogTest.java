package io.quorate.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.UsageException;
import io.quorate.services.auth.AuthPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  @TempDir Path folder;

  private static AuthPorts.AuditRecord call(String user) {
    return new AuthPorts.AuditRecord(
        0, user, "", "127.0.0.1", "default", "etcdserverpb.KV/Put", "", "PERMISSION_DENIED", 0);
  }

  @Test
  void eachCallIsOneLineWhateverItsTexts() throws Exception {
    var file = folder.resolve("audit.log");
    var log = new AuditLog(file);
    log.accept(call("a\"\n{b"));
    log.accept(call("x".repeat(100_000)));
    log.start();
    log.close();
    var lines = Files.readAllLines(file);
    assertThat(lines).hasSize(2).allMatch(line -> line.length() < 500);
    assertThat(lines.getFirst())
        .isEqualTo(
            """
            {"time":"1970-01-01T00:00:00Z","user":"a\\"\\n{b","address":"127.0.0.1","group":"default",\
            "call":"etcdserverpb.KV/Put","outcome":"PERMISSION_DENIED"}\
            """);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void rotationOnlyRenamesTheFile() throws Exception {
    var file = folder.resolve("audit.log");
    var log = new AuditLog(file);
    var rotated = Files.move(file, folder.resolve("audit.log.1"));
    log.start();
    log.accept(call("ann"));
    log.close();
    assertThat(rotated).isEmptyFile();
    assertThat(file).content().contains("ann");
  }

  @Test
  void droppedLinesAreCounted() throws Exception {
    var file = folder.resolve("audit.log");
    var log = new AuditLog(file);
    for (int i = 0; i < AuditLog.MAX_WAITING + 3; i++) {
      log.accept(call("ann"));
    }
    log.start();
    log.close();
    assertThat(Files.readAllLines(file).getLast()).endsWith("\"lost\":3}");
  }

  @Test
  void missingDirectoryStopsTheStart() {
    assertThatThrownBy(() -> new AuditLog(folder.resolve("missing/audit.log")))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("create its directory");
  }
}
