package io.quorate.spring.test;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Candidacy;
import io.quorate.client.GroupStatus;
import io.quorate.client.HeldLock;
import io.quorate.client.LocalView;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Each test runs twice, so that one run meets what another has left behind.
@EmbeddedQuorate
@SpringBootTest(
    classes = EmbeddedQuorateTest.Shop.class,
    properties = {
      "quorate.endpoints[0]=https://127.0.0.1:1",
      "quorate.endpoints[1]=https://127.0.0.1:2",
      "quorate.tls.ca-certificate=/missing/ca.pem",
      "quorate.user=shop",
      "quorate.group=shop",
      "quorate.namespace=web/",
      "quorate.writing-once=true"
    })
class EmbeddedQuorateTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Shop {
    final BlockingQueue<HeldLock> leaderships = new LinkedBlockingQueue<>();

    @Bean
    LocalView flags(QuorateClient quorate) {
      return quorate.localViewInBackground("flags/");
    }

    @Bean
    Candidacy mailer(QuorateClient quorate) {
      quorate.groups().create("archive");
      return quorate.election("mailer").stand("shop", leaderships::add);
    }
  }

  @Autowired QuorateClient quorate;
  @Autowired EmbeddedCluster cluster;
  @Autowired LocalView flags;

  @BeforeEach
  void storeTestData() {
    assertThat(flags.isLoaded()).isTrue();
    assertThat(flags.size()).isZero();
    quorate.put("flags/search", "on");
    flags.sync();
  }

  @RepeatedTest(2)
  void clientCallsTheNodeInTheApplicationsGroupAndNamespace() {
    assertThat(quorate.addresses()).isEqualTo(cluster.addresses());
    try (var outside = cluster.connect()) {
      assertThat(outside.inGroup("shop").get("web/flags/search")).isPresent();
    }
  }

  @RepeatedTest(2)
  void keysOfAllGroupsAreDeleted() {
    assertThat(quorate.counter("arrivals").incrementAndGet()).isEqualTo(1);
    assertThat(quorate.counter("visitors").incrementAndGet()).isEqualTo(1);
    assertThat(quorate.inGroup("default").counter("visitors").incrementAndGet()).isEqualTo(1);
    assertThat(quorate.inGroup("archive").counter("visitors").incrementAndGet()).isEqualTo(1);
  }

  @RepeatedTest(2)
  void groupsAndUsersAreThoseOfTheStart() {
    assertThat(quorate.groups().list())
        .extracting(GroupStatus::name)
        .containsExactlyInAnyOrder("default", "shop", "archive");
    assertThat(quorate.auth().users()).isEmpty();
    assertThat(quorate.auth().roles()).isEmpty();
    quorate.groups().create("orders");
    quorate.auth().addUser("ann", "a long password");
    quorate.auth().addRole("clerk");
  }

  @RepeatedTest(2)
  void forgottenLockIsFree() {
    assertThat(quorate.locks()).isEmpty();
    assertThat(quorate.lock("orders").tryLock()).isTrue();
    assertThat(quorate.locks()).hasSize(1);
  }

  @RepeatedTest(2)
  void leaderKeepsItsLeadership(@Autowired Shop shop) throws InterruptedException {
    var first = shop.leaderships.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(first).isNotNull();
    first.guarded().put("mails", "sent");
    shop.leaderships.add(first);
  }

  @RepeatedTest(2)
  void stoppedNodeIsStartedAgain() {
    cluster.stop(1);
  }

  @Nested
  class Inner {
    @RepeatedTest(2)
    void nestedTestsAreClearedToo() {
      assertThat(quorate.counter("visitors").incrementAndGet()).isEqualTo(1);
    }
  }
}
