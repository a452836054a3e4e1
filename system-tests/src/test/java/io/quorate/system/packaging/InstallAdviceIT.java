package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `./quorate` on systems that lack a JDK or Maven. A copy of its scripts looks for the
/// system's files in a temporary directory.
class InstallAdviceIT {
  @TempDir Path root;

  @BeforeEach
  void createCheckout() throws IOException {
    for (var script : List.of("quorate", ".build/package", "packaging/bin/find-jdk")) {
      var text = Files.readString(Built.ROOT.resolve(script));
      program(script, text.replaceAll(" (/usr/lib|/opt/|/Library/|/etc/)", " " + root + "$1"));
    }
    for (var tool : List.of("dirname", "tr")) {
      var real = Tools.onPath(tool).orElseThrow();
      program("path/" + tool, "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(real));
    }
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  private void program(String file, String text) throws IOException {
    write(file, text);
    Files.setPosixFilePermissions(root.resolve(file), PosixFilePermissions.fromString("rwx------"));
  }

  private void system(String id, String like, String version) throws IOException {
    write("etc/os-release", "ID=%s\nID_LIKE='%s'\nVERSION_ID='%s'\n".formatted(id, like, version));
  }

  private void jdk(String home, String version) throws IOException {
    program(home + "/bin/java", "");
    program(home + "/bin/javac", "");
    write(home + "/release", "JAVA_VERSION=\"%s\"\n".formatted(version));
  }

  private Ran run(String script) throws Exception {
    var builder = new ProcessBuilder("/bin/sh", root.resolve(script).toString());
    builder.environment().clear();
    builder.environment().put("PATH", root.resolve("path").toString());
    builder.environment().put("HOME", root.resolve("home").toString());
    return Cluster.run(builder);
  }

  /// Returns the launcher's advice without `sudo`, whose presence depends on the user who runs this
  /// test.
  private String advice() throws Exception {
    var ran = run("quorate");
    assertThat(ran.exit()).as(ran.err()).isEqualTo(2);
    return ran.err().replace("sudo ", "");
  }

  @ParameterizedTest
  @CsvSource({
    "debian, '', 13, apt-get update && apt-get install openjdk-25-jdk-headless",
    "ubuntu, debian, 24.04, apt-get update && apt-get install openjdk-25-jdk-headless",
    "fedora, '', 43, dnf install java-25-openjdk-devel",
    "opensuse-tumbleweed, opensuse suse, 20260101, zypper install java-25-openjdk-devel",
    "manjaro, arch, '', pacman -S jdk25-openjdk",
    "alpine, '', 3.23.0, apk add openjdk25-jdk"
  })
  void oneCommandInstallsTheJdk(String id, String like, String version, String command)
      throws Exception {
    system(id, like, version);
    program("path/mvn", "");
    assertThat(advice()).endsWith("\n  " + command);
  }

  @Test
  void systemWithoutThePackageDownloadsTheJdk() throws Exception {
    system("debian", "", "12");
    jdk("usr/lib/jvm/java-17", "17.0.15");
    assertThat(advice())
        .contains("found Java 17.0.15 in", "\n  mkdir -p ~/.jdks && curl ")
        .doesNotContain("openjdk-25-jdk");

    program("path/mvn", "");
    program("path/conda", "");
    assertThat(advice())
        .endsWith("\n  conda create -y -p ~/.jdks/openjdk-25 -c conda-forge openjdk=25");
    jdk("home/.jdks/openjdk-25/lib/jvm", "25.0.1");
    assertThat(run("packaging/bin/find-jdk").success()).endsWith("openjdk-25/lib/jvm");
  }

  @Test
  void onlyMavenIsMissing() throws Exception {
    jdk("usr/lib/jvm/java-25", "25.0.1");
    assertThat(advice()).contains("needs Maven 3.10", "download.cgi").doesNotContain("JDK");
  }
}
