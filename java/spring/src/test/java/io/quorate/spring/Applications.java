package io.quorate.spring;

import static io.quorate.test.Patience.PATIENCE;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/// A node, and real applications that use it. The tests use no type that differs between Spring
/// Boot 3.5 and 4, so that they run on both.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class Applications {

  final EmbeddedCluster cluster = EmbeddedCluster.start();

  /// A client outside the applications.
  final QuorateClient other = cluster.connect();

  private final List<ConfigurableApplicationContext> started = new ArrayList<>();

  /// Only [CacheTransactionTest] needs a database, and it brings its own.
  @EnableAutoConfiguration(
      excludeName = {
        "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
        "org.springframework.boot.autoconfigure.r2dbc.R2dbcAutoConfiguration"
      })
  static class Plain {}

  static ConditionFactory soon() {
    return Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofMillis(20))
        .atMost(PATIENCE);
  }

  static SpringApplicationBuilder application(Class<?> beans, String... properties) {
    return new SpringApplicationBuilder(Plain.class, beans)
        .bannerMode(Banner.Mode.OFF)
        .properties(properties);
  }

  String endpoints() {
    return "quorate.endpoints=" + String.join(",", cluster.addresses());
  }

  ConfigurableApplicationContext start(Class<?> beans, String... properties) {
    var context = application(beans, endpoints()).properties(properties).run();
    started.add(context);
    return context;
  }

  @AfterEach
  void closeApplications() {
    started.forEach(ConfigurableApplicationContext::close);
    started.clear();
  }

  @AfterAll
  void closeCluster() {
    other.close();
    cluster.close();
  }
}
