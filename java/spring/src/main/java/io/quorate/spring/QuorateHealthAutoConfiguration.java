package io.quorate.spring;

import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Adds the health indicator `quorate`. Spring Boot 3 and 4 have its types in different packages.
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnBean(ClusterReachability.class)
public final class QuorateHealthAutoConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator("quorate")
  static final class Boot3 {
    @Bean
    @ConditionalOnMissingBean(name = "quorateHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator quorateHealthIndicator(
        ClusterReachability connection) {
      return () -> {
        var state = connection.state();
        var health = new org.springframework.boot.actuate.health.Health.Builder();
        return (state.isUp() ? health.up() : health.down()).withDetails(state.details()).build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
      "quorate")
  static final class Boot4 {
    @Bean
    @ConditionalOnMissingBean(name = "quorateHealthIndicator")
    HealthIndicator quorateHealthIndicator(ClusterReachability connection) {
      return () -> {
        var state = connection.state();
        return (state.isUp() ? Health.up() : Health.down()).withDetails(state.details()).build();
      };
    }
  }
}
