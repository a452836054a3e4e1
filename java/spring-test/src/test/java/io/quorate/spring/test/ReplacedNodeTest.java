package io.quorate.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/// Tests that leave the node beyond repair. The next one must get another.
@Tag("slow")
@EmbeddedQuorate
@SpringBootTest(classes = ReplacedNodeTest.Plain.class)
class ReplacedNodeTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Plain {}

  @Autowired QuorateClient quorate;

  @BeforeEach
  void useTheNode() {
    assertThat(quorate.counter("visitors").incrementAndGet()).isEqualTo(1);
  }

  @RepeatedTest(2)
  void enablesAuthentication() {
    quorate.auth().addUser("root", "a long password");
    quorate.auth().grantRole("root", "root");
    quorate.auth().enable();
  }

  @RepeatedTest(2)
  void closesTheCluster(@Autowired EmbeddedCluster cluster) {
    cluster.close();
  }
}
