package io.quorate.spring;

import static io.quorate.spring.Applications.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// ShedLock's test kit without changes, and the promises that go beyond it.
@Tag("slow")
class LockProviderTest extends AbstractExtensibleLockProviderIntegrationTest {
  private static final EmbeddedCluster CLUSTER = EmbeddedCluster.start();
  private static final QuorateClient CLIENT = CLUSTER.connect();

  /// Some locks of the kit last two seconds, which the first call of a JVM can use up.
  @BeforeAll
  static void warmUp() {
    new QuorateLockProvider(CLIENT).lock(lockConfig("first")).orElseThrow().unlock();
  }

  @AfterEach
  void resetClock() {
    ClockProvider.setClock(Clock.systemUTC());
  }

  @AfterAll
  static void close() {
    CLIENT.close();
    CLUSTER.close();
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new QuorateLockProvider(CLIENT);
  }

  private static boolean isLocked(String name) {
    return CLIENT
        .get("quorate/shedlock/" + name)
        .filter(
            key -> key.lease() != 0 || Instant.parse(key.value().toString()).isAfter(Instant.now()))
        .isPresent();
  }

  @Override
  protected void assertUnlocked(String name) {
    assertThat(isLocked(name)).isFalse();
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(isLocked(name)).isTrue();
  }

  @Test
  void instanceWithAWrongClockDoesNotGetTheLockOfARunningJob() {
    var lock = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
    ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofDays(1)));
    assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isEmpty();
    lock.unlock();
    assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isPresent();
  }

  @Test
  void foreignValueIsReportedWithItsKeyAndKept() {
    CLIENT.put("quorate/shedlock/foreign", "hello");
    assertThatThrownBy(() -> getLockProvider().lock(lockConfig("foreign")))
        .hasMessageContainingAll("quorate/shedlock/foreign", "quorate del");
    assertThat(CLIENT.get("quorate/shedlock/foreign").orElseThrow().value()).hasToString("hello");
  }

  @Test
  void lateUnlockDoesNotFreeTheLockOfTheNextJob() {
    long start = System.nanoTime();
    var atMost = Duration.ofSeconds(2);
    var late = getLockProvider().lock(lockConfig(LOCK_NAME1, atMost, Duration.ZERO)).orElseThrow();
    soon().until(() -> getLockProvider().lock(lockConfig(LOCK_NAME1)).isPresent());
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(atMost);
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    ((Logger) LoggerFactory.getLogger(QuorateLockProvider.class)).addAppender(log);
    late.unlock();
    assertThat(log.list).singleElement().asString().contains("has outlived its lock");
    assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isEmpty();
  }

  @Test
  void interruptedJobUnlocksAndLeavesNoLease() {
    var first = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
    long firstLease = CLIENT.get("quorate/shedlock/" + LOCK_NAME1).orElseThrow().lease();
    var lock = first.extend(Duration.ofMinutes(5), Duration.ZERO).orElseThrow();
    long lease = CLIENT.get("quorate/shedlock/" + LOCK_NAME1).orElseThrow().lease();
    Thread.currentThread().interrupt();
    lock.unlock();
    assertThat(Thread.interrupted()).isTrue();
    assertUnlocked(LOCK_NAME1);
    soon()
        .untilAsserted(() -> assertThat(CLIENT.leases().list()).doesNotContain(firstLease, lease));
  }

  @Test
  void lockOutlastsItsClient() {
    var client = CLUSTER.connect();
    var provider = new QuorateLockProvider(client);
    assertThat(provider.lock(lockConfig(LOCK_NAME1))).isPresent();
    client.close();
    assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isEmpty();
    assertThatThrownBy(() -> provider.lock(lockConfig("other")))
        .isInstanceOf(QuorateException.class);
  }
}
