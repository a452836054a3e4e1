package io.quorate.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Version;
import io.quorate.server.disk.Directories;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `packaging/release` builds the last commit, and its files work without the checkout.
@Tag(Programs.TAG)
class ReleaseIT {
  private static final Path PLACE = Path.of("target", "it", "release").toAbsolutePath();
  private static final List<String> ARTIFACTS =
      List.of("client", "embedded", "testing", "junit", "spring-boot-starter", "spring-boot-test");
  private static final Path FIRST = PLACE.resolve("first");

  /// Builds a release into a directory, verifies its checksums, and unpacks the package there.
  private static void release(Path directory, String... properties) throws Exception {
    var command =
        new ProcessBuilder(
            Built.ROOT.resolve("packaging/release").toString(),
            directory.toString(),
            "url=https://example.com/?a&b");
    command.command().addAll(List.of(properties));
    command.environment().put("GNUPGHOME", PLACE.resolve("keys").toString());
    assertThat(Cluster.run(command, Duration.ofMinutes(20)).success()).contains("SHA256SUMS");
    shell(directory, "sha256sum -c SHA256SUMS && tar -xzf quorate-*-linux-*.tar.gz");
  }

  private static String shell(Path directory, String script) throws Exception {
    return Cluster.run(new ProcessBuilder("sh", "-c", script).directory(directory.toFile()))
        .success();
  }

  @BeforeAll
  static void releaseOnce() throws Exception {
    Directories.recreate(PLACE);
    release(FIRST);
  }

  @Test
  void secondBuildDiffersOnlyInItsCachesAndSignatures() throws Exception {
    var second = PLACE.resolve("second");
    shell(
        PLACE,
        "mkdir -m 700 keys && GNUPGHOME=$PWD/keys gpg --batch --passphrase '' --quick-gen-key"
            + " signer@example.com");
    try {
      release(second, "gpg.key=signer@example.com");
      shell(
          second,
          "for file in $(find . -name '*.asc'); do GNUPGHOME=../keys gpg --verify $file || exit;"
              + " done");
    } finally {
      shell(PLACE, "GNUPGHOME=$PWD/keys gpgconf --kill gpg-agent");
    }

    assertThat(second.resolve("SHA256SUMS.asc")).isNotEmptyFile();
    assertThat(second.resolve(FIRST.relativize(staged("quorate-client", ".jar.asc"))))
        .isNotEmptyFile();
    assertThat(
            shell(
                PLACE,
                "diff -rq -x '*.aot' -x '*.asc' -x '*.tar.gz' -x SHA256SUMS first second || true"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "gpg.key=ABC, url=a, name a new directory first",
    "missing/../first, url=a, exists",
    "new, url scm.url=a, unknown property",
    "new, url=, needs a value"
  })
  void wrongArgumentsAreRefusedBeforeTheBuild(String directory, String property, String why)
      throws Exception {
    var ran =
        Cluster.run(
            new ProcessBuilder(
                    Built.ROOT.resolve("packaging/release").toString(), directory, property)
                .directory(PLACE.toFile()));

    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err()).contains(why);
  }

  /// The test removes Logback's licence from the allowed licences in a copy of the checkout.
  @Test
  void unknownLicenceIsRefused() throws Exception {
    shell(
        PLACE,
        ("git clone -q %s strict && cd strict && sed -i 's/|EPL-2.0</</' cli/pom.xml && git -c"
                + " user.name=test -c user.email=test@example.com commit -qam 'Forget a licence'")
            .formatted(Built.ROOT));

    var ran =
        Cluster.run(
            new ProcessBuilder(PLACE.resolve("strict/packaging/release").toString(), "refused")
                .directory(PLACE.toFile()),
            Duration.ofMinutes(20));

    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("forbidden licenses", "logback");
    assertThat(PLACE.resolve("refused")).doesNotExist();
  }

  @Test
  void nodeWithoutItsNativeLibrarySaysWhatThePackageNeeds(@TempDir Path elsewhere)
      throws Exception {
    var ran =
        Cluster.run(
            new ProcessBuilder(
                    System.getProperty("java.home") + "/bin/java",
                    "-jar",
                    FIRST
                        .resolve(
                            Built.PACKAGE, "lib", "quorate-cli-%s.jar".formatted(Version.QUORATE))
                        .toString(),
                    "dev",
                    "--nodes=1",
                    "--client-port=" + FreePorts.next())
                .directory(elsewhere.toFile()));

    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.out() + ran.err()).contains("on a system with glibc");
  }

  @Test
  void noticesAndTheSbomNameEachLibrary() throws Exception {
    var notices = Files.readString(FIRST.resolve("THIRD-PARTY.txt"));
    assertThat(notices).contains("Eclipse Public License - v 2.0", "The LevelDB Authors");
    var sbom = Files.readString(FIRST.resolve(Built.PACKAGE + ".cdx.json"));

    for (var jar :
        shell(FIRST.resolve(Built.PACKAGE), "ls lib | grep '[.]jar$' | grep -v ^quorate")
            .lines()
            .toList()) {
      var artifact = jar.replaceFirst("-\\d+\\..*", "");
      assertThat(notices).contains(":" + artifact + ":");
      assertThat(sbom).contains("/" + artifact + "@");
    }
  }

  @Test
  void artifactsHaveSourcesJavadocAndTheGivenAddress() {
    for (var artifact : ARTIFACTS) {
      for (var ending : List.of(".jar.md5", "-sources.jar", "-javadoc.jar")) {
        assertThat(staged("quorate-" + artifact, ending)).isNotEmptyFile();
      }
    }
    assertThat(staged("quorate", ".pom"))
        .content()
        .contains("<url>https://example.com/?a&amp;b</url>")
        .doesNotContain("<scm>", "<developers>");
  }

  private static Path staged(String artifact, String ending) {
    return FIRST.resolve(
        "repository/io/quorate",
        artifact,
        Version.QUORATE,
        artifact + "-" + Version.QUORATE + ending);
  }

  @Test
  void firstStepsAndAProgramWorkElsewhere(@TempDir Path elsewhere) throws Exception {
    shell(elsewhere, "tar -xzf %s/quorate-*-linux-*.tar.gz".formatted(FIRST));
    var quorate = elsewhere.resolve(Built.PACKAGE).resolve("bin/quorate").toString();
    int port = FreePorts.next();
    var endpoint = "127.0.0.1:" + port;
    Files.writeString(
        elsewhere.resolve("Greeting.java"),
        OutsideProject.block("guides/java-client.md", "class Greeting")
            .replace("127.0.0.1:2379", endpoint));

    try (var dev =
        new Follow(
            new ProcessBuilder(quorate, "dev", "--nodes=1", "--client-port=" + port)
                .directory(elsewhere.toFile()))) {
      dev.await("ready");
      assertThat(
              shell(
                  elsewhere,
                  "%1$s put a hello --endpoints=%2$s && %1$s get a --endpoints=%2$s"
                      .formatted(quorate, endpoint)))
          .endsWith("hello");
      assertThat(
              shell(
                  elsewhere,
                  "%s/bin/java -cp %s Greeting.java"
                      .formatted(
                          System.getProperty("java.home"), staged("quorate-client", ".jar"))))
          .isEqualTo("hello");
    }
  }
}
