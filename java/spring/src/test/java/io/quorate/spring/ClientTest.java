package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.KeyRange;
import io.quorate.client.Permission;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.embedded.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.Banner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/// The client bean, its properties, its health and its metrics.
class ClientTest extends Applications {

  private static String health(ApplicationContext context, String part) {
    return String.valueOf(
        new SpelExpressionParser()
            .parseExpression("healthForPath('quorate')?." + part)
            .getValue(context.getBean("healthEndpoint")));
  }

  @Test
  void onePropertyIsEnoughAndTheClientEndsWithTheContext() {
    var context = start(Plain.class);
    var client = context.getBean(QuorateClient.class);
    client.put("color", "red");
    assertThat(other.get("color").orElseThrow().value()).hasToString("red");
    assertThat(context.getBean(LockProvider.class)).isInstanceOf(QuorateLockProvider.class);
    context.close();
    assertThatThrownBy(() -> client.get("color")).hasMessage("the client is closed");
  }

  @Test
  void missingGroupIsDownUntilItIsCreated() {
    var context = start(Plain.class, "quorate.group=orders", "quorate.namespace=shop/");
    soon().until(() -> health(context, "details").contains("orders"));
    assertThat(health(context, "status")).isEqualTo("DOWN");
    other.groups().create("orders", "raft");
    soon().until(() -> health(context, "status").equals("UP"));
    context.getBean(QuorateClient.class).put("size", "large");
    assertThat(other.inGroup("orders").get("shop/size")).isPresent();
  }

  @Test
  @Tag("slow")
  void healthAndMetricsShowAnOutage() throws Exception {
    var context = start(Plain.class, "quorate.timeout=5s");
    var client = context.getBean(QuorateClient.class);
    var meters = context.getBean(MeterRegistry.class);
    var connected = meters.get("quorate.client.connected").gauge();
    var writes = meters.get("quorate.client.requests").tag("kind", "write").functionTimer();
    var failures = meters.get("quorate.client.failures").tag("kind", "write").functionCounter();
    soon().until(() -> health(context, "status").equals("UP"));
    assertThat(connected.value()).isOne();
    client.put("a", "1");
    client.put("a", "2");
    assertThat(writes.count()).as("the puts, and the opening of their session").isEqualTo(3);
    assertThat(writes.totalTime(TimeUnit.SECONDS)).isStrictlyBetween(0.0, 10.0);
    assertThat(failures.count()).isZero();

    cluster.stop(1);
    try {
      soon().until(() -> health(context, "status").equals("DOWN"));
      assertThat(health(context, "details")).contains("error=", cluster.addresses().get(0));
      assertThat(connected.value()).isZero();
      assertThatThrownBy(() -> client.put("a", "3")).isInstanceOf(QuorateException.class);
      assertThat(failures.count()).isOne();
    } finally {
      cluster.restart(1);
    }
    soon().until(() -> health(context, "status").equals("UP"));

    var held = meters.get("quorate.client.locks.held").gauge();
    client.lock("released").acquire().close();
    client.lock("broken").acquire();
    assertThat(held.value()).isOne();
    other.locks().forEach(other::breakLock);
    soon().until(() -> held.value() == 0);
    assertThat(meters.get("quorate.client.locks.lost").functionCounter().count()).isOne();
  }

  static class OwnClient {
    @Bean
    QuorateClient own(QuorateProperties properties) {
      return properties.clientBuilder().namespace("own/").build();
    }
  }

  @Test
  void adaptersUseAClientOfTheApplication() throws Exception {
    var context = start(OwnClient.class, "management.health.quorate.enabled=false");
    assertThat(context.getBeanNamesForType(QuorateClient.class)).containsExactly("own");
    assertThat(health(context, "status")).isEqualTo("null");
    var held = context.getBean(QuorateLockRegistry.class).obtain("a").acquire();
    assertThat(other.get(Query.of(KeyRange.prefix("own/"))).count()).isOne();
    held.close();
  }

  @Test
  void propertiesAreReadAsPeopleTypeThem() {
    var typed =
        List.of(
            endpoints() + ",",
            "quorate.enabled=yes",
            "quorate.group=",
            "quorate.timeout=10",
            "quorate.retry-for=5",
            "quorate.lease=20",
            "quorate.leader-roles=a, b,");
    var properties =
        start(Plain.class, typed.toArray(String[]::new)).getBean(QuorateProperties.class);
    assertThat(properties.endpoints()).isEqualTo(cluster.addresses());
    assertThat(properties.group()).isEqualTo("default");
    assertThat(properties.timeout()).hasSeconds(10);
    assertThat(properties.retryFor()).hasSeconds(5);
    assertThat(properties.lease()).hasSeconds(20);
    assertThat(properties.leaderRoles()).containsExactly("a", "b");
  }

  @Test
  void starterCanBeTurnedOff() {
    try (var context = application(Plain.class, "quorate.enabled=false").run()) {
      assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.startsWith("quorate"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "quorate.endpoints= | Set it to the addresses of the nodes",
        "quorate.endpoints=a b | is not an endpoint",
        "quorate.lease=1500ms | whole seconds, such as 30s",
        "quorate.enabled=maybe | quorate.enabled",
        "quorate.namespace=${NOPE}/ | define each placeholder",
        "quorate.timeout=0s | the timeout must be positive",
        "quorate.password=secret | set the name of its user",
        "quorate.token-file=classpath:token | Give the path of a file",
        "quorate.tls.certificate=app.crt | Set both",
        "quorate.tls.ca-certificate=classpath:ca.crt | Give the path of a file",
        "quorate.tls.ca-certificate=missing.crt | missing.crt",
        "quorate.tls.ca-certifcate=ca.crt | [quorate.tls.ca-certifcate] were left unbound"
      })
  void badPropertyStopsTheStart(String property, String advice) {
    var application =
        new SpringApplicationBuilder(QuorateAutoConfiguration.class)
            .bannerMode(Banner.Mode.OFF)
            .properties(endpoints(), property, "logging.level.org.springframework=off");
    assertThatThrownBy(application::run).hasStackTraceContaining(advice);
  }

  @Test
  @Tag("slow")
  void userWithFewRightsConnectsWithTls(@TempDir Path directory) throws Exception {
    var pem = selfSigned(directory);
    try (var secure = EmbeddedCluster.builder().tls(pem, pem, pem).rootPassword("root").start();
        var root = secure.connect()) {
      root.auth().addRole("shop");
      root.auth().grantPermission("shop", Permission.Access.READWRITE, KeyRange.prefix("shop/"));
      root.auth().addUser("ann", "secret");
      root.auth().grantRole("ann", "shop");
      var context =
          start(
              Plain.class,
              "quorate.endpoints=" + secure.addresses().get(0),
              "quorate.tls.ca-certificate=" + pem,
              "quorate.tls.certificate=" + pem,
              "quorate.tls.key=" + pem,
              "quorate.user=ann",
              "quorate.password=secret");
      soon().until(() -> health(context, "status").equals("UP"));
      var client = context.getBean(QuorateClient.class);
      client.put("shop/a", "1");
      try (var view = client.localView("shop/")) {
        view.sync();
        assertThat(view.size()).isOne();
      }
      assertThatThrownBy(() -> client.put("bank/a", "1")).hasMessageContaining("permission denied");
      assertThat(context.getBean(QuorateProperties.class).toString()).doesNotContain("secret");
      context.close();
    }
  }

  static class Tokens {
    @Bean
    QuorateTokenSupplier tokens() {
      return () -> {
        throw new IllegalStateException("the bean was asked");
      };
    }
  }

  @Test
  void tokensComeFromABeanOrAFile(@TempDir Path directory) throws Exception {
    var file = directory.resolve("token");
    try (var context = withTokenFile(file).sources(Tokens.class).run()) {
      var client = context.getBean(QuorateClient.class);
      assertThatThrownBy(() -> client.get("a")).hasMessageContaining("the bean was asked");
    }
    try (var context = withTokenFile(file).run()) {
      var client = context.getBean(QuorateClient.class);
      assertThatThrownBy(() -> client.get("a")).hasMessageContaining(file + " does not exist");
      Files.writeString(file, "token\n");
      assertThat(client.get("never-written")).isEmpty();
    }
  }

  private SpringApplicationBuilder withTokenFile(Path file) {
    return new SpringApplicationBuilder(QuorateAutoConfiguration.class)
        .bannerMode(Banner.Mode.OFF)
        .properties(endpoints(), "quorate.token-file=" + file);
  }

  /// One file with a certificate for `127.0.0.1` and its key.
  private static Path selfSigned(Path directory) throws Exception {
    var store = directory.resolve("store.p12").toFile();
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-alias", "node", "-keyalg", "EC", "-dname", "CN=node"));
    command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-ext", "bc:c", "-storepass", "secret"));
    command.addAll(List.of("-keystore", store.toString()));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    var password = "secret".toCharArray();
    var keys = KeyStore.getInstance(store, password);
    return Files.writeString(
        directory.resolve("node.pem"),
        pem("CERTIFICATE", keys.getCertificate("node").getEncoded())
            + pem("PRIVATE KEY", keys.getKey("node", password).getEncoded()));
  }

  private static String pem(String label, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(content), label);
  }
}
