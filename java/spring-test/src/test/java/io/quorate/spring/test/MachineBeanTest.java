package io.quorate.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.QuorateClient;
import io.quorate.client.Replicated;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Each test gets the machine as the application has set it up.
@Tag("slow")
@EmbeddedQuorate
@SpringBootTest(classes = MachineBeanTest.Shop.class)
class MachineBeanTest {
  static final class Counter implements Machine<Long, Long> {
    long value;

    @Override
    public Long apply(Long step, Context context) {
      value += step;
      return value;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(value);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      value = in.readLong();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Shop {
    @Bean
    Replicated<Counter, Long, Long> visits(QuorateClient quorate) {
      var visits = quorate.replicate("visits", MachineType.of("counter", Counter::new, Codec.LONG));
      visits.apply(100L);
      return visits;
    }
  }

  @Autowired Replicated<Counter, Long, Long> visits;

  @RepeatedTest(2)
  void counts() {
    assertThat(visits.apply(1L)).isEqualTo(101);
  }

  @RepeatedTest(2)
  void reads() {
    long value = visits.read(counter -> counter.value);
    assertThat(value).isEqualTo(100);
  }
}
