package io.quorate.system.packaging;

import static io.quorate.system.packaging.OutsideProject.dependency;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Built;
import io.quorate.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Builds applications from `docs/guides/spring.md`, on each generation of Spring Boot.
@Tag(Programs.TAG)
class SpringStarterIT {
  private static final Pattern CLASS = Pattern.compile("public class (\\w+)");
  private static final String APPLICATION =
      """
      @org.springframework.boot.autoconfigure.SpringBootApplication
      public class Shop {
        public static void main(String[] arguments) {
          try (var context = org.springframework.boot.SpringApplication.run(Shop.class)) {
            System.out.println("visitor " + context.getBean(Visitors.class).next());
          }
        }
      }
      """;

  @TempDir Path directory;

  @BeforeAll
  static void unpack() throws Exception {
    OutsideProject.unpackQuorate();
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(Built.ROOT.resolve("docs/guides/spring.md")))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static void writeClass(OutsideProject project, String source) throws IOException {
    var name = CLASS.matcher(source).results().findFirst().orElseThrow().group(1);
    project.write(
        "src/%s/java/shop/%s.java".formatted(name.endsWith("Test") ? "test" : "main", name),
        "package shop;\n" + source);
  }

  /// Uses the page's other classes, and the registry through its interface.
  private static String shopTest(String property, String registry) {
    return """
    import static org.junit.jupiter.api.Assertions.*;

    import io.quorate.client.*;
    import org.springframework.beans.factory.annotation.Autowired;
    import org.springframework.integration.support.locks.LockRegistry;

    @org.springframework.boot.test.context.SpringBootTest("%s")
    @io.quorate.spring.test.EmbeddedQuorate
    public class ShopTest {
      @Autowired QuorateClient quorate;
      @Autowired %s locks;

      @org.junit.jupiter.api.Test
      void works(@Autowired Orders orders, @Autowired Invoices invoices) throws Exception {
        orders.ship(7);
        assertTrue(quorate.get("orders/7").isPresent());
        assertEquals(1, locks.executeLocked("a", () -> quorate.locks().size()));
        invoices.send();
        assertTrue(quorate.get("quorate/shedlock/invoices").isPresent());
        org.awaitility.Awaitility.await()
            .until(() -> quorate.election("mailer").leader().isPresent());
      }
    }
    """
        .formatted(property, registry);
  }

  @ParameterizedTest(name = "Spring Boot {0}")
  @CsvSource({"3.5.16", "4.0.10", "4.2.1"})
  void oneDependencyAndOnePropertyAreEnough(String springBoot) throws Exception {
    var project = OutsideProject.onJava(17, directory);
    project.writePom(springBoot, blocks("xml").getFirst());
    writeClass(project, APPLICATION);
    writeClass(project, blocks("java").getFirst());
    try (var cluster = EmbeddedCluster.start()) {
      project.write(
          "src/main/resources/application.properties",
          blocks("properties")
              .getFirst()
              .replace("127.0.0.1:2379", cluster.addresses().getFirst()));
      assertThat(project.compile()).doesNotContain("netty", "shedlock", "spring-integration");
      assertThat(project.runMain("shop.Shop")).contains("visitor 1").doesNotContain("WARN");
    }
  }

  /// The tests of the starter and of its annotation for tests run here as well, against the jars.
  @ParameterizedTest(name = "Java {0}, Spring Boot {1}")
  @CsvSource({
    "17, 3.5.16, 6.10.0, LockRegistry",
    "25, 4.2.1, 7.12.0, LockRegistry<DistributedLock>"
  })
  void adaptersWork(int java, String springBoot, String shedLock, String registry)
      throws Exception {
    var project = OutsideProject.onJava(java, directory);
    var dependencies = new StringBuilder(String.join("", blocks("xml")));
    for (var each :
        List.of(
            "net.javacrumbs.shedlock:shedlock-spring:" + shedLock,
            "net.javacrumbs.shedlock:shedlock-test-support:6.6.1",
            "net.javacrumbs.shedlock:shedlock-core:" + shedLock,
            "com.h2database:h2",
            "io.r2dbc:r2dbc-h2",
            "jakarta.servlet:jakarta.servlet-api",
            "org.hibernate.orm:hibernate-core",
            "org.springframework.data:spring-data-commons",
            "org.springframework:spring-orm",
            "org.springframework:spring-jdbc",
            "org.springframework:spring-r2dbc",
            "org.springframework.boot:spring-boot-starter-integration",
            "org.springframework.boot:spring-boot-starter-actuator",
            "org.springframework.boot:spring-boot-starter-cache",
            "org.springframework.boot:spring-boot-starter-json",
            "org.springframework.boot:spring-boot-starter-test")) {
      dependencies.append(dependency(each));
    }
    project.writePom(springBoot, dependencies.toString());
    writeClass(project, APPLICATION);
    writeClass(project, shopTest(blocks("properties").getLast().strip(), registry));
    for (var source : blocks("java")) {
      writeClass(project, source);
    }
    copyTests("java/spring", "src/test/java/io/quorate/spring", project);
    copyTests("java/spring-test", "src/test/java/io/quorate/spring/test", project);
    var patience = "java/io/quorate/test/Patience.java";
    project.write(
        "src/test/" + patience,
        Files.readString(Built.ROOT.resolve("test-support/src/main/" + patience)));
    assertThat(project.maven("test"))
        .contains("-- in shop.VisitorsTest", "-- in shop.ShopTest", "this instance leads as mailer")
        .contains(
            "-- in io.quorate.spring.LockProviderTest",
            "-- in io.quorate.spring.test.ReplacedNodeTest");
  }

  private static void copyTests(String module, String folder, OutsideProject project)
      throws IOException {
    try (var tests = Files.list(Built.ROOT.resolve(module, folder))) {
      for (var each : tests.toList()) {
        project.write(folder + "/" + each.getFileName(), Files.readString(each));
      }
    }
  }
}
