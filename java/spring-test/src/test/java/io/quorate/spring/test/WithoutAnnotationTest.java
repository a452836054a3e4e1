package io.quorate.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;

@SpringBootTest(
    classes = ReplacedNodeTest.Plain.class,
    properties = "quorate.endpoints=127.0.0.1:1")
class WithoutAnnotationTest {

  @Test
  void otherTestsGetNoNode(@Autowired ApplicationContext context) {
    assertThat(context.getBeansOfType(EmbeddedCluster.class)).isEmpty();
    assertThat(context.getBean(QuorateClient.class).addresses()).containsExactly("127.0.0.1:1");
  }
}
